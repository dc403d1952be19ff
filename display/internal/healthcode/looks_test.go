package healthcode_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/report/record"
	pb "qianma/middle-store/middlestorepb"
)

func TestAGateIsToldAColourAndNoReason(t *testing.T) {
	g, post := NewEnforced(t), Caller("east-gate", "520103", access.Gate)
	p, document := g.Resident()
	const card = `{"token":"","document":%s}`
	g.Told(post, "/v1/verify", `"instruction":"pass"`, card, document)
	g.Told(post, "/v1/verify", `"instruction":"register"`, `{"token":"","person":%q}`, Somebody(1))
	g.Imposed(p, "520103", "confirmed", "")
	said := g.Told(post, "/v1/verify", `"instruction":"stop"`, card, document)
	var got gates.Verification
	if err := json.Unmarshal([]byte(said), &got); err != nil || got.Present.Name != "测**" || got.Present.Level != "red" || len(got.Present.Reasons) > 0 {
		t.Fatal(said)
	}
	if got.Valid || got.Reason != "malformed" || !strings.HasPrefix(got.Message, "no token was sent") {
		t.Error("a card alone keeps the fields of release 0.2, and is not called refused:", said)
	}
	g.Told(Maker, "/v1/verify", "no token was sent", `{"document":%s}`, document)
	g.Told(Maker, "/v1/verify", "the token is refused", `{"token":"x","document":%s}`, document)
	g.Told(Maker, "/v1/verify", "confirmed", card, document)

	g.Later(time.Minute)
	for range access.LooksPerMinute {
		g.Told(post, "/v1/verify", "present", card, document)
	}
	g.Told(post, "/v1/verify", "rate_exceeded", card, document)
	g.Told(post, "/v1/verify", `"valid":false`, `{"token":""}`)
	g.Told(Caller("west-gate", "520103", access.Gate), "/v1/verify", "present", card, document)
	g.Later(time.Minute)
	g.Told(post, "/v1/verify", "present", card, document)
}

func TestABoothIsToldANameAndWhetherTheCodeIsRed(t *testing.T) {
	g, booth := NewEnforced(t), Caller("booth-1", "520103", access.Booth)
	g = g.Peer(func(c *api.Config) { c.LooksDir = t.TempDir() })
	p, document := g.Resident()
	const path, card = "/v1/booths/looks", `{"document":%s}`
	g.Told(booth, path, `{"name":"测**","red":false,"stale":false}`, card, document)
	g.Told(booth, path, `{"red":false,"stale":false}`, `{"person":%q}`, Somebody(1))
	g.Imposed(p, "520103", "confirmed", "")
	g.Told(booth, path, `{"name":"测**","red":true,"stale":false,"single_tube":true}`, card, document)
	g.Told(Caller("east-gate", "520103", access.Gate), path, "role_forbidden", card, document)
	if entries, _ := g.API.LooksAt(t.Context(), new(PhoneOf(p)), audit.Query{Person: p.String()}); len(entries) != 2 || entries[0].By != "booth-1" || entries[0].Roles[0] != "booth" {
		t.Errorf("the person is shown %+v", entries)
	}
	g.Later(time.Minute)
	for range access.LooksPerMinute {
		g.Told(booth, path, "red", card, document)
	}
	g.Told(booth, path, "rate_exceeded", card, document)
}

// Goal: a look at one display is found through another, also after a restart, is in no audit log,
// and is gone from answers and disk after 14 days.
func TestTheLooksOfGatesAreThePersonsFor14Days(t *testing.T) {
	g, dir, p := NewEnforced(t), t.TempDir(), Somebody(1)
	g.Guard.Listen(func(n access.Note) {
		if n.Person != "" {
			t.Errorf("the audit log is told %+v", n)
		}
	})
	start := func() *Enforced { return g.Peer(func(c *api.Config) { c.LooksDir = dir }) }
	one := start()
	other := g.Peer(func(c *api.Config) {
		c.AskLooks = func(ctx context.Context, question []byte) ([][]byte, []string) {
			answer, err := one.API.TellLooks(ctx, question)
			if err != nil {
				t.Error(err)
			}
			return [][]byte{answer}, []string{"mobile-display-1"}
		}
	})
	seen := func(want int) {
		t.Helper()
		entries, silent := other.API.LooksAt(t.Context(), new(PhoneOf(p)), audit.Query{Person: p.String()})
		if len(entries) != want || len(silent) != 1 || want > 0 && entries[0].By != "east-gate" {
			t.Fatalf("%+v, silent %v", entries, silent)
		}
	}
	for n := range 3 {
		one.Told(Caller("east-gate", "", access.Gate), "/v1/verify", "present", `{"token":"","person":%q}`, Somebody(n))
	}
	if err := one.API.Close(); err != nil {
		t.Fatal(err)
	}
	one = start()
	seen(1)
	other.Told(Caller("zhao", "", access.Auditor), "/v1/gates/looks", `"gates":[{"gate":"east-gate","looks":3}]`, "")
	other.Told(Maker, "/v1/gates/looks", Forbidden, "")
	g.Later(14*24*time.Hour - time.Second)
	seen(1)
	g.Later(time.Second)
	seen(0)
	g.Later(24 * time.Hour)
	if err := one.Pass("looks"); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("%v, %v", left, err)
	}
}

func TestARecordHasAllDocumentsInTheOrderOfTime(t *testing.T) {
	g, old := NewEnforced(t), Somebody(1)
	p, _ := g.Resident()
	g.Stores.Know(old, pb.Person{Tubes: []pb.Tube{{Tube: "T0001", Pool: 10, SampledAt: Now.Add(-time.Hour).UnixMilli(), Outcome: pb.OutcomeNegative}}})
	g.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, Doses: []pb.Dose{{Dose: 1, Day: 19000}}}})
	g.Imposed(old, "520103", "close_contact", "")
	g.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed","operator":"n17","approver":"n18","source":"520103"}`, old, p))
	g.Appealed(p, "")
	path := "/v1/record?person=" + p.String()
	var got record.Record
	g.Read(g.Get(path), &got)
	var kinds []string
	for _, e := range got.Entries {
		kinds = append(kinds, e.Kind)
	}
	if strings.Join(kinds, " ") != "appeal restriction test dose" || got.Code.Colour != "red" || !got.Whole || len(got.Documents) != 2 || got.Documents[0].Name != "测**" {
		t.Fatalf("%v: %+v", kinds, got)
	}
	var looked []string
	g.Guard.Listen(func(n access.Note) {
		if n.Person == p.String() && n.Code == "" {
			looked = append(looked, n.Caller.Principal)
		}
	})
	g.Told(PhoneOf(p), path, `"whole":true`, "")
	g.Told(PhoneOf(Somebody(2)), path, Forbidden, "")
	g.Told(Caller("chen", "", access.Community), path, Forbidden, "")
	g.Stores.Kill("own", "other")
	if g.Told(Maker, path, `"whole":false`, ""); fmt.Sprint(looked) != "[zhang]" {
		t.Errorf("the audit log has %v", looked)
	}
}

func TestNoPublishedCountIsBelowTen(t *testing.T) {
	g := NewEnforced(t)
	for n := range 13 {
		document := fmt.Sprintf(`{"kind":"passport","number":"E%07d","country":"KOR"}`, n)
		g.Accept("/v1/citizens", `{"document":`+document+`,"name":"Kim","division":"520103"}`)
		reason := "close_contact"
		if n == 0 {
			reason = "confirmed"
		}
		g.Accept("/v1/restrictions", fmt.Sprintf(`{"document":%s,"reason":%q,"evidence":"case 7","source":"520103","operator":"n17","approver":"n18"}`, document, reason))
	}
	g.Later(24 * time.Hour)
	for _, c := range []struct {
		who         access.Caller
		query, want string
	}{
		{Maker, "", "12 1 10"},
		{Maker, "?exact=true", "13 2 13"},
		{Caller("sun", "520102", access.Officer), "?exact=true", "12 1 10"},
		{Caller("wu", "", access.Operator), "?exact=true", "12 1 10"},
	} {
		var got struct {
			People  int
			Figures []figures.Figure
			Lines   []figures.ReportLine
		}
		g.GetAs(c.who, "/v1/figures"+c.query, &got)
		g.GetAs(c.who, "/v1/reports/evening"+c.query, &got)
		reported := 0
		for _, l := range got.Lines {
			reported += l.Now
		}
		if fmt.Sprint(got.People, len(got.Figures), reported) != c.want {
			t.Errorf("%s%s: %+v", c.who.Principal, c.query, got)
		}
	}
}

// Goal: whoever issues a slip and uses it does not learn where the person was.
func TestOneSlipOpensNoTrail(t *testing.T) {
	s, own, other := NewSignIns(t), NewPhone("a"), NewPhone("b")
	g, p, card := s.Peer(func(c *api.Config) { c.LooksDir = t.TempDir() }), s.PersonOf(MotherID), ResidentCard(MotherID)
	look := func(gate string) {
		g.Told(Caller(gate, "", access.Gate), "/v1/verify", "present", `{%s,"place":"520103"}`, card)
		s.Later(time.Second)
	}
	signIn := func(on *Phone, slip string) *access.Caller {
		s.Open("", on, card, slip, "")
		s.Later(time.Second)
		return s.Notes[len(s.Notes)-1].Caller
	}
	shown := func(c *access.Caller, by, want string) {
		t.Helper()
		entries, _ := g.API.LooksAt(t.Context(), c, audit.Query{Person: p.String(), By: by})
		got := ""
		for _, e := range entries {
			if got += "[" + e.By + "]"; strings.Contains(e.Why, "520103") != (e.By != "") {
				t.Errorf("%+v", e)
			}
		}
		if got != want {
			t.Errorf("shown %s, want %s", got, want)
		}
	}
	look("east")
	older, newer := signIn(own, s.Slip(MotherID)), signIn(other, s.Slip(MotherID))
	look("west")
	shown(older, "", "[][west]")
	shown(older, "east", "")
	shown(newer, "", "[][]")
	shown(signIn(other, s.Slip(MotherID)), "", "[][]")
	shown(signIn(other, s.Call("", s.Pass(Provincial), "POST", "/v1/slips", "{"+card+"}").Slip), "", "[east][west]")
	s.Call("", s.Pass(Provincial), "POST", "/v1/sessions/endings", "{"+card+`,"session":"others"}`)
	shown(newer, "", "[][]")
}

func TestAGateNamesNoPlaceOutsideItsDivision(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, `,"scope":"520103"`)
	g.Guard.Listen(func(n access.Note) {
		if n.Person != "" {
			t.Errorf("a gate leaves a trail: %+v", n)
		}
	})
	for _, c := range [][3]string{
		{"520103", "520102", "scope_forbidden"}, {"520103", "520200", "scope_forbidden"}, {"520000", "110101", "scope_forbidden"},
		{"520103", "", "stop"}, {"520103", "520103001", "stop"}, {"520103", "520100", "stop"},
		{"520102", "", "stop"}, {"520102", "520102", "pass"}, {"520100", "520102", "pass"}, {"", "520102", "pass"},
	} {
		g.Told(Caller("gate", c[0], access.Gate), "/v1/verify", `"`+c[2]+`"`, `{"person":%q,"place":%q}`, p, c[1])
	}
}

func TestARefusedDecisionIsFoundByItsPerson(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(p, "")
	g.Restrict(q, "")
	const release = `{"person":%q,"restrictions":[%q],"reason":"r","evidence":"e"}`
	ofP, ofQ := fmt.Sprintf(release, p, g.InForce(p)[0]), fmt.Sprintf(release, q, g.InForce(q)[0])
	var noted string
	g.Guard.Listen(func(n access.Note) {
		if n.Code != "" {
			noted += n.Person
		}
	})
	for _, c := range [][3]string{
		{"/v1/releases", ofP, p.String()},
		{"/v1/releases/batch", `{"rows":[` + ofP + "," + ofQ + `]}`, p.String() + q.String()},
		{"/v1/restrictions", ContactJSON(p, ""), p.String()},
		{"/v1/restrictions/batch", `{"rows":[` + ContactJSON(q, "") + `]}`, q.String()},
	} {
		noted = ""
		if g.Says(Caller("neighbour", "520102", access.Officer), c[0], c[1], "scope_forbidden"); noted != c[2] {
			t.Errorf("%s is recorded for %q, want %s", c[0], noted, c[2])
		}
	}
}
