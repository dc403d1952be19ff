package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/nucleic/rules"
)

// The labels of tubes and boxes come again. Times are hours from now.

func (c *carrier) swabAt(n int, hours time.Duration, change ...any) m {
	return with(c.swab(n, "sampled_at", stamp(hours*time.Hour)), change...)
}

func resultAt(outcome string, hours time.Duration, change ...any) m {
	at := stamp(hours * time.Hour)
	return with(result("TUBE1", "outcome", outcome, "received_at", nil, "tested_at", at, "reported_at", at), change...)
}

func TestACountyIsToldOfAPositiveThatASwabTakesAcrossACut(t *testing.T) {
	for name, results := range map[string][]m{
		"a first result": {resultAt("positive", -2)},
		"a rerun":        {resultAt("inconclusive", -36), resultAt("positive", -2, "revision", 2)},
		"a correction":   {resultAt("negative", -36), resultAt("positive", -2, "status", "corrected")},
	} {
		for _, swabs := range [][]time.Duration{{-5}, {-20, -5}} {
			t.Run(fmt.Sprint(name, len(swabs)), func(t *testing.T) {
				here, there := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
				there.proposer.Origin = fact.Origin{Carrier: "mobile", Subsystem: "nucleic", Incarnation: 1}
				here.booth.atOnce("/v1/registrations", here.swabAt(1, -40))
				for _, r := range results {
					here.lab.atOnce("/v1/results", r)
				}
				here.outcome("positive")
				for i, hours := range swabs {
					there.boothA.atOnce("/v1/registrations", there.swabAt(2+i, hours, "site", siteA))
				}
				here.heal(there)
				if got := strayCounties(t, here.door); !slices.Contains(got, countyB) {
					t.Errorf("strays in %v", got)
				}
			})
		}
	}
}

func TestARerunOfAUseWithItsOwnResultIsNoStray(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	for n, hours := range []time.Duration{-30, -6} {
		c.booth.atOnce("/v1/registrations", c.swabAt(n+1, hours))
		c.lab.atOnce("/v1/results", resultAt("negative", hours+2))
	}
	c.lab.atOnce("/v1/results", resultAt("positive", -2, "revision", 2, "received_at", newReception))
	if got := strayCounties(t, c.door); got != nil {
		t.Errorf("strays in %v", got)
	}
}

func TestTheNextUsesOwnResultLeavesARerunInDoubt(t *testing.T) {
	for name, rerun := range map[string]m{
		"tested before it":         resultAt("positive", -4, "revision", 2),
		"a correction":             resultAt("positive", -4, "status", "corrected"),
		"received before the swab": resultAt("positive", -2, "revision", 2, "received_at", stamp(-20*time.Hour)),
	} {
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
		c.lab.atOnce("/v1/results", resultAt("negative", -28))
		c.boothA.atOnce("/v1/registrations", c.swabAt(2, -6, "site", siteA))
		c.lab.do("POST", "/v1/results", rerun)
		c.lab.do("POST", "/v1/results", resultAt("negative", -3))
		if got := strayCounties(t, c.door); !slices.Equal(got, []string{countyB}) {
			t.Errorf("%s: strays in %v", name, got)
		}
	}
}

func TestAReceptionThatNoEarlierResultRepeatsMayBeMistyped(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("negative", -28))
	c.boothA.atOnce("/v1/registrations", c.swabAt(2, -6, "site", siteA))
	c.lab.atOnce("/v1/results", resultAt("positive", -2, "revision", 2, "received_at", stamp(-29*time.Hour)))
	c.lab.atOnce("/v1/results", resultAt("negative", -3))
	if got := strayCounties(t, c.door); !slices.Equal(got, []string{countyA}) {
		t.Errorf("strays in %v", got)
	}
}

func TestARerunIsItsLabsWhileAnotherHasTheNextUse(t *testing.T) {
	c, received := newCarrier(t, access.Enforce), stamp(-29*time.Hour)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("positive", -28, "received_at", received))
	c.boothA.atOnce("/v1/registrations", c.swabAt(2, -6, "site", siteA))
	c.lab.refused(422, rules.UseUnclear, "POST", "/v1/results", resultAt("negative", -5, "received_at", received, "status", "corrected"))
	c.lab.atOnce("/v1/results", resultAt("negative", -28, "reported_at", stamp(-5*time.Hour), "status", "corrected"))
	c.officer.lists(takenBack, 1)
	c.lab.atOnce("/v1/results", resultAt("positive", -4, "received_at", received, "status", "corrected"))
	c.officerA.lists(withoutResult, 1)
	if got := strayCounties(t, c.door); !slices.Equal(got, []string{countyA}) {
		t.Errorf("while the next use has no result: strays in %v", got)
	}
	c.lab2.atOnce("/v1/results", resultAt("negative", -3, "lab", "lab-2"))
	c.uses("positive negative", countyA) // lab-1 may have confirmed the next tube
	c.approverA.atOnce("/v1/approvals", m{"proposal": c.lab.waits("/v1/results", resultAt("negative", -3))})
	c.uses("positive negative")
}

func TestAPositiveWithTheWrongDayIsAStray(t *testing.T) {
	atProvince := []string{""} // a result that was reported before the swab is another tube's
	for reported, want := range map[time.Duration]struct{ first, afterwards []string }{
		-1:  {[]string{countyB}, nil},
		-26: {atProvince, atProvince},
	} {
		c := newCarrier(t, access.Enforce)
		c.test("")
		c.lab.do("POST", "/v1/results", resultAt("positive", -27, "reported_at", stamp(reported*time.Hour)))
		if got := strayCounties(t, c.door); !slices.Equal(got, want.first) {
			t.Errorf("strays in %q, want %q", got, want.first)
		}
		c.lab.atOnce("/v1/results", resultAt("positive", -2))
		if got := strayCounties(t, c.door); !slices.Equal(got, want.afterwards) {
			t.Errorf("with the right day: strays in %q, want %q", got, want.afterwards)
		}
	}
}

func TestAnotherPoolOrTimeIsAnotherProposal(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	rebind := func(change ...any) string {
		return c.booth.waits("/v1/corrections", c.void(1, "rebind", with(m{"person": c.someone(2)}, change...)))
	}
	ids := []string{
		rebind("pool", 1), rebind("pool", 5), rebind("pool", 1, "sampled_at", stamp(-7*time.Hour)),
		c.booth.waits("/v1/registrations", c.swabAt(1, -7, "revision", 2)), c.booth.waits("/v1/registrations", c.swabAt(1, -8, "revision", 2)),
	}
	if len(slices.Compact(slices.Sorted(slices.Values(ids)))) != len(ids) || rebind("pool", 1) != ids[0] {
		t.Fatal(ids)
	}
	c.approver.atOnce("/v1/approvals", m{"proposal": ids[0]})
	for _, id := range ids[1:] {
		c.approver.refused(422, rules.ProposalOutdated, "POST", "/v1/approvals", m{"proposal": id})
	}
}

func TestAPoolThatWouldNotCountIsRefused(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	rebind := func(from, to int, change ...any) m {
		return c.void(from, "rebind", with(m{"person": c.someone(to)}, change...))
	}
	for _, hours := range []time.Duration{-30, -5} {
		c.booth.atOnce("/v1/registrations", c.swabAt(9, hours))
		c.booth.refused(422, rules.PoolMismatch, "POST", "/v1/registrations", c.swabAt(9, hours, "pool", 1))
	}
	c.booth.atOnce("/v1/registrations", c.swab(1))
	c.booth.atOnce("/v1/corrections", rebind(1, 2))
	c.booth.ok("POST", "/v1/corrections", rebind(1, 2))
	c.booth.refused(422, rules.AlreadyCorrected, "POST", "/v1/corrections", rebind(1, 2, "pool", 1))
	c.booth.refused(422, rules.AlreadyCorrected, "POST", "/v1/corrections", rebind(1, 2, "sampled_at", stamp(-7*time.Hour)))

	c.lab.atOnce("/v1/results", resultAt("positive", -2))
	waited := c.booth.waits("/v1/corrections", rebind(2, 3, "pool", 1))
	joined := c.booth.waits("/v1/registrations", c.swabAt(3, -6)) // although it is dated before the other swabs of its use
	c.approver.atOnce("/v1/approvals", m{"proposal": joined})
	c.approver.refused(422, rules.ProposalOutdated, "POST", "/v1/approvals", m{"proposal": waited})
	c.booth.refused(422, rules.PoolMismatch, "POST", "/v1/corrections", rebind(2, 3, "pool", 1))
	c.booth.refused(422, rules.PoolMismatch, "POST", "/v1/corrections", rebind(2, 9, "pool", 1))
	c.approver.atOnce("/v1/approvals", m{"proposal": c.booth.waits("/v1/corrections", rebind(2, 3))})
}

func TestAnEarlierTripOfItsBoxGivesNoLabATube(t *testing.T) {
	receive := func(d *door, lab string, hours time.Duration) {
		d.atOnce("/v1/receptions", m{"lab": lab, "box": "BOX1", "received_at": stamp(hours * time.Hour)})
	}
	for earlier, packed := range map[time.Duration]any{-28: nil, -6: stamp(-4 * time.Hour)} {
		c := newCarrier(t, access.Enforce)
		receive(c.lab, "lab-1", earlier)
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -7))
		c.booth.atOnce("/v1/boxes", with(m{"box": "BOX1", "tubes": []string{"TUBE1"}}, "packed_at", packed))
		c.showsCode("/v1/tubes/TUBE1", false, "lab-1")
		c.lab.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
		receive(c.lab2, "lab-2", -3)
		c.lab.waits("/v1/results", resultAt("negative", -1))
		receive(c.lab, "lab-1", -2) // the box is handed on
		c.lab.atOnce("/v1/results", resultAt("negative", -1))

		c.clock.Advance(24 * time.Hour)
		next := c.as("lab-3", "", "lab-3", access.Lab)
		receive(next, "lab-3", 23)
		next.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
	}
}

func TestALabHasTheNextUseBeforeItsSwabArrives(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("negative", -26))
	c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-15 * time.Hour)})
	c.lab2.waits("/v1/results", resultAt("negative", -2, "lab", "lab-2"))
}

func TestOverrulingAnotherLabsLatePositiveWaits(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("negative", -26))
	c.lab2.do("POST", "/v1/results", resultAt("positive", -5, "lab", "lab-2"))
	c.lab.refused(422, rules.UseUnclear, "POST", "/v1/results", resultAt("negative", -2, "revision", 2))
	id := c.lab.waits("/v1/results", resultAt("negative", -2, "revision", 2, "received_at", oldReception))
	c.outcome("conflict")
	c.approver.atOnce("/v1/approvals", m{"proposal": id})
	c.outcome("negative")
}

func TestAProposalShowsTheSwabOfItsOwnUse(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("negative", -26))
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -5, "pool", 1))
	c.lab.atOnce("/v1/results", resultAt("positive", -2))
	shown := func(id string, want ...string) {
		t.Helper()
		var got []string
		for _, f := range c.approver.ok("GET", "/v1/approvals/"+id, nil).json["facts"].([]any)[1:] {
			f := f.(map[string]any)
			at, _ := time.Parse(time.RFC3339, fmt.Sprint(f["sampled_at"]))
			got = append(got, strings.TrimSpace(fmt.Sprintln(at.Sub(noon).Hours(), f["finding_from"], f["finding_to"])))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
	shown(c.lab2.waits("/v1/results", resultAt("negative", -2, "lab", "lab-2", "revision", 2)), "-5 positive negative")
	shown(c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(1), "pool": 5})), "-30 negative none", "-5 positive pool_positive")
	yesterday := c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(2), "sampled_at": stamp(-30 * time.Hour)}))
	c.approver.showsCode("/v1/approvals/"+yesterday, false, `"path":"pool"`, `"path":"sampled_at"`)
}

func TestCorrectionsOfALaterUseTakeNoPositiveBack(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("positive", -26))
	c.booth.atOnce("/v1/registrations", c.swab(2))
	c.booth.atOnce("/v1/corrections", c.void(2, "rebind", m{"person": c.someone(3)}))
	c.lab.atOnce("/v1/results", resultAt("invalid", -3))
	c.lab.atOnce("/v1/results", resultAt("negative", -2, "revision", 2, "received_at", stamp(-4*time.Hour)))
	c.officer.showsCode(takenBack, false, "TUBE1")
	c.showsCode(takenBack, false, "TUBE1")
	c.lab.atOnce("/v1/results", resultAt("negative", -26, "status", "corrected", "reported_at", stamp(0)))
	c.officer.showsCode(takenBack, true, "TUBE1")
}

func TestALabelHasThePoolOfItsLastUse(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.boothA.atOnce("/v1/registrations", c.swabAt(1, -30, "site", siteA))
	c.lab.atOnce("/v1/results", resultAt("negative", -26))
	c.booth.atOnce("/v1/registrations", c.swabAt(2, -5, "pool", 1))
	for d, want := range map[*door]string{c.door: "1", c.booth: "1", c.boothA: "10"} {
		if got := d.ok("GET", "/v1/tubes/TUBE1", nil).str("pool"); got != want {
			t.Errorf("pool %s, want %s", got, want)
		}
	}
}

func TestASwabJustAfterATestTakesNoPositiveAlone(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -20))
	c.lab.atOnce("/v1/results", resultAt("positive", -2))
	c.booth.waits("/v1/registrations", c.swab(2, "sampled_at", stamp(-118*time.Minute)))
}

func TestOneExportReportsTwoUses(t *testing.T) {
	for _, first := range []time.Duration{-28, -8} {
		c := newCarrier(t, access.Enforce)
		for _, hours := range []time.Duration{-2, first} {
			c.lab.atOnce("/v1/results", resultAt("positive", hours, "reported_at", stamp(0)))
		}
		for n, hours := range []time.Duration{first - 1, -3} {
			c.booth.ok("POST", "/v1/registrations", c.swabAt(n, hours))
		}
		c.showsCode("/v1/tubes/TUBE1", false, "pending")
	}
}

func TestASwabThatMayBeOfAnotherUseIsNoDuplicate(t *testing.T) {
	for _, mode := range []access.Mode{access.Enforce, access.Observe} {
		c := newCarrier(t, mode)
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -9))
		c.booth.ok("POST", "/v1/registrations", c.swabAt(1, -8))
		if a := c.booth.do("POST", "/v1/registrations", c.swabAt(1, -3)); a.json["code"] != rules.SwabUnclear {
			t.Errorf("%v: %s", mode, a.body)
		}
		c.lab.atOnce("/v1/results", resultAt("negative", -6))
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -3))
		c.booth.ok("POST", "/v1/registrations", c.swabAt(1, -3))
	}
}

func TestVoidingAUseLeavesTheOneBeforeAlone(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.boothA.atOnce("/v1/registrations", c.swabAt(2, -30, "site", siteA))
	c.lab.atOnce("/v1/results", resultAt("negative", -26))
	c.test("positive")
	c.approver.atOnce("/v1/approvals", m{"proposal": c.booth.waits("/v1/corrections", c.void(1))})
	c.showsCode("/v1/tubes/TUBE1", false, `"outcome":"conflict"`)
}

func TestAPositiveWhoseSwabIsMovedBehindItIsAStray(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	id := c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(1), "sampled_at": stamp(0)}))
	c.approver.showsCode("/v1/approvals/"+id, true, `"finding_to":"none"`)
	c.approver.atOnce("/v1/approvals", m{"proposal": id})
	if got := strayCounties(t, c.door); !slices.Equal(got, []string{countyB}) {
		t.Errorf("strays in %v", got)
	}
}

func TestARerunIsWeighedInItsUseHoweverManySwabsFollow(t *testing.T) {
	c, received := newCarrier(t, access.Enforce), stamp(-143*time.Hour)
	for who := range 200 { // ten days
		c.booth.atOnce("/v1/registrations", c.swabAt(1+who, -240+24*time.Duration(who/20), "pool", 20))
	}
	c.lab.atOnce("/v1/results", resultAt("positive", -142, "received_at", received))
	c.lab2.atOnce("/v1/results", resultAt("negative", -22, "lab", "lab-2"))
	c.approver.atOnce("/v1/approvals", m{"proposal": c.lab.waits("/v1/results", resultAt("negative", -22))})
	c.lab2.waits("/v1/results", resultAt("negative", -21, "lab", "lab-2", "revision", 2, "received_at", received))
	c.lab.atOnce("/v1/results", resultAt("negative", -20, "status", "corrected", "received_at", received))
	c.lab.atOnce("/v1/results", resultAt("negative", -20, "status", "withdrawn"))
}

func TestAVoidRerunIsShownInItsOwnUse(t *testing.T) {
	c, received := newCarrier(t, access.Enforce), stamp(-29*time.Hour)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("inconclusive", -28, "received_at", received))
	c.booth.atOnce("/v1/registrations", c.swabAt(2, -6))
	c.lab.atOnce("/v1/results", resultAt("positive", -4, "received_at", received, "revision", 2))
	c.lab.atOnce("/v1/corrections", m{"tube": "TUBE1", "lab": "lab-1", "outcome": "positive", "revision": 2, "reason": "wrong plate", "operator": "op"})
	c.showsCode("/v1/tubes/TUBE1", true, `"results":[]`)
	c.officer.lists(takenBack, 1)
	c.lab.refused(422, rules.CorrectionUnclear, "POST", "/v1/results", resultAt("negative", -4, "status", "corrected"))
}

func TestTheNextLoadOfItsBoxGivesNoLabATube(t *testing.T) {
	for _, first := range []m{{"box": "BOX1"}, {"tubes": []string{"TUBE1"}}} {
		c := newCarrier(t, access.Enforce)
		pack := func(tube string, n int, hours time.Duration) {
			c.booth.atOnce("/v1/registrations", with(c.swabAt(n, -7), "tube", tube))
			c.booth.atOnce("/v1/boxes", m{"box": "BOX1", "tubes": []string{tube}, "packed_at": stamp(hours * time.Hour)})
		}
		pack("TUBE1", 1, -6)
		c.lab.atOnce("/v1/receptions", with(first, "lab", "lab-1", "received_at", stamp(-5*time.Hour)))
		pack("TUBE2", 2, -3)
		c.lab2.atOnce("/v1/receptions", m{"lab": "lab-2", "box": "BOX1", "received_at": stamp(-2 * time.Hour)})
		c.lab2.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
		c.lab2.waits("/v1/results", resultAt("negative", -1, "lab", "lab-2"))
		c.lab.waits("/v1/results", resultAt("negative", -1, "tube", "TUBE2"))
		c.lab.atOnce("/v1/results", resultAt("negative", -1))
	}
}
