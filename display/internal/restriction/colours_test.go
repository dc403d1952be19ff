package restriction_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// TestOneRestrictionUnderOneReference: a list that is sent again, later and with other
// dates, is one restriction; its release ends it, whatever is sent again after that.
func TestOneRestrictionUnderOneReference(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		p := Somebody(1)
		list := RestrictionJSON(p, `,"reference":"list-7"`)
		first := RestrictionID(h.Accept("/v1/restrictions", list))
		h.Clock.Advance(time.Second)
		if r := h.Post("/v1/restrictions", "", list); r.Body.Duplicate != 1 || RestrictionID(r) != first {
			t.Fatalf("%s", r.Raw)
		}
		if r := h.Post("/v1/restrictions/batch", "", `{"rows":[`+list+`,`+list+`]}`); r.Body.Duplicate != 2 {
			t.Fatalf("%s", r.Raw)
		}
		later := RestrictionJSON(p, `,"reference":"list-7","level":"orange","until":"2022-03-05T12:00:00Z"`)
		h.Accept("/v1/restrictions", later)
		if a := h.Show(p, ""); a.Colour != "orange" || ReasonsOf(a) != "close_contact never_tested" {
			t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
		}
		h.Clock.Advance(time.Second)
		h.Accept("/v1/restrictions", RestrictionJSON(p, `,"reference":"list-7","from":"2022-03-01T12:00:01Z"`))
		r := h.Accept("/v1/releases", ReleaseJSON(p, first))
		if len(r.Body.Rows) != 0 {
			t.Fatalf("all that is named is here: %s", r.Raw)
		}
		if a := h.Show(p, ""); a.Colour != "green" {
			t.Fatalf("%s because %s, after the release", a.Colour, ReasonsOf(a))
		}
		h.Clock.Advance(time.Hour)
		for _, again := range []string{list, later} {
			if r := h.Post("/v1/restrictions", "", again); r.Status != http.StatusUnprocessableEntity || r.Body.Code != rest.CodeReferenceClosed {
				t.Fatalf("%d: %s", r.Status, r.Raw)
			}
		}
		h.Accept("/v1/restrictions", RestrictionJSON(p, `,"reference":"list-7","level":"purple"`))
		if a := h.Show(p, ""); a.Level != "purple" {
			t.Fatalf("a graver one stands: %s", a.Level)
		}
		h.Accept("/v1/restrictions", RestrictionJSON(Somebody(2), `,"reference":"list-7"`))
	}
}

// TestOnePersonAndARule: what one person may impose is what the rule says, no more.
func TestOnePersonAndARule(t *testing.T) {
	h := NewDisplay(t, 4)
	h.Accept("/v1/rule-sets", RuleSetJSON(t, `"close_contact": {"level": "red", "hours": 504}`, `"close_contact": {"level": "yellow", "hours": 336}`))
	h.Clock.Advance(2 * time.Second)
	alone := func(i int, more string) Reply {
		return h.Post("/v1/restrictions", "", strings.Replace(RestrictionJSON(Somebody(i), `,"rule":"guizhou","rule_version":1`+more), `"approver":"n18",`, "", 1))
	}
	for i := range 12 { // whichever shard the person belongs to
		if r := alone(i+1, ""); r.Body.Accepted != 1 {
			t.Fatalf("person %d: %s", i+1, r.Raw)
		}
	}
	if x := h.Restrictions(Somebody(1))[0]; x.Level != "yellow" || x.Until != "2022-03-15T12:00:02Z" {
		t.Fatalf("%+v", x)
	}
	for _, more := range []string{`,"level":"purple"`, `,"until":"2023-02-01T00:00:00Z"`, `,"until":"2022-03-05T00:00:00Z"`, `,"ends_with":{"negatives":1}`} {
		if r := alone(20, more); r.Status != http.StatusUnprocessableEntity || r.Body.Code != rules.CodeTwoPeople || !strings.Contains(r.Body.Message, "yellow for 336 hours") {
			t.Errorf("%s: %d %s", more, r.Status, r.Raw)
		}
	}
	h.Accept("/v1/restrictions", RestrictionJSON(Somebody(20), `,"rule":"guizhou","rule_version":1,"level":"purple"`))
	release := strings.Replace(ReleaseJSON(Somebody(1), h.Restrictions(Somebody(1))[0].ID), `"approver":"n18"`, `"rule":"guizhou","rule_version":1`, 1)
	if r := h.Post("/v1/releases", "", release); r.Body.Code != rules.CodeTwoPeople {
		t.Errorf("a release by one person: %s", r.Raw)
	}
}

func TestMisspeltCauseIsNotPublished(t *testing.T) {
	h := NewDisplay(t, 1)
	for wrong, right := range map[string]string{"close_contacts": "close_contact", "Entrant": "entrant", "spacetine": "spacetime", "never_tested": "secondary_contact"} {
		r := h.Send("POST", "/v1/rule-sets", "application/json", "", RuleSetJSON(t, `"`+right+`": {`, `"`+wrong+`": {`), true)
		if r.Status != http.StatusUnprocessableEntity || r.Body.Code != rules.CodeDocument || !strings.Contains(r.Body.Message, "restrictions."+wrong) {
			t.Errorf("%s: %d %s", wrong, r.Status, r.Raw)
		}
		if wrong != "never_tested" && !strings.Contains(r.Body.Message, "did you mean "+right+"?") {
			t.Errorf("%s: %s", wrong, r.Body.Message)
		}
	}
}

// TestScopeColoursWhereItHolds: a red of another province is told, and colours nobody.
func TestScopeColoursWhereItHolds(t *testing.T) {
	for _, c := range []struct{ own, scope, place, colour string }{
		{"", "120000", "", "red"}, // as the first release did
		{"520000", "120000", "", "green"},
		{"520000", "national", "", "red"},
		{"520000", "province", "", "red"},
		{"520000", "", "520103", "red"},
		{"520000", "520103", "", "red"},
		{"520000", "520103", "520103", "red"},
		{"520000", "520103", "520100", "red"}, // the city asks: a district of it is in it
		{"520000", "520100", "520103001", "red"},
		{"520000", "520103", "520201", "green"},
		{"", "520103", "520201", "green"},
	} {
		h := NewDisplay(t, 1)
		h.API.Internals().Core.Division = c.own
		p := Somebody(1)
		h.Accept("/v1/restrictions", RestrictionJSON(p, fmt.Sprintf(`,"scope":%q`, c.scope)))
		place := ""
		if c.place != "" {
			place = "&place=" + c.place
		}
		a := h.Show(p, place)
		if a.Colour != c.colour || !strings.Contains(ReasonsOf(a), "close_contact") {
			t.Errorf("%+v: %s because %s", c, a.Colour, ReasonsOf(a))
		}
		if signed, phone := h.Verify(a.Token).Claims.Colour, h.Show(p, "").Colour; signed != phone {
			t.Errorf("%+v: the token is %s, and the phone %s", c, signed, phone)
		}
		if told := a.Reasons[len(a.Reasons)-1]; c.colour == "green" && a.Reasons[0].Scope != c.scope && told.Scope != c.scope {
			t.Errorf("%+v: nobody is told where it holds: %+v", c, a.Reasons)
		}
	}
}

// TestVerifyTellsThePresentCode: a printed code of yesterday is genuine, and its person
// is a case today.
func TestVerifyTellsThePresentCode(t *testing.T) {
	h := NewDisplay(t, 1)
	p, err := identity.ParsePerson(h.Resolve(Document))
	if err != nil {
		t.Fatal(err)
	}
	paper := h.Show(p, "&include=offline").OfflineToken
	h.Clock.Advance(time.Hour)
	h.Stores.FreshTo(h.Clock.Now())
	h.Accept("/v1/restrictions", strings.Replace(RestrictionJSON(p, ""), "close_contact", "confirmed", 1))
	for _, named := range []string{fmt.Sprintf(`"person":%q`, p), `"document":` + Document} {
		var v gates.Verification
		r := h.Post("/v1/verify", "", fmt.Sprintf(`{"token":%q,%s}`, paper, named))
		if err := json.Unmarshal(r.Raw, &v); err != nil || !v.Valid || !*v.Belongs || v.Claims.Colour != "green" || v.Claims.Age != 3600 {
			t.Fatalf("%s", r.Raw)
		}
		if v.Present == nil || v.Present.Colour != "red" || v.Present.Reasons[0].Code != "confirmed" || !strings.Contains(v.Message, "now it is red") {
			t.Fatalf("%s", r.Raw)
		}
	}
	if v := h.Verify(paper); v.Present != nil || v.Claims.Age != 3600 {
		t.Fatalf("nobody was named: %+v", v)
	}
}

// TestARoundedNumberIsDoubtful: each row of a list says so.
func TestARoundedNumberIsDoubtful(t *testing.T) {
	h := NewDisplay(t, 1)
	row := func(number string) string {
		return strings.Replace(RestrictionJSON(Somebody(1), ""), fmt.Sprintf(`"person":%q`, Somebody(1)), fmt.Sprintf(`"document":{"kind":"resident","number":%q}`, number), 1)
	}
	r := h.Post("/v1/restrictions/batch", "", `{"rows":[`+row("110101202311012176")+`,`+row("110101202311012000")+`]}`)
	if r.Body.Accepted != 2 || len(r.Body.Rows) != 1 || r.Body.Rows[0].Row != 1 || r.Body.Rows[0].Code != rest.CodeDoubtful {
		t.Fatalf("%s", r.Raw)
	}
}

// TestEndedByTests: a red that waits for two single negatives a day apart ends with
// them, and comes back when one of them is void.
func TestEndedByTests(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Accept("/v1/restrictions", RestrictionJSON(p, `,"from":"2022-02-20T00:00:00Z","ends_with":{"negatives":2,"after":"2022-02-25T00:00:00Z","hours_apart":24}`))
	ago := func(o pb.Outcome, pool uint32, hours int) pb.Tube {
		return Tested(o, pool, time.Duration(hours)*time.Hour)
	}
	for _, c := range []struct {
		why, colour string
		tubes       []pb.Tube
	}{
		{"no test", "red", nil},
		{"one", "red", []pb.Tube{ago(pb.OutcomeNegative, 1, 30)}},
		{"two within a day", "red", []pb.Tube{ago(pb.OutcomeNegative, 1, 10), ago(pb.OutcomeNegative, 1, 30)}},
		{"a pool", "red", []pb.Tube{ago(pb.OutcomeNegative, 10, 5), ago(pb.OutcomeNegative, 1, 30)}},
		{"one too early", "red", []pb.Tube{ago(pb.OutcomeNegative, 1, 5), ago(pb.OutcomeNegative, 1, 200)}},
		{"a positive pool between", "red", []pb.Tube{ago(pb.OutcomeNegative, 1, 5), ago(pb.OutcomePositive, 10, 10), ago(pb.OutcomeNegative, 1, 30)}},
		{"two", "green", []pb.Tube{ago(pb.OutcomeNegative, 1, 5), ago(pb.OutcomeNegative, 1, 30)}},
		{"two, one of them void", "red", []pb.Tube{ago(pb.OutcomeNegative, 1, 5)}},
	} {
		h.Stores.Know(p, pb.Person{Tubes: c.tubes})
		h.Wait()
		if a := h.Show(p, ""); a.Colour != c.colour {
			t.Errorf("%s: %s because %s", c.why, a.Colour, ReasonsOf(a))
		}
	}
	if x := h.Restrictions(p)[0]; x.EndsWith == nil || x.EndsWith.Negatives != 2 || x.EndsWith.HoursApart != 24 {
		t.Errorf("%+v", x)
	}
	if r := h.Send("POST", "/v1/restrictions", "application/json", "", RestrictionJSON(p, `,"ends_with":{"negatives":0}`), true); r.Body.Code != rest.CodeEnding {
		t.Errorf("%s", r.Raw)
	}
}

// TestDischargeEndsTheNamedPositive by two people, and no other.
func TestDischargeEndsTheNamedPositive(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	old, fresh := Tested(pb.OutcomePositive, 1, 200*time.Hour), Tested(pb.OutcomePositive, 1, 20*time.Hour)
	old.Tube, fresh.Tube = "TUBE1", "TUBE2"
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{old}})
	discharge := func(tube, approver string) string {
		return fmt.Sprintf(`{"person":%q,"tube":%q,"evidence":"form 9","operator":"n17","approver":%q,"source":"520103"}`, p, tube, approver)
	}
	if r := h.Post("/v1/discharges", "", discharge("TUBE1", "N17 ")); r.Body.Code != rules.CodeTwoPeople {
		t.Fatalf("%s", r.Raw)
	}
	if r := h.Post("/v1/discharges", "", discharge("TUBE9", "n18")); r.Body.Code != rest.CodeTestUnknown {
		t.Fatalf("%s", r.Raw)
	}
	h.Accept("/v1/discharges", discharge("TUBE1", "n18"))
	if a := h.Show(p, ""); a.Colour != "green" || a.Nucleic.Status != "none" {
		t.Fatalf("%s, %s because %s", a.Colour, a.Nucleic.Status, ReasonsOf(a))
	}
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{fresh, old}})
	h.Wait()
	if a := h.Show(p, ""); a.Colour != "red" || ReasonsOf(a) != "positive" {
		t.Fatalf("infected again: %s because %s", a.Colour, ReasonsOf(a))
	}
}

// TestJoinedDocumentsAreOnePerson: what is held under either counts for both, and what
// two people joined two people can part.
func TestJoinedDocumentsAreOnePerson(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		old, renewed, child := Somebody(1), Somebody(2), Somebody(3)
		pair := func(a, b identity.Person, approver string) string {
			return fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"both passports","operator":"n17","approver":%q,"source":"520103"}`, a, b, approver)
		}
		h.Stores.Know(old, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 20*time.Hour)}, HasDoses: true, Doses: pb.Doses{Count: 2, LastDay: 18997, Doses: []pb.Dose{{Dose: 1, Day: 18900}, {Dose: 2, Day: 18997}}}})
		h.Stores.Know(renewed, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 2, LastDay: 19000, Doses: []pb.Dose{{Dose: 2, Day: 18997}, {Dose: 3, Day: 19000}}}})
		if a := h.Show(renewed, ""); a.Colour != "green" {
			t.Fatal(a.Colour)
		}
		if r := h.Post("/v1/joins", "", pair(old, renewed, "n17")); r.Body.Code != rules.CodeTwoPeople {
			t.Fatalf("%s", r.Raw)
		}
		if r := h.Post("/v1/joins", "", pair(old, old, "n18")); r.Body.Code != rules.CodeJoin {
			t.Fatalf("%s", r.Raw)
		}
		h.Accept("/v1/joins", pair(renewed, old, "n18"))
		h.Accept("/v1/joins", pair(renewed, child, "n18"))
		h.Accept("/v1/restrictions", RestrictionJSON(child, ""))
		h.Wait()
		for _, p := range []identity.Person{old, renewed, child} {
			if a := h.Show(p, ""); a.Colour != "red" || ReasonsOf(a) != "close_contact positive" || a.Doses.Count != 3 || *a.Doses.LastDay != "2022-01-08" {
				t.Fatalf("%s because %s, %d doses", a.Colour, ReasonsOf(a), a.Doses.Count)
			}
			if r := h.Get("/v1/joins?person=" + p.String()); strings.Count(string(r.Raw), `"p_`) < 3 {
				t.Fatalf("%s", r.Raw)
			}
		}
		if r := h.Post("/v1/partings", "", pair(old, child, "n18")); r.Body.Code != rest.CodeJoinUnknown {
			t.Fatalf("they are joined by the third: %s", r.Raw)
		}
		h.Accept("/v1/partings", pair(old, renewed, "n18"))
		h.Wait()
		if a, b := h.Show(renewed, ""), h.Show(old, ""); ReasonsOf(a) != "close_contact never_tested" || ReasonsOf(b) != "positive" || b.Doses.Count != 2 {
			t.Fatalf("%s; %s", ReasonsOf(a), ReasonsOf(b))
		}
	}
}

// TestTooManyDocumentsAreNoGroundForGreen: nobody has nine.
func TestTooManyDocumentsAreNoGroundForGreen(t *testing.T) {
	h := NewDisplay(t, 1)
	for i := range core.MaxDocuments {
		if a := h.Show(Somebody(1), ""); a.Colour != "green" {
			t.Fatalf("%d documents: %s because %s", i+1, a.Colour, ReasonsOf(a))
		}
		h.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"e","operator":"n17","approver":"n18","source":"520103"}`, Somebody(i+1), Somebody(i+2)))
		h.Wait()
	}
	if a := h.Show(Somebody(1), ""); a.Colour != "yellow" || ReasonsOf(a)[:9] != "tests_cut" {
		t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
	}
}

// TestANewDiskIsFilledFirst: a process that takes a lost one's place is not ready while its peers
// fill it, and shows no green person as one of whom nothing is known.
func TestANewDiskIsFilledFirst(t *testing.T) {
	for _, filled := range []bool{true, false} {
		h := NewDisplay(t, 1)
		heard, others := time.Time{}, time.Time{}
		h.API.Internals().Core.Heard = func(int) time.Time { return heard }
		h.API.Internals().Core.Others = func(int) (time.Time, bool) { return others, true }
		h.Clock.Advance(2 * core.BeginLimit)
		if h.API.Internals().Core.Ready() == nil {
			t.Fatal("ready, and it holds nothing")
		}
		if !filled { // nobody will: what little there is has to do
			h.Clock.Advance(core.FillLimit)
			if a := h.Show(Somebody(1), ""); a.Colour != "yellow" || h.API.Internals().Core.Ready() != nil {
				t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
			}
			continue
		}
		heard = h.Clock.Now()
		h.Clock.Advance(core.BeginLimit / 2)
		if h.API.Internals().Core.Ready() == nil {
			t.Fatal("ready, and it does not know what the other carrier holds")
		}
		others = h.Clock.Now()
		if a := h.Show(Somebody(1), ""); a.Colour != "green" || h.API.Internals().Core.Ready() != nil {
			t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
		}
	}
}

// TestABeginnerWaitsForItsRestrictions: a process that has just started keeps an answer
// back until it knows them, and after two seconds says that it does not.
func TestABeginnerWaitsForItsRestrictions(t *testing.T) {
	h := NewDisplay(t, 1)
	heard := time.Time{}
	h.API.Internals().Core.Heard = func(int) time.Time { return heard }
	if h.API.Internals().Core.Ready() == nil {
		t.Fatal("ready, and it knows of no restriction")
	}
	h.Clock.Advance(core.BeginLimit)
	if a := h.Show(Somebody(1), ""); a.Colour != "yellow" || !strings.Contains(ReasonsOf(a), "restrictions_stale") || h.API.Internals().Core.Ready() != nil {
		t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
	}

	h = NewDisplay(t, 1)
	known := make(chan struct{})
	h.API.Internals().Core.Heard = func(int) time.Time {
		select {
		case <-known:
			return Now
		default:
			return time.Time{}
		}
	}
	done := make(chan api.Answer)
	go func() { done <- h.Show(Somebody(1), "") }()
	for h.Clock.Waiting() == 0 {
		time.Sleep(time.Millisecond)
	}
	close(known)
	h.Clock.Advance(core.BeginPace)
	if a := <-done; a.Colour != "green" {
		t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
	}
}

// TestRulesSayWhatIsToBeDone: the code orders what the rules in force say, names the next
// test, and officers see who missed it.
func TestRulesSayWhatIsToBeDone(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Accept("/v1/citizens", `{"document":{"kind":"resident","number":"11010519491231002X"},"name":"Wang","division":"520103"}`)
	p, err := identity.ParsePerson(h.Resolve(`{"kind":"resident","number":"11010519491231002X"}`))
	if err != nil {
		t.Fatal(err)
	}
	h.Accept("/v1/rule-sets", RuleSetJSON(t, `"words": {}`, `"words": {}, "measures": {"close_contact": {"order": {"zh": "居家隔离", "en": "stay at home"}, "test_days": [1, 3]}}, "shorten": {"spacetime": 0}`))
	h.Accept("/v1/restrictions", strings.Replace(RestrictionJSON(Somebody(2), ""), "close_contact", "spacetime", 1))
	h.Clock.Advance(6 * time.Second)
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	r := h.Show(p, "&lang=en").Reasons[0]
	if r.Order != "stay at home" || r.TestBy != "2022-03-01T16:00:00Z" || !strings.HasSuffix(r.Text, "; stay at home; take a test before 2022-03-02 00:00") {
		t.Fatalf("%+v", r)
	}
	if x := h.Restrictions(Somebody(2))[0]; x.State != "ended" || x.ShortenedTo == "" || h.Show(Somebody(2), "").Colour != "green" || h.Show(Somebody(2), "").UnderManagement {
		t.Fatalf("the rules have ended it: %+v", x)
	}
	missed := func() int { return len(h.Tasks("520103&kind=test").Tasks) }
	h.Surveyed(3 * time.Hour)
	if missed() != 0 {
		t.Fatal("the day is not over")
	}
	h.Surveyed(2 * time.Hour)
	if missed() != 1 {
		t.Fatal("the day is over, and nobody is told")
	}
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, -5*time.Hour)}})
	h.Surveyed(time.Minute)
	if missed() != 0 {
		t.Fatal("swabbed, and still there")
	}
}
