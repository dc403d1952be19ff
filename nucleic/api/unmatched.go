package api

import (
	"bytes"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// positiveWithoutSwab replaces rules.TubeUnregistered for a positive result.
const positiveWithoutSwab = "positive_without_swab"

// markUnmatched tells a lab which of its results without a swab are positive. It reports whether it changed an outcome.
func markUnmatched(rows []row, outcomes []web.Outcome) (changed bool) {
	for i := range outcomes {
		if outcomes[i].Code == rules.TubeUnregistered && isPositive(rows[i].Command) {
			outcomes[i], changed = web.Outcome{Status: outcomes[i].Status, Code: positiveWithoutSwab}, true
		}
	}
	return changed
}

func isPositive(command []byte) bool {
	var f nucleicpb.Fact
	if _, err := f.Decode(nucleicpb.Unwrap(command)); err != nil {
		return false
	}
	result := f.Result()
	if f.Kind == nucleicpb.KindFound {
		result = &f.Found.Result
	}
	return result != nil && result.Outcome == nucleicpb.OutcomePositive && result.Status != nucleicpb.StatusWithdrawn
}

// appendUnmatched adds a stray for each unmatched result of a tube, unless a stray swab from the time of the test
// already makes an office look at the tube.
func (q *query) appendUnmatched(dst []nucleicpb.Swab, t *rules.Tube, strays []nucleicpb.Registered) []nucleicpb.Swab {
	wasResent := func(r *nucleicpb.Resulted) bool {
		if nucleicpb.IsHeldCode(string(t.Code)) {
			return q.wasPlacedSince(string(t.Code), r)
		}
		return q.wasResentUnderNumber(t.Code, r)
	}
	for _, r := range t.Unmatched(wasResent) {
		isNear := func(s nucleicpb.Registered) bool {
			return max(r.TestedAt-s.SampledAt, s.SampledAt-r.TestedAt) <= nucleicpb.Reach.Milliseconds()
		}
		if !slices.ContainsFunc(strays, isNear) {
			dst = append(dst, nucleicpb.Swab{
				Tube: string(t.Code), Person: make([]byte, nucleicpb.PersonSize), SampledAt: r.TestedAt,
				Site: string(r.Lab), Division: access.CountyInID(string(r.Lab)), UnmatchedSince: r.ReportedAt,
			})
		}
	}
	return dst
}

// wasResentUnderNumber reports whether a result that waits under a site's suffix has since been sent again under its
// printed number. That copy has the task from then on, also if the lab withdraws it.
func (q *query) wasResentUnderNumber(code []byte, waiting *nucleicpb.Resulted) bool {
	number, hasSuffix := nucleicpb.NumberOf(string(code))
	if !hasSuffix {
		return false
	}
	return slices.ContainsFunc(q.label([]byte(number)).Results, func(r nucleicpb.Resulted) bool {
		sameTest := bytes.Equal(r.Lab, waiting.Lab) && r.TestedAt == waiting.TestedAt
		return sameTest && r.Outcome == waiting.Outcome && r.DoorAt > waiting.DoorAt
	})
}

// lateRivals returns pairs of swabs that cast doubt on a tube's positive or inconclusive result. Each pair is a swab of
// the tube, and another site's swab with the same number that arrived after the result and is still untested. A result
// that named neither site nor patient may have been about that swab. The colours stay, or any booth could clear a
// positive.
func (q *query) lateRivals(t *rules.Tube) (swabs []nucleicpb.Registered) {
	var codes [][]byte
	for _, r := range t.Results {
		isTested := func(m rules.Member) bool {
			return m.Live && nucleicpb.UseAt(t.Uses, m.SampledAt) == nucleicpb.UseOf(t.Uses, &r.Resulted)
		}
		tested := slices.IndexFunc(t.Members, isTested)
		if r.Voided || !needsOffice(&r.Resulted) || tested < 0 {
			continue
		}
		if codes == nil {
			codes = q.siteTubesOf(string(t.Code))
		}
		own := t.Members[tested].Registered
		for _, code := range codes {
			label := q.label(code)
			isRival := func(o nucleicpb.Specimen) bool {
				isUntested := !slices.ContainsFunc(reportsIn(label), func(other nucleicpb.Resulted) bool { return mayBeTestOf(other.TestedAt, o.SampledAt) })
				cameLate := o.DoorAt > r.DoorAt && mayBeTestOf(r.TestedAt, o.SampledAt)
				return !o.Void && cameLate && isUntested && !bytes.Equal(o.Site, own.Site)
			}
			if i := slices.IndexFunc(label.Swabs, isRival); i >= 0 {
				swabs = append(swabs, own, label.Swabs[i].Registered)
			}
		}
	}
	return swabs
}
