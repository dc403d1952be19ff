package api

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
	pb "qianma/middle-store/middlestorepb"
)

var swabbedAt = now.Add(-time.Hour)

// swab gives a person one test of their own, swabbed in 520103.
func (h *house) swab(p identity.Person, outcome pb.Outcome) {
	h.stores.know(p, pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 1, Outcome: outcome, SampledAt: swabbedAt.UnixMilli()}}})
	h.later(time.Second)
}

func (h *house) positive(p identity.Person) { h.swab(p, pb.OutcomePositive) }

func dischargeJSON(p identity.Person, tube string, at time.Time) string {
	return fmt.Sprintf(`{"person":%q,"tube":%q,"sampled_at":%q,"evidence":"form 9"}`, p, tube, at.Format(time.RFC3339))
}

// approves has a proposal approved, and fails unless the answer has the wanted text, and the record its count of rejected rows.
func (g *gate) approves(id, want string) {
	g.t.Helper()
	said := g.told(first, "/v1/approvals", want, `{"proposal":%q}`, id)
	if strings.Contains(said, `"rejected":`) {
		if kept := g.proposal(first, id).Rejected; !strings.Contains(said, fmt.Sprintf(`"rejected":%d,`, kept)) {
			g.t.Errorf("%d rows are on record as rejected, after %s", kept, said)
		}
	}
	g.later(time.Second)
}

const noRemark = `"rejected":0,"rows":[]`

func TestADischargeNeedsAPositiveWhenItIsMadeAndApproved(t *testing.T) {
	g := newGate(t)
	p, _ := g.resident()
	right := dischargeJSON(p, "TUBE1", swabbedAt)
	g.swab(p, pb.OutcomePending)
	g.answers(maker, "/v1/discharges", right, "test_unknown")
	g.positive(p)
	for _, wrong := range []string{dischargeJSON(p, "tube1", swabbedAt), dischargeJSON(p, "TUBE1", swabbedAt.Add(6*time.Minute))} {
		g.answers(maker, "/v1/discharges", wrong, "test_unknown")
	}
	id := g.propose("/v1/discharges", right)
	g.swab(p, pb.OutcomeNegative)
	g.approves(id, "proposal_outdated")
	g.positive(p)
	g.colours("red", p)
	g.approves(id, noRemark)
	g.colours("green", p)

	early := strings.Replace(dischargeJSON(p, "TUBE2", swabbedAt), "{", `{"operator":"n17","approver":"n18","source":"520103",`, 1)
	if r := g.accept("/v1/discharges", early); !strings.Contains(string(r.raw), "test_unknown") {
		t.Errorf("where access is observed: %s", r.raw)
	}
	g.stores.kill("own", "other")
	g.answers(provincial, "/v1/discharges", dischargeJSON(somebody(1), "TUBE1", swabbedAt), "unavailable")
	g.told(phoneOf(somebody(1)), "/v1/appeals", "unavailable", `{"person":%q,"text":"not me"}`, somebody(1))
}

func TestADischargeOutlastsAParting(t *testing.T) {
	g, old := newGate(t), somebody(1)
	p, _ := g.resident()
	g.positive(old)
	g.approves(g.propose("/v1/joins", joinJSON(old, p)), noRemark)
	g.approves(g.propose("/v1/discharges", dischargeJSON(p, "TUBE1", swabbedAt)), noRemark)
	g.approves(g.propose("/v1/partings", joinJSON(old, p)), noRemark)
	g.colours("green", old, p)
}

func TestAnAcceptedAppealDischargesNoLaterResult(t *testing.T) {
	g := newGate(t)
	p, _ := g.resident()
	g.positive(p)
	a := g.appealed(p, "")[0]
	g.swab(p, pb.OutcomePending)
	g.accepted(a)
	g.positive(p)
	g.colours("red", p)
}

func TestAnAcceptanceIsOutdatedByAGraverEdition(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposed(p, "520103", "risk_area", `,"reference":"G1","level":"orange"`)
	a := g.appealed(p, "")[0]
	id := g.proposeAcceptance(a)
	g.imposed(p, "520103", "risk_area", `,"reference":"G1","level":"red"`)
	g.approves(id, "proposal_outdated")
	id = g.proposeAcceptance(a)
	g.imposed(p, "520103", "risk_area", `,"reference":"G1","level":"red","until":"2022-04-01T00:00:00Z"`) // which the release ends too
	g.approves(id, noRemark)
	g.colours("green", p)
}

func TestAnAppealIsAgainstTheCopiesOfWhatItNames(t *testing.T) {
	g, p := newGate(t), somebody(1)
	for range 2 {
		g.restrict(p, "")
		g.later(time.Second)
	}
	g.imposed(p, "520103", "risk_area", `,"level":"orange"`)
	var held struct{ Restrictions []struct{ ID, Reason string } }
	g.getAs(first, "/v1/restrictions?person="+p.String(), &held)
	var named string
	for _, r := range held.Restrictions {
		if r.Reason == "close_contact" {
			named = r.ID
		}
	}
	g.approves(g.proposeAcceptance(g.appealed(p, fmt.Sprintf(`,"restriction":%q`, named))[0]), "still_restricted")
	g.colours("orange", p)
}

func TestABatchReleasesEveryJoinedDocument(t *testing.T) {
	g, old, renewed := newGate(t), somebody(1), somebody(2)
	g.restrict(old, "")
	g.restrict(renewed, "")
	g.approves(g.propose("/v1/joins", joinJSON(old, renewed)), noRemark)
	batch := fmt.Sprintf(`{"rows":[{"person":%q,"reason":"over","evidence":"form 4"},{}]}`, old)
	g.answers(maker, "/v1/releases/batch", batch, `"accepted":1,"duplicate":0,"conflict":0,"rejected":1`)
	g.approves(g.propose("/v1/releases/batch", batch), noRemark)
	g.colours("green", old, renewed)
}

func TestWhatFreesSaysWhatRemains(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, "")
	lift := liftJSON(p, g.inForce(p)[0])
	g.imposed(p, "520102", "risk_area", `,"level":"orange"`)
	g.positive(p)
	const left = "the code is red and the risk level red, because of positive, risk_area of 520102"
	g.answers(maker, "/v1/releases", lift, left)
	g.answers(maker, "/v1/releases", lift, `"details":{"level_after":"red","proposal":"`)
	id := g.propose("/v1/releases", lift)
	g.told(first, "/v1/approvals/"+id, `"remains":[{"reason":"positive","level":"red"},{"reason":"risk_area","level":"orange","source":"520102"}]`, "")
	g.approves(id, `"status":"accepted","code":"still_restricted","message":"it is in force, and the person is not free: `+left)

	other := somebody(2)
	g.restrict(other, "")
	id = g.propose("/v1/releases", liftJSON(other, g.inForce(other)[0]))
	g.stores.kill("own", "other")
	g.approves(id, `"status":"accepted","code":"colour_unknown"`)
}

func TestADecisionOutwaitsSlowStores(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, "")
	id := g.propose("/v1/releases", liftJSON(p, g.inForce(p)[0]))
	g.stores.change(func(s *stores) { s.late = 2 })
	g.approves(id, noRemark)
}

func TestAppealsAreCountedWithoutNames(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, "")
	g.appealed(p, "")
	g.told(maker, "/v1/appeals?division=520103&counts=true", `{"appeals":[],"open":1,"late":0}`, "")
}

func TestWorklistsSayWhenTestsAreUnknown(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.later(-2 * time.Hour)
	g.restrict(p, `,"ends_with":{"negatives":1}`)
	g.later(2 * time.Hour)
	g.swab(p, pb.OutcomeNegative)
	own := []string{"/v1/restrictions?person=" + p.String(), "/v1/record?person=" + p.String()}
	for _, path := range own {
		g.told(maker, path, `"state":"ended"`, "")
	}
	g.told(maker, "/v1/restricted?source=520103", `"people":[]`, "")
	g.stores.kill("own", "other")
	for _, path := range []string{"/v1/restricted?source=520103", own[0]} {
		g.told(maker, path, `"tests_unknown":true`, "")
	}
}

// contactAndCoughs declares a contact that still counts, and then eight coughs that do not.
func (g *gate) contactAndCoughs(p identity.Person) {
	g.t.Helper()
	ago := func(hours int) string { return now.Add(time.Duration(-hours) * time.Hour).Format(time.RFC3339) }
	g.told(phoneOf(p), "/v1/declarations", taken, `{"person":%q,"contact":true,"at":%q}`, p, ago(120))
	for i := range 8 {
		g.told(phoneOf(p), "/v1/declarations", taken, `{"person":%q,"symptoms":["cough"],"at":%q}`, p, ago(110-i))
	}
}

func TestCoughsPushNoContactOut(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.contactAndCoughs(p)
	if a := g.show(p, ""); !strings.Contains(reasonsOf(a), "declared_contact") {
		t.Errorf("%s because %s", a.Level, reasonsOf(a))
	}
}

func TestAnAppealDoesNotReachALaterExposure(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.house.inForce("", p)
	a := g.appealed(p, "")[0]
	id := g.proposeAcceptance(a)
	g.later(48 * time.Hour)
	g.house.inForce(`,"last_contact":"`+g.clock.Now().Format(time.RFC3339)+`"`, p)
	g.approves(id, "still_restricted")
	g.colours("red", p)
}

// Goal: a slip of the keyboard restricts or joins no stranger unnoticed.
func TestMakerAndApproverAreToldOfADoubtfulNumber(t *testing.T) {
	for path, body := range map[string]string{
		"/v1/restrictions": `{"document":%s,"reason":"close_contact","evidence":"seat 12"}`,
		"/v1/joins":        `{"person":"` + somebody(1).String() + `","other":{"document":%s},"evidence":"renewed"}`,
	} {
		for number, doubtful := range map[string]bool{"11010519491231002X": false, "110105194912310021": true} {
			g := newGate(t)
			_, told, _ := g.as(maker, "POST", path, fmt.Sprintf(body, resident(number)))
			_, shown, _ := g.as(first, "GET", "/v1/approvals/"+g.waiting()[0], "")
			if strings.Contains(told, `"remark":"doubtful"`) != doubtful || strings.Contains(shown, `"doubtful":true`) != doubtful {
				t.Errorf("%s of %s is answered %s\nand shown as %s", path, number, told, shown)
			}
		}
	}
}
