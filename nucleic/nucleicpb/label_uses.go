package nucleicpb

import "qianma/nucleic/nucleicpb/internal/tubeuse"

// Use is one sampling under a label (barcode). Uses are computed from times and never stored, so they do not
// depend on the order in which facts arrive.
//
// The field Opened is when the use's first swab was taken, and Verdict combines its results. The method Findings
// returns space-separated IDs of the results that the verdict is based on: the results with the verdict's outcome
// or, in a conflict, with a disputed outcome. An ID is opaque, and no correction of a swab changes it. A pending
// or negative use has no findings.
type Use = tubeuse.Use[Verdict]

type labelUses = tubeuse.Uses[Verdict]

// AppendUses appends the uses of one label to dst, oldest first, by the rules in the package
// comment. swabs are the sampling times in ascending order. results must exclude void results.
func AppendUses(dst []Use, swabs []int64, results []Resulted) []Use {
	return AppendUsesBeside(dst, swabs, results, nil)
}

// AppendUsesBeside is AppendUses for a label with void results. A void result counts for nobody,
// but shows which use its later revisions belong to.
func AppendUsesBeside(dst []Use, swabs []int64, results, void []Resulted) []Use {
	var room reportBuffer
	reports, voidReports := room.convert(results, void)
	all := tubeuse.Append(labelUses(dst), swabs, reports, voidReports)

	// The results divide the swabs as they were sent, but count as they were amended.
	amended := Amend(swabs, results, void...)
	for i := range amended {
		amended[i].fillReport(&reports[i])
	}
	uses := all[len(dst):]
	uses.Assign(reports)
	for i := range reports {
		if k := uses.OfReport(&reports[i]); k >= 0 && reports[i].HasOutcome {
			uses[k].Verdict.Add(&amended[i])
		}
	}
	completeVerdicts(uses, results, amended)
	return all
}

// UseAt returns the index of the use that a swab went into, or -1 if the swab precedes all uses.
func UseAt(uses []Use, sampledAt int64) int { return labelUses(uses).OfSwab(sampledAt) }

// UseOf returns the index of the use in which a result counts, or -1 if the result waits for a
// swab or for an operator.
func UseOf(uses []Use, r *Resulted) int { return labelUses(uses).OfReport(r.report()) }

// claimant returns the use that a result is assigned to, whether or not it counts there, or -1.
func claimant(uses labelUses, r *Resulted) int { return uses.Claimant(r.report()) }

// PlacedAt returns the time that decides a result's use. That is the testing time or, for a rerun,
// a time within the use in which the tube was received.
func PlacedAt(uses []Use, m *Resulted) int64 { return labelUses(uses).PlacedAt(m.report()) }

// ReceivedIn returns the last use that fits r's reception time, or -1 if the reception precedes all uses.
func ReceivedIn(uses []Use, r *Resulted) int { return labelUses(uses).ReceivedIn(r.report()) }

// MayBeNext reports whether the results of use k may belong to the next use instead: the next use
// has no result, and the tube was received and first tested within Skew before it was opened.
func MayBeNext(uses []Use, k int) bool {
	return k+1 < len(uses) && labelUses(uses).MayBeNext(k, uses[k].Verdict.ReceivedAt)
}

// InDoubt reports whether r could belong to another use of its label. Doubt moves nothing: r still
// counts where PlacedAt puts it. results must exclude void results.
func InDoubt(uses []Use, r *Resulted, results, void []Resulted) bool {
	var room reportBuffer
	reports, voidReports := room.convert(results, void)
	return labelUses(uses).InDoubt(r.report(), reports, voidReports)
}

// DropWrongScans filters a label's ascending spans in place, and keeps a
// span whose swabs are all void only if the span was a real use.
func DropWrongScans(spans []int64, live func(span int64) bool, results []Resulted) []int64 {
	var room reportBuffer
	reports, _ := room.convert(results, nil)
	return tubeuse.DropWrongScans(spans, live, reports)
}

// IsFirst reports whether m is an original result: not a higher revision, a correction or a withdrawal.
func (m *Resulted) IsFirst() bool { return m.report().IsFirst() }

// ReceivedBefore reports whether m's tube reached its lab too early to contain a swab taken at sampledAt.
func (m *Resulted) ReceivedBefore(sampledAt int64) bool {
	return m.report().ReceivedBefore(sampledAt)
}

func (m *Resulted) isResult() bool { return m.Outcome != OutcomePending && m.Status != StatusWithdrawn }

// report returns the fields of a result that the rules for reused labels read. It is inlined, and so does not allocate.
func (m *Resulted) report() *tubeuse.Report {
	r := new(tubeuse.Report)
	m.fillReport(r)
	return r
}

func (m *Resulted) fillReport(r *tubeuse.Report) {
	r.Lab = m.Lab
	r.ReceivedAt = m.ReceivedAt
	r.TestedAt = m.TestedAt
	r.ReportedAt = m.ReportedAt
	r.Revision = m.Revision
	r.Amends = m.Status != StatusFinal
	r.Withdrawn = m.Status == StatusWithdrawn
	r.HasOutcome = m.isResult()
}

// reportBuffer keeps the reports of an ordinary label on the stack.
type reportBuffer [8]tubeuse.Report

// convert returns a report for each result, and for each void result.
func (room *reportBuffer) convert(results, void []Resulted) (reports, voidReports []tubeuse.Report) {
	all, n := room[:], len(results)+len(void)
	if n > len(all) {
		all = make([]tubeuse.Report, n)
	}
	reports, voidReports = all[:len(results)], all[len(results):n]
	for i := range results {
		results[i].fillReport(&reports[i])
	}
	for i := range void {
		void[i].fillReport(&voidReports[i])
	}
	return reports, voidReports
}
