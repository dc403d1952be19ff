package rules

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/nucleic/nucleicpb"
)

// Strays returns the swabs whose county must find out who owns a positive or a conflict, because the
// label may have been scanned by mistake or reused. It returns:
//
//   - a swab of each use that has such a result and only void swabs;
//   - a swab of each earlier use that would have the result without the later swabs;
//   - a swab of both uses, where clock skew leaves a choice of two;
//   - a swab of each site, where a use has several sites;
//   - the first swab, if a positive is dated before all swabs;
//   - the disputed swabs.
func (t *Tube) Strays() (strays []nucleicpb.Registered) {
	swabs := slices.DeleteFunc(slices.Clone(t.all), func(m Member) bool { return m.SampledAt == 0 })
	slices.SortStableFunc(swabs, func(a, b Member) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
	times := make([]int64, len(swabs))
	for i := range swabs {
		times[i] = nucleicpb.SpanOf(swabs[i].SampledAt)
	}
	results := t.history.reported
	uses := t.history.usesWith(times) // as if no swab were void
	in := make([][]Member, len(uses))
	for _, m := range swabs {
		k := nucleicpb.UseAt(uses, m.SampledAt)
		in[k] = append(in[k], m)
	}
	if len(uses) > 0 && slices.ContainsFunc(t.history.amended, func(r nucleicpb.Resulted) bool {
		wrongDay := uses[0].Verdict.Outcome != nucleicpb.OutcomePositive && times[0] <= r.ReportedAt && nucleicpb.UseOf(uses, &r) < 0
		movedBehind := swabs[0].Rev() > 1
		positiveBeforeSwabs := r.Outcome == nucleicpb.OutcomePositive && r.TestedAt < times[0]
		return positiveBeforeSwabs && (wrongDay || movedBehind)
	}) {
		strays = append(strays, swabs[0].Registered)
	}
	earlierUseHasPeople := false // an earlier use has people
	for k := range uses {
		outcome, live := uses[k].Verdict.Outcome, slices.IndexFunc(in[k], func(m Member) bool { return m.Live })
		if isGrave(outcome) {
			first := slices.ContainsFunc(results, func(r nucleicpb.Resulted) bool { // not just an earlier use's correction
				return r.IsFirst() && nucleicpb.UseOf(uses, &r) == k
			})
			for _, j := range append(t.history.rivals(uses, k, times), usesDuringRerun(uses, k, results)...) {
				if live >= 0 || uses[j].Verdict.Outcome == nucleicpb.OutcomePending { // otherwise the rerun still counts for use j
					strays = append(strays, firstOfEachSite(in[j])...)
				}
			}
			sites := firstOfEachSite(in[k])
			if nucleicpb.MayBeNext(uses, k) {
				sites = append(sites, firstOfEachSite(in[k+1])...)
			}
			if len(sites) > 1 {
				strays = append(strays, sites...)
			}
			if live < 0 && (first || !earlierUseHasPeople) {
				strays = append(strays, in[k][0].Registered)
			}
		}
		earlierUseHasPeople = earlierUseHasPeople || live >= 0
	}
	return t.unexpired(addStrays(strays, t.disputed()))
}

// unexpired removes the strays that are older than the retention period for tests.
func (t *Tube) unexpired(strays []nucleicpb.Registered) []nucleicpb.Registered {
	return slices.DeleteFunc(strays, func(s nucleicpb.Registered) bool { return s.SampledAt < t.since })
}

// firstOfEachSite returns the first live swab of each site in a use.
func firstOfEachSite(use []Member) (out []nucleicpb.Registered) {
	for _, m := range use {
		sameSite := func(o nucleicpb.Registered) bool { return bytes.Equal(o.Site, m.Site) }
		if m.Live && !slices.ContainsFunc(out, sameSite) {
			out = append(out, m.Registered)
		}
	}
	return out
}

// rivals returns the earlier uses for which all results of use k would count if the later swabs were wrong scans. A
// carrier that lacked those swabs would have shown the results that way, and no fact records whether that happened.
func (l *history) rivals(uses []nucleicpb.Use, k int, swabs []int64) (out []int) {
	j := k - 1
	for ; j >= 0 && uses[j].Verdict.Outcome == nucleicpb.OutcomePending; j-- {
		out = append(out, j)
	}
	if j < 0 {
		return out
	}
	results, without := l.reported, l.usesWith(swabs[:slices.Index(swabs, uses[j+1].Opened)])
	if hasLooseRerun(uses, k, results) || !slices.ContainsFunc(results, func(r nucleicpb.Resulted) bool {
		return r.Status == nucleicpb.StatusFinal && nucleicpb.UseOf(uses, &r) == k && nucleicpb.UseOf(without, &r) != j
	}) {
		out = append(out, j)
	}
	return out
}

// hasLooseRerun reports whether a use has a positive correction or revision that continues none of its first results:
// it was tested before them, or its tube was received before the swabs.
func hasLooseRerun(uses []nucleicpb.Use, k int, results []nucleicpb.Resulted) bool {
	own := slices.DeleteFunc(slices.Clone(results), func(r nucleicpb.Resulted) bool { return nucleicpb.UseOf(uses, &r) != k })
	return slices.ContainsFunc(own, func(r nucleicpb.Resulted) bool {
		continued := func(o nucleicpb.Resulted) bool {
			receptionFits := o.ReceivedAt == r.ReceivedAt || !nucleicpb.Stale(uses[k].Opened, r.ReceivedAt)
			return o.IsFirst() && o.TestedAt <= r.TestedAt && receptionFits
		}
		return r.Outcome == nucleicpb.OutcomePositive && r.Status != nucleicpb.StatusWithdrawn && !slices.ContainsFunc(own, continued)
	})
}

// usesDuringRerun returns the later uses during which use k's tube was rerun, if the test may belong to them. A lab with one
// record per barcode leaves them without a result, and a reception time that no earlier result repeats may be a typo.
func usesDuringRerun(uses []nucleicpb.Use, k int, results []nucleicpb.Resulted) (out []int) {
	for i := range results {
		r := &results[i]
		j := nucleicpb.UseAt(uses, r.TestedAt)
		if j <= k || nucleicpb.UseOf(uses, r) != k || slices.Contains(out, j) {
			continue
		}
		repeats := func(o nucleicpb.Resulted) bool { return o.ReceivedAt == r.ReceivedAt && o.TestedAt < uses[k+1].Opened }
		if uses[j].Verdict.Outcome == nucleicpb.OutcomePending || r.ReceivedAt != 0 && !slices.ContainsFunc(results, repeats) {
			out = append(out, j)
		}
	}
	return out
}
