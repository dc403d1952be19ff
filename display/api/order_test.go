package api

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/identity"
)

var orderStories = flag.Int("order-stories", 60, "how many stories TestTheOrderOfApprovalsDecidesNothing plays")

// approveAsShown approves a list with the number of people that it shows.
func (g *gate) approveAsShown(list string) {
	g.t.Helper()
	var shown struct{ Rows int }
	g.says(first, "/v1/lists/"+list+"/rows", "", "")
	g.decoded(first, "/v1/lists/"+list, &shown)
	g.approveList(first, list, shown.Rows, oneTaken)
}

// Goal: editions come to the same whenever they are approved, and in whichever order.
// Method: one province approves each edition before the next is sent, another all at the end, shuffled. Some are then withdrawn.
func TestTheOrderOfApprovalsDecidesNothing(t *testing.T) {
	for seed := range uint64(*orderStories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r, p := rand.New(rand.NewPCG(seed, 2)), somebody(1)
			prompt, late := newGate(t), newGate(t)
			var story, approved, waiting []string
			reasons := []string{"close_contact", "close_contact", "close_contact", "secondary_contact", "spacetime", "confirmed"}
			for n := range 2 + r.IntN(3) {
				if r.IntN(2) == 0 {
					prompt.later(30 * time.Hour)
					late.later(30 * time.Hour)
				}
				cells := fmt.Sprintf(`,"reason":%q`, reasons[r.IntN(len(reasons))]) + someCells(r, prompt.clock.Now())
				story = append(story, cells)
				for _, g := range []*gate{prompt, late} {
					list := g.sent(fmt.Sprint("edition ", n), cells, p)
					if g.says(maker, rowsPath, rowsJSON(list, "", somebody(100+n)), taken); g == prompt {
						g.approveAsShown(list)
						approved = append(approved, list)
					} else {
						waiting = append(waiting, list)
					}
				}
			}
			order := r.Perm(len(waiting))
			for _, n := range order {
				late.approveAsShown(waiting[n])
			}
			for n := range waiting {
				if r.IntN(4) == 0 {
					prompt.undo(approved[n])
					late.undo(waiting[n])
					story[n] += ", withdrawn"
				}
			}
			if r.IntN(2) == 0 {
				for _, g := range []*gate{prompt, late} {
					g.later(time.Hour)
					g.negativeNow(p)
				}
			}
			for day := range 30 {
				if want, got := prompt.show(p, "").Colour, late.show(p, "").Colour; got != want {
					t.Fatalf("on day %d the person is %s, want %s\n%s\napproved in the order %v", day, got, want, strings.Join(story, "\n"), order)
				}
				prompt.later(wholeDay)
				late.later(wholeDay)
			}
		})
	}
}

func someCells(r *rand.Rand, now time.Time) (cells string) {
	at := func(name string, after time.Duration) string {
		return fmt.Sprintf(`,%q:%q`, name, now.Add(after).Format(time.RFC3339))
	}
	for _, cell := range []string{at("from", -time.Hour), at("last_contact", -time.Minute), at("until", time.Duration(6+r.IntN(20))*wholeDay), byOneTest} {
		if r.IntN(4) == 0 {
			cells += cell
		}
	}
	return cells
}

// newContactBeneath has a person on three editions: the second, which waits, alone tells of a new contact.
func newContactBeneath(t *testing.T, p identity.Person) (g *gate, second, third string) {
	g = newGate(t)
	g.imposes("first", "", p)
	g.later(2 * wholeDay)
	second, third = g.sent("second", newContact, p), g.sent("third", "", p)
	g.approveList(first, third, 0, oneTaken)
	return g, second, third
}

func TestAnOlderEditionBringsItsNewContact(t *testing.T) {
	p := somebody(1)
	for name, c := range map[string]struct {
		then func(g *gate, second, third string)
		want string
	}{
		"approved":                  {func(*gate, string, string) {}, "red"},
		"withdrawn":                 {func(g *gate, second, _ string) { g.undo(second) }, "green"},
		"the later one withdrawn":   {func(g *gate, _, third string) { g.undo(third) }, "red"},
		"repeated by a further one": {func(g *gate, _, _ string) { g.approveAsShown(g.sent("fourth", "", p)) }, "red"},
	} {
		t.Run(name, func(t *testing.T) {
			g, second, third := newContactBeneath(t, p)
			other := g.otherCarrier()
			g.approveList(first, second, 1, oneTaken)
			c.then(g, second, third)
			exchange(g, other)
			g.later(20 * wholeDay)
			g.colours(c.want, p)
			other.colours(c.want, p)
			if g.mustPass("roster"); strings.Contains(g.says(maker, "/v1/restricted?source=520103", "", ""), p.String()) != (c.want == "red") {
				t.Error("the worklist does not agree with the phone")
			}
		})
	}
}

// Goal: what was decided about the old event does not reach the new contact of an edition that is approved late.
func TestNobodyIsFreedOfANewContactBeneathTheirEdition(t *testing.T) {
	p := somebody(1)
	for name, propose := range map[string]func(*gate) string{
		"release": func(g *gate) string { return g.propose("/v1/releases/batch", releasesJSON(p)) },
		"appeal":  func(g *gate) string { return g.proposeAcceptance(g.appealed(p, "")[0]) },
	} {
		for _, freedFirst := range []bool{true, false} {
			t.Run(fmt.Sprint(name, freedFirst), func(t *testing.T) {
				g, second, _ := newContactBeneath(t, p)
				g.later(time.Minute)
				freeing := propose(g)
				steps := []func(){func() { g.approveList(first, second, 1, oneTaken) }, func() { g.mustDecide(cityApprover, freeing, false) }}
				if freedFirst {
					slices.Reverse(steps)
				}
				for _, step := range steps {
					g.later(time.Minute)
					step()
				}
				wantRestrictions(1, p, g)
				g.frees(p)
				g.colours("green", p)
			})
		}
	}
}

func TestAReleaseOutlastsTheEditionThatMovedItsBeginning(t *testing.T) {
	g, p := newGate(t), somebody(1)
	older := g.sent("first", "", p)
	g.later(wholeDay)
	g.imposes("second", "", p)
	g.approveAsShown(older)
	release := g.propose("/v1/releases/batch", releasesJSON(p))
	g.approveAsShown(g.sent("third", "", p))
	g.mustDecide(first, release, false)
	g.undo(older)
	g.colours("green", p)
}

func TestEditionsThatAreApprovedAtOnceHaveOneBeginning(t *testing.T) {
	for range 4 {
		g, p := newGate(t), somebody(1)
		older := g.sent("first", "", p)
		g.later(wholeDay)
		editions := []string{older, g.sent("second", "", p)}
		var approvals sync.WaitGroup
		for _, list := range editions {
			approvals.Go(func() { g.as(first, "POST", "/v1/lists/"+list+"/approval", `{"rows":1}`) })
		}
		approvals.Wait()
		if held := g.restrictions(p); len(held) == 2 && held[0].From != held[1].From {
			t.Fatalf("the editions begin at %s and %s", held[0].From, held[1].From)
		}
	}
}

func TestACaseCountsBeneathAnEditionThatHadRunOut(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", "", p)
	g.later(22 * wholeDay)
	second, third := g.sent("second", `,"reason":"confirmed"`, p), g.sent("third", "", p)
	g.says(maker, rowsPath, rowsJSON(third, "", somebody(2)), taken)
	g.approveList(first, third, 1, oneTaken)
	g.approveList(first, second, 1, oneTaken)
	g.colours("red", p)
}

func TestAnOlderEditionThatBeginsLaterIsOfTheSameEvent(t *testing.T) {
	for _, appealed := range []bool{true, false} {
		g, p := newGate(t), somebody(1)
		older := g.sent("first", `,"from":"2022-03-01T18:00:00Z"`, p)
		g.says(maker, rowsPath, rowsJSON(older, "", somebody(2)), taken)
		if g.imposes("second", "", p); !appealed {
			g.says(first, "/v1/lists/"+older, "", `"milder":1`)
			continue
		}
		g.later(wholeDay)
		g.accepted(g.appealed(p, "")[0])
		g.approveAsShown(older)
		g.colours("green", p)
	}
}

func TestAnAppealLeavesTheGraverExposureBeneathItsRow(t *testing.T) {
	for _, cells := range []string{`,"reason":"spacetime","level":"orange"`, `,"reason":"secondary_contact"`} {
		for approvedAt := range 3 {
			g, p := newGate(t), somebody(1)
			older, newer := g.sent("first", "", p), ""
			g.says(maker, rowsPath, rowsJSON(older, "", somebody(2)), taken)
			steps := []func(){func() { newer = g.imposes("second", cells, p) }, func() { g.accepted(g.appealed(p, "")[0]) }}
			for _, step := range slices.Insert(steps, approvedAt, func() { g.approveAsShown(older) }) {
				g.later(time.Hour)
				step()
			}
			g.colours("green", p)
			g.undo(newer)
			g.colours("red", p)
		}
	}
}

// Goal: after a parting, a row owes nothing to the other person, whenever the two were joined.
func TestAWrongJoinLeavesNoMarkOnARow(t *testing.T) {
	for name, ends := range map[string]func(*gate, identity.Person){
		"released": func(g *gate, z identity.Person) { g.frees(z) },
		"run out":  func(g *gate, _ identity.Person) { g.later(22 * wholeDay) },
	} {
		for _, sentFirst := range []bool{true, name == "released"} {
			g, z, list := newGate(t), somebody(1), ""
			p, _ := g.resident()
			g.imposes("first", "", z)
			if ends(g, z); sentFirst {
				list = g.sent("second", "", p)
			}
			if g.mustDecide(first, g.propose("/v1/joins", joinJSON(p, z)), false); !sentFirst {
				list = g.sent("second", "", p)
			}
			g.says(maker, rowsPath, rowsJSON(list, "", somebody(2)), taken)
			g.approveList(first, list, 1, oneTaken)
			g.colours("green", p)
			g.mustDecide(first, g.propose("/v1/partings", joinJSON(p, z)), false)
			g.colours("red", p)
			g.colours("green", z)
		}
	}
}

func TestAReleaseOutlastsTwoOlderEditions(t *testing.T) {
	g, p := newGate(t), somebody(1)
	oldest, older := g.sent("first", "", p), g.sent("second", "", p)
	g.says(maker, rowsPath, rowsJSON(oldest, "", somebody(2)), taken)
	g.imposes("third", "", p)
	g.approveAsShown(older)
	g.frees(p)
	g.approveAsShown(oldest)
	g.colours("green", p)
}

// Goal: a row follows another document's while the two are joined, by whichever joins.
func TestARowFollowsAnotherDocumentWhileTheyAreJoined(t *testing.T) {
	g, z, passport := newGate(t), somebody(1), somebody(3)
	p, _ := g.resident()
	decide := func(route string, a, b identity.Person) {
		g.later(time.Minute)
		g.mustDecide(cityApprover, g.proposeAs(city, route, joinJSON(a, b)), false)
	}
	g.imposes("first", "", z)
	g.frees(z)
	list := g.sent("second", "", p)
	g.says(maker, rowsPath, rowsJSON(list, "", somebody(2)), taken)
	decide("/v1/joins", p, passport)
	decide("/v1/joins", passport, z)
	g.approveList(first, list, 1, oneTaken)
	g.colours("green", p)
	decide("/v1/partings", passport, z)
	g.colours("red", p)
	decide("/v1/joins", p, z)
	g.colours("green", p)
}

func TestACaseThatGivesWayToAStaleEditionIsATask(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", contactToday, p)
	g.later(wholeDay)
	second, third := g.sent("second", `,"reason":"confirmed"`, p), g.sent("third", contactToday, p)
	g.approveList(first, third, 0, oneTaken)
	g.says(first, "/v1/lists/"+second, "", `"milder":1`)
	g.approveList(first, second, 1, oneTaken)
	g.wantConflict(maker, third, "milder_unseen")
}
