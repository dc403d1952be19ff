package record

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/reject"
)

// Row is one row of a file: what to send, or why not.
type Row struct {
	Number  int      // 1, 2, 3 … in the order of the file
	Sheet   string   // worksheet, where the file has several with rows
	Line    int      // where the file's user finds it: the line of a text, the row of a worksheet; from 1
	Cells   []string // as they stand in the file, at least as many as the header has, to be copied into a file of rejected rows; valid until fn returns
	JSON    []byte   // what the batch endpoint takes; nil in a rejected row. The receiver may keep it
	Reject  *reject.Reject
	Warning *reject.Reject // why the sender should look at a row that is sent
	Unread  []string       // the fields of a list whose cells could not be read, and were left out
	Path    string         // of its batch endpoint, where that is not the kind's: FindingsPath
	Wanted  bool           // of a result: it is known to be of SARS-CoV-2 nucleic acid or of a published test

	Registration []byte // of a result: the swab in its own row, where the caller has read the file as both
	Held         []byte // of a rejected result that is not negative: the row that tells the province of it, and counts for nobody

	Fields []OtherCell   // of JSON: every field, read or not; valid until fn returns
	Others []OtherCell   // that were not read
	Stated []string      // of a list: the values before they were judged, by the kind's columns
	Holds  []reject.Hold // what is against it from outside
	Terms  HeadedTerms   // that stand above it

	// Of a result that is still to be judged:
	Values    []string           // by the kind's columns
	TestCells []mapping.TestCell // of fields whose names say the test
	OfVirus   bool               // the field of its outcome names SARS-CoV-2
	Heading   string             // what names another test above it
	Swab      Swab

	Vaccine lexicon.Vaccine // what the product of a dose says
}

// Hold notes what is against a row, once for each thing that is said.
func (r *Row) Hold(place string, says reject.Objection) {
	if !slices.ContainsFunc(r.Holds, func(h reject.Hold) bool { return h.Says == says }) {
		r.Holds = append(r.Holds, reject.Hold{Place: place, Says: says})
	}
}

// Release takes a hold from a row, and not from its copies.
func (r *Row) Release(says reject.Objection) {
	r.Holds = slices.DeleteFunc(slices.Clone(r.Holds), func(h reject.Hold) bool { return h.Says == says })
}

// HeldBy is the place that says this against a row; "": none does.
func (r *Row) HeldBy(says reject.Objection) string {
	if i := slices.IndexFunc(r.Holds, func(h reject.Hold) bool { return h.Says == says }); i >= 0 {
		return r.Holds[i].Place
	}
	return ""
}

// HoldAgain gives a row of a file of rejected rows the holds that it had. unseen is for its having been
// hidden, and doubt for any other that is not weighed with the rows of its tube.
func HoldAgain(m *mapping.Meaning, row *Row, code, message, fix string, hidden reject.Hidden) (unseen, doubt *reject.Reject) {
	if code == "" && message == "" && fix == "" {
		return nil, nil
	}
	if celltext.Clean(code) == reject.CodeUnconfirmed && m.Watched == nil {
		doubt = &reject.Reject{Code: reject.CodeUnconfirmed, Message: "a profile held this row back, and the file is now read without it", Fix: "name that profile with --columns; or, " + reject.EmptyCode}
	}
	for _, says := range reject.ParseHolds(celltext.Clean(code), message, fix) {
		switch {
		case says == reject.SaysMixedVaccines:
			m.Lexicon.MetAnother = true
			continue
		case says == reject.SaysHidden:
			unseen = hidden.Reject("the row was hidden, filtered out or struck through in the first file")
			continue
		case m.Kind.Tested() && (says == reject.SaysOtherTest || says == reject.SaysOtherDisease || says == reject.SaysContrary):
		default:
			doubt = cmp.Or(doubt, reject.Hold{Place: reject.FirstFile, Says: says}.Reject(reject.CodeInDoubt, "", reject.EmptyCode))
		}
		row.Hold(reject.FirstFile, says)
	}
	return unseen, doubt
}

// TellHolds adds to the Reject of a row the holds that it does not name.
func (r *Row) TellHolds() {
	if r.Reject == nil {
		return
	}
	own := *r.Reject
	var named []reject.Objection
	if own.Cause.Says != "" {
		named = append(named, own.Cause.Says)
	}
	for _, h := range r.Holds {
		if !slices.Contains(named, h.Says) {
			own.Message, named = own.Message+"; also "+h.String(), append(named, h.Says)
			if !strings.Contains(own.Fix, reject.EmptyCode) {
				own.Fix += "; for what is no cell of the row: " + reject.EmptyCode
			}
		}
	}
	for _, says := range named {
		if code := reject.CodeOfHold(says); code != "" && (own.Held == "" || code == reject.CodeInDoubt) {
			own.Held = code
		}
	}
	if named != nil {
		own.Fix += " " + reject.FormatHolds(named)
	}
	r.Reject = &own
}

// RejectWith keeps the row from being sent, unless why is nil.
func (r *Row) RejectWith(why *reject.Reject) {
	if why != nil {
		r.JSON, r.Reject = nil, why
		why.Row = r.Number
	}
}

// Source hands out the rows of a file in order, as often as it is asked to.
type Source interface {
	Each(fn func(Row) error) error
}

// WithholdUnseen keeps a row back that nobody saw, unless it is omitted anyway.
func (r *Row) WithholdUnseen(why *reject.Reject) {
	if why == nil {
		return
	}
	if r.Hold("the workbook", reject.SaysHidden); r.Reject == nil || !r.Reject.Omitted {
		r.JSON, r.Reject = nil, why
	}
}

func InLine(what string, r *grid.Record) func() string {
	return func() string {
		if r.Sheet != "" {
			return fmt.Sprintf("%s line %d of %q", what, r.Line, celltext.Clip(r.Sheet))
		}
		return fmt.Sprintf("%s line %d", what, r.Line)
	}
}

// Size is about what it takes to keep the row in memory, in bytes.
func (r *Row) Size() int { return grid.TextOf(r.Cells) + grid.CellSize*len(r.Cells) + len(r.JSON) }

// OtherCell is what a row has there. It is clean and not empty.
type OtherCell struct {
	mapping.OtherColumn
	Cell string
}

// HeadedTerms are what the last headings have named.
type HeadedTerms struct {
	Grades []string
	County string
}

// Swab is whose specimen a row of HL7 is of, and when it was taken.
type Swab struct{ Resident, Site, At, Name, Phone string }
