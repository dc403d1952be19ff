package api

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
)

func (g *gate) cell(name string, after time.Duration) string {
	return fmt.Sprintf(`,%q:%q`, name, g.clock.Now().Add(after).Format(time.RFC3339))
}

// onWorklist wants the worklist to have a person, or not.
func (g *gate) onWorklist(want bool, p identity.Person) {
	g.t.Helper()
	if g.mustPass("roster"); strings.Contains(g.says(maker, "/v1/restricted?source=520103", "", ""), p.String()) != want {
		g.t.Errorf("the person is on the worklist: %v, want %v", !want, want)
	}
}

// Goal: a withdrawal takes back what only its edition stated, and restarts no clock.
func TestAWithdrawalTakesBackWhatItsEditionStated(t *testing.T) {
	p := somebody(1)
	for name, mistake := range map[string]func(*gate) string{
		"nothing":            func(*gate) string { return "" },
		"an early end":       func(g *gate) string { return g.cell("until", 3*wholeDay) },
		"a late end":         func(g *gate) string { return g.cell("until", 40*wholeDay) },
		"a late beginning":   func(g *gate) string { return g.cell("from", 300*wholeDay) },
		"an early beginning": func(g *gate) string { return g.cell("from", -18*wholeDay) },
		"an early contact":   func(g *gate) string { return g.cell("last_contact", -18*wholeDay) },
		"one test":           func(*gate) string { return byOneTest },
	} {
		for _, inOrder := range []bool{true, false} {
			t.Run(fmt.Sprint(name, inOrder), func(t *testing.T) {
				g := newGate(t)
				mistaken := g.sent("mistaken", mistake(g), p)
				if inOrder {
					g.approveAsShown(mistaken)
				}
				for _, upload := range []string{"second", "third"} {
					g.later(wholeDay)
					g.approveAsShown(g.sent(upload, "", p))
				}
				if !inOrder {
					g.approveAsShown(mistaken)
				}
				g.later(time.Hour)
				g.negativeNow(p)
				g.later(2 * wholeDay)
				other := g.otherCarrier()
				withdrawal := g.propose("/v1/lists/"+mistaken+"/withdrawal", `{"reason":"wrong train"}`)
				shown := g.says(first, "/v1/approvals/"+withdrawal, "", `"colour_to":"red"`)
				if strings.Contains(shown, `"kind":"restriction","person"`) == (name == "nothing") {
					t.Errorf("the approver is shown %s", shown)
				}
				g.mustDecide(first, withdrawal, false)
				exchange(g, other)
				g.later(16 * wholeDay) // the last day of 21
				g.colours("red", p)
				other.colours("red", p)
				g.onWorklist(true, p)
				g.approveAsShown(g.sent("fourth", "", p))
				g.later(wholeDay)
				g.colours("green", p)
			})
		}
	}
}

// Goal: nothing that a withdrawn edition stated is left.
// Method: in another province the same edition states nothing. Editions are withdrawn in any order.
func TestWhatAWithdrawnEditionStatedDecidesNothing(t *testing.T) {
	for seed := range uint64(*orderStories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r, p := rand.New(rand.NewPCG(seed, 3)), somebody(1)
			stated, silent := newGate(t), newGate(t)
			var story []string
			lists, editions := map[*gate][]string{}, 2+r.IntN(3)
			withdrawn := r.Perm(editions)[:1+r.IntN(editions-1)]
			for n := range editions {
				pause, cells := time.Duration(r.IntN(2))*30*time.Hour, ""
				stated.later(pause)
				silent.later(pause)
				if cells = someCells(r, stated.clock.Now()); strings.Contains(cells, "from") && n > 0 { // that would be another event
					cells = ""
				}
				story = append(story, cells)
				for _, g := range []*gate{stated, silent} {
					if g == silent && slices.Contains(withdrawn, n) {
						cells = ""
					}
					lists[g] = append(lists[g], g.sent(fmt.Sprint("edition ", n), cells, p))
					g.approveAsShown(lists[g][n])
				}
			}
			for _, g := range []*gate{stated, silent} {
				for _, n := range withdrawn {
					g.undo(lists[g][n])
				}
				if g.later(time.Hour); seed%2 == 0 {
					g.negativeNow(p)
				}
			}
			for day := range 30 {
				if want, got := silent.show(p, "").Colour, stated.show(p, "").Colour; got != want {
					t.Fatalf("on day %d the person is %s, want %s\n%s\nwithdrawn: %v", day, got, want, strings.Join(story, "\n"), withdrawn)
				}
				stated.later(wholeDay)
				silent.later(wholeDay)
			}
		})
	}
}

func TestAWithdrawalThatWaitsOrIsRefusedRevisesNothing(t *testing.T) {
	g, p := newGate(t), somebody(1)
	short := g.imposes("short", g.cell("until", wholeDay), p)
	g.approveAsShown(g.sent("second", "", p))
	withdrawal := g.propose("/v1/lists/"+short+"/withdrawal", `{"reason":"wrong train"}`)
	g.later(2 * wholeDay)
	g.says(first, "/v1/approvals/"+withdrawal, "", `"colour_from":"green","colour_to":"red"`)
	g.mustDecide(maker, withdrawal, true)
	g.colours("green", p)
}

func TestAWithdrawalReddensNobodyWhoWasReleased(t *testing.T) {
	for name, free := range map[string]func(*gate, identity.Person){
		"release": (*gate).frees,
		"appeal":  func(g *gate, p identity.Person) { g.accepted(g.appealed(p, "")[0]) },
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			stated := g.imposes("stated", g.cell("from", -wholeDay), p)
			g.approveAsShown(g.sent("second", "", p))
			free(g, p)
			g.undo(stated)
			g.colours("green", p)
		})
	}
}

func TestARowThatAddsLosesTheRowsOfAWithdrawnList(t *testing.T) {
	g, p := newGate(t), somebody(1)
	mistaken := g.imposes("mistaken", "", p)
	g.approveAsShown(g.sent("mended", `,"adds":true,"reason":"control_zone"`, p))
	g.colours("red", p)
	g.undo(mistaken)
	g.colours("orange", p)
}

// Goal: an appeal and a release follow their row into an edition whose beginning a withdrawal has moved.
func TestADecisionFollowsItsRowThroughAWithdrawal(t *testing.T) {
	p := somebody(1)
	for name, ask := range map[string]func(*gate) (decide func()){
		"an appeal": func(g *gate) func() {
			appeal := g.appealed(p, "")[0]
			return func() { g.accepted(appeal) }
		},
		"a release": func(g *gate) func() {
			release := g.propose("/v1/releases/batch", releasesJSON(p))
			return func() { g.mustDecide(first, release, false) }
		},
	} {
		for named := range 2 { // the edition that is in force when it is asked for
			t.Run(fmt.Sprint(name, named), func(t *testing.T) {
				g := newGate(t)
				var lists []string
				var decide func()
				for i, more := range []string{g.cell("from", -5*wholeDay), "", ""} {
					lists = append(lists, g.sent(fmt.Sprint(i), more, p))
					if g.approveAsShown(lists[i]); i == named {
						decide = ask(g)
					}
					g.later(time.Hour)
				}
				g.undo(lists[1])
				g.undo(lists[0])
				g.colours("red", p)
				decide()
				g.colours("green", p)
			})
		}
	}
}

func TestNoRowOfAWithdrawnListIsShownToWait(t *testing.T) {
	g := newGate(t)
	list := g.imposes("file", "", somebody(1))
	g.undo(list)
	g.says(maker, "/v1/lists/"+list+"/rows", "", `"state":"withdrawn"`)
}
