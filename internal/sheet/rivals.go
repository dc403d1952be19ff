package sheet

import (
	"errors"
	"slices"

	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/profile"
)

// rivalColumns are several columns of a file that map to one field. The sender must choose the column to read: their order
// never decides it.
type rivalColumns struct {
	field   string
	headers []string
}

// rivals returns the fields that have several columns by the built-in headers.
func (f *File) rivals() []rivalColumns {
	if f.meaning.Shown == nil {
		return nil
	}
	builtin := f.meaning.Builtin()
	layout, _ := builtin.Layout(f.header()) // the error names only the first fault
	return rivalsIn(builtin, layout)
}

func rivalsIn(m *mapping.Meaning, layout *mapping.Layout) (all []rivalColumns) {
	for c := range m.Kind.Columns {
		r := rivalColumns{field: m.Kind.Columns[c].Field}
		for _, i := range m.RivalsFor(layout, c) {
			r.headers = append(r.headers, layout.Head[i])
		}
		if r.headers != nil {
			all = append(all, r)
		}
	}
	return all
}

// applyRivalAnswers makes the other columns of a field descriptive, once the sender has named the column to read.
// It also names the column of documents, if exactly one header means the document number.
func (s *surveyor) applyRivalAnswers() {
	m := s.file.meaning
	if c := m.Kind.At(parse.DocumentNumber); c >= 0 && m.RivalsFor(m.Shown, c) == nil && m.Kind.Name != Vehicles.Name { // a vehicle's crew has several document columns
		if i := slices.Index(m.Shown.Columns, c); i >= 0 {
			s.Profile.Columns[m.Shown.Head[i]] = profile.Column{Role: parse.DocumentNumber}
		}
	}
	for _, r := range rivalsIn(m, m.Shown) {
		isNamed := func(header string) bool { return s.answers[header] == r.field || s.mapped[header] != "" }
		if !slices.ContainsFunc(r.headers, isNamed) {
			continue
		}
		for _, header := range slices.DeleteFunc(r.headers, isNamed) {
			s.Profile.Columns[header] = profile.Column{Role: profile.Descriptive}
		}
	}
}

// askAboutRivals withdraws the proposals for columns among which the sender must choose. It asks again about a profile in
// which the sender never chose: release 0.4 took the leftmost column.
func (s *surveyor) askAboutRivals() {
	m := s.file.meaning
	if m.Shown == nil {
		return
	}
	for _, r := range rivalsIn(m, m.Shown) {
		for _, q := range s.reopen(r) {
			q.Answer = ""
			delete(s.Profile.Columns, q.ID)
		}
	}
	for _, r := range s.file.rivals() {
		if s.Refusal == "" && !slices.Contains(s.Profile.Chosen, r.field) {
			s.Profile.Chosen = append(s.Profile.Chosen, r.field)
			s.reopen(r)
		}
	}
}

// reopen marks the questions about rival columns as unconfirmed, and returns them.
func (s *surveyor) reopen(r rivalColumns) (questions []*profile.Question) {
	for i := range s.Questions {
		if q := &s.Questions[i]; slices.Contains(r.headers, q.ID) {
			q.Rival, q.Confirmed, s.Open = r.field, false, true
			questions = append(questions, q)
		}
	}
	return questions
}

// hasRivals reports whether a refused file has rival columns, even if it was refused for another fault first.
func (s *surveyor) hasRivals(refusal error) bool {
	m := s.file.meaning
	if m.Shown == nil {
		return false
	}
	return errors.As(refusal, new(mapping.RivalColumns)) || rivalsIn(m, m.Shown) != nil
}
