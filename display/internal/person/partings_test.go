package person_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// Goal: what was decided about one document frees a joined one only while the two are joined.
func TestNobodyStaysFreedThroughAWrongJoin(t *testing.T) {
	appeal := func(g *Enforced, p identity.Person) { g.Accepted(g.Appealed(p, "")[0]) }
	listed := func(g *Enforced, p identity.Person) { g.ApproveAsShown(g.Sent(p.String(), "", p)) }
	for name, c := range map[string]struct {
		restrict, free func(*Enforced, identity.Person)
	}{
		"release":              {listed, (*Enforced).Frees},
		"appeal against a row": {listed, appeal},
		"appeal against a test": {func(g *Enforced, p identity.Person) {
			if p == Somebody(1) {
				g.Positive(p)
			}
		}, appeal},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			freed, _ := g.Resident()
			c.restrict(g, freed)
			c.restrict(g, p)
			g.Decides("/v1/joins", freed, p)
			c.free(g, freed)
			g.Colours("green", freed, p)
			g.OnWorklist(false, p)
			other := g.OtherCarrier()
			parting := g.Propose("/v1/partings", JoinJSON(freed, p))
			g.Says(First, "/v1/approvals/"+parting, "", `colour_to":"red"`)
			g.MustDecide(First, parting, false)
			Exchange(g, other)
			for _, carrier := range []*Enforced{g, other} {
				carrier.Colours("red", p)
				carrier.Colours("green", freed)
			}
			g.OnWorklist(name != "appeal against a test", p)
			g.Decides("/v1/joins", freed, p)
			g.Colours("green", freed, p)
		})
	}
}

func TestAPartingOpensTheReferenceThatAnotherPersonsReleaseClosed(t *testing.T) {
	g, freed, p := NewEnforced(t), Somebody(1), Somebody(2)
	g.Imposes("first", "", freed)
	g.Imposes("second", "", p)
	g.Decides("/v1/joins", freed, p)
	g.Frees(freed)
	g.Decides("/v1/partings", freed, p)
	g.ApproveAsShown(g.Sent("third", g.Cell("until", 30*WholeDay), p))
	g.Later(25 * WholeDay)
	g.Colours("red", p)
}

func TestAMatchHasItsOwnTermAfterAParting(t *testing.T) {
	g, early, p := NewEnforced(t), Somebody(2), Somebody(1)
	g.Imposes("first", "", early)
	g.Later(19 * WholeDay)
	g.Decides("/v1/joins", early, p)
	list := g.Imposes("second", "", Somebody(3))
	g.MustDecide(First, g.MatchLead(list, 1), false)
	g.Later(3 * WholeDay)
	g.Colours("green", early, p)
	g.Decides("/v1/partings", early, p)
	g.Colours("red", p)
	g.OnWorklist(true, p)
	g.Undo(list)
	g.Colours("green", p)
}

func TestARulesRowThatRepeatedAJoinedDocumentsIsTakenAfterAParting(t *testing.T) {
	const byRule = `,"reference":"R1","operator":"rules-1","rule":"guizhou"`
	for name, then := range map[string]struct {
		do   func(*Enforced, identity.Person)
		want string
	}{
		"it runs":        {func(*Enforced, identity.Person) {}, "red"},
		"it ends":        {func(g *Enforced, _ identity.Person) { g.Later(18 * WholeDay) }, "green"},
		"it is released": {(*Enforced).Frees, "green"},
		"it is sent again": {func(g *Enforced, p identity.Person) {
			g.Told(RuleService, "/v1/restrictions", `"rejected":0`, "%s", ContactJSON(p, byRule))
			g.Later(18 * WholeDay)
		}, "green"},
	} {
		t.Run(name, func(t *testing.T) {
			g, early, p := NewEnforced(t), Somebody(2), Somebody(1)
			g.Told(RuleService, "/v1/restrictions", Taken, "%s", ContactJSON(early, byRule))
			g.Later(19 * WholeDay)
			g.Decides("/v1/joins", early, p)
			from := g.Cell("from", 0)
			for range 2 {
				g.Told(RuleService, "/v1/restrictions", EventJoined, "%s", ContactJSON(p, byRule))
				g.Later(36 * time.Hour)
			}
			g.Later(time.Hour)
			g.Colours("green", early, p)
			g.Decides("/v1/partings", early, p)
			g.ByService(Taken, p, UnderR1+from)
			g.Colours("red", p)
			then.do(g, p)
			g.Colours(then.want, p)
			g.OnWorklist(then.want == "red", p)
		})
	}
}

func TestAnEditionThatAnotherPersonsAppealKeptOutCountsAfterAParting(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	freed, _ := g.Resident()
	g.Imposes("first", "", p)
	longer := g.Sent("longer", g.Cell("until", 30*WholeDay), p)
	g.Says(Maker, RowsPath, RowsJSON(longer, "", Somebody(2)), Taken)
	g.Decides("/v1/joins", freed, p)
	g.Accepted(g.Appealed(freed, "")[0])
	g.ApproveAsShown(longer)
	g.Colours("green", p)
	g.Decides("/v1/partings", freed, p)
	g.Later(25 * WholeDay)
	g.Colours("red", p)
}

func TestAnAppealIsAcceptedAlthoughAJoinedDocumentsHasFreedItsPerson(t *testing.T) {
	g, other, p := NewEnforced(t), Somebody(1), Somebody(2)
	g.Imposes("first", "", other)
	g.Imposes("second", "", p)
	own, others := g.Appealed(p, "")[0], g.Appealed(other, "")[0]
	g.Decides("/v1/joins", other, p)
	g.Frees(other)
	g.Accepted(others)
	g.Accepted(own)
	g.Decides("/v1/partings", other, p)
	g.Colours("green", other, p)
}

func TestADischargeIsStoredAlthoughAJoinedDocumentsAppealHasFreedItsPerson(t *testing.T) {
	g, p, officer := NewEnforced(t), Somebody(1), Caller("prov", "520000", access.Officer)
	other, _ := g.Resident()
	g.Positive(p)
	g.Decides("/v1/joins", other, p)
	g.Accepted(g.Appealed(other, "")[0])
	discharge := fmt.Sprintf(`{"person":%q,"tube":"TUBE1","evidence":"recovered"}`, p)
	g.MustDecide(Caller("prov-2", "520000", access.Approver), g.ProposeAs(officer, "/v1/discharges", discharge), false)
	g.Later(time.Minute)
	g.Says(officer, "/v1/discharges", discharge, Duplicated)
	g.Decides("/v1/partings", other, p)
	g.Colours("green", other, p)
}

func TestTheSameFormJoinsAgainAfterAParting(t *testing.T) {
	g, passport := NewEnforced(t), Somebody(3)
	card, _ := g.Resident()
	g.Imposes("train", "", card)
	form := fmt.Sprintf(`{"person":%q,"other":%s,"evidence":"seen",%s}`, card, PersonJSON(passport), formDate)
	for range 3 {
		g.MustDecide(First, g.Propose("/v1/joins", form), false)
		g.Later(time.Second)
		g.Colours("red", passport)
		g.MustDecide(First, g.Propose("/v1/partings", form), false)
		g.Later(time.Second)
		g.Colours("green", passport)
	}
}

func TestAJoinThatWasPartedWhileItWaitedIsNotApproved(t *testing.T) {
	g, passport := NewEnforced(t), Somebody(3)
	card, _ := g.Resident()
	g.Imposes("train", "", card)
	form := fmt.Sprintf(`{"person":%q,"other":%s,"evidence":"seen",%s}`, card, PersonJSON(passport), formDate)
	other := g.OtherCarrier() // one carrier does not let the same join wait twice
	Exchange(g, other)
	once := g.Propose("/v1/joins", form)
	_, _, head := other.As(Maker, "POST", "/v1/joins", form, "the-same-form-again")
	Exchange(g, other)
	_, twice, _ := strings.Cut(head.Get("Location"), "proposal=")
	g.Approves(once, NoRemark)
	g.Approves(g.Propose("/v1/partings", form), NoRemark)
	g.Approves(twice, "proposal_outdated")
	g.Approves(g.Propose("/v1/joins", form), NoRemark)
	g.Colours("red", passport)
}
