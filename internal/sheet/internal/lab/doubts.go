package lab

import (
	"hash/maphash"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
)

// Instruments often export by target: ORF1ab of all tubes, then N, then the control. The province compares the outcomes that
// it receives, but it never receives a Ct value, a failed control, an unknown word, or a positive whose row is rejected. So
// a first pass over the file looks for those.

// doubts has the reports with a rejected finding that contradicts a negative. It maps the hash of a report to the highest
// rank of negative to hold.
type doubts map[uint64]rank

// reportHash identifies the report that a row belongs to, by its tube, its lab and its report time.
func (r *ResultRows) reportHash(values []string) uint64 {
	tube, _ := parse.TubeCode(values[r.at.tube], nil) // a tube that cannot be read is rejected anyway
	return maphash.Comparable(hints.DoubtSeed, [...]string{tube, values[r.at.lab], values[r.at.reported]})
}

func (r *ResultRows) highestDoubtedRank(values []string) rank {
	if len(r.doubts) == 0 || hints.TubeKey(values[r.at.tube]) == hints.TubeKey("") {
		return rankNone
	}
	return max(r.doubts[r.reportHash(values)], r.doubts[hints.TubeKey(values[r.at.tube])])
}

// noteUnreadable records doubts for a table row whose cells have shifted. Any cell may be its tube or its test, and the row
// may hold a finding.
func (r *ResultRows) noteUnreadable(row *labRow) {
	if r.table == nil {
		return
	}
	r.lastTestIsOther = r.lastTestIsOther || slices.Contains(r.summary.Fields, "test") && slices.ContainsFunc(row.Cells, func(cell string) bool { return r.lexicon.Test(celltext.Clean(cell)).IsForeign() })
	if !r.surveying {
		return
	}
	tube := slices.Index(r.summary.Fields, "tube")
	if tube < 0 {
		return
	}
	for _, cell := range row.Cells[tube:min(len(row.Cells), tube+1+max(0, len(row.Cells)-len(r.table.Head)))] {
		if cell = celltext.Clean(cell); (cell == "" || celltext.IsDitto(cell)) && len(r.observations) > 0 {
			cell = r.rows[r.observations[0].row].Values[r.at.tube]
		}
		r.doubts[hints.TubeKey(cell)] = rankVerdict
	}
}

// Survey makes the first pass over the file, which collects doubts. It runs only once. fn gets the rows unvalidated.
func (r *ResultRows) Survey(fn func(record.Row) error) error {
	if r.doubts != nil {
		return nil
	}
	r.doubts, r.published.seen, r.surveying = doubts{}, otherDiseases{}, true
	err := r.Each(fn)
	if r.surveying = false; err != nil {
		r.doubts = nil
	}
	return err
}

// noteDoubt records a doubt if the current specimen's rows are rejected and contradict a negative.
func (r *ResultRows) noteDoubt() {
	negative := conclusion{rank: rankGene, outcome: "negative"}
	i := slices.IndexFunc(r.observations, func(o observation) bool { return o.status != lexicon.Withdrawn && negative.check(&o) != nil })
	limit := rankVerdict
	if i < 0 { // a gene without a value holds only the other gene, not a verdict
		limit, i = rankGene, slices.IndexFunc(r.observations, func(o observation) bool {
			return o.status != lexicon.Withdrawn && o.test.Class == lexicon.Gene && o.value == ""
		})
	}
	if i < 0 {
		return
	}
	row := &r.rows[r.observations[i].row]
	if _, bad := conclude(r.observations); bad != nil && row.Values[r.at.test] != "" {
		report := r.reportHash(row.Values)
		r.doubts[report] = max(r.doubts[report], limit)
	}
}

// mayBeFinding reports whether this is the lab's verdict on a tube, and is not known to be negative.
func (o *observation) mayBeFinding() bool {
	mayBeNonNegative := o.value != "" && o.outcome != "negative"
	return mayBeNonNegative && o.status <= lexicon.Corrected && o.rank() == rankVerdict
}

// noteRejected validates a specimen that may have a finding. If the finding's row is rejected for any reason, all negatives
// of its tube are held.
func (r *ResultRows) noteRejected() {
	i := slices.IndexFunc(r.observations, func(o observation) bool { return o.mayBeFinding() })
	if i < 0 {
		return
	}
	tube := hints.TubeKey(r.rows[r.observations[0].row].Values[r.at.tube])
	r.evaluateSpecimen()
	if slices.ContainsFunc(r.observations[i:], func(o observation) bool {
		bad := r.rows[o.row].Reject
		return o.mayBeFinding() && bad != nil && !bad.Omitted
	}) {
		r.doubts[tube] = rankVerdict
	}
}

// noteUnknown records a doubt for a row with an unknown test or status. The row may be the other gene, so a negative gene
// alone cannot decide the tube, though the lab's conclusion still can.
func (r *ResultRows) noteUnknown(values []string, value string) {
	outcome, err := r.lexicon.Outcome(value)
	if outcome == "negative" {
		return
	}
	if err == nil || lexicon.SoundsPositive(value) || parse.IsCtBelow(value, parse.CtHighest) {
		report := r.reportHash(values)
		r.doubts[report] = max(r.doubts[report], rankGene)
	}
}
