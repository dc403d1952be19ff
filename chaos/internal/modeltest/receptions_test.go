//go:build !race

package modeltest

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// Goal: a row that states its tube's true reception gives nobody a wrong outcome in silence.
// Method: two tubes share a label. Each row that is neither refused nor held back is also sent to a twin,
// where each tube has its own label. Where the two first differ, nucleic has to name a stray or a conflict, and
// to have warned a lab, unless it was a late swab that raised the doubt.
func TestNoRowCountsForAnotherTubeInSilence(t *testing.T) {
	shared, twin := newLabelHands(t), newLabelHands(t)
	for seed := range uint64(2000) {
		if log := silentFault(shared, twin, twoTubes(seed)); log != nil {
			t.Fatalf("seed %d:\n%s", seed, strings.Join(log, "\n"))
		}
	}
}

// twoTubes has the first tube reach its labs before the second is swabbed: nothing tells a later reception from the second's.
// That swab may arrive late, if the first tube has a result.
func twoTubes(seed uint64) []labelRow {
	r := rand.New(rand.NewPCG(seed, 1))
	of := func(tube int, row labelRow) labelRow {
		row.body["tube"] = fmt.Sprint("TUBE", tube)
		return row
	}
	labs := [2][]string{{"lab-1", "lab-2"}, oneOf(r, []string{"lab-1", "lab-2"}, []string{"lab-2", "lab-1"})}
	received := [2][2]int{{1560, 2040}, {3000, 3030}}
	var tests [2][]int
	report := func(tube, at int) labelRow {
		lab, status, revision, tested := 0, "final", 1, at
		if len(tests[tube]) > 0 {
			lab, status, revision = r.IntN(3)/2, oneOf(r, "final", "final", "final", "corrected", "withdrawn"), 1+r.IntN(3)
			if earlier := oneOf(r, tests[tube]...); status != "final" && earlier > received[tube][lab] {
				tested = oneOf(r, at, earlier)
			}
		}
		tests[tube] = append(tests[tube], tested)
		row := resultRow(labs[tube][lab], oneOf(r, "negative", "negative", "positive", "inconclusive"), status, tested, at+10, revision)
		row.body["received_at"] = labelTime(received[tube][lab])
		return of(tube, row)
	}
	rows, arrival := []labelRow{of(0, swabRow(labelSites[0], 0, 1, 1440, 1))}, 1
	if r.IntN(5) > 0 {
		rows, arrival = append(rows, report(0, 1680)), 2+r.IntN(2)*r.IntN(5)
	}
	for i := range 4 {
		rows = append(rows, report(r.IntN(2), 3060+90*i))
	}
	return slices.Insert(rows, arrival, of(1, swabRow(labelSites[1], 1, 1, 2880, 1)))
}

// silentFault is the story up to an outcome that is wrong without a word; nil: there is none.
func silentFault(shared, twin *labelHands, rows []labelRow) (log []string) {
	shared.reset()
	twin.reset()
	warned := false
	for _, row := range rows {
		body := maps.Clone(row.body)
		body["tube"] = "TUBE1"
		a := shared.ask(row.by, "POST", row.path, body)
		log = append(log, fmt.Sprint(row.body, a.Code, a.Rows))
		if a.status == 422 || strings.Contains(fmt.Sprint(a.Rows), rules.AwaitsApproval) {
			continue
		}
		for _, p := range twin.ask(row.by, "POST", row.path, row.body).Rows {
			if p.Code == rules.AwaitsApproval {
				return nil // the truth is an approver's to say
			}
		}
		warned = warned || a.status == 409 || strings.Contains(fmt.Sprint(a.Rows), rules.UseInDoubt)
		got, truth := shared.findings(), twin.findings()
		if maps.Equal(got, truth) {
			continue
		}
		remark := warned || len(a.Rows) > 0 && a.Rows[0].Code != "" || row.path != "/v1/results"
		if remark && shared.hasTask() || strings.Contains(fmt.Sprint(a.Rows), rules.NothingWithdrawn) { // as good as refused
			return nil
		}
		return append(log, fmt.Sprint(got, ", want ", truth))
	}
	return nil
}

// hasTask reports whether the label has a conflict or a stray.
func (h *labelHands) hasTask() bool {
	var swabs []nucleicpb.Swab
	check(json.Unmarshal(must(h.api.Swabs(context.Background(), []byte(`["TUBE1"]`))), &swabs))
	return slices.Contains(slices.Collect(maps.Values(h.findings())), "conflict") ||
		slices.ContainsFunc(swabs, func(s nucleicpb.Swab) bool { return s.Person[0] == 0 })
}
