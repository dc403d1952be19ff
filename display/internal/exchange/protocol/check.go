package protocol

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"qianma/display/colour"
	"qianma/internal/domain/moment"
)

// IsText reports whether every string is a single line of at most MaxText bytes.
func IsText(all ...string) bool {
	return !slices.ContainsFunc(all, func(s string) bool { return len(s) > MaxText || strings.ContainsFunc(s, unicode.IsControl) })
}

func isTelephone(s string) bool { return len(s) <= 32 && IsText(s) }

// DayOf returns the date in China at a time in Unix ms, such as "2022-03-01".
func DayOf(at int64) string { return moment.DayOf(at).String() }

// IsDay reports whether s is a day as DayOf writes it.
func IsDay(s string) bool {
	t, err := time.Parse(time.DateOnly, s)
	return err == nil && t.Unix() > 0
}

// Check validates a question without looking up its person. It returns "" for a valid question.
func (q *Question) Check(now int64) Result {
	longest := Term
	if q.IsCheck {
		longest = 2 * Term
	}
	switch {
	case !IsName(q.Handle), !IsProvince(q.Province), q.Asker != "" && !IsProvince(q.Asker):
		return Invalid
	case q.At < Earliest, q.Until <= q.At, q.Until-q.At > longest:
		return Invalid
	case q.At > now+Skew, q.IsCheck && q.Until > now+Skew+CheckTerm:
		return InFuture
	case q.Until <= now:
		return Ended
	}
	return ""
}

// Check validates a statement without looking up its person. It returns "" for a valid statement.
func (s *Statement) Check(now int64) Result {
	switch {
	case !s.hasValidHeader(), s.exceedsLimits():
		return Invalid
	case slices.ContainsFunc(s.Tests, isBadTest), s.reusesTestID():
		return Invalid
	case slices.ContainsFunc(s.Doses, isBadDose), slices.ContainsFunc(s.Measures, isBadMeasure):
		return Invalid
	case s.hasTimeAfter(now + Skew):
		return InFuture
	}
	return ""
}

func (s *Statement) hasValidHeader() bool {
	if s.Marks == nil {
		return false
	}
	for name := range s.Marks {
		if !IsName(name) {
			return false
		}
	}
	return IsName(s.Handle) && IsProvince(s.Province) && isTime(s.MadeAt)
}

func (s *Statement) exceedsLimits() bool {
	return len(s.Marks) > MaxMarks ||
		len(s.Tests) > MaxTests ||
		len(s.Doses) > MaxDoses ||
		len(s.Measures) > MaxMeasures ||
		len(s.Ended) > MaxEnded ||
		len(s.Documents) > MaxDocuments
}

// isTime reports whether at is plausible as Unix milliseconds. It rejects a time in seconds.
func isTime(at int64) bool { return at >= Earliest }

func isOptionalTime(at int64) bool { return at == 0 || isTime(at) }

func isBadTest(t Test) bool {
	if !IsName(t.ID) || !slices.Contains(Outcomes, t.Outcome) {
		return true
	}
	if t.Pool < 1 || t.Pool > 99 {
		return true
	}
	return !isTime(t.SampledAt) || !isOptionalTime(t.ReceivedAt) || !isOptionalTime(t.ReportedAt)
}

func isBadDose(d Dose) bool { return d.Dose < 1 || !IsDay(d.Day) || !IsText(d.Product) }

func isBadMeasure(m Measure) bool {
	if !IsName(m.ID) || !IsName(m.Cause) {
		return true
	}
	validPeriod := isTime(m.From) && m.Until > m.From && m.Until-m.From <= MaxMeasure
	validOffice := colour.IsDivision(m.Office) && IsText(m.OfficeName.ZH, m.OfficeName.EN) && isTelephone(m.Telephone)
	return !validPeriod || !validOffice
}

// hasTimeAfter reports whether the statement or a record in it is dated after latest.
// A restriction may begin up to Term later.
func (s *Statement) hasTimeAfter(latest int64) bool {
	for _, t := range s.Tests {
		if max(t.SampledAt, t.ReceivedAt, t.ReportedAt) > latest {
			return true
		}
	}
	for _, d := range s.Doses {
		if d.Day > DayOf(latest) {
			return true
		}
	}
	for _, m := range s.Measures {
		if m.From > latest+Term {
			return true
		}
	}
	return s.MadeAt > latest
}

// reusesTestID reports whether two swabs share an id, in which case the receiver would lose a test.
func (s *Statement) reusesTestID() bool {
	return slices.ContainsFunc(s.Tests, func(t Test) bool {
		return slices.ContainsFunc(s.Tests, func(o Test) bool { return o.ID == t.ID && o.SampledAt != t.SampledAt })
	})
}
