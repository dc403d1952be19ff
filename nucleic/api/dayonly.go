package api

import (
	"slices"
	"time"

	"qianma/cluster/problem"
	days "qianma/internal/domain/moment"
	"qianma/nucleic/nucleicpb"
)

// swabAgeMax is how long before its day a test without a time may have been swabbed.
const swabAgeMax = 3 * 24 * time.Hour

var errDayUnclear = problem.New("day_unclear", "the result has only a day, and the tube has no swab in the three days up to it, or was used twice",
	"send it again after the swabs, or with the time of the test")

// dateBySwab moves a result that has only the start of its day to the earliest possible time: that of the tube's
// last swab. At midnight it would precede the swab and count for nobody, and any later time could prolong a negative.
//
// If the swab is in doubt, a negative is refused, and any other result gets the latest possible time.
func (q *query) dateBySwab(m *nucleicpb.Resulted, needsSwab bool) *problem.Problem {
	if m.TestedAt == 0 {
		return nil
	}
	dayEnd := m.TestedAt + (24 * time.Hour).Milliseconds() - 1
	var sampled []int64
	for _, swab := range q.label(m.Tube).Swabs {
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
		m.TestedAt = min(dayEnd, q.api.now())
	}
	if m.ReportedAt != 0 {
		m.ReportedAt = max(m.ReportedAt, m.TestedAt)
	}
	return nil
}

// isMidnight reports whether a time is the start of a day, as that of a result without a time is.
func isMidnight(at int64) bool { return days.DayOf(at).Start() == at }
