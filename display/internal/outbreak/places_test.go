package outbreak_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/retention"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/middle-store/middlestorepb"
)

func TestOnlyALabMakesACase(t *testing.T) {
	g, at := NewEnforced(t), Now.UnixMilli()
	tube := func(name string, pool uint32, daysAgo int64) middlestorepb.Tube {
		return middlestorepb.Tube{Tube: name, Pool: pool, Outcome: middlestorepb.OutcomePositive, SampledAt: at - daysAgo*retention.Day, ReportedAt: at - daysAgo*retention.Day + 1}
	}
	for i, c := range []struct {
		tubes []middlestorepb.Tube
		known int64
	}{
		{}, {tubes: []middlestorepb.Tube{tube("POOL", 10, 1)}}, {tubes: []middlestorepb.Tube{tube("OLD", 1, 15)}}, {tubes: []middlestorepb.Tube{tube("REBOUND", 1, 1)}},
		{[]middlestorepb.Tube{tube("AGAIN", 1, 1), tube("OWN", 1, 2), tube("POOL", 10, 3)}, at - 3*retention.Day + 1},
	} {
		p, got := Somebody(i+1), placespb.Case{}
		g.Restrict(p, "")
		g.Uses(p, c.tubes...)
		raw, err := g.API.ForPlaces[placespb.MethodCase](t.Context(), p[:])
		if err != nil || json.Unmarshal(raw, &got) != nil || got.ReportedAt != c.known || (got.SampledAt == 0) != (c.known == 0) {
			t.Errorf("%v: %s, %v", c.tubes, raw, err)
		}
	}
}

func TestPlacesIsToldWhenCovidHasNoOutbreak(t *testing.T) {
	g := NewEnforced(t)
	told := func(want bool) {
		t.Helper()
		var got placespb.Case
		g.Uses(Somebody(1))
		if raw, err := g.API.ForPlaces[placespb.MethodCase](t.Context(), new(Somebody(1))[:]); err != nil || json.Unmarshal(raw, &got) != nil || got.NoCovid != want {
			t.Errorf("%s, %v", raw, err)
		}
		var o struct{ CovidUntil int64 }
		if raw, err := g.API.ForPlaces[placespb.MethodOutbreaks](t.Context(), nil); err != nil || json.Unmarshal(raw, &o) != nil || o.CovidUntil == 0 || (o.CovidUntil <= g.Clock.Now().UnixMilli()) != want {
			t.Errorf("%s, %v", raw, err)
		}
	}
	told(false)
	g.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	told(true)
	g.ProvinceDecides("/v1/outbreaks", "covid-19", "520102", 9)
	told(false)
}

func TestHenanAddsNoRowToASearchsList(t *testing.T) {
	g, p, reference := NewEnforced(t), Somebody(1).String(), placespb.ReferencePrefix+"1"
	_, _, head := g.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"spacetime"}`, reference))
	proof := g.API.Hasher.Person(identity.Document{Kind: placespb.ProofKind, Number: placespb.Claim("520103", reference, p, "spacetime", Now.UnixMilli())})
	row := fmt.Sprintf(`{"rows":[{"list":%q,"person":%q,"reason":"spacetime","last_contact":%q,"proof":%q}]}`, strings.TrimPrefix(head.Get("Location"), "/v1/lists/"), p, Now.Format(time.RFC3339Nano), proof.String()[2:])
	for from, to := range map[string]string{p: Somebody(2).String(), "spacetime": "close_contact", `"proof"`: `"level":"red","proof"`, `"list"`: `"reference":"other","list"`} {
		g.Told(Maker, "/v1/lists/rows/batch", "not_of_search", "%s", strings.Replace(row, from, to, 1))
	}
	g.Told(Maker, "/v1/lists/rows/batch", Taken, "%s", row)
	g.Told(Maker, "/v1/lists/rows/batch", `"duplicate":1`, "%s", row)
}

func TestAnArrivalIsToldTheRulesAndBecomesATask(t *testing.T) {
	g := NewEnforced(t).Peer(func(c *api.Config) { c.Division, c.RunsPlaces = "520000", func() bool { return true } })
	declareArea(g)
	g.Publishes(t, 1, g.Clock.Now(), `"words": {}`, `"words": {}, "trips": {"from_high": {"zh": "两检", "en": "two tests"}}`)
	g.Later(time.Minute)
	for from, want := range map[string]string{"520100": "two tests", "520300": "nothing more", "510100": "not known"} {
		g.Told(Maker, "/v1/arrivals", want, "%s", Voyager(1).Json(`"from":["`+from+`"],"to":"520103019"`))
	}
	for _, j := range g.API.Internals().Jobs {
		if j.Name != "arrivals" {
			continue
		}
		for step, done := j.Begin(), false; !done; {
			done, _ = step(t.Context())
		}
	}
	township, path := Caller("chen", "520103019", access.Officer), "/v1/tasks?kind=arrival&division=520103019"
	var got struct{ Tasks []struct{ Task string } }
	for want := 3; want > 1; want-- {
		if g.GetAs(township, path, &got); len(got.Tasks) != want {
			t.Fatalf("%d tasks, want %d", len(got.Tasks), want)
		}
		for _, act := range []string{"claimed", "done"} {
			g.Told(township, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":%q}]}`, got.Tasks[0].Task, act)
		}
	}
	g.Told(Caller("wu", "520102", access.Officer), "/v1/tasks?kind=arrival&division=520102", `"tasks":[]`, "")

	g.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	if g.GetAs(township, path, &got); len(got.Tasks) > 0 {
		t.Error("a task outlasts the last outbreak")
	}
	if said := g.Hears(Maker, "/v1/arrivals?person="+g.API.Hasher.Person(Voyager(1).Document()).String(), "", "520103019"); strings.Contains(said, "two tests") {
		t.Error("tests are asked for after the last outbreak")
	}
}

func TestAPassengerOfWhomNothingElseIsHeldCanBeErased(t *testing.T) {
	for held, want := range map[string]string{`{"visits":0}`: "person_unknown", `{`: "unavailable", `{"trips":[{}]}`: "awaits_approval"} {
		g := NewEnforced(t).Peer(func(c *api.Config) {
			c.AskPlaces = func(context.Context, identity.Person) ([]byte, error) { return []byte(held), nil }
		})
		g.Later(time.Second)
		g.Hears(Provincial, "/v1/erasures", Naming(Somebody(1), ""), want)
	}
}

func TestLaterNearnessStandsBesideACloseContact(t *testing.T) {
	g, reference := NewEnforced(t), placespb.ReferencePrefix+"1"
	contact := map[string]time.Time{"close_contact": Now.AddDate(0, 0, -2), "spacetime": Now}
	both := []string{"close_contact", "spacetime"}
	for edition, people := range [][][]string{{both, both[:1], both[1:]}, {both, both, both}} {
		_, _, head := g.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"spacetime","title":"s_1","upload":"%064d"}`, reference, edition+1))
		list, rows := strings.TrimPrefix(head.Get("Location"), "/v1/lists/"), []string{}
		for i, reasons := range people {
			for _, reason := range reasons {
				p := Somebody(i + 1).String()
				proof := g.API.Hasher.Person(identity.Document{Kind: placespb.ProofKind, Number: placespb.Claim("520103", reference, p, reason, contact[reason].UnixMilli())})
				rows = append(rows, fmt.Sprintf(`{"list":%q,"person":%q,"reason":%q,"last_contact":%q,"proof":%q}`, list, p, reason, contact[reason].Format(time.RFC3339Nano), proof.String()[2:]))
			}
		}
		g.Told(Maker, "/v1/lists/rows/batch", `"rejected":0`, `{"rows":[%s]}`, strings.Join(rows, ","))
		g.ApproveAsShown(list)
		g.Later(time.Minute)
		for i, reasons := range people {
			for _, reason := range reasons {
				g.Told(Provincial, "/v1/code?person="+Somebody(i+1).String(), `"code":"`+reason+`"`, "")
			}
		}
	}
}

func TestASearchsListIsApprovedOnlyWhileItsPositiveStands(t *testing.T) {
	var basis []byte
	g := NewEnforced(t).Peer(func(c *api.Config) { c.AskBasis = func(context.Context, []byte) ([]byte, error) { return basis, nil } })
	p, reference, sampled := Somebody(1).String(), placespb.ReferencePrefix+"1", Now.UnixMilli()-15*retention.Day
	_, _, head := g.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"spacetime"}`, reference))
	list := strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	proof := g.API.Hasher.Person(identity.Document{Kind: placespb.ProofKind, Number: placespb.Claim("520103", reference, p, "spacetime", Now.UnixMilli())})
	g.Told(Maker, "/v1/lists/rows/batch", Taken, `{"rows":[{"list":%q,"person":%q,"reason":"spacetime","last_contact":%q,"proof":%q}]}`, list, p, Now.Format(time.RFC3339Nano), proof.String()[2:])
	g.ApproveList(First, list, 1, "unavailable")
	basis = []byte("{}")
	g.ApproveList(First, list, 1, "search_gone")
	tested := func(who int, tube middlestorepb.Tube) {
		tube.Pool, tube.SampledAt, tube.ReportedAt = 1, sampled, sampled+1
		g.Uses(Somebody(who), tube)
		basis, _ = json.Marshal(placespb.Basis{Person: Somebody(who), SampledAt: sampled})
	}
	tested(2, middlestorepb.Tube{Tube: "CORRECTED", Outcome: middlestorepb.OutcomeNegative})
	g.ApproveList(First, list, 1, "search_fallen")
	tested(3, middlestorepb.Tube{Tube: "OWN", Outcome: middlestorepb.OutcomePositive}) // it has only aged
	g.ApproveAsShown(list)
}

// Goal: whoever issues a slip and uses it learns no trip from the card or a copy, also as a guardian.
func TestOneSlipOpensNoEarlierTrip(t *testing.T) {
	var held string
	s := NewSignIns(t, func(c *api.Config) {
		c.AskPlaces = func(context.Context, identity.Person) ([]byte, error) { return []byte(held), nil }
	})
	date := func(days int) string { return Now.In(moment.Zone).AddDate(0, 0, days).Format(time.DateOnly) }
	held = fmt.Sprintf(`{"trips":[{"day":%q,"city":"510100"},{"day":%q,"city":"530100"}]}`, date(0), date(1))
	own := NewPhone("a")
	first := s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "")
	mother, _ := identity.ParsePerson(first.Person)
	sees := func(pass, from string, cities ...string) {
		t.Helper()
		payload, _ := base64.RawURLEncoding.DecodeString(strings.Split(pass, ".")[1])
		var claims struct {
			Sub     string
			Persons []string
		}
		_ = json.Unmarshal(payload, &claims)
		reader, _ := json.Marshal(placespb.Reader{Of: mother, Principal: claims.Sub, Persons: claims.Persons})
		var card placespb.Card
		if raw, err := s.API.ForPlaces[placespb.MethodCard](t.Context(), reader); err != nil || json.Unmarshal(raw, &card) != nil || card.From != from || len(card.Documents) != 1 {
			t.Errorf("the card is %s, want it from %q: %v", raw, from, err)
		}
		r, w := httptest.NewRequest("POST", "/v1/persons/export", strings.NewReader("{"+ResidentCard(MotherID)+"}")), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+pass)
		s.Server.ServeHTTP(w, r)
		if got := regexp.MustCompile(`5[13]0100`).FindAllString(w.Body.String(), -1); w.Code != 200 || !slices.Equal(got, cities) {
			t.Errorf("the copy has %v, want %v: %s", got, cities, w.Body)
		}
	}
	sees(first.Pass, date(1), "530100")

	s.Clock.Advance(24 * time.Hour)
	issuers := s.UsedBy("wang", MotherID)
	sees(issuers, date(2))
	s.Call("", issuers, "POST", "/v1/consents", fmt.Sprintf(`{"person":%q,"days":2,"guardian":%s}`, mother, PersonJSON(Somebody(2))))
	sees(s.Pass(PhoneOf(Somebody(2))), date(2))

	second := s.Call("", s.Pass(Caller("li", "", access.Officer)), "POST", "/v1/slips", "{"+ResidentCard(MotherID)+"}").Slip
	sees(s.Open("", own, ResidentCard(MotherID), second, "").Pass, "", "510100", "530100")
}

func TestAnEditionOfASearchReplacesAllOfAPersonsRows(t *testing.T) {
	both := []string{"close_contact", "spacetime"}
	for name, c := range map[string]struct {
		daysAgo  int // of the close contact
		editions [][]string
		want     []string
	}{
		"milder":                 {2, [][]string{both, both[1:]}, both[1:]},
		"nearness is left out":   {2, [][]string{both, both[:1]}, both[:1]},
		"graver again":           {2, [][]string{both, both[1:], both}, both},
		"the same":               {2, [][]string{both, both}, both},
		"its visit is destroyed": {14, [][]string{both, both[1:]}, both},
		"it was the only row":    {14, [][]string{both[:1], both[1:]}, both},
	} {
		g, p, reference := NewEnforced(t), Somebody(1).String(), placespb.ReferencePrefix+"1"
		contact := map[string]time.Time{"close_contact": Now.AddDate(0, 0, -c.daysAgo), "spacetime": Now}
		for edition, reasons := range c.editions {
			_, _, head := g.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"spacetime","title":"s_1","upload":"%064d"}`, reference, edition+1))
			list := strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
			for _, reason := range reasons { // a batch may end between them
				proof := g.API.Hasher.Person(identity.Document{Kind: placespb.ProofKind, Number: placespb.Claim("520103", reference, p, reason, contact[reason].UnixMilli())})
				g.Told(Maker, "/v1/lists/rows/batch", `"rejected":0`, `{"rows":[{"list":%q,"person":%q,"reason":%q,"last_contact":%q,"proof":%q}]}`, list, p, reason, contact[reason].Format(time.RFC3339Nano), proof.String()[2:])
			}
			g.ApproveAsShown(list)
			g.Later(time.Minute)
		}
		code := g.Hears(Provincial, "/v1/code?person="+p, "", "reasons")
		for _, reason := range both {
			if has := strings.Contains(code, `"code":"`+reason+`"`); has != slices.Contains(c.want, reason) {
				t.Errorf("%s: %s is %t", name, reason, has)
			}
		}
	}
}

func TestAPartOfPlacesIsNeitherAWholeCopyNorNothing(t *testing.T) {
	g := NewEnforced(t).Peer(func(c *api.Config) {
		c.AskPlaces = func(context.Context, identity.Person) ([]byte, error) { return []byte(`{"partial":true}`), nil }
	})
	g.Later(time.Second)
	g.Hears(Provincial, "/v1/erasures", Naming(Somebody(1), ""), "places does not say")
	if c, text := g.Exported(Somebody(1)); !strings.Contains(strings.Join(c.Missing, " "), "places") {
		t.Error(text)
	}
}

func TestASearchsListIsNotApprovedWithARowThatAWithdrawalHides(t *testing.T) {
	p, reference, sampled := Somebody(1).String(), placespb.ReferencePrefix+"1", Now.UnixMilli()-retention.Day
	left, day := map[string][]string{Somebody(2).String(): nil}, Now.In(moment.Zone).Format(time.DateOnly)
	g := NewEnforced(t).Peer(func(c *api.Config) {
		c.AskBasis = func(context.Context, []byte) ([]byte, error) {
			return json.Marshal(map[string]any{"Person": placespb.Person(Somebody(3)), "SampledAt": sampled, "Left": left})
		}
	})
	_, _, head := g.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"spacetime"}`, reference))
	list := strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	proof := g.API.Hasher.Person(identity.Document{Kind: placespb.ProofKind, Number: placespb.Claim("520103", reference, p, "close_contact", Now.UnixMilli())})
	g.Told(Maker, "/v1/lists/rows/batch", Taken, `{"rows":[{"list":%q,"person":%q,"reason":"close_contact","last_contact":%q,"proof":%q}]}`, list, p, Now.Format(time.RFC3339Nano), proof.String()[2:])
	g.Uses(Somebody(3), middlestorepb.Tube{Tube: "OWN", Outcome: middlestorepb.OutcomePositive, Pool: 1, SampledAt: sampled, ReportedAt: sampled + 1})
	for _, rows := range [][]string{nil, {"spacetime " + day}, {"close_contact 2020-01-01"}} {
		left[p] = rows
		g.ApproveList(First, list, 1, "search_changed")
	}
	left[p] = []string{"close_contact " + day}
	g.ApproveAsShown(list)
}
