package api

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

// underOneKey sends a request, and returns the proposal that waits for it, if any.
func (g *gate) underOneKey(c access.Caller, path, body, want string) string {
	g.t.Helper()
	_, said, header := g.as(c, http.MethodPost, path, body, "case-7")
	if !strings.Contains(said, want) {
		g.t.Fatalf("%s by %s: %s, want %s", path, c.Principal, said, want)
	}
	g.later(time.Second)
	_, id, _ := strings.Cut(header.Get("Location"), "proposal=")
	return id
}

func TestAMakerIsToldWhatTheApproverWas(t *testing.T) {
	const reference = `,"reference":"G1"`
	p := somebody(1)
	for code, propose := range map[string]func(*gate) string{
		"restriction_replaced": func(g *gate) string {
			id := g.propose("/v1/restrictions", contactJSON(p, reference))
			g.later(time.Minute)
			g.restrict(p, reference+`,"level":"orange"`)
			return id
		},
		"outside_period": func(g *gate) string {
			defer g.later(2 * time.Hour)
			return g.propose("/v1/restrictions", contactJSON(p, g.cell("until", time.Hour)))
		},
		"still_restricted": func(g *gate) string {
			g.restrict(p, "")
			g.imposed(p, "520102", "confirmed", "")
			return g.propose("/v1/releases/batch", releasesJSON(p))
		},
	} {
		t.Run(code, func(t *testing.T) {
			g := newGate(t)
			id := propose(g)
			g.approves(id, code)
			for _, path := range []string{"/v1/approvals/" + id, "/v1/approvals?mine=true"} {
				g.says(maker, path, "", `"remarked":1`)
				g.says(maker, path, "", `"remark":"`+code+`","message":"`)
			}
		})
	}
}

func TestAnotherOfficeWithTheSameKeyGetsItsOwnProposal(t *testing.T) {
	for _, approvedFirst := range []bool{false, true} {
		g, p := newGate(t), somebody(1)
		body := fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"train"}`, p)
		send := func(c access.Caller, want string) string { return g.underOneKey(c, "/v1/restrictions", body, want) }
		own := send(maker, "awaits_approval")
		send(caller("colleague", "520103", access.Officer), own)
		if approvedFirst {
			g.mustDecide(first, own, false)
		}
		theirs := send(neighbour, "awaits_approval")
		send(neighbour, theirs)
		g.mustDecide(neighbourApprover, theirs, false)
		send(neighbour, `"duplicate":1`)
		if !approvedFirst {
			g.mustDecide(first, send(maker, own), false)
		}
		wantRestrictions(2, p, g)
	}
}

func TestAContestedProposalIsRepeatedAsItStands(t *testing.T) {
	g, p := newGate(t), somebody(1)
	other := g.otherCarrier()
	contest := func(path, body string) (shown string) {
		id := g.underOneKey(maker, path, body, "awaits_approval")
		exchange(g, other)
		g.mustDecide(first, id, false)
		other.mustDecide(maker, id, true)
		exchange(g, other)
		reconcile(g)
		g.colours("red", p)
		return g.says(maker, "/v1/approvals/"+id, "", `"contested"`)
	}
	restriction := contest("/v1/restrictions", contactJSON(p, ""))
	g.underOneKey(maker, "/v1/restrictions", contactJSON(p, ""), `"duplicate":1`)
	release := contest("/v1/releases/batch", releasesJSON(p))
	if strings.Contains(restriction, `"undone":true`) || !strings.Contains(release, `"undone":true`) {
		t.Errorf("only the release is undone:\n%s\n%s", restriction, release)
	}
	g.mustDecide(first, g.underOneKey(maker, "/v1/releases/batch", releasesJSON(p), "awaits_approval"), false)
	g.colours("green", p)
}

func TestATakingBackRepeatedUnderItsKeyIsADuplicate(t *testing.T) {
	const body = `{"rule_set":"guizhou@1"}`
	g := newGate(t)
	g.publishes(t, 1, g.clock.Now(), twoDaysValid...)
	g.approveRules(g.underOneKey(rulesMaker, takeBackPath, body, "awaits_approval"))
	g.underOneKey(rulesMaker, takeBackPath, body, `"duplicate":1`)
	g.answers(rulesMaker, takeBackPath, body, "neither in force")
}

func TestACorrectionShowsTheNumberThatWasTyped(t *testing.T) {
	const number = "520103199001010018"
	g := newGate(t)
	p := g.personOf(number)
	g.told(phoneOf(p), "/v1/declarations", taken, `{"person":%q,"contact":true}`, p)
	var record struct {
		Entries []struct{ Declaration struct{ ID string } }
	}
	g.decoded(maker, "/v1/record?person="+p.String(), &record)
	id := g.propose("/v1/corrections", fmt.Sprintf(`{"document":{"kind":"resident","number":%q},"fact":%q,"reason":"a wrong tap"}`, number, record.Entries[0].Declaration.ID))
	if row := g.proposal(first, id).Facts[0]; !strings.HasSuffix(row.Number, "*0018") {
		t.Errorf("%+v", row)
	}
}

func TestARowThatIsGoodByNowIsNoRepeatOfItsPersonsOther(t *testing.T) {
	g, p := newGate(t), somebody(1)
	row := func(reference string) string {
		return fmt.Sprintf(`{"person":%q,"reference":%q,"reason":"well","evidence":"form 9"}`, p, reference)
	}
	body := `{"rows":[` + row("a") + "," + row("b") + "]}"
	for _, reference := range []string{"a", "b"} {
		g.restrict(p, `,"reference":"`+reference+`"`)
		id := g.underOneKey(maker, "/v1/releases/batch", body, "awaits_approval")
		g.mustDecide(first, g.underOneKey(maker, "/v1/releases/batch", body, id), false)
		g.colours("green", p)
	}
}
