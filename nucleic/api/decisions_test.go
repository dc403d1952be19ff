package api_test

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

const takenBack = "/v1/worklists/positives-taken-back"

// Goal: no route lets one hand take a positive away. Method: each way is tried on a positive
// tube, which stays as it was until the county's approver signs.
func TestOneHandDoesNotClearAPositive(t *testing.T) {
	second := func(change ...any) m {
		return with(result("TUBE1", "lab", "lab-2", "revision", 2, "reported_at", stamp(-time.Minute)), change...)
	}
	for name, try := range map[string]func(*carrier) string{
		"its booth voids the swab": func(c *carrier) string { return c.booth.waits("/v1/corrections", c.void(1)) },
		"an officer rebinds it": func(c *carrier) string {
			return c.officer.waits("/v1/corrections", signed(c.void(1, "rebind", m{"person": c.someone(2)}), "li"))
		},
		"an officer voids the result": func(c *carrier) string {
			return c.officer.waits("/v1/corrections", signed(c.void(1, "person", nil, "revision", 1), "li"))
		},
		"the swab is sent anew with a later time": func(c *carrier) string {
			return c.booth.waits("/v1/registrations", c.swab(1, "revision", 2, "sampled_at", stamp(0)))
		},
		"another lab reports a higher revision": func(c *carrier) string { return c.lab2.waits("/v1/results", second()) },
		"or the same one":                       func(c *carrier) string { return c.lab2.waits("/v1/results", second("revision", 1)) },
		"or an invalid one":                     func(c *carrier) string { return c.lab2.waits("/v1/results", second("outcome", "invalid")) },
		"or a correction, in a batch": func(c *carrier) string {
			return c.lab2.waits("/v1/results/batch", m{"rows": []m{second("status", "corrected")}})
		},
		"or a ready-made fact": func(c *carrier) string {
			at := noon.Add(-time.Hour).UnixMilli()
			fact := (&nucleicpb.Resulted{Tube: []byte("TUBE1"), Lab: []byte("lab-2"), Revision: 2, Outcome: nucleicpb.OutcomeNegative, TestedAt: at, ReportedAt: at}).AppendFact(nil)
			return c.lab2.waits("/v1/results/batch", append(binary.AppendUvarint(nil, uint64(len(fact))), fact...), "Content-Type", web.Facts)
		},
		"after a reception that it dates back": func(c *carrier) string {
			c.lab2.atOnce("/v1/receptions", m{"lab": "lab-2", "tubes": []string{"TUBE1"}, "received_at": stamp(-4 * time.Hour)})
			c.lab2.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
			return c.lab2.waits("/v1/results", second())
		},
		"after a positive of its own": func(c *carrier) string {
			c.lab2.atOnce("/v1/results", second("outcome", "positive", "reported_at", stamp(-time.Hour)))
			return c.lab2.waits("/v1/results", second("status", "corrected"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCarrier(t, access.Enforce)
			c.test("positive")
			id := try(c)
			c.outcome("positive")
			before := c.ok("GET", "/v1/tubes/TUBE1", nil)
			c.approver.showsCode("/v1/approvals?for_me=true", true, id, c.someone(1), `"from":"positive"`, countyB)
			c.approverA.showsCode("/v1/approvals", false, id)
			c.approverA.refused(403, "scope_forbidden", "POST", "/v1/approvals", m{"proposal": id})
			c.officer.refused(403, "role_forbidden", "POST", "/v1/approvals", m{"proposal": id})

			c.approver.atOnce("/v1/approvals", m{"proposal": id})
			if after := c.ok("GET", "/v1/tubes/TUBE1", nil); after.str("outcome") == "positive" && after.str("members") == before.str("members") {
				t.Fatalf("the approval changed nothing: %s", after.body)
			}
			if again := c.approver.ok("POST", "/v1/approvals", m{"proposal": id}); again.str("duplicate") != "1" {
				t.Fatalf("approved again: %s", again.body)
			}
			c.approver.showsCode("/v1/approvals", false, id)
			c.officer.showsCode(takenBack, false, "TUBE1")
			if !slices.ContainsFunc(c.notes, func(n access.Note) bool {
				return n.Person == c.someone(1) && n.Caller.Principal == "wu" && strings.HasPrefix(n.Why, "approved "+id)
			}) {
				t.Errorf("the audit does not find the approval by the person: %+v", c.notes)
			}
		})
	}
}

func TestASwabThatWouldTakeAnothersPositiveWaits(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "sampled_at", stamp(-20*time.Hour)))
	c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
	c.boothA.atOnce("/v1/registrations", c.swab(2, "site", siteA)) // another site's swab is its own specimen
	c.boothA.showsCode("/v1/tubes/TUBE1", false, c.someone(1), "positive")
	c.outcome("positive")
	c.booth.waits("/v1/registrations", c.swab(2))
	c.booth.waits("/v1/registrations", c.swab(3, "sampled_at", stamp(-20*time.Hour))) // it would join the reported tube
	c.boothA.atOnce("/v1/registrations", c.swab(4, "site", siteA, "sampled_at", stamp(0)))
}

// A device uploads yesterday's swab after the label has been used again, and after both results.
func TestASwabOfAnEarlierUseJoinsNobody(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "pool", 1, "sampled_at", stamp(-7*time.Hour)))
	c.lab.atOnce("/v1/results", result("TUBE1", "revision", 2))
	positive := result("TUBE1", "outcome", "positive", "received_at", nil, "tested_at", stamp(-20*time.Hour), "reported_at", stamp(-20*time.Hour))
	c.lab.refused(409, "tube_used_again", "POST", "/v1/results", positive) // a conflict, which is stored until its swab arrives
	c.booth.atOnce("/v1/registrations", c.swab(2, "pool", 1, "sampled_at", stamp(-22*time.Hour)))
	c.officer.showsCode("/v1/tubes/TUBE1", true, c.someone(2), `"positive"`)
}

func TestTheLabThatHasATubeActsAloneAndIsSeen(t *testing.T) {
	for path, rows := range map[string][]m{
		"/v1/results": {
			result("TUBE1", "revision", 2), result("TUBE1", "status", "corrected", "reported_at", stamp(0)),
			{"tube": "TUBE1", "lab": "lab-1", "status": "withdrawn"},
		},
		"/v1/corrections": {{"tube": "TUBE1", "revision": 1, "reason": "wrong plate", "operator": "op-2"}},
	} {
		for _, row := range rows {
			c := newCarrier(t, access.Enforce)
			c.test("positive")
			c.notes = nil
			c.lab.atOnce(path, row)
			if len(c.notes) != 1 || c.notes[0].Person != c.someone(1) {
				t.Errorf("%v is in the audit as %+v", row, c.notes)
			}
			c.showsCode("/v1/tubes/TUBE1", false, `"outcome":"positive","revision"`)
			c.officer.showsCode(takenBack, true, "TUBE1")
			c.officerA.showsCode(takenBack, false, "TUBE1")
			c.clock.Advance(15 * 24 * time.Hour)
			c.officer.showsCode(takenBack, false, "TUBE1")
		}
	}
}

func TestAPositiveThatAWithdrawalSparesIsNotTakenBack(t *testing.T) {
	for _, named := range []any{"invalid", nil} {
		c := newCarrier(t, access.Enforce)
		c.test("")
		first := func(change ...any) m {
			return with(result("TUBE1", "outcome", "invalid", "tested_at", stamp(-2*time.Hour), "reported_at", stamp(-2*time.Hour)), change...)
		}
		c.lab.atOnce("/v1/results", first())
		c.lab.atOnce("/v1/results", first("outcome", "positive", "revision", 2, "tested_at", stamp(-time.Hour), "reported_at", stamp(-time.Hour)))
		a := c.lab.ok("POST", "/v1/results", first("status", "withdrawn", "outcome", named, "reported_at", stamp(-time.Minute)))
		if !strings.Contains(a.str("rows"), "positive_stands") {
			t.Errorf("outcome %v: the lab is told %s", named, a.body)
		}
		c.outcome("positive")
		c.officer.showsCode(takenBack, false, "TUBE1")

		a = c.lab.ok("POST", "/v1/results", first("status", "withdrawn", "outcome", "positive", "tested_at", stamp(-time.Hour), "reported_at", stamp(0)))
		if strings.Contains(a.str("rows"), "positive_stands") {
			t.Errorf("the positive is withdrawn, and the lab is told %s", a.body)
		}
		c.officer.showsCode(takenBack, true, "TUBE1")
	}
}

func TestWhoHasATube(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("")
	other := result("TUBE1", "lab", "lab-2")
	if a := c.lab2.ok("POST", "/v1/results/check", m{"rows": []m{other}}); !strings.Contains(a.str("rows"), rules.AwaitsApproval) {
		t.Fatalf("a check does not say that it would wait: %s", a.body)
	}
	c.lab2.showsCode("/v1/approvals/"+c.lab2.waits("/v1/results", other), false, c.someone(1))
	c.lab2.atOnce("/v1/results", with(other, "outcome", "positive"))
	c.lab.waits("/v1/results", result("TUBE1", "revision", 2))
	c.outcome("positive")

	// Where nobody received it, the first to report has it; and each use of a label has its own lab.
	c.booth.atOnce("/v1/registrations", c.swab(1, "tube", "TUBE2", "sampled_at", stamp(-30*time.Hour)))
	yesterday := result("TUBE2", "received_at", nil, "tested_at", stamp(-26*time.Hour), "reported_at", stamp(-25*time.Hour))
	c.notes = nil
	c.lab.atOnce("/v1/results", yesterday)
	c.booth.atOnce("/v1/registrations", c.swab(2, "tube", "TUBE2"))
	c.lab2.atOnce("/v1/results", result("TUBE2", "lab", "lab-2"))
	if len(c.notes) > 0 {
		t.Errorf("swabs and first negatives cost entries of the audit: %+v", c.notes)
	}
	c.lab2.waits("/v1/results", with(yesterday, "lab", "lab-2", "revision", 2))
}

func TestTubesAreTheirSitesLabsAndCountys(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("")
	c.booth.atOnce("/v1/boxes", m{"box": "BOX1", "tubes": []string{"TUBE1"}})
	for _, own := range []*door{c.booth, c.lab, c.officer} {
		c.notes = nil
		own.showsCode("/v1/tubes/TUBE1", true, c.someone(1))
		if len(c.notes) != 1 || c.notes[0].Person != c.someone(1) {
			t.Errorf("a look is in the audit as %+v", c.notes)
		}
		own.showsCode("/v1/worklists/registrations-without-result", true, "TUBE1")
		own.showsCode("/v1/boxes/BOX1", true, "TUBE1")
	}
	for _, other := range []*door{c.boothA, c.lab2, c.officerA} {
		other.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
		other.showsCode("/v1/worklists/registrations-without-result", false, "TUBE1")
		other.showsCode("/v1/boxes/BOX1", false, "TUBE1")
	}
	c.boothA.refused(403, "scope_forbidden", "POST", "/v1/tubes/TUBE1/seal", nil)
	c.boothA.refused(403, "scope_forbidden", "POST", "/v1/corrections", c.void(1))
	c.officerA.refused(403, "scope_forbidden", "POST", "/v1/corrections", signed(c.void(1), "he"))
	c.officerA.refused(403, "scope_forbidden", "POST", "/v1/sites", m{"site": siteB, "division": countyA})

	// A swab of its own gives a booth no hold on the others.
	c.boothA.atOnce("/v1/registrations", c.swab(2, "site", siteA))
	c.boothA.showsCode("/v1/tubes/TUBE1", false, c.someone(1))
	c.boothA.refused(403, "scope_forbidden", "POST", "/v1/corrections", c.void(1))
	c.boothA.waits("/v1/registrations", c.swab(1, "site", siteA, "revision", 2))
	c.booth.atOnce("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(3)}))

	// A site that is named otherwise is the province's until it is opened.
	c.as("gy", "", "GY-1", access.Booth).atOnce("/v1/registrations", c.registration("TUBE2", 1))
	c.officer.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE2", nil)
	c.officer.atOnce("/v1/sites", m{"site": "GY-1"})
	c.officer.showsCode("/v1/tubes/TUBE2", true, c.someone(1))
}

// Goal: a positive's task, its discharge and its corrections go to the county of the booth.
func TestASwabStaysItsCountys(t *testing.T) {
	for _, site := range []string{"gy-001", "550001-03", siteB} {
		c := newCarrier(t, access.Enforce)
		booth := c.as("gy", countyB, site, access.Booth)
		booth.atOnce("/v1/registrations", c.swab(1, "site", site))
		booth.atOnce("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(2)}))
		if raw, err := c.api.Swabs(t.Context(), []byte(`["TUBE1"]`)); err != nil || !strings.Contains(string(raw), `"`+countyB+`"`) {
			t.Errorf("%s: the swab is %s, %v", site, raw, err)
		}
		c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
		c.approver.atOnce("/v1/approvals", m{"proposal": booth.waits("/v1/corrections", c.void(2))})
	}
}

func TestABoothWithoutASiteKeepsToItsCounty(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("")
	c.as("any-a", countyA, "", access.Booth).refused(403, "scope_forbidden", "POST", "/v1/registrations", c.swab(1, "revision", 2))
	for i, division := range []string{"520100", countyB, countyB + "001"} {
		c.as("any-b", division, "", access.Booth).atOnce("/v1/registrations", c.swab(i+2))
	}
}

func TestTheApproverIsToldThatAMakerWasRevoked(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	path := "/v1/approvals/" + c.lab2.waits("/v1/results", result("TUBE1", "lab", "lab-2", "revision", 2))
	c.approver.showsCode(path, true, `"by_revoked":false`)
	line, err := c.grants.Revoke("lab-2", "stolen", nil, c.clock.Now().Add(time.Second))
	if err == nil {
		_, err = c.grants.Take(line)
	}
	if err != nil {
		t.Fatal(err)
	}
	c.approver.showsCode(path, true, `"by_revoked":true`)
}

func TestAProposalEndsInOneOfFiveWays(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("negative")
	propose := func() string { return c.booth.waits("/v1/corrections", c.void(1)) }
	refused := propose()
	if again := propose(); again != refused {
		t.Fatalf("the same row waits as %s and as %s", refused, again)
	}
	c.booth.refused(422, "registration_unknown", "POST", "/v1/corrections", c.void(2))
	c.approver.refused(422, "invalid_reason", "POST", "/v1/approvals", m{"proposal": refused, "refuse": true})
	c.approver.atOnce("/v1/approvals", m{"proposal": refused, "refuse": true, "reason": "the card was right"})
	c.approver.refused(422, "proposal_ended", "POST", "/v1/approvals", m{"proposal": refused})

	withdrawn := propose()
	c.boothA.refused(403, "role_forbidden", "POST", "/v1/approvals", m{"proposal": withdrawn, "withdraw": true})
	c.booth.atOnce("/v1/approvals", m{"proposal": withdrawn, "withdraw": true})

	outdated := propose()
	c.approver.showsCode("/v1/approvals/"+outdated, false, `"outdated"`)
	c.lab.atOnce("/v1/results", result("TUBE1", "revision", 2, "outcome", "positive"))
	c.approver.showsCode("/v1/approvals/"+outdated, true, `"outdated"`)
	c.approver.refused(422, "proposal_outdated", "POST", "/v1/approvals", m{"proposal": outdated})

	expired := propose()
	c.as("OP-1", countyB, "", access.Approver).refused(403, "own_proposal", "POST", "/v1/approvals", m{"proposal": expired})
	both := c.as("zhao", countyB, "", access.Officer, access.Approver)
	both.refused(403, "own_proposal", "POST", "/v1/approvals", m{"proposal": both.waits("/v1/corrections", signed(c.void(1), "zhao"))})
	c.clock.Advance(rules.ProposalLife)
	c.approver.refused(422, "proposal_ended", "POST", "/v1/approvals", m{"proposal": expired})

	c.booth.showsCode("/v1/approvals?mine=true", true, refused, "the card was right", `"withdrawn"`, outdated, `"expired"`)
	c.booth.showsCode("/v1/approvals?mine=true&limit=1", true, expired, `"next"`)
	c.showsCode("/v1/tubes/TUBE1", true, `"live":true`)
	c.approver.refused(404, "not_found", "GET", "/v1/approvals/q_none", nil)
}

func TestCarriersThatWereCutApart(t *testing.T) {
	cut := func(t *testing.T) (here, there *carrier) {
		here, there = newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
		there.proposer.Origin = fact.Origin{Carrier: "mobile", Subsystem: "nucleic", Incarnation: 1}
		there.booth.atOnce("/v1/registrations", there.swab(1))
		here.test("positive")
		there.clock.Advance(time.Minute)
		here.clock.Advance(2 * time.Minute)
		return here, there
	}
	t.Run("another lab overrules what it cannot see", func(t *testing.T) {
		here, there := cut(t)
		there.lab2.atOnce("/v1/results", result("TUBE1", "lab", "lab-2", "revision", 2, "reported_at", stamp(0)))
		here.heal(there)
		here.outcome("conflict")
		here.officer.showsCode(takenBack, true, "TUBE1")
	})
	t.Run("the booth voids the swab", func(t *testing.T) {
		here, there := cut(t)
		there.booth.atOnce("/v1/corrections", there.void(1))
		here.heal(there)
		here.officer.showsCode(takenBack, true, "TUBE1")
	})
	t.Run("an approval meets a withdrawal", func(t *testing.T) {
		here, there := cut(t)
		id := here.booth.waits("/v1/corrections", here.void(1))
		here.approver.atOnce("/v1/approvals", m{"proposal": here.booth.waits("/v1/registrations", here.swab(2))})
		there.heal(here)
		there.clock.Advance(2 * time.Minute)
		there.booth.atOnce("/v1/approvals", m{"proposal": there.booth.waits("/v1/corrections", there.void(1)), "withdraw": true})
		here.approver.atOnce("/v1/approvals", m{"proposal": id})
		there.heal(here)
		there.officer.showsCode("/v1/approvals", true, id, `"contested"`)
		if approved, contested := strayCounties(t, here.door), strayCounties(t, there.door); len(approved) != 0 || len(contested) != 1 {
			t.Errorf("strays in %v where it is approved, and in %v where it is contested", approved, contested)
		}
		there.showsCode("/v1/tubes/TUBE1", true, `"live":false`)
	})
}

func TestAnApprovalClearsNoPositiveThatItCouldNotSee(t *testing.T) {
	for name, c := range map[string]struct {
		seen, want string
		void       bool
		earlier    bool // a positive, which its lab has corrected
	}{
		"a higher revision of a corrected positive": {seen: "positive", earlier: true, want: "conflict"},
		"a higher revision of no result":            {want: "conflict"},
		"a higher revision of an inconclusive one":  {seen: "inconclusive", want: "conflict"},
		"a void of a negative swab":                 {seen: "negative", void: true},
	} {
		t.Run(name, func(t *testing.T) {
			here, there := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
			there.proposer.Origin = fact.Origin{Carrier: "mobile", Subsystem: "nucleic", Incarnation: 1}
			if here.test(c.seen); c.earlier {
				here.lab.atOnce("/v1/results", result("TUBE1", "outcome", "inconclusive", "status", "corrected", "reported_at", stamp(-30*time.Minute)))
			}
			there.heal(here)
			by, path, change := here.lab2, "/v1/results", result("TUBE1", "lab", "lab-2", "revision", 2, "reported_at", stamp(0))
			if c.void {
				by, path, change = here.booth, "/v1/corrections", here.void(1)
			}
			id := by.waits(path, change)
			there.clock.Advance(time.Minute)
			positive := result("TUBE1", "outcome", "positive")
			if c.seen != "" {
				positive = with(positive, "status", "corrected", "reported_at", stamp(-time.Minute))
			}
			there.lab.atOnce("/v1/results", positive)
			here.clock.Advance(2 * time.Minute)
			here.approver.atOnce("/v1/approvals", m{"proposal": id})
			if !c.void {
				here.outcome("negative")
				if a := by.ok("POST", path, change); a.str("duplicate") != "1" {
					t.Errorf("the approved row again: %s", a.body)
				}
			}
			here.officer.showsCode(takenBack, c.earlier, "TUBE1")
			if here.heal(there); !c.void {
				here.outcome(c.want)
			}
			here.officer.showsCode(takenBack, true, "TUBE1")
		})
	}
}

// Goal: a withdrawal or refusal is answered 200 only if the other carrier, which can be asked,
// has taken no approval.
func TestADecisionThatCameTooLateSaysSo(t *testing.T) {
	for name, end := range map[string]func(c *carrier, id string) (*door, m){
		"a withdrawal": func(c *carrier, id string) (*door, m) { return c.booth, m{"proposal": id, "withdraw": true} },
		"a refusal": func(c *carrier, id string) (*door, m) {
			return c.approver, m{"proposal": id, "refuse": true, "reason": "right card"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, approved := range []bool{false, true} {
				here, there := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
				there.proposer.Origin = fact.Origin{Carrier: "mobile", Subsystem: "nucleic", Incarnation: 1}
				here.test("positive")
				id := here.booth.waits("/v1/corrections", here.void(1))
				there.heal(here)
				by, body := end(here, id)
				if !approved {
					for _, here.linked = range []*carrier{nil, there} {
						if a := by.ok("POST", "/v1/approvals", body, "Idempotency-Key", "k"); strings.Contains(string(a.body), "unconfirmed") != (here.linked == nil) {
							t.Errorf("in touch: %t; %s", here.linked != nil, a.body)
						}
					}
					continue
				}
				here.linked = there
				there.clock.Advance(time.Minute)
				there.approver.atOnce("/v1/approvals", m{"proposal": id})
				by.refused(409, "conflict", "POST", "/v1/approvals", body)
			}
		})
	}
}

func TestObservingHoldsNothingBack(t *testing.T) {
	c := newCarrier(t, access.Observe)
	c.test("positive")
	c.lab2.atOnce("/v1/results", result("TUBE1", "lab", "lab-2", "revision", 2))
	c.outcome("negative")
	c.officerA.showsCode("/v1/tubes/TUBE1", true, c.someone(1))
	c.boothA.atOnce("/v1/corrections", c.void(1))
}

func TestWhatWouldWaitIsRefusedUntilTheUpgradeIsFinished(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.version = 1
	c.test("positive")
	c.booth.refused(422, "upgrade_unfinished", "POST", "/v1/corrections", c.void(1))
	c.lab2.refused(422, "upgrade_unfinished", "POST", "/v1/results", result("TUBE1", "lab", "lab-2", "revision", 2))
	c.lab.atOnce("/v1/results", result("TUBE1", "revision", 2))
	c.outcome("negative")
	c.officer.showsCode(takenBack, false, "TUBE1") // the fact bears no mark, so it came without an envelope
}

func TestASiteListsItsTubesOfADay(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	for i, tube := range []string{"TUBE1", "TUBE1", "TUBE2", "TUBE3"} {
		c.booth.atOnce("/v1/registrations", c.swab(i+1, "tube", tube, "sampled_at", stamp(-time.Hour)))
	}
	c.booth.atOnce("/v1/registrations", c.swab(5, "tube", "TUBE4", "sampled_at", stamp(-13*time.Hour)))
	path := "/v1/sites/" + siteB + "/tubes"
	next := c.booth.ok("GET", path+"?limit=2", nil).str("next")
	c.booth.showsCode(path+"?limit=2", true, "TUBE1", "TUBE2", c.someone(1), c.someone(2))
	c.booth.showsCode(path+"?after="+next, true, "TUBE3")
	c.booth.showsCode(path+"?after="+next, false, "TUBE2", "TUBE4", `"next"`)
	c.officer.showsCode(path+"?day=2022-01-18", true, "TUBE4")
	c.officerA.showsCode(path, false, "TUBE1")
	c.boothA.refused(403, "scope_forbidden", "GET", path, nil)
	c.booth.refused(422, "invalid_day", "GET", path+"?day=today", nil)
}

func TestAProposalSaysWhatEachOutcomeMeans(t *testing.T) {
	for pool, was := range map[int]string{1: "positive", 10: "pool_positive"} {
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swab(1, "pool", pool))
		c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
		id := c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(2)}))
		c.approver.showsCode("/v1/approvals/"+id, true, `"finding_from":"`+was+`","finding_to":"none"`, `"finding_from":"none","finding_to":"`+was+`"`)
	}
}

// Goal: where the change names nobody, each outcome still says which swab it is.
func TestAnOutcomeSaysWhereAndWhenItsSwabWasTaken(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "sampled_at", stamp(-6*time.Hour)))
	c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
	path := "/v1/approvals/" + c.lab2.waits("/v1/results", result("TUBE1", "lab", "lab-2", "outcome", "negative", "revision", 2))
	c.approver.showsCode(path, true, `"source":"`+siteB+`"`, `"sampled_at":"`+stamp(-6*time.Hour))
}

// Goal: the approver sees the numbers that a correction came with, masked, at either carrier.
func TestACorrectionByDocumentShowsItsMaskedNumbers(t *testing.T) {
	const wrong, right = "11010519491231002X", "110101199003070011"
	document := func(number string) m { return m{"kind": "resident", "number": number} }
	c, other := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "person", nil, "document", document(wrong)))
	c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
	path := "/v1/approvals/" + c.booth.waits("/v1/corrections", c.void(1, "person", nil, "document", document(wrong), "rebind", m{"document": document(right)}))
	other.heal(c)
	for _, approver := range []*door{c.approver, other.approver} {
		approver.showsCode(path, true, `"number":"110***********002X","other_number":"110***********0011"`, `"number":"110***********0011"`)
		approver.showsCode(path, false, wrong, right)
	}
}

func TestACorrectedTimeOrPoolIsOneRow(t *testing.T) {
	for becomes, rebind := range map[string][]any{"positive": {"pool", 1}, "pool_positive": {"sampled_at", stamp(-307 * time.Minute)}} {
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swab(1, "pool", 10))
		c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
		path := "/v1/approvals/" + c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(1), rebind[0].(string): rebind[1]}))
		c.approver.showsCode(path, true, `"count":2`, `"finding_from":"pool_positive","finding_to":"`+becomes+`"`)
		c.approver.showsCode(path, false, "not_in_tube", `"other"`)
	}
}

func TestATownshipProposesAndItsCountyApproves(t *testing.T) {
	c, township := newCarrier(t, access.Enforce), countyB+"001"
	c.booth.atOnce("/v1/registrations", c.swab(1, "division", township))
	c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
	id := c.as("xu", township, "", access.Officer).waits("/v1/corrections", signed(c.void(1, "person", nil, "revision", 1), "xu"))
	own := c.as("gao", township, "", access.Approver)
	own.showsCode("/v1/approvals?for_me=true", false, id)
	own.refused(403, "scope_forbidden", "POST", "/v1/approvals", m{"proposal": id})
	c.outcome("positive")
	c.approver.atOnce("/v1/approvals", m{"proposal": id})
	c.outcome("pending")
}

func TestNoCountyTakesOverASiteByOpeningIt(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.as("gy", countyB, "gy-001", access.Booth).atOnce("/v1/registrations", c.swab(1, "site", "gy-001"))
	c.officerA.refused(403, "scope_forbidden", "POST", "/v1/sites", m{"site": "gy-001"})
	c.officerA.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
	c.officerA.atOnce("/v1/sites", m{"site": "gy-002"})
	c.officer.atOnce("/v1/sites", m{"site": "gy-001"})
}

func TestASiteThatACityOpensStaysItsCountys(t *testing.T) {
	for site, division := range map[string]string{siteB: "", "gy-001": countyB} {
		c := newCarrier(t, access.Enforce)
		c.as("city", "520100", "", access.Officer).atOnce("/v1/sites", m{"site": site})
		c.as("gy", division, site, access.Booth).atOnce("/v1/registrations", c.swab(1, "site", site))
		c.officer.showsCode("/v1/tubes/TUBE1", true, c.someone(1))
		if raw, err := c.api.Swabs(t.Context(), []byte(`["TUBE1"]`)); err != nil || !strings.Contains(string(raw), `"`+countyB+`"`) {
			t.Errorf("%s: the swab is %s, %v", site, raw, err)
		}
	}
}

// Goal: a negative that makes a positive a conflict is on record for its person.
func TestAContradictingNegativeIsAudited(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	c.notes = nil
	c.lab.refused(409, "result_conflict", "POST", "/v1/results", result("TUBE1"))
	if !slices.ContainsFunc(c.notes, func(n access.Note) bool { return n.Person == c.someone(1) && n.Why == "result of tube TUBE1" }) {
		t.Errorf("the audit has %+v", c.notes)
	}
}

func TestARenamedSiteKeepsItsOffice(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.officer.atOnce("/v1/sites", m{"site": "gy-001", "name": "gym"})
	c.as("gy", "", "gy-001", access.Booth).atOnce("/v1/registrations", c.swab(1, "site", "gy-001"))
	for _, above := range []string{"520100", ""} {
		c.as("sun", above, "", access.Officer).atOnce("/v1/sites", m{"site": "gy-001", "name": "gym of " + above})
		if got := c.ok("GET", "/v1/sites/gy-001", nil); got.str("division") != countyB || got.str("name") != "gym of "+above {
			t.Fatalf("%s", got.body)
		}
		c.officer.get("/v1/tubes/TUBE1")
	}
	c.as("sun", "520100", "", access.Officer).atOnce("/v1/sites", m{"site": "gy-001", "division": countyA})
	c.officerA.get("/v1/tubes/TUBE1")
}

func TestARebindingToAMistypedNumberIsSaid(t *testing.T) {
	to := m{"document": m{"kind": "resident", "number": "110101202311012175"}}
	c := newCarrier(t, access.Enforce)
	c.test("")
	if a := c.booth.ok("POST", "/v1/corrections", c.void(1, "rebind", to)); !slices.Equal(told(a), []string{"0 accepted check_digit"}) {
		t.Errorf("%s", a.body)
	}
	c = newCarrier(t, access.Enforce)
	c.test("positive")
	if a := c.booth.ok("POST", "/v1/corrections", c.void(1, "rebind", to)); !strings.Contains(string(a.body), `"remark":"doubtful"`) {
		t.Errorf("its maker is told %s", a.body)
	}
	if shown := c.approver.get("/v1/approvals"); !strings.Contains(shown, `"doubtful":true`) {
		t.Errorf("its approver is shown %s", shown)
	}
}

// Goal: no approver is shown that a swab leaves a result which its code would keep: the middle
// store takes a row of another day for another swab, whatever its revision.
func TestARevisionMovesNoSwabToAnotherDay(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	moved := c.swab(1, "revision", 2, "sampled_at", stamp(-29*time.Hour))
	if a := c.booth.do("POST", "/v1/registrations", moved); !strings.Contains(string(a.body), "revision_unclear") {
		t.Errorf("%s", a.body)
	}
}

func TestARevisionInAFullTubeWaits(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "pool", 1))
	c.lab.atOnce("/v1/results", result("TUBE1"))
	moved := c.swab(1, "pool", 1, "revision", 2, "sampled_at", stamp(-5*time.Hour+time.Minute))
	if a := c.booth.do("POST", "/v1/registrations", moved); !strings.Contains(string(a.body), "awaits_approval") {
		t.Errorf("%s", a.body)
	}
}

// Goal: a swab that waited for its owner does not displace the one that they have had under the label since.
func TestARebindingThatWaitedKeepsALaterSwab(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "sampled_at", stamp(-29*time.Hour)))
	c.lab.atOnce("/v1/results", result("TUBE1", "received_at", nil, "tested_at", stamp(-26*time.Hour), "reported_at", stamp(-25*time.Hour)))
	rebind := c.void(1, "rebind", m{"person": c.someone(2)})
	waited := c.booth.waits("/v1/corrections", rebind)
	c.booth.atOnce("/v1/registrations", c.swab(2))
	if a := c.approver.do("POST", "/v1/approvals", m{"proposal": waited}); !strings.Contains(string(a.body), rules.ProposalOutdated) {
		t.Errorf("%s", a.body)
	} else {
		c.booth.ok("POST", "/v1/approvals", m{"proposal": waited, "withdraw": true})
		c.approver.atOnce("/v1/approvals", m{"proposal": c.booth.waits("/v1/corrections", rebind)})
	}
	if members := c.get("/v1/tubes/TUBE1"); strings.Count(members, `"live":true`) != 2 {
		t.Errorf("they have not both swabs: %s", members)
	}
}

// blind commits, and reads nothing.
type blind struct{ machine.Proposer }

func (blind) View(context.Context, int, bool) (machine.View, error) {
	return nil, errors.New("input/output error")
}

// Goal: "duplicate" is not said of a positive that may have been withdrawn since.
func TestARepeatedPositiveWhoseTubeCannotBeReadIsRefused(t *testing.T) {
	d, positive := newDoor(t, 1), result("TUBE1", "outcome", "positive")
	d.ok("POST", "/v1/results", positive)
	d.server = newServer(t, api.New(api.Config{Proposer: blind{d.proposer}, Hasher: d.hasher, Clock: d.clock}))
	d.refused(503, "unavailable", "POST", "/v1/results", positive)
}

func TestASwabThatIsSentAgainOutlastsItsWaitingVoid(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	void := c.booth.waits("/v1/corrections", c.void(1))
	c.booth.atOnce("/v1/registrations", c.swab(1, "revision", 2))
	c.approver.refused(422, rules.ProposalOutdated, "POST", "/v1/approvals", m{"proposal": void})
}

func TestAVoidThatWaitsNamesTheOtherSwabsToItsMaker(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	c.booth.atOnce("/v1/registrations", c.swab(1, "sampled_at", stamp(0)))
	if a := c.booth.ok("POST", "/v1/corrections", c.void(1)); !strings.Contains(string(a.body), `"remark":"other_swabs_voided"`) {
		t.Errorf("its maker is told %s", a.body)
	}
	c.approver.showsCode("/v1/approvals/"+c.booth.waits("/v1/corrections", c.void(1)), true, "voided_swab")
}

func TestAVoidSwabReturnsAloneOnlyAsItWas(t *testing.T) {
	for was, other := range map[int]int{1: 10, 10: 1} {
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swab(1, "pool", was))
		c.booth.atOnce("/v1/corrections", c.void(1))
		c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
		c.booth.waits("/v1/registrations", c.swab(1, "pool", other, "revision", 2))
		c.booth.atOnce("/v1/registrations", c.swab(1, "pool", was, "revision", 2))
	}
}
