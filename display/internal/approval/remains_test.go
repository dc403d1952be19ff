package approval_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	pb "qianma/middle-store/middlestorepb"
)

func TestADischargeNeedsAPositiveWhenItIsMadeAndApproved(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	right := DischargeJSON(p, "TUBE1", SwabbedAt)
	g.Swab(p, pb.OutcomePending)
	g.Answers(Maker, "/v1/discharges", right, "test_unknown")
	g.Positive(p)
	for _, wrong := range []string{DischargeJSON(p, "tube1", SwabbedAt), DischargeJSON(p, "TUBE1", SwabbedAt.Add(6*time.Minute))} {
		g.Answers(Maker, "/v1/discharges", wrong, "test_unknown")
	}
	id := g.Propose("/v1/discharges", right)
	g.Swab(p, pb.OutcomeNegative)
	g.Approves(id, "proposal_outdated")
	g.Positive(p)
	g.Colours("red", p)
	g.Approves(id, NoRemark)
	g.Colours("green", p)

	early := strings.Replace(DischargeJSON(p, "TUBE2", SwabbedAt), "{", `{"operator":"n17","approver":"n18","source":"520103",`, 1)
	if r := g.Accept("/v1/discharges", early); !strings.Contains(string(r.Raw), "test_unknown") {
		t.Errorf("where access is observed: %s", r.Raw)
	}
	g.Stores.Kill("own", "other")
	g.Answers(Provincial, "/v1/discharges", DischargeJSON(Somebody(1), "TUBE1", SwabbedAt), "unavailable")
	g.Told(PhoneOf(Somebody(1)), "/v1/appeals", "unavailable", `{"person":%q,"text":"not me"}`, Somebody(1))
}

func TestADischargeOutlastsAParting(t *testing.T) {
	g, old := NewEnforced(t), Somebody(1)
	p, _ := g.Resident()
	g.Positive(old)
	g.Approves(g.Propose("/v1/joins", JoinJSON(old, p)), NoRemark)
	g.Approves(g.Propose("/v1/discharges", DischargeJSON(p, "TUBE1", SwabbedAt)), NoRemark)
	g.Approves(g.Propose("/v1/partings", JoinJSON(old, p)), NoRemark)
	g.Colours("green", old, p)
}

func TestAnAcceptedAppealDischargesNoLaterResult(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Positive(p)
	a := g.Appealed(p, "")[0]
	g.Swab(p, pb.OutcomePending)
	g.Accepted(a)
	g.Positive(p)
	g.Colours("red", p)
}

func TestAnAcceptanceIsOutdatedByAGraverEdition(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposed(p, "520103", "risk_area", `,"reference":"G1","level":"orange"`)
	a := g.Appealed(p, "")[0]
	id := g.ProposeAcceptance(a)
	g.Imposed(p, "520103", "risk_area", `,"reference":"G1","level":"red"`)
	g.Approves(id, "proposal_outdated")
	id = g.ProposeAcceptance(a)
	g.Imposed(p, "520103", "risk_area", `,"reference":"G1","level":"red","until":"2022-04-01T00:00:00Z"`) // which the release ends too
	g.Approves(id, NoRemark)
	g.Colours("green", p)
}

func TestAnAppealIsAgainstTheCopiesOfWhatItNames(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	for range 2 {
		g.Restrict(p, "")
		g.Later(time.Second)
	}
	g.Imposed(p, "520103", "risk_area", `,"level":"orange"`)
	var held struct{ Restrictions []struct{ ID, Reason string } }
	g.GetAs(First, "/v1/restrictions?person="+p.String(), &held)
	var named string
	for _, r := range held.Restrictions {
		if r.Reason == "close_contact" {
			named = r.ID
		}
	}
	g.Approves(g.ProposeAcceptance(g.Appealed(p, fmt.Sprintf(`,"restriction":%q`, named))[0]), "still_restricted")
	g.Colours("orange", p)
}

func TestABatchReleasesEveryJoinedDocument(t *testing.T) {
	g, old, renewed := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(old, "")
	g.Restrict(renewed, "")
	g.Approves(g.Propose("/v1/joins", JoinJSON(old, renewed)), NoRemark)
	batch := fmt.Sprintf(`{"rows":[{"person":%q,"reason":"over","evidence":"form 4"},{}]}`, old)
	g.Answers(Maker, "/v1/releases/batch", batch, `"accepted":1,"duplicate":0,"conflict":0,"rejected":1`)
	g.Approves(g.Propose("/v1/releases/batch", batch), NoRemark)
	g.Colours("green", old, renewed)
}

func TestWhatFreesSaysWhatRemains(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	lift := LiftJSON(p, g.InForce(p)[0])
	g.Imposed(p, "520102", "risk_area", `,"level":"orange"`)
	g.Positive(p)
	const left = "the code is red and the risk level red, because of positive, risk_area of 520102"
	g.Answers(Maker, "/v1/releases", lift, left)
	g.Answers(Maker, "/v1/releases", lift, `"details":{"level_after":"red","proposal":"`)
	id := g.Propose("/v1/releases", lift)
	g.Told(First, "/v1/approvals/"+id, `"remains":[{"reason":"positive","level":"red"},{"reason":"risk_area","level":"orange","source":"520102"}]`, "")
	g.Approves(id, `"status":"accepted","code":"still_restricted","message":"it is in force, and the person is not free: `+left)

	other := Somebody(2)
	g.Restrict(other, "")
	id = g.Propose("/v1/releases", LiftJSON(other, g.InForce(other)[0]))
	g.Stores.Kill("own", "other")
	g.Approves(id, `"status":"accepted","code":"colour_unknown"`)
}

func TestADecisionOutwaitsSlowStores(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	id := g.Propose("/v1/releases", LiftJSON(p, g.InForce(p)[0]))
	g.Stores.Change(func(s *Stores) { s.Late = 2 })
	g.Approves(id, NoRemark)
}

func TestAppealsAreCountedWithoutNames(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	g.Appealed(p, "")
	g.Told(Maker, "/v1/appeals?division=520103&counts=true", `{"appeals":[],"open":1,"late":0,"digest":`, "")
}

func TestWorklistsSayWhenTestsAreUnknown(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Later(-2 * time.Hour)
	g.Restrict(p, `,"ends_with":{"negatives":1}`)
	g.Later(2 * time.Hour)
	g.Swab(p, pb.OutcomeNegative)
	own := []string{"/v1/restrictions?person=" + p.String(), "/v1/record?person=" + p.String()}
	for _, path := range own {
		g.Told(Maker, path, `"state":"ended"`, "")
	}
	g.Told(Maker, "/v1/restricted?source=520103", `"people":[]`, "")
	g.Stores.Kill("own", "other")
	for _, path := range []string{"/v1/restricted?source=520103", own[0]} {
		g.Told(Maker, path, `"tests_unknown":true`, "")
	}
}

func TestCoughsPushNoContactOut(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.ContactAndCoughs(p)
	if a := g.Show(p, ""); !strings.Contains(ReasonsOf(a), "declared_contact") {
		t.Errorf("%s because %s", a.Level, ReasonsOf(a))
	}
}

func TestAnAppealDoesNotReachALaterExposure(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Display.InForce("", p)
	a := g.Appealed(p, "")[0]
	id := g.ProposeAcceptance(a)
	g.Later(48 * time.Hour)
	g.Display.InForce(`,"last_contact":"`+g.Clock.Now().Format(time.RFC3339)+`"`, p)
	g.Approves(id, "still_restricted")
	g.Colours("red", p)
}

// Goal: a slip of the keyboard restricts or joins no stranger unnoticed.
func TestMakerAndApproverAreToldOfADoubtfulNumber(t *testing.T) {
	for path, body := range map[string]string{
		"/v1/restrictions": `{"document":%s,"reason":"close_contact","evidence":"seat 12"}`,
		"/v1/joins":        `{"person":"` + Somebody(1).String() + `","other":{"document":%s},"evidence":"renewed"}`,
	} {
		for number, doubtful := range map[string]bool{"11010519491231002X": false, "110105194912310021": true} {
			g := NewEnforced(t)
			_, told, _ := g.As(Maker, "POST", path, fmt.Sprintf(body, Resident(number)))
			_, shown, _ := g.As(First, "GET", "/v1/approvals/"+g.Waiting()[0], "")
			if strings.Contains(told, `"remark":"doubtful"`) != doubtful || strings.Contains(shown, `"doubtful":true`) != doubtful {
				t.Errorf("%s of %s is answered %s\nand shown as %s", path, number, told, shown)
			}
		}
	}
}
