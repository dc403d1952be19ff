package sheet

import (
	"slices"
	"strings"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/profile"
)

// A result needs the times of its test and of its report. Many exports have only one of them, or only the day of the other.

// proposeTimes proposes to use the time that a table of results has for both fields, and to leave columns of bare days unread.
// It reports whether it has changed the profile.
func (s *surveyor) proposeTimes(refused bool) (changed bool) {
	m := s.file.meaning
	if m.Shown == nil || len(s.columnsOf("tested_at"))+len(s.columnsOf("reported_at")) == 0 {
		return false
	}
	hasTimes := s.hasTimes("tested_at") || s.hasTimes("reported_at") // if not, askAboutDays asks
	for c := range m.Kind.Columns {
		column := &m.Kind.Columns[c]
		if !column.IsTime() || m.Fixed[c] != "" {
			continue
		}
		missing := refused && len(s.columnsOf(column.Field)) == 0
		if header := s.headerOfBareDays(column.Field); hasTimes && header != "" && s.Profile.Columns[header].Role == "" {
			s.Profile.Columns[header] = profile.Column{Role: profile.Descriptive}
			missing, changed = true, true
		}
		if _, answered := s.answers["set:"+column.Field]; missing && column.SameAs != "" && !answered {
			s.Profile.Set[column.Field] = column.SameAs
			changed = true
		}
	}
	return changed
}

// hasTimes reports whether the table has a column for the field, with times of day and not just dates.
func (s *surveyor) hasTimes(field string) bool {
	return len(s.columnsOf(field)) > 0 && s.headerOfBareDays(field) == ""
}

// headerOfBareDays is the header of a field's only column, if its samples are days without a time of day.
func (s *surveyor) headerOfBareDays(field string) string {
	columns := s.columnsOf(field)
	if len(columns) != 1 {
		return ""
	}
	samples := s.columns[columns[0]].samples
	if len(samples) == 0 || slices.ContainsFunc(samples, func(cell string) bool { return !isBareDay(cell) }) {
		return ""
	}
	return s.file.header()[columns[0]]
}

func isBareDay(cell string) bool {
	_, dayErr := moment.ParseDay(cell, moment.Zone)
	_, timeErr := moment.Parse(cell, moment.Zone)
	return dayErr == nil && timeErr != nil && !strings.ContainsAny(cell, ":：")
}

func (s *surveyor) columnsOf(field string) (columns []int) {
	for i := range s.columns {
		if s.fieldAt(i) == field {
			columns = append(columns, i)
		}
	}
	return columns
}

// sameAs returns the field whose value may substitute for the given field, or "" if there is none.
func (s *surveyor) sameAs(field string) string {
	kind := s.file.meaning.Kind
	if c := kind.At(field); c >= 0 {
		return kind.Columns[c].SameAs
	}
	return ""
}

// sourceOf is the field whose column gives a time: its own, or the field that stands in for it.
func (s *surveyor) sourceOf(field string) string {
	m := s.file.meaning
	if c := m.Kind.At(field); c >= 0 && m.Fixed[c] != "" && m.Fixed[c] == m.Kind.Columns[c].SameAs {
		return m.Fixed[c]
	}
	return field
}
