package task_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// TestWhoIsToBeFollowedUp: who missed a test, and whom something ends for. What is done
// rests until the person is due again.
func TestWhoIsToBeFollowedUp(t *testing.T) {
	h := NewDisplay(t, 4)
	h.Accept("/v1/citizens", fmt.Sprintf(`{"document":{"kind":"resident","number":"11010519491231002X"},"name":"Wang","phone":%q,"division":"520103"}`, LeadPhone))
	person, err := identity.ParsePerson(h.Resolve(`{"kind":"resident","number":"11010519491231002X"}`))
	if err != nil {
		t.Fatal(err)
	}
	h.Accept("/v1/restrictions", RestrictionJSON(person, `,"ends_with":{"negatives":2,"hours_apart":24}`))
	list := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520103001","until":"2022-03-03T20:00:00Z"`, Somebody(2)))
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	h.Surveyed(20 * time.Hour)
	if got := h.Tasks("520103"); len(got.Tasks) != 0 {
		t.Fatalf("nobody is due yet: %+v", got.Tasks)
	}
	h.Surveyed(20 * time.Hour)
	got := h.Tasks("520103")
	if len(got.Tasks) != 2 || got.Tasks[0].Kind != tasks.KindTest || got.Tasks[0].Person != person.String() || got.Tasks[1].Kind != tasks.KindEnding || got.Tasks[1].List != "" || got.Tasks[1].Reference != "G1" {
		t.Fatalf("%+v", got)
	}
	missed := got.Tasks[0].Task
	h.Accept("/v1/tasks/batch", ActJSON(missed, "claimed", "n20", ""))
	for range 3 { // by what was done of late, then by what the survey has read
		if claimed, open := h.Tasks("520103&state=claimed"), h.Tasks("520103&state=open"); len(claimed.Tasks) != 1 || claimed.Tasks[0].Task != missed || len(open.Tasks) != 1 || open.Tasks[0].Task == missed {
			t.Fatalf("claimed %+v, open %+v", claimed, open)
		}
		h.Surveyed(0)
	}
	h.Accept("/v1/tasks/batch", ActJSON(missed, "noted", "n20", `,"note":"comes this evening"`))
	if r := h.Post("/v1/tasks/batch", "", ActJSON(missed, "done", "n21", "")); r.Body.Rows[0].Code != rules.CodeNotInCharge {
		t.Fatalf("%s", r.Raw)
	}
	var told tasks.Contact
	h.Read(h.Post("/v1/tasks/contact", "", fmt.Sprintf(`{"task":%q,"operator":"n20"}`, missed)), &told)
	if told.Phone != LeadPhone || len(told.Notes) != 1 || told.Notes[0].Note != "comes this evening" {
		t.Fatalf("%+v", told)
	}
	h.Accept("/v1/tasks/batch", ActJSON(missed, "done", "n20", ""))
	if got := h.Tasks("520103&kind=test"); len(got.Tasks) != 0 {
		t.Fatalf("done, and still there: %+v", got.Tasks)
	}
	h.Stores.Know(person, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, -42*time.Hour)}})
	h.Surveyed(20 * time.Hour)
	if got := h.Tasks("520103&kind=test"); len(got.Tasks) != 0 {
		t.Fatalf("tested, and still there: %+v", got.Tasks)
	}
	h.Surveyed(10 * time.Hour)
	if got := h.Tasks("520103&kind=test"); len(got.Tasks) != 1 || got.Tasks[0].Task != missed {
		t.Fatalf("the next test was missed, and nobody is told: %+v", got.Tasks)
	}
	h.Accept("/v1/tasks/batch", ActJSON(missed, "claimed", "n20", ""))
	h.Accept("/v1/tasks/batch", ActJSON(missed, "done", "n20", ""))
	for _, owed := range []int{0, 1} { // the call brings no swab
		if h.Surveyed(13 * time.Hour); len(h.Tasks("520103&kind=test").Tasks) != owed {
			t.Fatalf("want %d: %+v", owed, h.Tasks("520103&kind=test").Tasks)
		}
	}
}

// TestUnequalLevelsRaiseAnAlarm, unless the evidence says why they differ. Metrics tell no
// small counts.
func TestUnequalLevelsRaiseAnAlarm(t *testing.T) {
	h := NewDisplay(t, 4)
	for i := 1; i <= 12; i++ {
		h.Accept("/v1/restrictions", RestrictionJSON(Somebody(i), ""))
	}
	h.Accept("/v1/restrictions", strings.Replace(RestrictionJSON(Somebody(13), `,"level":"orange"`), "case 17", "case 17, behind glass", 1))
	groups := func() (out struct{ Groups []figures.Unequal }) {
		h.Read(h.Get("/v1/reports/unequal"), &out)
		return out
	}
	h.Surveyed(time.Minute)
	if got := groups(); len(got.Groups) != 0 {
		t.Fatalf("%+v", got)
	}
	h.Accept("/v1/restrictions", RestrictionJSON(Somebody(14), `,"level":"yellow"`))
	h.Surveyed(time.Minute)
	if got := groups(); len(got.Groups) != 1 || fmt.Sprint(got.Groups[0].Levels) != "map[red:12 yellow:1]" || got.Groups[0].Evidence != "case 17" {
		t.Fatalf("%+v", got)
	}
	var public struct{ Offices []figures.OfficeCount }
	if h.Read(h.Get("/v1/reports/offices"), &public); fmt.Sprint(public.Offices) != "[{520103 close_contact 14}]" {
		t.Errorf("what the public sees: %+v", public)
	}
	all, err := h.FigureMetrics().Gather()
	if err != nil {
		t.Fatal(err)
	}
	said := ""
	for _, f := range all {
		for _, m := range f.Metric {
			said += fmt.Sprint(f.GetName(), m.GetLabel(), m.GetGauge().GetValue(), "\n")
		}
	}
	if strings.Count(said, "qianma_display_restricted_people") != 1 || !strings.Contains(said, `value:"red"`) || !strings.Contains(said, "12\n") || !strings.Contains(said, "qianma_display_unequal_groups[] 1\n") {
		t.Fatalf("%s", said)
	}
}

func TestReportsKeepToTheTerritoryOfThePass(t *testing.T) {
	g := NewEnforced(t)
	g.Restrict(Somebody(1), "")
	g.Restrict(Somebody(2), `,"level":"orange"`)
	g.Surveyed(time.Minute)
	g.Says(City, "/v1/reports/unequal", "", `"source":"520103"`)
	g.Says(Neighbour, "/v1/reports/unequal", "", `"groups":[]`)
	g.Told(Neighbour, "/v1/reports/evening?exact=true&division=520103", "scope_forbidden", "")
	g.Says(Neighbour, "/v1/reports/evening?division=520103", "", `"lines"`)
	g.Says(City, "/v1/reports/evening?exact=true&division=520103", "", `"lines"`)
}
