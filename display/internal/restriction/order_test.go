package restriction_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

var orderStories = flag.Int("order-stories", 60, "how many stories TestTheOrderOfApprovalsDecidesNothing plays")

// Goal: editions come to the same whenever they are approved, and in whichever order.
// Method: one province approves each edition before the next is sent, another all at the end, shuffled. Some are then withdrawn.
func TestTheOrderOfApprovalsDecidesNothing(t *testing.T) {
	for seed := range uint64(*orderStories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r, p := rand.New(rand.NewPCG(seed, 2)), Somebody(1)
			prompt, late := NewEnforced(t), NewEnforced(t)
			var story, approved, waiting []string
			reasons := []string{"close_contact", "close_contact", "close_contact", "secondary_contact", "spacetime", "confirmed"}
			for n := range 2 + r.IntN(3) {
				if r.IntN(2) == 0 {
					prompt.Later(30 * time.Hour)
					late.Later(30 * time.Hour)
				}
				cells := fmt.Sprintf(`,"reason":%q`, reasons[r.IntN(len(reasons))]) + someCells(r, prompt.Clock.Now())
				story = append(story, cells)
				for _, g := range []*Enforced{prompt, late} {
					list := g.Sent(fmt.Sprint("edition ", n), cells, p)
					if g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(100+n)), Taken); g == prompt {
						g.ApproveAsShown(list)
						approved = append(approved, list)
					} else {
						waiting = append(waiting, list)
					}
				}
			}
			order := r.Perm(len(waiting))
			for _, n := range order {
				late.ApproveAsShown(waiting[n])
			}
			for n := range waiting {
				if r.IntN(4) == 0 {
					prompt.Undo(approved[n])
					late.Undo(waiting[n])
					story[n] += ", withdrawn"
				}
			}
			if r.IntN(2) == 0 {
				for _, g := range []*Enforced{prompt, late} {
					g.Later(time.Hour)
					g.NegativeNow(p)
				}
			}
			for day := range 30 {
				if want, got := prompt.Show(p, "").Colour, late.Show(p, "").Colour; got != want {
					t.Fatalf("on day %d the person is %s, want %s\n%s\napproved in the order %v", day, got, want, strings.Join(story, "\n"), order)
				}
				prompt.Later(WholeDay)
				late.Later(WholeDay)
			}
		})
	}
}

func someCells(r *rand.Rand, now time.Time) (cells string) {
	at := func(name string, after time.Duration) string {
		return fmt.Sprintf(`,%q:%q`, name, now.Add(after).Format(time.RFC3339))
	}
	for _, cell := range []string{at("from", -time.Hour), at("last_contact", -time.Minute), at("until", time.Duration(6+r.IntN(20))*WholeDay), ByOneTest} {
		if r.IntN(4) == 0 {
			cells += cell
		}
	}
	return cells
}

// newContactBeneath has a person on three editions: the second, which waits, alone tells of a new contact.
func newContactBeneath(t *testing.T, p identity.Person) (g *Enforced, second, third string) {
	g = NewEnforced(t)
	g.Imposes("first", "", p)
	g.Later(2 * WholeDay)
	second, third = g.Sent("second", newContact, p), g.Sent("third", "", p)
	g.ApproveList(First, third, 0, OneTaken)
	return g, second, third
}

func TestAnOlderEditionBringsItsNewContact(t *testing.T) {
	p := Somebody(1)
	for name, c := range map[string]struct {
		then func(g *Enforced, second, third string)
		want string
	}{
		"approved":                  {func(*Enforced, string, string) {}, "red"},
		"withdrawn":                 {func(g *Enforced, second, _ string) { g.Undo(second) }, "green"},
		"the later one withdrawn":   {func(g *Enforced, _, third string) { g.Undo(third) }, "red"},
		"repeated by a further one": {func(g *Enforced, _, _ string) { g.ApproveAsShown(g.Sent("fourth", "", p)) }, "red"},
	} {
		t.Run(name, func(t *testing.T) {
			g, second, third := newContactBeneath(t, p)
			other := g.OtherCarrier()
			g.ApproveList(First, second, 1, OneTaken)
			c.then(g, second, third)
			Exchange(g, other)
			g.Later(20 * WholeDay)
			g.Colours(c.want, p)
			other.Colours(c.want, p)
			if g.MustPass("roster"); strings.Contains(g.Says(Maker, "/v1/restricted?source=520103", "", ""), p.String()) != (c.want == "red") {
				t.Error("the worklist does not agree with the phone")
			}
		})
	}
}

// Goal: what was decided about the old event does not reach the new contact of an edition that is approved late.
func TestNobodyIsFreedOfANewContactBeneathTheirEdition(t *testing.T) {
	p := Somebody(1)
	for name, propose := range map[string]func(*Enforced) string{
		"release": func(g *Enforced) string { return g.Propose("/v1/releases/batch", ReleasesJSON(p)) },
		"appeal":  func(g *Enforced) string { return g.ProposeAcceptance(g.Appealed(p, "")[0]) },
	} {
		for _, freedFirst := range []bool{true, false} {
			t.Run(fmt.Sprint(name, freedFirst), func(t *testing.T) {
				g, second, _ := newContactBeneath(t, p)
				g.Later(time.Minute)
				freeing := propose(g)
				steps := []func(){func() { g.ApproveList(First, second, 1, OneTaken) }, func() { g.MustDecide(CityApprover, freeing, false) }}
				if freedFirst {
					slices.Reverse(steps)
				}
				for _, step := range steps {
					g.Later(time.Minute)
					step()
				}
				WantRestrictions(1, p, g)
				g.Frees(p)
				g.Colours("green", p)
			})
		}
	}
}

func TestAReleaseOutlastsTheEditionThatMovedItsBeginning(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	older := g.Sent("first", "", p)
	g.Later(WholeDay)
	g.Imposes("second", "", p)
	g.ApproveAsShown(older)
	release := g.Propose("/v1/releases/batch", ReleasesJSON(p))
	g.ApproveAsShown(g.Sent("third", "", p))
	g.MustDecide(First, release, false)
	g.Undo(older)
	g.Colours("green", p)
}

func TestEditionsThatAreApprovedAtOnceHaveOneBeginning(t *testing.T) {
	for range 4 {
		g, p := NewEnforced(t), Somebody(1)
		older := g.Sent("first", "", p)
		g.Later(WholeDay)
		editions := []string{older, g.Sent("second", "", p)}
		var approvals sync.WaitGroup
		for _, list := range editions {
			approvals.Go(func() { g.As(First, "POST", "/v1/lists/"+list+"/approval", `{"rows":1}`) })
		}
		approvals.Wait()
		if held := g.Restrictions(p); len(held) == 2 && held[0].From != held[1].From {
			t.Fatalf("the editions begin at %s and %s", held[0].From, held[1].From)
		}
	}
}

func TestACaseCountsBeneathAnEditionThatHadRunOut(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", "", p)
	g.Later(22 * WholeDay)
	second, third := g.Sent("second", `,"reason":"confirmed"`, p), g.Sent("third", "", p)
	g.Says(Maker, RowsPath, RowsJSON(third, "", Somebody(2)), Taken)
	g.ApproveList(First, third, 1, OneTaken)
	g.ApproveList(First, second, 1, OneTaken)
	g.Colours("red", p)
}

func TestAnOlderEditionThatBeginsLaterIsOfTheSameEvent(t *testing.T) {
	for _, appealed := range []bool{true, false} {
		g, p := NewEnforced(t), Somebody(1)
		older := g.Sent("first", `,"from":"2022-03-01T18:00:00Z"`, p)
		g.Says(Maker, RowsPath, RowsJSON(older, "", Somebody(2)), Taken)
		if g.Imposes("second", "", p); !appealed {
			g.Says(First, "/v1/lists/"+older, "", `"milder":1`)
			continue
		}
		g.Later(WholeDay)
		g.Accepted(g.Appealed(p, "")[0])
		g.ApproveAsShown(older)
		g.Colours("green", p)
	}
}

func TestAnAppealLeavesTheGraverExposureBeneathItsRow(t *testing.T) {
	for _, cells := range []string{`,"reason":"spacetime","level":"orange"`, `,"reason":"secondary_contact"`} {
		for approvedAt := range 3 {
			g, p := NewEnforced(t), Somebody(1)
			older, newer := g.Sent("first", "", p), ""
			g.Says(Maker, RowsPath, RowsJSON(older, "", Somebody(2)), Taken)
			steps := []func(){func() { newer = g.Imposes("second", cells, p) }, func() { g.Accepted(g.Appealed(p, "")[0]) }}
			for _, step := range slices.Insert(steps, approvedAt, func() { g.ApproveAsShown(older) }) {
				g.Later(time.Hour)
				step()
			}
			g.Colours("green", p)
			g.Undo(newer)
			g.Colours("red", p)
		}
	}
}

// Goal: after a parting, a row owes nothing to the other person, whenever the two were joined.
func TestAWrongJoinLeavesNoMarkOnARow(t *testing.T) {
	for name, ends := range map[string]func(*Enforced, identity.Person){
		"released": func(g *Enforced, z identity.Person) { g.Frees(z) },
		"run out":  func(g *Enforced, _ identity.Person) { g.Later(22 * WholeDay) },
	} {
		for _, sentFirst := range []bool{true, name == "released"} {
			g, z, list := NewEnforced(t), Somebody(1), ""
			p, _ := g.Resident()
			g.Imposes("first", "", z)
			if ends(g, z); sentFirst {
				list = g.Sent("second", "", p)
			}
			if g.MustDecide(First, g.Propose("/v1/joins", JoinJSON(p, z)), false); !sentFirst {
				list = g.Sent("second", "", p)
			}
			g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2)), Taken)
			g.ApproveList(First, list, 1, OneTaken)
			g.Colours("green", p)
			g.MustDecide(First, g.Propose("/v1/partings", JoinJSON(p, z)), false)
			g.Colours("red", p)
			g.Colours("green", z)
		}
	}
}

func TestAReleaseOutlastsTwoOlderEditions(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	oldest, older := g.Sent("first", "", p), g.Sent("second", "", p)
	g.Says(Maker, RowsPath, RowsJSON(oldest, "", Somebody(2)), Taken)
	g.Imposes("third", "", p)
	g.ApproveAsShown(older)
	g.Frees(p)
	g.ApproveAsShown(oldest)
	g.Colours("green", p)
}

// Goal: a row follows another document's while the two are joined, by whichever joins.
func TestARowFollowsAnotherDocumentWhileTheyAreJoined(t *testing.T) {
	g, z, passport := NewEnforced(t), Somebody(1), Somebody(3)
	p, _ := g.Resident()
	decide := func(route string, a, b identity.Person) {
		g.Later(time.Minute)
		g.MustDecide(CityApprover, g.ProposeAs(City, route, JoinJSON(a, b)), false)
	}
	g.Imposes("first", "", z)
	g.Frees(z)
	list := g.Sent("second", "", p)
	g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2)), Taken)
	decide("/v1/joins", p, passport)
	decide("/v1/joins", passport, z)
	g.ApproveList(First, list, 1, OneTaken)
	g.Colours("green", p)
	decide("/v1/partings", passport, z)
	g.Colours("red", p)
	decide("/v1/joins", p, z)
	g.Colours("green", p)
}

func TestACaseThatGivesWayToAStaleEditionIsATask(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", ContactToday, p)
	g.Later(WholeDay)
	second, third := g.Sent("second", `,"reason":"confirmed"`, p), g.Sent("third", ContactToday, p)
	g.ApproveList(First, third, 0, OneTaken)
	g.Says(First, "/v1/lists/"+second, "", `"milder":1`)
	g.ApproveList(First, second, 1, OneTaken)
	wantConflict(g, Maker, third, "milder_unseen")
}
