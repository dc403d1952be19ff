package report_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/report/figures"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

// TestTheListOfTheDay holds who is restricted in the division or by it and no one else, and says
// whom it cannot hold.
func TestTheListOfTheDay(t *testing.T) {
	h := NewDisplay(t, 4)
	if r := h.Get("/v1/gate-list?division=520103"); r.Status != http.StatusServiceUnavailable {
		t.Fatalf("nobody has looked yet: %d %s", r.Status, r.Raw)
	}
	apply := func(number, division string) (p identity.Person) {
		h.Accept("/v1/citizens", fmt.Sprintf(`{"document":{"kind":"resident","number":%q},"name":"Wang","division":%q}`, number, division))
		p, err := identity.ParsePerson(h.Resolve(fmt.Sprintf(`{"kind":"resident","number":%q}`, number)))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	const here, there, free, card = "11010519491231002X", "110101199003070011", "110101199003070038", "110101199003070054"
	restricted := apply(here, "520103001")
	h.Accept("/v1/restrictions", RestrictionJSON(restricted, ""))
	h.Accept("/v1/restrictions", RestrictionJSON(apply(there, "520302"), ""))
	apply(free, "520103")
	h.Accept("/v1/restrictions", RestrictionJSON(Somebody(4), "")) // who never applied; an office of 520103 says it
	a, b := restricted, apply(card, "520302")
	h.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"two cards","operator":"n17","approver":"n18","source":"520103"}`, a, b))
	const row = "110101199003070097" // on a list, and never applied
	g1 := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", fmt.Sprintf(`{"rows":[{"list":%q,"document":{"kind":"resident","number":%q},"division":"520103"}]}`, g1, row))
	h.Accept("/v1/lists/"+g1+"/approval", `{"approver":"n18","rows":1}`)
	h.Surveyed(time.Minute)
	list := func(division string) (l token.GateList) {
		t.Helper()
		h.Read(h.Get("/v1/gate-list?division="+division), &l)
		if err := l.Verify(h.PublishedKeys(), h.Clock.Now()); err != nil {
			t.Fatal(err)
		}
		return l
	}
	l := list("520103")
	if !l.Has("resident:"+here) || !l.Has("resident:"+card) || !l.Has("resident:"+row) || !l.Has("resident:"+there) || l.People != 4 || l.Missing != 1 || l.AsOf != h.Clock.Now().Format(time.RFC3339) {
		t.Fatalf("%+v", l)
	}
	if l := list("520302"); l.People != 1 || !l.Has("resident:"+there) {
		t.Errorf("where the visitor lives: %+v", l)
	}
	if l := list("520000"); l.People != 4 || !l.Has("resident:"+there) {
		t.Errorf("the province's: %+v", l)
	}
	if l := list("520103002"); l.People != 2 || !l.Has("resident:"+row) || !l.Has("resident:"+there) {
		t.Errorf("another township's has who may live or stay there: %+v", l)
	}
	if again := list("520103"); again != l {
		t.Error("a list is made anew for each gate")
	}
	h.Surveyed(figures.GateListPace)
	if again := list("520103"); again.Key == l.Key || again.AsOf == l.AsOf {
		t.Errorf("the list is never made anew, or under the same key: %+v", again)
	}
	if r := h.Send("GET", "/v1/gate-list?division=1", "", "", "", true); r.Status != http.StatusUnprocessableEntity || !strings.Contains(string(r.Raw), "division_invalid") {
		t.Errorf("%d %s", r.Status, r.Raw)
	}
}

func TestTheListOfTheDayGoesByTheWorklist(t *testing.T) {
	for name, c := range map[string]struct {
		restrict func(g *Enforced, p identity.Person, document string)
		want     map[string]int
	}{
		"a row names another county than the application": {func(g *Enforced, p identity.Person, _ string) {
			g.Display.InForce(`,"division":"520102"`, p)
		}, map[string]int{"520102": 1, "520103": 1, "520111": 0}},
		"a row names another township": {func(g *Enforced, p identity.Person, _ string) {
			g.Display.InForce(`,"division":"520103002"`, p)
		}, map[string]int{"520103002": 1, "520103": 1}},
		"the person applies again": {func(g *Enforced, p identity.Person, document string) {
			g.Restrict(p, "")
			g.Later(time.Hour)
			g.Told(PhoneOf(p), "/v1/citizens", Taken, `{"document":%s,"name":"Wang","division":"520102"}`, document)
		}, map[string]int{"520103001": 1, "520102": 1, "520111": 0}},
		"two restrictions have two homes": {func(g *Enforced, p identity.Person, _ string) {
			g.Restrict(p, "")
			g.Display.InForce(`,"division":"520102"`, p)
		}, map[string]int{"520102": 1, "520103": 1, "520100": 1}},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			p, document := g.Resident()
			c.restrict(g, p, document)
			g.Surveyed(time.Minute)
			for division, want := range c.want {
				var l token.GateList
				if g.Read(g.Get("/v1/gate-list?division="+division), &l); l.People != want {
					t.Errorf("the list of %s has %d people, want %d", division, l.People, want)
				}
			}
		})
	}
}

// damagedReplica panics when a key of one person is looked up.
type damagedReplica struct {
	*machinetest.Proposer
	person identity.Person
}

type damagedView struct {
	machine.View
	person identity.Person
}

func (d damagedReplica) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := d.Proposer.View(ctx, shard, linearizable)
	return damagedView{v, d.person}, err
}

func (d damagedView) Get(key []byte) ([]byte, bool) {
	if bytes.Contains(key, d.person[:]) {
		panic("a damaged record")
	}
	return d.View.Get(key)
}

func TestTheListCountsWhomTheSurveySkipped(t *testing.T) {
	g := NewEnforced(t)
	skipped := identity.Person{7, 7, 7}
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(skipped, "")), false)
	g = g.Peer(func(c *api.Config) { c.Proposer = damagedReplica{g.Proposer, skipped} })
	pass := g.API.Internals().JobsNamed("survey")[0].Begin()
	func() {
		defer func() {
			if recover() == nil {
				t.Fatal("the record was read")
			}
		}()
		_ = pass.Finish(t.Context())
	}()
	if err := pass.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	var l token.GateList
	if g.GetAs(Maker, "/v1/gate-list?division=520103", &l); l.People != 0 || l.Missing != 1 {
		t.Errorf("%+v", l)
	}
}

// TestAGateLooksACardUp in one question that its role may ask, and is not told green of
// somebody of whom nothing is known.
func TestAGateLooksACardUp(t *testing.T) {
	h := NewDisplay(t, 4)
	ask := func(number string) *code.Presence {
		t.Helper()
		var v gates.Verification
		h.Read(h.Post("/v1/verify", "", fmt.Sprintf(`{"token":"","document":{"kind":"resident","number":%q}}`, number)), &v)
		if v.Valid || v.Present == nil {
			t.Fatalf("%+v", v)
		}
		return v.Present
	}
	const number = "11010519491231002X"
	if p := ask(number); p.Known {
		t.Errorf("nobody has heard of this person: %+v", p)
	}
	h.Accept("/v1/restrictions", fmt.Sprintf(`{"document":{"kind":"resident","number":%q},"reason":"close_contact","evidence":"case 17","operator":"n17","approver":"n18","source":"520103"}`, number))
	h.Wait()
	if p := ask(number); !p.Known || p.Colour != "red" {
		t.Errorf("%+v", p)
	}
}

// Goal: a gate does not wait out a display's first minute. Method: the clock stands still.
func TestTheFirstGateBeginsTheSurvey(t *testing.T) {
	h := NewDisplay(t, 1)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { h.API.Survey(ctx) })
	defer running.Wait()
	defer cancel()
	for tries := 0; h.Get("/v1/gate-list?division=520103").Status != http.StatusOK; tries++ {
		if tries == 40 { // each waits for some seconds
			t.Fatal("there is no list")
		}
	}
}

// Goal: a gate, which discards its list at midnight, gets the new day's as soon as there is a scan of that day.
func TestTheListOfTheDayIsRenewedAfterMidnight(t *testing.T) {
	g := NewEnforced(t)
	y, m, d := g.Clock.Now().In(moment.Zone).Date()
	g.Surveyed(time.Date(y, m, d, 23, 59, 40, 0, moment.Zone).Sub(g.Clock.Now()))
	g.GateList("520103")
	g.Surveyed(time.Minute)
	if l := g.GateList("520103"); l.Verify(g.PublishedKeys(), g.Clock.Now()) != nil {
		t.Errorf("at %v the list is of %s", g.Clock.Now(), l.AsOf)
	}
}

// Goal: a list serves until midnight, so it has whoever is restricted by then.
func TestTheListOfTheDayHasWhatBeginsThatDay(t *testing.T) {
	for hour, want := range map[int]int{23: 1, 24: 0} {
		g := NewEnforced(t)
		p, _ := g.Resident()
		y, m, d := g.Clock.Now().In(moment.Zone).Date()
		g.Restrict(p, fmt.Sprintf(`,"from":%q`, time.Date(y, m, d, hour, 0, 0, 0, moment.Zone).Format(time.RFC3339)))
		g.Surveyed(time.Minute)
		if l := g.GateList("520103"); l.People != want {
			t.Errorf("from %d:00: %d people, want %d", hour, l.People, want)
		}
	}
}

// A long list is made by a job. Gates get the day's previous list meanwhile.
func TestALongListIsMadeInTheBackground(t *testing.T) {
	g := NewEnforced(t)
	g.API.Internals().Figures.GateListInline = 0
	restrict := func(number string) {
		g.Accept("/v1/citizens", fmt.Sprintf(`{"document":{"kind":"resident","number":%q},"name":"Wang","division":"520103"}`, number))
		g.Restrict(g.PersonOf(number), "")
		g.Surveyed(figures.GateListPace)
	}
	restrict(NumberHere)
	if r := g.Get("/v1/gate-list?division=520103"); r.Status != http.StatusServiceUnavailable {
		t.Fatalf("before the job: %d %s", r.Status, r.Raw)
	}
	g.MustPass("gate-lists")
	first := g.GateList("520103")
	if first.People != 1 || !first.Has("resident:"+NumberHere) {
		t.Fatalf("%+v", first)
	}
	restrict(NumberNextTo)
	if meanwhile := g.GateList("520103"); meanwhile != first {
		t.Errorf("while the next list is made: %+v", meanwhile)
	}
	g.MustPass("gate-lists")
	if next := g.GateList("520103"); next.People != 2 {
		t.Errorf("%+v", next)
	}
}

func TestAnApprovedListReachesGatesWithoutASurvey(t *testing.T) {
	h := NewDisplay(t, 4)
	h.MustPass("roster")
	h.Surveyed(time.Minute)
	list := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", fmt.Sprintf(`{"rows":[{"list":%q,"document":{"kind":"resident","number":%q},"division":"520103"}]}`, list, NumberHere))
	if pending := h.GateList("520103"); pending.People != 0 {
		t.Fatalf("before the approval: %+v", pending)
	}
	elsewhere := h.GateList("520302")
	h.MustPass("roster")
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	h.Later(20 * time.Second)
	approved := h.GateList("520103")
	if approved.People != 1 || !approved.Has("resident:"+NumberHere) {
		t.Errorf("after the approval: %+v", approved)
	}
	h.Later(20 * time.Second)
	if h.GateList("520103") != approved || h.GateList("520302") != elsewhere {
		t.Error("a list was made again without a change in its division")
	}
	if other := h.GateList("520102"); other.People != 0 {
		t.Errorf("another county: %+v", other)
	}
}

func TestAGateListHasNewRestrictionsWhileTheIndexIsBuilt(t *testing.T) {
	h := NewDisplay(t, 4)
	h.Surveyed(time.Minute)
	list := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", fmt.Sprintf(`{"rows":[{"list":%q,"document":{"kind":"resident","number":%q},"division":"520103"}]}`, list, NumberHere))
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	if l := h.GateList("520103"); l.People != 1 || !l.Has("resident:"+NumberHere) {
		t.Errorf("the county's list: %+v", l)
	}
	if other := h.GateList("520102"); other.People != 0 {
		t.Errorf("another county's list: %+v", other)
	}
}
