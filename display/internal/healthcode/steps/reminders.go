package steps

import (
	"cmp"
	"fmt"
	"slices"

	"qianma/display/colour"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/moment"
)

// reminderTexts are format strings. Their arguments are a place or office, and then a time.
var reminderTexts = map[reminder.Kind]colour.Text{
	reminder.Booked:      {ZH: "已预约 %[2]s，%[1]s", EN: "Booked for %[2]s at %[1]s"},
	reminder.Unconfirmed: {ZH: "已预约 %[2]s，%[1]s（待确认）", EN: "Booked for %[2]s at %[1]s (not confirmed)"},
	reminder.Venue:       {ZH: "%s排查发现：%s 您与阳性者同在一个场所。", EN: "A search by %s found that you shared a venue with a case on %s."},
	reminder.Position:    {ZH: "%s排查发现：%s 您曾在阳性者附近（800 米、10 分钟以内）。", EN: "A search by %s found you within 800 m and ten minutes of a case on %s."},
	reminder.Case:        {ZH: "%s因您的阳性结果，于 %s 发起了接触排查。", EN: "After your positive test, %s asked on %s who was near you."},
}

var (
	anOffice  = colour.Text{ZH: "疾控部门", EN: "disease control"}
	getTested = colour.Text{ZH: "请做核酸检测。", EN: " Please get tested."}
)

// AppendNotices appends a step for each contact search that involves the person. A contact is asked to test until
// they are swabbed, unless they are restricted: the restriction's steps then say how to test.
func AppendNotices(all []Step, notices []reminder.Reminder, in *colour.Input, level colour.Level, lang colour.Lang) []Step {
	for _, n := range notices {
		office := cmp.Or(divisions.Own().Name(divisions.Code(n.Where).Prefix()), anOffice.In(lang))
		s := Step{Code: "found", Text: fmt.Sprintf(reminderTexts[n.Kind].In(lang), office, moment.DayOf(n.Start)), ExpiresAt: utc(n.End)}
		counts := func(t colour.Test) bool { return t.Sampled >= n.ActAfter && t.Outcome != colour.OutcomeInvalid }
		if n.ActAfter != 0 && !slices.ContainsFunc(in.Tests, counts) {
			s.Notice, s.From = true, utc(n.ActAfter)
			if level <= colour.Green {
				s.Text, s.Bookable = s.Text+getTested.In(lang), true
			}
		}
		if repeated := slices.ContainsFunc(all, func(other Step) bool { return other.Text == s.Text }); !repeated {
			all = append(all, s)
		}
	}
	return all
}

// AppendBookings appends the person's bookings, and marks the steps that a booking fulfils.
func AppendBookings(all []Step, bookings []reminder.Reminder, now int64, lang colour.Lang) []Step {
	for _, b := range bookings {
		for i := range all {
			if all[i].isFulfilledBy(b, now) {
				all[i].Booked = true
			}
		}
		text := fmt.Sprintf(reminderTexts[b.Kind].In(lang), b.Where, localTime(b.Start))
		all = append(all, Step{Code: "booked", Text: text, From: utc(b.Start), Until: utc(b.End), ExpiresAt: utc(b.End)})
	}
	return all
}

// isFulfilledBy reports whether a booking is in time for s. A past deadline is ignored: a late swab is better than none.
func (s *Step) isFulfilledBy(booking reminder.Reminder, now int64) bool {
	tooEarly := s.From.After(utc(max(now, booking.Start)))
	tooLate := s.Until.After(utc(now)) && s.Until.Before(utc(booking.End))
	return s.Bookable && !tooEarly && !tooLate
}
