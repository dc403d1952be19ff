package record

import (
	"fmt"
	"slices"
)

// NoteDetail is a note for programs, such as a page that says it in Chinese.
type NoteDetail struct {
	Code   string   // stable
	Values []string // the values in the sentence, in order
}

type note struct {
	NoteDetail
	text string
}

// maxNotes bounds the notes of a file.
const maxNotes = 20

func NewNote(code, format string, a ...any) note {
	n := note{NoteDetail{Code: code}, fmt.Sprintf(format, a...)}
	for _, v := range a {
		if named, ok := v.(interface{ Bare() string }); ok {
			v = named.Bare()
		}
		n.Values = append(n.Values, fmt.Sprint(v))
	}
	return n
}

func (s *Summary) Note(code, format string, a ...any) {
	if len(s.Notes) < maxNotes {
		s.Add(NewNote(code, format, a...))
	} else if len(s.Notes) == maxNotes {
		s.Add(NewNote("more", "there is more of this kind"))
	}
}

func (s *Summary) Add(notes ...note) {
	for _, n := range notes {
		s.Notes, s.NoteDetails = append(s.Notes, n.text), append(s.NoteDetails, n.NoteDetail)
	}
}

func (s *Summary) NoteOpened(code, format string, a ...any) {
	n := NewNote(code, format, a...)
	if len(s.Opened) >= maxNotes/2 {
		n = NewNote("more", "there is more of this kind")
	}
	if !slices.ContainsFunc(s.Opened, func(m note) bool { return m.text == n.text }) {
		s.Opened = append(s.Opened, n)
	}
}
