package restriction_test

import (
	"fmt"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// redFor checks that a person is free after some days, to within an hour.
func redFor(g *Enforced, days int, p identity.Person) {
	g.T.Helper()
	g.Later(time.Duration(days)*WholeDay - time.Hour)
	g.Colours("red", p)
	g.Later(2 * time.Hour)
	g.Colours("green", p)
}

// Goal: a match keeps a beginning that a later edition has stated only while an edition in force states it.
// Method: the lead is of day 0, and is matched on day 11. The edition of day 10 says day 1.
func TestAMatchLosesTheBeginningOfALaterEdition(t *testing.T) {
	p := Somebody(1)
	for document, named := range map[string]identity.Person{"own": p, "joined": Somebody(2)} {
		var g *Enforced
		var old, later, from string
		match := func() { g.MustDecide(First, g.MatchLead(old, 1), false) }
		both := func() { g.ApproveAsShown(later); match() }
		third := func(cells string) string {
			list := g.Sent("third", cells, named)
			g.ApproveAsShown(list)
			return list
		}
		for name, story := range map[string]func(){
			"in force":           func() { both(); redFor(g, 11, p) },
			"never approved":     func() { match(); redFor(g, 21, p) },
			"withdrawn before":   func() { g.ApproveAsShown(later); g.Undo(later); match(); redFor(g, 21, p) },
			"withdrawn after":    func() { both(); g.Undo(later); redFor(g, 20, p) },
			"followed":           func() { both(); third(""); g.Undo(later); redFor(g, 20, p) },
			"restated":           func() { both(); third(from); g.Undo(later); redFor(g, 11, p) },
			"restated in vain":   func() { both(); last := third(from); g.Undo(later); g.Undo(last); redFor(g, 20, p) },
			"released":           func() { both(); g.Frees(named); g.Undo(later); g.Colours("green", p) },
			"appealed":           func() { both(); g.Accepted(g.Appealed(named, "")[0]); g.Undo(later); g.Colours("green", p) },
			"appealed meanwhile": func() { both(); a := g.Appealed(named, "")[0]; g.Undo(later); g.Accepted(a); g.Colours("green", p) },
			"withdrawn meanwhile": func() {
				g.ApproveAsShown(later)
				waits := g.MatchLead(old, 1)
				g.Undo(later)
				g.Says(First, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, waits), rest.CodeOutdated)
			},
		} {
			t.Run(document+", "+name, func(t *testing.T) {
				if g = NewEnforced(t); named != p {
					g.Decides("/v1/joins", named, p)
				}
				old, from = g.Imposes("old", "", Somebody(9)), g.Cell("from", WholeDay)
				g.Later(10 * WholeDay)
				later = g.Sent("later", from, named)
				g.Later(WholeDay)
				story()
			})
		}
	}
}

func TestAMatchDoesNotBeginWithAnEditionThatCameToNothing(t *testing.T) {
	for name, end := range map[string]func(g *Enforced, list string){
		"lapsed": func(g *Enforced, _ string) { g.Later(21 * WholeDay) },
		"withdrawn": func(g *Enforced, list string) {
			g.Says(Maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"wrong train"}`, OneTaken)
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			old := g.Imposes("old", "", Somebody(9))
			end(g, g.Sent("later", "", p))
			g.Later(WholeDay)
			g.MustDecide(First, g.MatchLead(old, 1), false)
			redFor(g, 21, p)
		})
	}
}

func TestAMatchAddsNothingToItsPersonsRowOnAListThatWaits(t *testing.T) {
	p := Somebody(1)
	for _, named := range []identity.Person{p, Somebody(2)} {
		for cells, days := range map[string]int{"": 7, `,"reason":"spacetime"`: 21} {
			g := NewEnforced(t)
			g.Decides("/v1/joins", Somebody(2), p)
			list := g.Sent("file", cells+g.Cell("until", 7*WholeDay), named)
			g.Says(Maker, "/v1/leads/match", g.ClaimedLead(list, 1), rest.CodeListWaits)
			g.ApproveAsShown(list)
			redFor(g, days, p)
		}
	}
}

func TestAMatchOnAListThatWaitsReplacesNoLaterEdition(t *testing.T) {
	for cells, days := range map[string]int{`,"reason":"confirmed"`: 28, `,"reason":"spacetime"`: 0} {
		g, p := NewEnforced(t), Somebody(1)
		old := g.Sent("old", "", Somebody(9))
		match := g.ClaimedLead(old, 1)
		g.Imposes("later", cells, p)
		g.Later(time.Minute)
		g.MustDecide(First, g.Propose("/v1/leads/match", match), false)
		if g.ApproveAsShown(old); days > 0 {
			redFor(g, days, p)
		}
		g.Colours("green", p)
	}
}

// Goal: a match ends alike, whether the edition before it is approved before the match or after it.
func TestAMatchFollowsAnEditionThatIsApprovedAfterIt(t *testing.T) {
	p := Somebody(1)
	for document, named := range map[string]identity.Person{"own": p, "joined": Somebody(2)} {
		var g *Enforced
		var old, own string
		for name, story := range map[string]func(){
			"approved":        func() { g.Says(First, "/v1/lists/"+old, "", `"milder":1`); g.ApproveAsShown(old); redFor(g, 2, p) },
			"never approved":  func() { redFor(g, 21, p) },
			"withdrawn":       func() { g.ApproveAsShown(old); g.Undo(old); redFor(g, 16, p) },
			"its own list":    func() { g.ApproveAsShown(old); g.Undo(own); redFor(g, 2, p) },
			"followed":        func() { g.ApproveAsShown(g.Sent("third", "", p)); g.ApproveAsShown(old); redFor(g, 2, p) },
			"released before": func() { g.Frees(p); g.ApproveAsShown(old); g.Colours("green", p) },
			"appealed":        func() { a := g.Appealed(p, "")[0]; g.ApproveAsShown(old); g.Accepted(a); g.Colours("green", p) },
			"released meanwhile": func() {
				release := g.Propose("/v1/releases/batch", ReleasesJSON(p))
				g.ApproveAsShown(old)
				g.MustDecide(First, release, false)
				g.Colours("green", p)
			},
			"parted": func() {
				if g.ApproveAsShown(old); named != p {
					g.Decides("/v1/partings", named, p)
					redFor(g, 21, p)
				}
			},
		} {
			t.Run(document+", "+name, func(t *testing.T) {
				if g = NewEnforced(t); named != p {
					g.Decides("/v1/joins", named, p)
				}
				old = g.Sent("old", g.Cell("until", 7*WholeDay), named)
				g.Says(Maker, RowsPath, RowsJSON(old, "", Somebody(8)), OneTaken)
				g.Later(5 * WholeDay)
				own = g.Imposes("own", "", Somebody(9))
				g.MustDecide(First, g.MatchLead(own, 1), false)
				story()
			})
		}
	}
}
