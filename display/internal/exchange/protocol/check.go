package protocol

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"qianma/cluster/moment"
	"qianma/display/colour"
)

// IsText reports whether each is one short line, or empty.
func IsText(all ...string) bool {
	return !slices.ContainsFunc(all, func(s string) bool { return len(s) > MaxText || strings.ContainsFunc(s, unicode.IsControl) })
}

func isTelephone(s string) bool { return len(s) <= 32 && IsText(s) }

// DayOf is the day in China at a time.
func DayOf(at int64) string { return moment.DayOf(at).String() }

// IsDay reports whether s is a day as DayOf writes it.
func IsDay(s string) bool {
	t, err := time.Parse(time.DateOnly, s)
	return err == nil && t.Unix() > 0
}

// Check returns why a question is refused whoever it is about, or "".
func (q *Question) Check(now int64) Result {
	longest := Term
	if q.IsCheck {
		longest = 2 * Term
	}
	switch {
	case !IsName(q.Handle), !IsProvince(q.Province), q.At < Earliest, q.Until <= q.At, q.Until-q.At > longest, q.Asker != "" && !IsProvince(q.Asker):
		return Invalid
	case q.At > now+Skew, q.IsCheck && q.Until > now+Skew+CheckTerm:
		return InFuture
	case q.Until <= now:
		return Ended
	}
	return ""
}

// Check returns why a statement is refused whoever it is about, or "".
func (s *Statement) Check(now int64) Result {
	valid := IsName(s.Handle) && IsProvince(s.Province) && s.MadeAt > 0 && s.Marks != nil && len(s.Marks) <= MaxMarks &&
		len(s.Tests) <= MaxTests && len(s.Doses) <= MaxDoses && len(s.Measures) <= MaxMeasures && len(s.Ended) <= MaxEnded && len(s.Documents) <= MaxDocuments
	latest := now + Skew
	future := s.MadeAt > latest
	for name := range s.Marks {
		valid = valid && IsName(name)
	}
	for _, t := range s.Tests {
		valid = valid && IsName(t.ID) && slices.Contains(Outcomes, t.Outcome) && t.Pool >= 1 && t.Pool <= 99 && t.SampledAt > 0 && min(t.ReceivedAt, t.ReportedAt) >= 0
		future = future || max(t.SampledAt, t.ReceivedAt, t.ReportedAt) > latest
	}
	for _, d := range s.Doses {
		valid = valid && d.Dose >= 1 && IsDay(d.Day) && IsText(d.Product)
		future = future || d.Day > DayOf(latest)
	}
	for _, m := range s.Measures {
		valid = valid && IsName(m.ID) && IsName(m.Cause) && m.From > 0 && m.Until > m.From && m.Until-m.From <= MaxMeasure &&
			colour.IsDivision(m.Office) && IsText(m.OfficeName.ZH, m.OfficeName.EN) && isTelephone(m.Telephone)
		future = future || m.From > latest+Term
	}
	switch {
	case !valid, s.hasSeconds(), s.mixesSwabs():
		return Invalid
	case future:
		return InFuture
	}
	return ""
}

func (s *Statement) hasSeconds() bool {
	early := func(at int64) bool { return at != 0 && at < Earliest }
	return early(s.MadeAt) || slices.ContainsFunc(s.Measures, func(m Measure) bool { return early(m.From) }) ||
		slices.ContainsFunc(s.Tests, func(t Test) bool { return early(t.SampledAt) || early(t.ReceivedAt) || early(t.ReportedAt) })
}

// mixesSwabs reports whether two have one id, so that only one of them would count.
func (s *Statement) mixesSwabs() bool {
	return slices.ContainsFunc(s.Tests, func(t Test) bool {
		return slices.ContainsFunc(s.Tests, func(o Test) bool { return o.ID == t.ID && o.SampledAt != t.SampledAt })
	})
}
