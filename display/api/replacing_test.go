package api

import (
	"strings"
	"testing"
	"time"
)

func TestAProposalShowsTheOtherCaseThatItReplaces(t *testing.T) {
	const entrant = `,"reason":"entrant"`
	for name, c := range map[string]struct {
		was, rows    []string
		single, ends string
	}{
		"single":             {was: []string{caseA}, single: underG1, ends: "case A"},
		"single, a title":    {was: []string{""}, single: underG1, ends: "first"},
		"single, same case":  {was: []string{`,"evidence":"seat 12"`}, single: underG1 + `,"level":"purple"`},
		"other reference":    {was: []string{caseA}, single: underR1},
		"other case":         {was: []string{caseA}, rows: []string{caseB}, ends: "case A"},
		"other reason":       {was: []string{caseA}, rows: []string{caseA + entrant}, ends: "case A"},
		"one of two":         {was: []string{caseA, caseB}, rows: []string{caseA}},
		"one of two reasons": {was: []string{caseA, caseB + entrant}, rows: []string{caseA}},
		"a nameless reason":  {was: []string{caseA, entrant}, rows: []string{caseA}, ends: "first"},
		"continued":          {was: []string{caseA}, rows: []string{caseA}},
		"other title":        {was: []string{""}, rows: []string{""}},
		"beside":             {was: []string{caseA}, rows: []string{caseB, caseA}},
		"added":              {was: []string{caseA}, rows: []string{caseB + `,"adds":true`}},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			g.editionWith("first", p, c.was...)
			g.later(time.Hour)
			var got struct {
				Facts, Rows []struct {
					Lifts []struct{ Evidence string }
					Other bool `json:"replaces_other"`
				}
			}
			if c.single != "" {
				g.decoded(first, "/v1/approvals/"+g.propose("/v1/restrictions", contactJSON(p, c.single)), &got)
			} else {
				list := g.listOf(`,"upload":"second","title":"second"`)
				for _, cells := range c.rows {
					g.says(maker, rowsPath, rowsJSON(list, cells+g.cell("until", 21*wholeDay), p), `"rejected":0`)
				}
				g.decoded(first, "/v1/lists/"+list+"/rows", &got)
			}
			var ends []string
			other := false
			for _, row := range append(got.Facts, got.Rows...) {
				other = other || row.Other
				for _, lifted := range row.Lifts {
					ends = append(ends, lifted.Evidence)
				}
			}
			if strings.Join(ends, ",") != c.ends || other != (c.ends != "") {
				t.Errorf("shown %+v, want it to end %q", got, c.ends)
			}
		})
	}
}
