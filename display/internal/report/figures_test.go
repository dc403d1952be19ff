package report_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	pb "qianma/middle-store/middlestorepb"
)

// population gives the house a few hundred people of every kind.
func population(h *Display) (all []identity.Person) {
	h.T.Helper()
	list := h.OpenedList("G1")
	var here, there []identity.Person
	for i := 1; i <= 300; i++ {
		p := Somebody(i)
		p[14] = byte(i >> 8)
		all = append(all, p)
		switch i % 5 {
		case 0:
			h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Duration(i)*time.Hour)}})
		case 1, 2:
			h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Duration(i)*time.Hour)}})
		case 3:
			here = append(here, p)
		case 4:
			h.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 2}})
			there = append(there, p)
		}
	}
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520103001"`, here...))
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520115"`, there...))
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":120}`)
	h.Wait()
	return all
}

// TestWhatIfIsWhatThenHappens: person by person, and by county and reason.
func TestWhatIfIsWhatThenHappens(t *testing.T) {
	h := NewDisplay(t, 4)
	all := population(h)
	for i, p := range all[:40] { // some of whom the draft frees, and some not yet
		from := Now.Add(-time.Duration(i) * 3 * time.Hour).Format(time.RFC3339)
		h.Accept("/v1/restrictions", strings.Replace(RestrictionJSON(p, `,"from":"`+from+`"`), "close_contact", []string{"secondary_contact", "entrant"}[i%2], 1))
	}
	h.Wait()
	before := map[identity.Person]string{}
	for _, p := range all {
		a := h.Show(p, "")
		before[p] = a.Colour + " " + a.Level
	}
	draft := RuleSetJSON(t, `"close_contact": {"level": "red", "hours": 504}`, `"close_contact": {"level": "yellow", "hours": 336}`)
	draft = strings.Replace(draft, `"validity": {"hours": 72`, `"validity": {"hours": 24`, 1)
	draft = strings.Replace(draft, `"unproven": "green"`, `"unproven": "orange"`, 1)
	draft = strings.Replace(draft, `"positive": {"level": "red", "hours": 336}`, `"positive": {"level": "red", "hours": 100}`, 1)
	draft = strings.Replace(draft, `"words": {}`, `"words": {}, "shorten": {"secondary_contact": 0, "entrant": 48}`, 1)
	var published struct {
		RuleSet json.RawMessage `json:"rule_set"`
	}
	if err := json.Unmarshal([]byte(draft), &published); err != nil {
		t.Fatal(err)
	}
	var said struct {
		People  int
		Turned  []figures.Turn
		Colours map[string]int
	}
	h.Read(h.Post("/v1/rule-sets/what-if", "", `{"rule_set":`+string(published.RuleSet)+`}`), &said)
	if said.People != len(all) {
		t.Fatalf("%d people, want %d", said.People, len(all))
	}
	h.Accept("/v1/rule-sets", draft)
	h.Clock.Advance(6 * time.Second) // they begin in five
	turned, colours := map[string]int{}, map[string]int{}
	for _, p := range all {
		a := h.Show(p, "")
		if colours[a.Colour]++; before[p] != a.Colour+" "+a.Level {
			turned[before[p]+" "+a.Colour+" "+a.Level+" "+a.Reasons[0].Code]++
		}
	}
	got := map[string]int{}
	for _, x := range said.Turned {
		got[strings.Join([]string{x.From, x.FromLevel, x.To, x.ToLevel, x.Reason}, " ")] += x.People
	}
	if fmt.Sprint(got) != fmt.Sprint(turned) || fmt.Sprint(said.Colours) != fmt.Sprint(colours) || len(turned) < 2 {
		t.Fatalf("said     %v %v\nhappened %v %v", got, said.Colours, turned, colours)
	}
}

// TestFiguresCountEverybodyOnce: also who is known through a list alone.
func TestFiguresCountEverybodyOnce(t *testing.T) {
	h := NewDisplay(t, 4)
	all := population(h)
	var got struct {
		People  int
		Figures []figures.Figure
	}
	h.Read(h.Get("/v1/figures"), &got)
	sum := map[string]int{}
	for _, f := range got.Figures {
		sum[f.Division+" "+f.Colour] += f.People
		sum[fmt.Sprint(f.Dosed)] += f.People
	}
	if got.People != len(all) || sum["520103 red"] != 60 || sum["520115 red"] != 60 || sum[" red"] != 60 || sum[" green"] != 120 || sum["true"] != 60 {
		t.Fatalf("%d people: %v", got.People, sum)
	}
}

// Invented people are counted only under their own division, and one real record makes a person real.
func TestFiguresLeaveOutSyntheticPeople(t *testing.T) {
	h := NewDisplay(t, 1)
	ordinary, invented := Tested(pb.OutcomeNegative, 1, 10*time.Hour), Tested(pb.OutcomePositive, 1, 5*time.Hour)
	invented.Tube = synthetic.LabelPrefix + "1"
	h.Stores.Know(identity.Person{1}, pb.Person{Tubes: []pb.Tube{ordinary}})
	h.Stores.Know(identity.Person{2}, pb.Person{Tubes: []pb.Tube{invented, ordinary}})
	h.Stores.Know(identity.Person{3}, pb.Person{Tubes: []pb.Tube{invented}})
	for person := range byte(12) {
		h.Accept("/v1/restrictions", fmt.Sprintf(`{"person":%q,"level":"red","reason":"confirmed","evidence":"a drill","operator":"a","approver":"b","source":%q}`, identity.Person(synthetic.Person(uint64(person))), synthetic.Prefecture))
	}
	for division, want := range map[string]int{"": 2, "520000": 0, synthetic.Prefecture: 13} {
		var got struct{ People int }
		if h.Read(h.Get("/v1/figures?division="+division), &got); got.People != want {
			t.Errorf("division %q has %d people, want %d", division, got.People, want)
		}
	}
	h.MustPass("survey")
	var public struct{ Offices []figures.OfficeCount }
	if h.Read(h.Get("/v1/reports/offices"), &public); len(public.Offices) > 0 {
		t.Errorf("the public report has %+v", public.Offices)
	}
}

// TestAGroupIsChecked: each row as the person's own code says it, and broken ones named.
func TestAGroupIsChecked(t *testing.T) {
	h := NewDisplay(t, 4)
	all := population(h)
	var rows []string
	for _, p := range all {
		rows = append(rows, fmt.Sprintf(`{"person":%q}`, p))
	}
	rows = append(rows, `{"document":{"kind":"resident","number":"110101202311012000"}}`, `{"document":{"kind":"resident","number":"1"}}`)
	var got struct{ Codes []code.BatchAnswer }
	h.Read(h.Post("/v1/codes/batch", "", `{"rows":[`+strings.Join(rows, ",")+`]}`), &got)
	if len(got.Codes) != len(rows) || !got.Codes[300].Doubtful || got.Codes[300].Colour != "green" || got.Codes[301].Code != rest.CodeInvalidDocument {
		t.Fatalf("%d rows, %+v", len(got.Codes), got.Codes[300:])
	}
	for i, p := range all {
		if a, c := h.Show(p, ""), got.Codes[i]; a.Colour != c.Colour || ReasonsOf(a) != strings.Join(c.Reasons, " ") || a.Nucleic.Status != c.Nucleic {
			t.Fatalf("row %d: %+v, and the code is %s because %s", i, c, a.Colour, ReasonsOf(a))
		}
	}
}

// TestAWatchedGroupIsToldWhoChanged: the rows bring what the last answer said, whoever gave
// it, and the others are left out.
func TestAWatchedGroupIsToldWhoChanged(t *testing.T) {
	h := NewDisplay(t, 4)
	all := population(h)[:50]
	ask := func(was []code.BatchAnswer) (out struct {
		Codes []code.BatchAnswer
		Same  int
	}) {
		t.Helper()
		var rows []string
		for i, p := range all {
			row := fmt.Sprintf(`{"person":%q}`, p)
			if was != nil {
				reasons, err := json.Marshal(was[i].Reasons)
				if err != nil {
					t.Fatal(err)
				}
				row = fmt.Sprintf(`{"person":%q,"was":{"colour":%q,"level":%q,"reasons":%s}}`, p, was[i].Colour, was[i].Level, reasons)
			}
			rows = append(rows, row)
		}
		h.Read(h.Post("/v1/codes/batch", "", `{"rows":[`+strings.Join(rows, ",")+`]}`), &out)
		return out
	}
	first := ask(nil)
	if got := ask(first.Codes); len(got.Codes) != 0 || got.Same != len(all) {
		t.Fatalf("nothing has changed: %+v", got)
	}
	h.Accept("/v1/restrictions", RestrictionJSON(all[6], ""))
	h.Wait()
	got := ask(first.Codes)
	if len(got.Codes) != 1 || got.Same != len(all)-1 || got.Codes[0].Row != 6 || got.Codes[0].Colour != "red" {
		t.Fatalf("%+v", got)
	}
}

// Goal: a list that is not in force adds nobody to the population, and moves nobody to a county.
func TestFiguresLeaveOutWhomNoListInForceNames(t *testing.T) {
	h := NewDisplay(t, 4)
	swabbed := identity.Person{100, 2, 3}
	h.Stores.Know(swabbed, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, 10*time.Hour)}})
	counted := func(when string) {
		t.Helper()
		h.Wait()
		var got struct {
			People  int
			Figures []figures.Figure
		}
		if h.Read(h.Get("/v1/figures"), &got); got.People != 1 || got.Figures[0].Division != "" {
			t.Errorf("%s: %+v", when, got)
		}
	}
	list := h.OpenedList("unapproved")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520103"`, identity.Person{1, 2, 3}, identity.Person{200, 2, 3}, swabbed))
	counted("while it waits")
	h.Accept("/v1/lists/"+list+"/withdrawal", `{"reason":"a mistake","operator":"n17"}`)
	counted("withdrawn")
}
