package nucleicpb

import (
	"cmp"
	"math"
	"slices"
)

// Amend applies the corrections and withdrawals among the results of one tube; its arguments
// are as for AppendUsesBeside. It returns the results in their order, as they count now:
// withdrawals and whatever is superseded have OutcomePending, and a correction has the
// revision of the result that it replaces, so that it overrules no other lab. Where there
// is nothing to apply it returns results itself.
//
// An amendment supersedes what its own lab reported earlier of the same test. That follows
// from the times in the facts, so their order and their repetition do not matter.
func Amend(swabs []int64, results []Resulted, void ...Resulted) []Resulted {
	if !slices.ContainsFunc(results, func(r Resulted) bool { return r.Status != StatusFinal }) {
		return results
	}
	uses := appendOpened(nil, swabs, results, void)
	findFirstTests(uses, results)
	type group struct {
		lab string
		use int
	}
	groups := map[group][]int{}
	for i := range results {
		g := group{string(results[i].Lab), claimant(uses, &results[i])}
		groups[g] = append(groups[g], i)
	}
	amended := slices.Clone(results)
	for _, places := range groups {
		for _, chain := range chains(results, places) {
			for _, i := range chain {
				amended[i] = amendedIn(results, chain, i)
			}
		}
	}
	return amended
}

// chains sorts what one lab said of one use into the tests that it is about, each in the
// order of the reports. Reports are about one test unless their times of testing lie Apart:
// the later one may then be of a use whose swabs have not come yet. A correction or a higher
// revision that is near no test is a rerun of the last one.
func chains(results []Resulted, places []int) (out [][]int) {
	slices.SortFunc(places, func(i, j int) int {
		a, b := &results[i], &results[j]
		return cmp.Or(cmp.Compare(a.ReportedAt, b.ReportedAt), cmp.Compare(a.Status, b.Status),
			cmp.Compare(a.TestedAt, b.TestedAt), cmp.Compare(a.Revision, b.Revision))
	})
	for _, i := range places {
		r := &results[i]
		k, least := -1, int64(math.MaxInt64)
		for c, chain := range out {
			for _, j := range chain {
				if d := max(r.testedAt()-results[j].testedAt(), results[j].testedAt()-r.testedAt()); d < least {
					k, least = c, d
				}
			}
		}
		if last := len(out) - 1; least > Apart.Milliseconds() {
			if last >= 0 && (r.Status == StatusCorrected || r.Status == StatusFinal && r.Revision > results[out[last][0]].Revision) {
				k = last
			} else {
				k, out = last+1, append(out, nil)
			}
		}
		out[k] = append(out[k], i)
	}
	return out
}

// amendedIn is one result of a chain as it counts.
func amendedIn(results []Resulted, chain []int, i int) Resulted {
	r := results[i]
	if r.Status == StatusCorrected {
		r.Revision = 1
	}
	first := r.ReportedAt == results[chain[0]].ReportedAt
	for _, j := range chain {
		other := &results[j]
		if other.supersedes(&results[i], first) && !other.spares(&results[i], results, chain) {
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

// supersedes reports whether m replaces or takes back r, which its lab said of the same
// test. first: the lab said nothing of it before r.
func (m *Resulted) supersedes(r *Resulted, first bool) bool {
	switch {
	case m.Status == StatusFinal || m.ReportedAt < r.ReportedAt:
		return false
	case m.Status == StatusCorrected:
		return m.ReportedAt > r.ReportedAt || r.Status == StatusFinal
	case m.ReportedAt > r.ReportedAt:
		return true
	}
	// A withdrawal may repeat the time of what it takes back, or come in one message with
	// the result that replaces it.
	if first {
		return m.Outcome == r.Outcome || m.Outcome == OutcomeUnknown
	}
	return m.Outcome == r.Outcome && m.TestedAt == r.TestedAt
}

// spares reports whether m is a withdrawal of something milder than r. One that states no outcome
// is about the runs of its chain up to its time of testing or, if there is none, about all.
func (m *Resulted) spares(r *Resulted, results []Resulted, chain []int) bool {
	if m.Status != StatusWithdrawn {
		return false
	}
	if m.Outcome != OutcomeUnknown {
		return r.Outcome.Gravity() > m.Outcome.Gravity()
	}
	gravest := -1
	for _, i := range chain {
		if run := &results[i]; run.isResult() && run.TestedAt < m.TestedAt+findingPrecision {
			gravest = max(gravest, run.Outcome.Gravity())
		}
	}
	return gravest >= 0 && r.Outcome.Gravity() > gravest
}

// Gravity orders outcomes. Those that restrict nobody are 0.
func (o Outcome) Gravity() int {
	return 1 + slices.Index([]Outcome{OutcomeInvalid, OutcomeInconclusive, OutcomeConflict, OutcomePositive}, o)
}

// Result is the result, correction or withdrawal that the fact reports; nil for other kinds.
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
