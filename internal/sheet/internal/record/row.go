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

// Row is one row of a file: either the JSON to send, or the reason for rejecting it.
type Row struct {
	Number  int      // 1, 2, 3 … in the order of the file
	Sheet   string   // worksheet, where the file has several with rows
	Line    int      // the line of a text file or the row of a worksheet, from 1
	Cells   []string // raw cells for a file of rejected rows, at least as many as the header has; valid until fn returns
	JSON    []byte   // the row for the batch endpoint; nil if rejected. The receiver may keep it
	Reject  *reject.Reject
	Warning *reject.Reject // why the sender should look at a row that is sent
	Unread  []string       // the fields of a list whose cells could not be read, and were left out
	Path    string         // the batch endpoint, if it differs from the kind's: FindingsPath
	Wanted  bool           // of a result: it is known to be of SARS-CoV-2 nucleic acid or of a published test

	Registration []byte // of a result: the swab in its own row, where the caller has read the file as both
	Held         []byte // of a rejected non-negative result: a row that notifies the province but affects no person's code

	Fields []OtherCell   // of JSON: every field, read or not; valid until fn returns
	Others []OtherCell   // the cells that were not read
	Stated []string      // of a list: the raw values, by the kind's columns
	Holds  []reject.Hold // objections from outside the row
	Terms  HeadedTerms   // from the headings above the row

	// For a result that is not validated yet:
	Values    []string           // by the kind's columns
	TestCells []mapping.TestCell // of fields whose names say the test
	OfVirus   bool               // the field of its outcome names SARS-CoV-2
	Heading   string             // the place of a heading above it that names another test
	Swab      Swab

	Vaccine lexicon.Vaccine // of a dose: the vaccine that its product identifies
}

// Hold records an objection to the row, at most once for each kind of objection.
func (r *Row) Hold(place string, says reject.Objection) {
	if !slices.ContainsFunc(r.Holds, func(h reject.Hold) bool { return h.Says == says }) {
		r.Holds = append(r.Holds, reject.Hold{Place: place, Says: says})
	}
}

// Release removes a hold from the row, without affecting copies of the row.
func (r *Row) Release(says reject.Objection) {
	r.Holds = slices.DeleteFunc(slices.Clone(r.Holds), func(h reject.Hold) bool { return h.Says == says })
}

// HeldBy returns the place that raised the given objection, or "" if the row has no such hold.
func (r *Row) HeldBy(says reject.Objection) string {
	if i := slices.IndexFunc(r.Holds, func(h reject.Hold) bool { return h.Says == says }); i >= 0 {
		return r.Holds[i].Place
	}
	return ""
}

// HoldAgain restores the holds of a row in a file of rejected rows. unseen rejects it for having been hidden. doubt rejects
// it for any other hold that is not evaluated with the rows of its tube.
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

// TellHolds adds all of a row's holds to its Reject, in the message and as codes in the fix.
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

// Source yields the rows of a file in order. Each may be called repeatedly.
type Source interface {
	Each(fn func(Row) error) error
}

// WithholdUnseen rejects a hidden or struck-through row, unless it is omitted anyway.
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

// Size estimates the row's memory use in bytes.
func (r *Row) Size() int { return grid.TextOf(r.Cells) + grid.CellSize*len(r.Cells) + len(r.JSON) }

// OtherCell is a row's cell in an unmapped column. It is cleaned and not empty.
type OtherCell struct {
	mapping.OtherColumn
	Cell string
}

// HeadedTerms has the grades and the county that the latest headings named.
type HeadedTerms struct {
	Grades []string
	County string
}

// Swab has the patient, site and collection time of an HL7 row's specimen.
type Swab struct{ Resident, Site, At, Name, Phone string }
