package api

import (
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// swabAgeMax is how long before its day a test without a time may have been swabbed.
const swabAgeMax = 3 * 24 * time.Hour

var errDayUnclear = problem.New("day_unclear", "the result has only a day, and the tube has no swab in the three days up to it, or was used twice",
	"send it again after the swabs, or with the time of the test")

// dateBySwab moves a result that has only the start of its day to the earliest possible time: that of the tube's
// last swab. At midnight it would precede the swab and count for nobody, and any later time could prolong a negative.
//
// If the swab is in doubt, a negative is refused, and any other result gets the latest possible time.
func (a *API) dateBySwab(s *space, m *nucleicpb.Resulted, needsSwab bool) *problem.Problem {
	if m.TestedAt == 0 {
		return nil
	}
	if s.swabs == nil {
		s.swabs = &query{api: a, ctx: s.request.Context(), views: map[int]machine.View{}}
	}
	dayEnd := m.TestedAt + (24 * time.Hour).Milliseconds() - 1
	var sampled []int64
	for _, swab := range rules.ReadLabel(s.swabs.view(a.shardOf(m.Tube)), m.Tube).Swabs {
		if !swab.Void && swab.SampledAt <= dayEnd && swab.SampledAt >= m.TestedAt-swabAgeMax.Milliseconds() {
			sampled = append(sampled, swab.SampledAt)
		}
	}
	mayFree := m.Outcome == nucleicpb.OutcomeNegative || m.Status == nucleicpb.StatusWithdrawn
	switch {
	case len(sampled) > 0:
		last := slices.Max(sampled)
		usedAgainThatDay := last >= m.TestedAt && last-slices.Min(sampled) >= nucleicpb.Apart.Milliseconds()
		if usedAgainThatDay && mayFree {
			return errDayUnclear
		}
		m.TestedAt = max(m.TestedAt, last)
	case !needsSwab:
	case mayFree:
		return errDayUnclear
	default:
		m.TestedAt = min(dayEnd, a.now())
	}
	if m.ReportedAt != 0 {
		m.ReportedAt = max(m.ReportedAt, m.TestedAt)
	}
	return nil
}

// closeSwabs ends what dateBySwab has read. After an error, no row of the request may be submitted.
func (s *space) closeSwabs() error {
	if s.swabs == nil {
		return nil
	}
	return s.swabs.close()
}
