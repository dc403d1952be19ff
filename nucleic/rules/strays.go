package rules

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"qianma/nucleic/nucleicpb"
)

// swabSpan is how finely a middle store tells the swabs of a tube apart.
const swabSpan = 5 * time.Minute

// Strays are the swabs whose county has to find out whose a positive or a conflict is, because void
// swabs leave that in doubt: a label may have been scanned by mistake, or used again. They are
// one of each use that has such a result and only void swabs, and one of an untested use before it,
// whose people are shown that result.
func (t *Tube) Strays() (strays []nucleicpb.Registered) {
	swabs := slices.DeleteFunc(slices.Clone(t.Members), func(m Member) bool { return m.SampledAt == 0 })
	if !slices.ContainsFunc(swabs, func(m Member) bool { return !m.Live }) {
		return nil
	}
	slices.SortStableFunc(swabs, func(a, b Member) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
	times := make([]int64, len(swabs))
	for i := range swabs {
		times[i] = swabs[i].SampledAt
	}
	results := t.life.reported
	uses := nucleicpb.AppendUses(nil, times, results) // as if no swab were void
	in := make([][]Member, len(uses))
	for _, m := range swabs {
		k := nucleicpb.UseAt(uses, m.SampledAt)
		in[k] = append(in[k], m)
	}
	var untested *nucleicpb.Registered // of the last use that has people, unless a result has come since
	peopled := false                   // an earlier use has people
	for k := range uses {
		outcome, live := uses[k].Verdict.Outcome, slices.IndexFunc(in[k], func(m Member) bool { return m.Live })
		if outcome == nucleicpb.OutcomePositive || outcome == nucleicpb.OutcomeConflict {
			first := slices.ContainsFunc(results, func(r nucleicpb.Resulted) bool { // and no mere correction of an earlier use's
				return r.Revision == 1 && r.Status == nucleicpb.StatusFinal && nucleicpb.UseOf(uses, &r) == k
			})
			if untested != nil && !t.surelyUsed(in[k]) {
				strays = append(strays, *untested)
			}
			if live < 0 && (first || !peopled) {
				strays = append(strays, in[k][0].Registered)
			}
		}
		if live >= 0 {
			untested, peopled = &in[k][live].Registered, true
		}
		if outcome != nucleicpb.OutcomePending {
			untested = nil
		}
	}
	return strays
}

// surelyUsed reports whether a middle store knows that a swab of a use counts: one was given to its
// owner, or lies apart from the void ones.
func (t *Tube) surelyUsed(use []Member) bool {
	return slices.ContainsFunc(use, func(m Member) bool {
		given := func(c nucleicpb.Corrected) bool {
			bound, ok := c.Bound()
			return ok && bound.SampledAt == m.SampledAt && bytes.Equal(bound.Person, m.Person)
		}
		hides := func(o Member) bool {
			return !o.Live && max(o.SampledAt-m.SampledAt, m.SampledAt-o.SampledAt) < swabSpan.Milliseconds()
		}
		return m.Live && (slices.ContainsFunc(t.Corrections, given) || !slices.ContainsFunc(use, hides))
	})
}
