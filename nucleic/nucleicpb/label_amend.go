package nucleicpb

import (
	"cmp"
	"math"
	"slices"

	"qianma/nucleic/nucleicpb/internal/tubeuse"
)

// Amend applies the corrections and withdrawals among one tube's results; its arguments are as for
// AppendUsesBeside. It returns the results in the same order, as they now count. Withdrawals and superseded
// results have OutcomePending. A correction has the revision of the result that it replaces, so it overrules no
// other lab. If there is nothing to apply, Amend returns results itself.
//
// An amendment supersedes its own lab's earlier reports of the same test. Only the times in the facts decide this,
// so their order and repetition do not matter.
func Amend(swabs []int64, results []Resulted, void ...Resulted) []Resulted {
	if !slices.ContainsFunc(results, func(r Resulted) bool { return r.Status != StatusFinal }) {
		return results
	}
	var room reportBuffer
	reports, voidReports := room.convert(results, void)
	uses := tubeuse.Append[Verdict](nil, swabs, reports, voidReports)
	uses.Assign(reports)
	type group struct {
		lab string
		use int
	}
	groups := map[group][]int{}
	for i := range results {
		g := group{string(results[i].Lab), uses.Claimant(&reports[i])}
		groups[g] = append(groups[g], i)
	}
	amended := slices.Clone(results)
	for _, indexes := range groups {
		for _, chain := range groupByTest(results, reports, indexes) {
			for _, i := range chain {
				amended[i] = amendedIn(results, chain, i)
			}
		}
	}
	return amended
}

// groupByTest groups one lab's reports about one use by test, each group in the order of reporting.
// It takes and returns indexes into results and reports, which are parallel.
func groupByTest(results []Resulted, reports []tubeuse.Report, indexes []int) (out [][]int) {
	slices.SortFunc(indexes, func(i, j int) int {
		a, b := &results[i], &results[j]
		return cmp.Or(cmp.Compare(a.ReportedAt, b.ReportedAt), cmp.Compare(a.Status, b.Status),
			cmp.Compare(a.TestedAt, b.TestedAt), cmp.Compare(a.Revision, b.Revision))
	})
	for _, i := range indexes {
		r, last := &results[i], len(out)-1
		nearest, gap := nearestChain(reports, out, &reports[i])
		switch {
		case gap <= Apart.Milliseconds():
			out[nearest] = append(out[nearest], i)
		case last >= 0 && r.revises(&results[out[last][0]]): // a rerun of the last test
			out[last] = append(out[last], i)
		default: // perhaps a test of a use whose swabs have not arrived
			out = append(out, []int{i})
		}
	}
	return out
}

// nearestChain returns the chain with the test closest in time to r's, and the gap between the tests.
func nearestChain(reports []tubeuse.Report, chains [][]int, r *tubeuse.Report) (nearest int, gap int64) {
	nearest, gap = -1, math.MaxInt64
	for c, chain := range chains {
		for _, i := range chain {
			if d := tubeuse.Distance(r.TestTime(), reports[i].TestTime()); d < gap {
				nearest, gap = c, d
			}
		}
	}
	return nearest, gap
}

// revises reports whether m is a correction, or a higher revision than an earlier report.
func (m *Resulted) revises(earlier *Resulted) bool {
	if m.Status == StatusFinal {
		return m.Revision > earlier.Revision
	}
	return m.Status == StatusCorrected
}

// amendedIn returns results[i] after the amendments in its chain.
func amendedIn(results []Resulted, chain []int, i int) Resulted {
	r := results[i]
	if r.Status == StatusCorrected {
		r.Revision = 1
	}
	first := r.ReportedAt == results[chain[0]].ReportedAt
	for _, j := range chain {
		other := &results[j]
		if other.supersedes(&results[i], first) && !other.leavesStanding(&results[i], results, chain) {
			r.Outcome = OutcomePending
		}
		if r.Status == StatusCorrected && other.Status == StatusFinal && other.ReportedAt <= r.ReportedAt {
			r.Revision = max(r.Revision, other.Revision)
		}
	}
	if r.Status == StatusWithdrawn {
		r.Outcome = OutcomePending
	}
	return r
}

// supersedes reports whether m corrects or withdraws r, a report of the same lab and test.
// first says that r is the lab's first report of the test.
func (m *Resulted) supersedes(r *Resulted, first bool) bool {
	switch {
	case m.Status == StatusFinal || m.ReportedAt < r.ReportedAt:
		return false
	case m.Status == StatusCorrected:
		return m.ReportedAt > r.ReportedAt || r.Status == StatusFinal
	case m.ReportedAt > r.ReportedAt:
		return true
	}
	// A withdrawal may have the same time as the result that it retracts, or arrive in one message with the
	// replacement result.
	if first {
		return m.Outcome == r.Outcome || m.Outcome == OutcomeUnknown
	}
	return m.Outcome == r.Outcome && m.TestedAt == r.TestedAt
}

// leavesStanding reports whether m withdraws only an outcome less severe than r's. A withdrawal without an
// outcome covers the runs of its chain up to its testing time, or all runs if there is no such run.
func (m *Resulted) leavesStanding(r *Resulted, results []Resulted, chain []int) bool {
	if m.Status != StatusWithdrawn {
		return false
	}
	if m.Outcome != OutcomeUnknown {
		return r.Outcome.Gravity() > m.Outcome.Gravity()
	}
	mostSevere := -1
	for _, i := range chain {
		if run := &results[i]; run.isResult() && run.TestedAt < m.TestedAt+findingPrecision {
			mostSevere = max(mostSevere, run.Outcome.Gravity())
		}
	}
	return mostSevere >= 0 && r.Outcome.Gravity() > mostSevere
}

// Gravity orders outcomes by severity. It is 0 for outcomes that cause no restriction.
func (o Outcome) Gravity() int {
	return 1 + slices.Index([]Outcome{OutcomeInvalid, OutcomeInconclusive, OutcomeConflict, OutcomePositive}, o)
}

// Result returns the result, correction or withdrawal in the fact, or nil for other kinds.
func (f *Fact) Result() *Resulted {
	switch f.Kind {
	case KindResulted:
		return &f.Resulted
	case KindAmended:
		return &f.Amended.Result
	}
	return nil
}

// Foldable reports whether this build knows the status and the outcome. A withdrawal needs
// no outcome.
func (m *Resulted) Foldable() bool {
	return m.Status.Known() && (m.Outcome.Known() || m.Status == StatusWithdrawn && m.Outcome == OutcomeUnknown)
}
