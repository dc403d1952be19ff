package record

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
)

// Summary describes a file as a whole. Format, Header and Ignored are known once the file is open, and the rest once Each
// has returned.
type Summary struct {
	Format  string   // "CSV", "xlsx", "xls", "HTML", "JSON" or "HL7"
	Header  []string // the header's cells, which name Row.Cells; nil: each row is one cell that holds a JSON object
	Fields  []string // the field of each column, such as "tube"; "" if it is unmapped
	Ignored []string // columns that the kind does not have
	Lines   int      // lines or worksheet rows that hold anything, the header among them
	Rows    int      // rows yielded; the other lines are titles, headers, totals and remarks
	Notes   []string // notes for the sender, one sentence each
	Unread  bool     // some unread text may affect accepted rows

	NoteDetails []NoteDetail    // one for each note
	Carried     mapping.Carried // the options that it is read with

	Opened []note   // notes made while opening the file
	Places []string // positions of the unread texts to warn of
	Names  []string // names of tests and vaccines already warned of
	Warned int      // the number of warnings about unread text
}

// Warn adds a warning about unread text. Warnings have their own limit, so other notes cannot crowd them out.
func (s *Summary) Warn(code, format string, a ...any) {
	if s.Warned++; s.Warned <= maxNotes {
		s.Add(NewNote(code, format, a...))
	} else if s.Warned == maxNotes+1 {
		s.Add(NewNote("more", "there is more of this kind"))
	}
}

// NoteName warns of the first row with a given test or vaccine name that has unknown words.
func (s *Summary) NoteName(code, format, name string, line int) {
	if s.Unread = true; len(s.Names) < MaxPlaces && !slices.Contains(s.Names, name) {
		s.Names = append(s.Names, strings.Clone(name))
		s.Warn(code, format, line)
	}
}

// Ignore names a field of JSON, or a part of an HL7 message, that is not read.
func (s *Summary) Ignore(name string) {
	if name = celltext.Clip(name); len(s.Ignored) < MaxColumnsNamed && !slices.Contains(s.Ignored, name) {
		s.Ignored = append(s.Ignored, strings.Clone(name))
	}
}

// Unignore removes a name from Ignored, because it is read after all.
func (s *Summary) Unignore(name string) {
	if i := slices.Index(s.Ignored, celltext.Clip(name)); i >= 0 {
		s.Ignored = slices.Delete(slices.Clone(s.Ignored), i, i+1)
	}
}

// NoteIgnored adds a note for ignored fields that are not in the Header, as in JSON and HL7. It is for callers that show
// Header but not Ignored.
func (s *Summary) NoteIgnored() {
	if len(s.Ignored) > 0 && (s.Header == nil || s.Format == "HL7") {
		s.Notes, s.NoteDetails = slices.Clip(s.Notes), slices.Clip(s.NoteDetails)
		s.Add(NewNote("fields_ignored", "ignored fields: %s", strings.Join(s.Ignored, ", ")))
	}
}

// Told returns all messages for the sender about the file as a whole.
func (s *Summary) Told() []string {
	out := append([]string(nil), s.Notes...)
	if len(s.Ignored) > 0 {
		out = append(out, "ignored columns: "+strings.Join(s.Ignored, ", "))
	}
	return out
}

// MaxPlaces bounds the places that one note names.
const MaxPlaces = 8

func (s *Summary) ReportUnread(place func() string) {
	if s.Unread = true; len(s.Places) > MaxPlaces {
		return
	}
	if p := place(); !slices.Contains(s.Places, p) {
		s.Places = append(s.Places, p)
	}
}

func (s *Summary) NotePlaces() {
	if len(s.Places) > MaxPlaces {
		s.Places[MaxPlaces] = "and more"
	}
	if len(s.Places) > 0 {
		s.Warn("text_unread", "text that is not read may say something of the rows: %s", strings.Join(s.Places, ", "))
	}
}

const MaxColumnsNamed = 100
