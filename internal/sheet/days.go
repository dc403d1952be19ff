package sheet

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/profile"
)

// A simple system exports dates without times. Once its sender has confirmed that, such a date is read as the
// start of its day, so that no negative is valid for longer than it should be.

func (o *Options) acceptsBareDays() bool {
	return o.Profile != nil && o.Profile.DayOnly == profile.Earliest
}

// withBareDays returns the kind with time columns that also read a date alone.
func withBareDays(kind schema.Kind) schema.Kind {
	kind.Columns = slices.Clone(kind.Columns)
	for i, column := range kind.Columns {
		if !strings.HasSuffix(column.Field, "_at") {
			continue
		}
		kind.Columns[i].Read = func(cell string, zone *time.Location) (string, error) {
			value, err := column.Read(cell, zone)
			if err == nil || !isBareDay(cell) {
				return value, err
			}
			if column.Field == "received_at" { // midnight would match the result to an earlier swab with the same barcode
				return "", nil
			}
			day, err := moment.ParseDay(cell, zone)
			return time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone).Format(time.RFC3339), err
		}
	}
	return kind
}

// markBareDay tells the province that a result has only the day of its test. The province then moves the test
// from midnight to the tube's swab, which the file does not know.
func markBareDay(row *record.Row) {
	_, tested, found := bytes.Cut(row.JSON, []byte(`"tested_at":"`))
	if found && bytes.HasPrefix(tested[len(time.DateOnly):], []byte("T00:00:00")) {
		row.JSON = append(row.JSON[:len(row.JSON)-1], `,"day_only":true}`...)
	}
}

// timeFieldToCheck returns the time field to check in a rejected row. A row names only its first fault, which can hide
// a date without a time.
func (s *surveyor) timeFieldToCheck(rejectedField string) string {
	switch {
	case strings.HasSuffix(rejectedField, "_at"):
		return rejectedField
	case s.file.meaning.Kind.Tested():
		return "tested_at"
	}
	return "sampled_at"
}

// askAboutDays asks what a date without a time means, if a swab or a result was rejected for having no time.
func (s *surveyor) askAboutDays() {
	answer := cmp.Or(s.answers[profile.DayQuestion], s.Profile.DayOnly)
	if s.file.meaning.Kind.At("tube") < 0 || s.bareDays.rows == 0 && answer == "" {
		return
	}
	s.Profile.DayOnly = cmp.Or(answer, profile.Earliest)
	s.ask(profile.Question{
		ID: profile.DayQuestion, Topic: profile.AboutDay, Samples: strings.Fields(s.bareDays.cell), Rows: s.bareDays.rows,
		Choices: []profile.Choice{{Value: profile.Earliest, Label: "按当天最早可能的时间算"}, {Value: profile.Hold, Label: "留下，补上时间再报"}},
		Answer:  s.Profile.DayOnly, Confirmed: s.Profile.DayOnly == s.confirmed.DayOnly,
	})
}
