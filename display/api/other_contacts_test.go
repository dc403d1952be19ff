package api

import (
	"strings"
	"testing"
	"time"
)

func otherContacts(cells string) string { return `,"other_contacts":[{` + cells[1:] + `}]` }

func TestACaseCountsWhoseRowIsNotSent(t *testing.T) {
	for others, want := range map[string]string{caseA: "red", caseB: "green", caseA + `,"reason":"confirmed"`: "green"} {
		for _, end := range []string{"appeal before", "appeal after", "test"} {
			t.Run(end+others, func(t *testing.T) {
				g, p := newGate(t), somebody(1)
				g.editionWith("first", p, caseA+byOneTest)
				appeal := g.appealed(p, "")[0]
				switch end {
				case "appeal before":
					g.accepted(appeal)
				case "test":
					g.hasOneNegative(p)
				}
				if g.editionWith("second", p, caseB+otherContacts(others)); end == "appeal after" {
					g.accepted(appeal)
				}
				g.colours(want, p)
			})
		}
	}
}

func TestACorrectedCaseIsPointedOut(t *testing.T) {
	const check = "/v1/lists/rows/check"
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA+byOneTest)
	g.later(time.Hour)
	list := g.listOf(`,"upload":"second","title":"second"`)
	for _, otherwise := range []string{`"changed"`, "already_ended"} {
		g.says(maker, check, rowsJSON(list, caseB, p), "case_corrected")
		g.says(maker, check, rowsJSON(list, longerTerm, p), otherwise)
		g.hasOneNegative(p)
	}
	for _, wrong := range []string{`,"reason":"none"`, caseA + strings.Repeat("},{", 16)} {
		g.says(maker, check, rowsJSON(list, otherContacts(wrong), p), `"rejected":1`)
	}
}
