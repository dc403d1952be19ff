package api_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

var oldReception, newReception = stamp(-29 * time.Hour), stamp(-5 * time.Hour)

// usedTwice has lab-1's positive in county B, tested at -28, and then a swab in county A.
func usedTwice(t *testing.T, mode access.Mode, next m) *carrier {
	c := newCarrier(t, mode)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("positive", -28, "received_at", oldReception))
	c.boothA.atOnce("/v1/registrations", c.swabAt(2, -6, "site", siteA))
	if next != nil {
		c.labOf(next).atOnce("/v1/results", next)
	}
	return c
}

func (c *carrier) labOf(row m) *door {
	return map[any]*door{"lab-1": c.lab, "lab-2": c.lab2}[row["lab"]]
}

func (c *carrier) uses(want string, strays ...string) {
	c.t.Helper()
	var got []string
	for _, use := range c.ok("GET", "/v1/tubes/TUBE1", nil).json["uses"].([]any) {
		got = append(got, fmt.Sprint(use.(map[string]any)["outcome"]))
	}
	if told := strayCounties(c.t, c.door); strings.Join(got, " ") != want || !slices.Equal(told, strays) {
		c.t.Fatalf("uses %v with strays in %v, want %s and %v", got, told, want, strays)
	}
}

func TestAReportThatNamesNoUseIsRefusedOrAStray(t *testing.T) {
	next := func(change ...any) m {
		return with(resultAt("inconclusive", -4, "received_at", newReception), change...)
	}
	for name, s := range map[string]struct {
		next       m
		lab        string
		received   any
		passedOver string
	}{
		"a new tube under the old reception": {nil, "lab-1", oldReception, countyA},
		"a rerun that was received anew":     {nil, "lab-1", newReception, countyB},
		"that, after the next tube's test":   {next(), "lab-1", stamp(-3 * time.Hour), countyB},
		"a rerun without a reception":        {next(), "lab-1", nil, countyB},
		"one reception for a barcode":        {next("received_at", oldReception), "lab-1", oldReception, countyB},
		"a confirming lab":                   {next(), "lab-2", stamp(-3 * time.Hour), countyB},
		"one that copies the reception":      {next("received_at", oldReception), "lab-2", oldReception, countyB + " " + countyA},
		"one that had the earlier tube":      {next("lab", "lab-2"), "lab-1", oldReception, countyA},
	} {
		t.Run(name, func(t *testing.T) {
			row := func(outcome string, change ...any) m {
				return with(resultAt(outcome, -2, "revision", 2, "lab", s.lab, "received_at", s.received), change...)
			}
			c := usedTwice(t, access.Enforce, s.next)
			lab := c.labOf(row(""))
			lab.refused(422, "use_unclear", "POST", "/v1/results", row("negative"))
			lab.refused(422, "use_unclear", "POST", "/v1/results", row("positive", "status", "withdrawn"))
			for _, path := range []string{"/v1/results/check", "/v1/results/batch"} {
				if a := lab.ok("POST", path, m{"rows": []m{row("positive")}}); a.str("accepted") != "1" || !strings.Contains(a.str("rows"), "use_in_doubt") {
					t.Errorf("%s: %s", path, a.body)
				}
			}
			if got := strayCounties(t, c.door); !slices.Equal(got, strings.Fields(s.passedOver)) {
				t.Errorf("strays in %v", got)
			}
			lab.waits("/v1/results", row("negative", "status", "corrected", "reported_at", stamp(0)))

			c = usedTwice(t, access.Observe, s.next)
			c.labOf(row("")).atOnce("/v1/results", row("negative"))
			if got := strayCounties(t, c.door); got != nil {
				t.Errorf("observed: strays in %v", got)
			}
		})
	}
}

func TestALabCanNameEitherUse(t *testing.T) {
	for want, rows := range map[string][]m{
		"negative positive": {resultAt("negative", -28), resultAt("negative", -2, "received_at", oldReception)},
		"positive negative": {resultAt("negative", -4), resultAt("negative", -2, "received_at", newReception)},
	} {
		for _, row := range append(rows, with(maps.Clone(rows[0]), "lab", "lab-2")) {
			c := usedTwice(t, access.Enforce, resultAt("positive", -4, "received_at", newReception))
			if row = with(row, "revision", 2, "reported_at", stamp(0)); row["lab"] == "lab-2" {
				c.as("zhou", "", "", access.Approver).atOnce("/v1/approvals", m{"proposal": c.lab2.waits("/v1/results", row)})
			} else {
				c.lab.atOnce("/v1/results", row)
			}
			c.uses(want)
		}
	}
}

func TestAFindingInDoubtMakesNobodyMilderAlone(t *testing.T) {
	c := usedTwice(t, access.Enforce, nil)
	id := c.lab.waits("/v1/results", resultAt("invalid", -2, "revision", 2, "received_at", oldReception))
	c.uses("positive pending")
	c.approver.atOnce("/v1/approvals", m{"proposal": id})
	c.uses("invalid pending", countyA)
}

func TestAFindingInTheWrongUseIsVoidedAndSentAgain(t *testing.T) {
	c := usedTwice(t, access.Enforce, resultAt("negative", -4))
	c.lab.atOnce("/v1/results", resultAt("inconclusive", -2, "revision", 2))
	c.uses("positive inconclusive", countyB)
	c.lab.atOnce("/v1/corrections", m{"tube": "TUBE1", "lab": "lab-1", "revision": 2, "reason": "the earlier tube", "operator": "op"})
	c.lab.atOnce("/v1/results", resultAt("inconclusive", -28, "revision", 3, "reported_at", stamp(0)))
	c.uses("inconclusive negative")
}

func TestASwabThatComesLatePutsANegativeInDoubt(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
	c.lab.atOnce("/v1/results", resultAt("positive", -28, "received_at", oldReception))
	c.lab.atOnce("/v1/results", resultAt("negative", -2, "revision", 2, "received_at", oldReception))
	c.boothA.atOnce("/v1/registrations", c.swabAt(2, -6, "site", siteA))
	c.uses("negative pending", countyA)
}

func TestAReceptionBeforeItsUsePutsAnyRowInDoubt(t *testing.T) {
	for name, s := range map[string]struct {
		next   m
		change []any
	}{
		"a rerun as revision 1":    {nil, []any{"received_at", oldReception}},
		"a confirming lab's first": {nil, []any{"lab", "lab-2", "received_at", stamp(-20 * time.Hour)}},
		"the next tube's lab":      {resultAt("positive", -4, "lab", "lab-2", "received_at", newReception), []any{"lab", "lab-2", "revision", 2, "received_at", stamp(-20 * time.Hour)}},
	} {
		t.Run(name, func(t *testing.T) {
			c, positive := usedTwice(t, access.Enforce, s.next), resultAt("positive", -2, s.change...)
			c.labOf(positive).refused(422, "use_unclear", "POST", "/v1/results", resultAt("negative", -2, s.change...))
			if a := c.labOf(positive).ok("POST", "/v1/results", positive); !strings.Contains(a.str("rows"), "use_in_doubt") {
				t.Errorf("%s", a.body)
			}
			c.uses("positive positive", countyB)
		})
	}
}

func TestARevisionOfATubeWhoseSwabIsLateFreesNobody(t *testing.T) {
	for name, s := range map[string]struct {
		tested   time.Duration
		first    bool
		received any
	}{
		"after its first result": {-28, true, newReception},
		"without a reception":    {-28, true, nil},
		"before that result":     {-28, false, newReception},
		"on the same day":        {-9, true, newReception},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCarrier(t, access.Enforce)
			c.booth.atOnce("/v1/registrations", c.swabAt(1, -30))
			c.lab.atOnce("/v1/results", resultAt("positive", s.tested, "received_at", oldReception))
			if s.first {
				c.lab.do("POST", "/v1/results", resultAt("inconclusive", -4, "received_at", s.received))
			}
			c.lab.refused(422, "use_unclear", "POST", "/v1/results", resultAt("negative", -2, "revision", 2, "received_at", s.received))
			c.lab.atOnce("/v1/results", resultAt("negative", -2, "revision", 2, "received_at", oldReception))
		})
	}
}

func TestARepeatWithAnotherTubesReceptionIsNoDuplicate(t *testing.T) {
	for _, status := range []string{"final", "corrected"} {
		for want, received := range map[string][2]any{"inconclusive negative": {nil, oldReception}, "positive inconclusive": {oldReception, newReception}} {
			c := usedTwice(t, access.Enforce, resultAt("negative", -4, "received_at", newReception))
			row := resultAt("inconclusive", -2, "revision", 2, "status", status, "received_at", received[0])
			c.lab.atOnce("/v1/results", row)
			c.lab.ok("POST", "/v1/results", row)
			c.lab.refused(422, "reception_differs", "POST", "/v1/results", with(row, "received_at", received[1]))
			c.lab.atOnce("/v1/corrections", m{"tube": "TUBE1", "lab": "lab-1", "revision": 2, "reason": "the other tube", "operator": "op"})
			c.lab.atOnce("/v1/results", with(row, "revision", 3))
			c.uses(want)
		}
	}
}
