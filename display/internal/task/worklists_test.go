package task_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestAPositivePoolIsFollowedUpUntilItsRetests(t *testing.T) {
	h := NewDisplay(t, 4)
	pool := Tested(pb.OutcomePositive, 10, 8*time.Hour)
	retest := func(p identity.Person, o pb.Outcome) {
		own := Tested(o, 1, time.Hour)
		own.Tube = "T" + p.String()
		h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{own, pool}})
	}
	owed := func(kind string) []tasks.Answer {
		h.Later(time.Second)
		h.MustPass("positives")
		return h.Tasks("520103&kind=" + kind).Tasks
	}
	for _, p := range People(1, 4) {
		h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{pool}})
	}
	all := owed(tasks.KindPool)
	if len(all) != 3 || all[0].Tube != pool.Tube || *all[0].Pool != (tasks.Pool{People: 3}) || len(h.Tasks("520102").Tasks) != 0 {
		t.Fatalf("%+v", all)
	}
	called := all[slices.IndexFunc(all, func(a tasks.Answer) bool { return a.Person == Somebody(1).String() })].Task
	h.Accept("/v1/tasks/batch", ActJSON(called, "claimed", "n20", ""))
	h.Accept("/v1/tasks/batch", ActJSON(called, "done", "n20", ""))
	retest(Somebody(2), pb.OutcomePending)
	retest(Somebody(3), pb.OutcomeNegative)
	if got := owed(tasks.KindPool); len(got) != 1 || !got[0].Retested || *got[0].Pool != (tasks.Pool{People: 3, Called: 1, Retested: 2}) {
		t.Fatalf("%+v", got)
	}
	retest(Somebody(2), pb.OutcomePositive)
	h.Later(13 * time.Hour)
	if got := owed(tasks.KindPool); len(got) != 1 || got[0].Task != called {
		t.Errorf("called and never retested: %+v", got)
	}
	if got := owed(tasks.KindPositive); len(got) != 1 || got[0].Person != Somebody(2).String() {
		t.Errorf("%+v", got)
	}
	h.Stores.Know(Somebody(2), pb.Person{})
	if got := owed(tasks.KindPositive); len(got) != 0 {
		t.Errorf("the swab is void: %+v", got)
	}
}

func TestAPositiveThatIsNobodysIsATaskOfItsCounty(t *testing.T) {
	h, tube := NewDisplay(t, 4), Tested(pb.OutcomePositive, 1, 8*time.Hour)
	h.Stores.Know(identity.Person{}, pb.Person{Tubes: []pb.Tube{tube}}) // so its swab has no person
	owed := func() []tasks.Answer {
		h.Later(time.Second)
		h.MustPass("positives")
		return h.Tasks("520103").Tasks
	}
	got := owed()
	if len(got) != 1 || got[0].Kind != tasks.KindStray || got[0].Tube != tube.Tube || got[0].Person != "" {
		t.Fatalf("%+v", got)
	}
	h.Accept("/v1/tasks/batch", ActJSON(got[0].Task, "claimed", "n20", ""))
	h.Accept("/v1/tasks/batch", ActJSON(got[0].Task, "done", "n20", ""))
	if got := owed(); len(got) != 0 {
		t.Errorf("it is done: %+v", got)
	}
}

func TestAWorklistSaysWhenTasksMayBeMissing(t *testing.T) {
	h, surveyed := NewDisplay(t, 1), false
	want := func(when string, unknown bool) {
		t.Helper()
		for _, path := range []string{"/v1/today", "/v1/tasks", "/v1/reports/evening"} {
			var got tasks.Gaps
			if h.Read(h.Get(path+"?division=520103"), &got); got.PositivesUnknown != unknown || got.FollowUpsUnknown == surveyed {
				t.Errorf("%s, %s has %+v", when, path, got)
			}
		}
	}
	want("at the start", true)
	h.MustPass("positives")
	want("after a pass", false)
	h.MustPass("survey")
	surveyed = true
	h.Stores.Kill("own", "other")
	if h.Pass("positives") == nil {
		t.Fatal("a store answers")
	}
	want("without a store", true)
}

func TestNotesAreShownOfSomebodyWithoutATelephone(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Stores.Know(Somebody(1), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Hour)}})
	h.MustPass("positives")
	task := h.Tasks("520103").Tasks[0].Task
	h.Accept("/v1/tasks/batch", ActJSON(task, "claimed", "n20", `,"note":"`+strings.Repeat("问", 300)+`"`))
	var told tasks.Contact
	if h.Read(h.Post("/v1/tasks/contact", "", fmt.Sprintf(`{"task":%q,"operator":"n20"}`, task)), &told); len(told.Notes) != 1 || told.Phone != "" {
		t.Errorf("%+v", told)
	}
}

func TestNobodyLeavesAWorklistByApplyingAgain(t *testing.T) {
	const document = `{"kind":"resident","number":"11010519491231002X"}`
	h := NewDisplay(t, 1)
	apply := func(division string) {
		h.Later(time.Minute)
		h.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"Wang","division":%q}`, document, division))
	}
	person, err := identity.ParsePerson(h.Resolve(document))
	if err != nil {
		t.Fatal(err)
	}
	apply("520102")
	h.Accept("/v1/restrictions", RestrictionJSON(person, ""))
	h.InForce(`,"division":"520115"`, person)
	for _, division := range []string{"110101", "520121"} {
		apply(division)
		for county, want := range map[string]int{"520102": 1, "520115": 1, division: 0} {
			if got := h.Restricted("division=" + county); len(got) != want {
				t.Errorf("after applying in %s, %s has %d people, want %d", division, county, len(got), want)
			}
		}
	}
}

// Goal: the index changes no answer. Method: after each step of a random history, a display that
// keeps one, sometimes up to date, is compared with one that scans.
func TestTheIndexAgreesWithAScan(t *testing.T) {
	g, random := NewEnforced(t), rand.New(rand.NewPCG(1, 2))
	h := g.Display
	scanning := g.Peer(func(c *api.Config) { c.Cache = api.NewCache(0, 0) })
	h.MustPass("roster")
	var approved []string
	for step := range 30 {
		who, division := People(1+random.IntN(20), 22), []string{"520102", "520103001"}[random.IntN(2)]
		switch held := h.Restrictions(who[0]); {
		case step%5 == 4 && len(approved) > 0:
			h.Accept("/v1/lists/"+approved[len(approved)-1]+"/withdrawal", ByTwo)
			approved = approved[:len(approved)-1]
		case step%7 == 6 && len(held) > 0:
			h.Post("/v1/releases", "", ReleaseJSON(who[0], held[0].ID))
		default:
			list, _ := h.InForce(fmt.Sprintf(`,"division":%q,"evidence":"case %d"`, division, step), append(who, Somebody(100+step))...)
			approved = append(approved, list)
		}
		if h.Later(time.Duration(random.IntN(48)+1) * time.Hour); random.IntN(3) > 0 {
			h.MustPass("roster")
		}
		for _, query := range []string{"division=520102", "division=520103", "reference=G1"} {
			var want struct{ People []struct{ Person string } }
			scanning.Decoded(Caller("li", "520000", access.Officer), "/v1/restricted?"+query, &want)
			if got := h.Restricted(query + "&limit=7"); fmt.Sprint(got) != strings.NewReplacer("{", "", "}", "").Replace(fmt.Sprint(want.People)) {
				t.Fatalf("step %d, %s: %v, want %v", step, query, got, want.People)
			}
		}
	}
}

func TestTasksComeInPagesByTheirDeadlines(t *testing.T) {
	h := NewDisplay(t, 4)
	list := h.OpenedList("G1")
	for i := range 7 {
		h.Later(time.Minute)
		h.Post("/v1/leads/batch", "", strings.Replace(LeadJSON(list, ""), "0123", fmt.Sprint(1000+i), 1))
	}
	var due []string
	for after := ""; ; {
		var page tasks.Today
		h.Read(h.Get("/v1/today?division=520103&limit=3"+after), &page)
		if page.Counts[tasks.KindLead].Open != 7 || page.ListsWaiting != 1 {
			t.Fatalf("%+v", page)
		}
		for _, task := range page.Tasks {
			due = append(due, task.Due)
		}
		if after = "&after=" + page.Next; page.Next == "" {
			break
		}
	}
	if !slices.IsSorted(due) || len(slices.Compact(due)) != 7 {
		t.Error(due)
	}
	h.Accept("/v1/lists/"+list+"/withdrawal", `{"operator":"n17","reason":"a mistake"}`)
	if got := h.Tasks("520103"); got.Open != 0 {
		t.Errorf("the list is withdrawn: %+v", got)
	}
}
