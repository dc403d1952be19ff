package restriction_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// Goal: a withdrawal takes back what only its edition stated, and restarts no clock.
func TestAWithdrawalTakesBackWhatItsEditionStated(t *testing.T) {
	p := Somebody(1)
	for name, mistake := range map[string]func(*Enforced) string{
		"nothing":            func(*Enforced) string { return "" },
		"an early end":       func(g *Enforced) string { return g.Cell("until", 3*WholeDay) },
		"a late end":         func(g *Enforced) string { return g.Cell("until", 40*WholeDay) },
		"a late beginning":   func(g *Enforced) string { return g.Cell("from", 300*WholeDay) },
		"an early beginning": func(g *Enforced) string { return g.Cell("from", -18*WholeDay) },
		"an early contact":   func(g *Enforced) string { return g.Cell("last_contact", -18*WholeDay) },
		"one test":           func(*Enforced) string { return ByOneTest },
	} {
		for _, inOrder := range []bool{true, false} {
			t.Run(fmt.Sprint(name, inOrder), func(t *testing.T) {
				g := NewEnforced(t)
				mistaken := g.Sent("mistaken", mistake(g), p)
				if inOrder {
					g.ApproveAsShown(mistaken)
				}
				for _, upload := range []string{"second", "third"} {
					g.Later(WholeDay)
					g.ApproveAsShown(g.Sent(upload, "", p))
				}
				if !inOrder {
					g.ApproveAsShown(mistaken)
				}
				g.Later(time.Hour)
				g.NegativeNow(p)
				g.Later(2 * WholeDay)
				other := g.OtherCarrier()
				withdrawal := g.Propose("/v1/lists/"+mistaken+"/withdrawal", `{"reason":"wrong train"}`)
				shown := g.Says(First, "/v1/approvals/"+withdrawal, "", `"colour_to":"red"`)
				if strings.Contains(shown, `"kind":"restriction","person"`) == (name == "nothing") {
					t.Errorf("the approver is shown %s", shown)
				}
				g.MustDecide(First, withdrawal, false)
				Exchange(g, other)
				g.Later(16 * WholeDay) // the last day of 21
				g.Colours("red", p)
				other.Colours("red", p)
				g.OnWorklist(true, p)
				g.ApproveAsShown(g.Sent("fourth", "", p))
				g.Later(WholeDay)
				g.Colours("green", p)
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
			r, p := rand.New(rand.NewPCG(seed, 3)), Somebody(1)
			stated, silent := NewEnforced(t), NewEnforced(t)
			var story []string
			lists, editions := map[*Enforced][]string{}, 2+r.IntN(3)
			withdrawn := r.Perm(editions)[:1+r.IntN(editions-1)]
			for n := range editions {
				pause, cells := time.Duration(r.IntN(2))*30*time.Hour, ""
				stated.Later(pause)
				silent.Later(pause)
				if cells = someCells(r, stated.Clock.Now()); strings.Contains(cells, "from") && n > 0 { // that would be another event
					cells = ""
				}
				story = append(story, cells)
				for _, g := range []*Enforced{stated, silent} {
					if g == silent && slices.Contains(withdrawn, n) {
						cells = ""
					}
					lists[g] = append(lists[g], g.Sent(fmt.Sprint("edition ", n), cells, p))
					g.ApproveAsShown(lists[g][n])
				}
			}
			for _, g := range []*Enforced{stated, silent} {
				for _, n := range withdrawn {
					g.Undo(lists[g][n])
				}
				if g.Later(time.Hour); seed%2 == 0 {
					g.NegativeNow(p)
				}
			}
			for day := range 30 {
				if want, got := silent.Show(p, "").Colour, stated.Show(p, "").Colour; got != want {
					t.Fatalf("on day %d the person is %s, want %s\n%s\nwithdrawn: %v", day, got, want, strings.Join(story, "\n"), withdrawn)
				}
				stated.Later(WholeDay)
				silent.Later(WholeDay)
			}
		})
	}
}

func TestAWithdrawalThatWaitsOrIsRefusedRevisesNothing(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	short := g.Imposes("short", g.Cell("until", WholeDay), p)
	g.ApproveAsShown(g.Sent("second", "", p))
	withdrawal := g.Propose("/v1/lists/"+short+"/withdrawal", `{"reason":"wrong train"}`)
	g.Later(2 * WholeDay)
	g.Says(First, "/v1/approvals/"+withdrawal, "", `"colour_from":"green","colour_to":"red"`)
	g.MustDecide(Maker, withdrawal, true)
	g.Colours("green", p)
}

func TestAWithdrawalReddensNobodyWhoWasReleased(t *testing.T) {
	for name, free := range map[string]func(*Enforced, identity.Person){
		"release": (*Enforced).Frees,
		"appeal":  func(g *Enforced, p identity.Person) { g.Accepted(g.Appealed(p, "")[0]) },
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			stated := g.Imposes("stated", g.Cell("from", -WholeDay), p)
			g.ApproveAsShown(g.Sent("second", "", p))
			free(g, p)
			g.Undo(stated)
			g.Colours("green", p)
		})
	}
}

func TestARowThatAddsLosesTheRowsOfAWithdrawnList(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	mistaken := g.Imposes("mistaken", "", p)
	g.ApproveAsShown(g.Sent("mended", `,"adds":true,"reason":"control_zone"`, p))
	g.Colours("red", p)
	g.Undo(mistaken)
	g.Colours("orange", p)
}

// Goal: an appeal and a release follow their row into an edition whose beginning a withdrawal has moved.
func TestADecisionFollowsItsRowThroughAWithdrawal(t *testing.T) {
	p := Somebody(1)
	for name, ask := range map[string]func(*Enforced) (decide func()){
		"an appeal": func(g *Enforced) func() {
			appeal := g.Appealed(p, "")[0]
			return func() { g.Accepted(appeal) }
		},
		"a release": func(g *Enforced) func() {
			release := g.Propose("/v1/releases/batch", ReleasesJSON(p))
			return func() { g.MustDecide(First, release, false) }
		},
	} {
		for named := range 2 { // the edition that is in force when it is asked for
			t.Run(fmt.Sprint(name, named), func(t *testing.T) {
				g := NewEnforced(t)
				var lists []string
				var decide func()
				for i, more := range []string{g.Cell("from", -5*WholeDay), "", ""} {
					lists = append(lists, g.Sent(fmt.Sprint(i), more, p))
					if g.ApproveAsShown(lists[i]); i == named {
						decide = ask(g)
					}
					g.Later(time.Hour)
				}
				g.Undo(lists[1])
				g.Undo(lists[0])
				g.Colours("red", p)
				decide()
				g.Colours("green", p)
			})
		}
	}
}

func TestNoRowOfAWithdrawnListIsShownToWait(t *testing.T) {
	g := NewEnforced(t)
	list := g.Imposes("file", "", Somebody(1))
	g.Undo(list)
	g.Says(Maker, "/v1/lists/"+list+"/rows", "", `"state":"withdrawn"`)
}
