package restriction_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/decisions"
	"qianma/internal/domain/identity"
)

const newContact = `,"last_contact":"2022-03-03T12:00:00Z"`

// Goal: a release ends what the other carrier says of the same event, and no new one, whichever came first.
func TestAReleaseEndsNoNewEventBehindACut(t *testing.T) {
	p := Somebody(1)
	single := func(evidence string) func(*Enforced) {
		return func(g *Enforced) {
			row := strings.Replace(ContactJSON(p, `,"reference":"G1","until":"2022-04-01T00:00:00Z"`), "seat 12", evidence, 1)
			g.MustDecide(First, g.Propose("/v1/restrictions", row), false)
		}
	}
	for name, c := range map[string]struct {
		behind func(*Enforced)
		want   int
	}{
		"a new contact":   {func(g *Enforced) { g.Imposes("second", newContact, p) }, 1},
		"a longer term":   {func(g *Enforced) { g.Imposes("second", `,"until":"2022-04-01T00:00:00Z"`, p) }, 0},
		"other evidence":  {single("bus 7"), 1},
		"the same ground": {single("G1"), 0},
	} {
		for _, releasedFirst := range []bool{false, true} {
			t.Run(fmt.Sprint(name, releasedFirst), func(t *testing.T) {
				g := NewEnforced(t)
				other := g.OtherCarrier()
				g.Imposes("first", "", p)
				Exchange(g, other)
				g.Later(48 * time.Hour)
				if releasedFirst {
					g.Frees(p)
				}
				c.behind(other)
				if !releasedFirst {
					g.Frees(p)
				}
				Exchange(g, other)
				if WantRestrictions(c.want, p, g, other); c.want > 0 {
					g.Colours("red", p)
					g.Frees(p)
				}
				g.Colours("green", p)
			})
		}
	}
}

func TestAReleaseEndsNoNewEventThatCameWhileItWaited(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", "", p)
	release := g.Propose("/v1/releases/batch", ReleasesJSON(p))
	g.Later(48 * time.Hour)
	g.Imposes("second", newContact, p)
	g.Approves(release, rest.CodeStillRestricted)
	g.Colours("red", p)
}

func TestAnAppealLeavesTheExposureThatARowAdds(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", "", p)
	a := g.Appealed(p, "")[0]
	g.Later(48 * time.Hour)
	g.Imposes("second", newContact+`,"adds":true`, p)
	g.Approves(g.ProposeAcceptance(a), rest.CodeStillRestricted)
	WantRestrictions(1, p, g)
}

// Goal: horizons that are stored keep their meaning.
func TestTheIDOfAHorizon(t *testing.T) {
	f := &displaypb.Restricted{Source: "520103", Reference: "G1"}
	id := decisions.HorizonID(f, displaypb.Red, Now.UnixMilli())
	if got := fmt.Sprintf("%x", id[:]); got != "6f11cad2f5aad7a51ce8017f4559fe00" || decisions.HorizonOf(id, decisions.HorizonID(f, displaypb.Red, 0)) != Now.UnixMilli() {
		t.Error(got)
	}
	if id = decisions.HorizonID(f, displaypb.Red, decisions.NamedOnly); fmt.Sprintf("%x", id[:]) != "6f11cad2f5aad7a51ce8000000000001" {
		t.Errorf("that of a release which ends only what it names is %x", id[:])
	}
}

func TestAFileThatWentToBothCarriersIsOneList(t *testing.T) {
	p := Somebody(1)
	both := func(t *testing.T, send func(*Enforced, string, string, identity.Person) string) (g, other *Enforced, list, twin string) {
		g = NewEnforced(t)
		other = g.OtherCarrier()
		return g, other, send(g, "file", "", p), send(other, "file", "", p)
	}
	t.Run("withdrawn by either id", func(t *testing.T) {
		for i := range 2 {
			g, other, list, twin := both(t, (*Enforced).Imposes)
			Exchange(g, other)
			id := g.Propose("/v1/lists/"+[]string{list, twin}[i]+"/withdrawal", `{"reason":"wrong train"}`)
			if rows := g.Proposal(First, id).Facts; rows[len(rows)-1].To != "green" {
				t.Errorf("the approver is shown %+v", rows)
			}
			g.MustDecide(First, id, false)
			g.Colours("green", p)
			wantConflict(g, Maker, "", "")
		}
	})
	t.Run("withdrawn while both wait", func(t *testing.T) {
		g, other, list, twin := both(t, (*Enforced).Sent)
		Exchange(g, other)
		g.Says(Maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"wrong train"}`, OneTaken)
		g.ApproveList(First, twin, 1, "list_withdrawn")
	})
	t.Run("withdrawn during the cut", func(t *testing.T) {
		g, other, list, twin := both(t, (*Enforced).Imposes)
		g.Later(time.Second)
		g.Undo(list)
		Exchange(g, other)
		wantConflict(g, Maker, twin, "twin_withdrawn")
		g.Undo(list)
		g.Colours("green", p)
		wantConflict(g, Maker, "", "")
	})
	t.Run("released during the cut", func(t *testing.T) {
		g, other, _, _ := both(t, (*Enforced).Imposes)
		g.Frees(p)
		Exchange(g, other)
		WantRestrictions(0, p, g, other)
	})
	t.Run("appealed during the cut", func(t *testing.T) {
		g, other, _, _ := both(t, (*Enforced).Imposes)
		a := g.Appealed(p, "")[0]
		Exchange(g, other)
		g.Accepted(a)
		g.Colours("green", p)
	})
	t.Run("but not after another edition", func(t *testing.T) {
		g := NewEnforced(t)
		list := g.Imposes("file", `,"level":"red"`, p)
		g.Imposes("milder", `,"level":"orange"`, p)
		g.Imposes("file", `,"level":"red"`, p)
		g.Undo(list)
		g.Colours("red", p)
		wantConflict(g, Maker, "", "")
	})
}

func TestAWithdrawalThatLosesToTheApprovalSaysSo(t *testing.T) {
	g := NewEnforced(t)
	list := g.WaitingList("G1", Somebody(1))
	sender := beforeWrite(g, 1, func() { g.As(First, "POST", "/v1/lists/"+list+"/approval", `{"rows":1}`) })
	sender.Says(Maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"wrong train"}`, "is in force already")
}

func TestARestrictionThatEndedWhileItWaitedSaysSo(t *testing.T) {
	g := NewEnforced(t)
	id := g.Propose("/v1/restrictions", ContactJSON(Somebody(1), `,"until":"2022-03-02T00:00:00Z"`))
	g.Later(24 * time.Hour)
	g.Approves(id, rest.CodeOutsidePeriod)
}
