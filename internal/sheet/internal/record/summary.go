package record

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
)

// Summary is what the file as a whole says. Format, Header and
// Ignored are known once the file is open, the rest when Each has come to the
// end.
type Summary struct {
	Format  string   // "CSV", "xlsx", "xls", "HTML", "JSON" or "HL7"
	Header  []string // the header's cells, which name Row.Cells; nil: each row is one cell that holds a JSON object
	Fields  []string // what each column of the header means, such as "tube"; "": nothing here
	Ignored []string // columns that the kind does not have
	Lines   int      // lines or worksheet rows that hold anything, the header among them
	Rows    int      // rows handed out; the other lines are titles, headers, totals and remarks
	Notes   []string // what people should know about the file, one sentence each
	Unread  bool     // text that is not read may say something of rows that were taken

	NoteDetails []NoteDetail    // one for each note
	Carried     mapping.Carried // the options that it is read with

	Opened []note   // from before the first row
	Places []string // of asides that are pointed out
	Names  []string // of tests and vaccines that were pointed out
	Warned int      // notes on text that is not read
}

// Warn is a note on text that is not read. No number of other notes crowds it out.
func (s *Summary) Warn(code, format string, a ...any) {
	if s.Warned++; s.Warned <= maxNotes {
		s.Add(NewNote(code, format, a...))
	} else if s.Warned == maxNotes+1 {
		s.Add(NewNote("more", "there is more of this kind"))
	}
}

// NoteName points out the first row with a name that is not wholly explained.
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

// Unignore takes a name out of those, because it is read after all.
func (s *Summary) Unignore(name string) {
	if i := slices.Index(s.Ignored, celltext.Clip(name)); i >= 0 {
		s.Ignored = slices.Delete(slices.Clone(s.Ignored), i, i+1)
	}
}

// NoteIgnored adds a note for what is ignored and has no place in the Header, as in JSON and HL7.
// It is for those who show the Header, and not Ignored.
func (s *Summary) NoteIgnored() {
	if len(s.Ignored) > 0 && (s.Header == nil || s.Format == "HL7") {
		s.Notes, s.NoteDetails = slices.Clip(s.Notes), slices.Clip(s.NoteDetails)
		s.Add(NewNote("fields_ignored", "ignored fields: %s", strings.Join(s.Ignored, ", ")))
	}
}

// Told is all that the sender is to be told of the file as a whole.
func (s *Summary) Told() []string {
	out := append([]string(nil), s.Notes...)
	if len(s.Ignored) > 0 {
		out = append(out, "ignored columns: "+strings.Join(s.Ignored, ", "))
	}
	return out
}

// MaxPlaces bounds the places that one note names.
const MaxPlaces = 8

func (s *Summary) PointOut(place func() string) {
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
