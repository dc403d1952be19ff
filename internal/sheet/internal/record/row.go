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

// RestoreHolds restores the holds of a row in a file of rejected rows. unseen rejects it for having been hidden. doubt rejects
// it for any other hold that is not evaluated with the rows of its tube.
func RestoreHolds(m *mapping.Meaning, row *Row, code, message, fix string, hidden reject.Hidden) (unseen, doubt *reject.Reject) {
	if code == "" && message == "" && fix == "" {
		return nil, nil
	}
	if celltext.Clean(code) == reject.CodeUnconfirmed && m.Watched == nil {
		doubt = &reject.Reject{Code: reject.CodeUnconfirmed, Message: "a profile held this row back, and the file is now read without it", Fix: "name that profile with --columns; or, " + reject.EmptyCode}
	}
	for _, objection := range reject.ParseHolds(celltext.Clean(code), message, fix) {
		switch {
		case objection == reject.SaysMixedVaccines:
			m.Lexicon.MetAnother = true
			continue
		case objection == reject.SaysHidden:
			unseen = hidden.Reject("the row was hidden, filtered out or struck through in the first file")
			continue
		case m.Kind.Tested() && (objection == reject.SaysOtherTest || objection == reject.SaysOtherDisease || objection == reject.SaysContrary):
		default:
			doubt = cmp.Or(doubt, reject.Hold{Place: reject.FirstFile, Says: objection}.Reject(reject.CodeInDoubt, "", reject.EmptyCode))
		}
		row.Hold(reject.FirstFile, objection)
	}
	return unseen, doubt
}

// DescribeHolds adds all of a row's holds to its Reject, in the message and as codes in the fix.
func (r *Row) DescribeHolds() {
	if r.Reject == nil {
		return
	}
	copied := *r.Reject
	var described []reject.Objection
	if copied.Cause.Says != "" {
		described = append(described, copied.Cause.Says)
	}
	for _, h := range r.Holds {
		if !slices.Contains(described, h.Says) {
			copied.Message, described = copied.Message+"; also "+h.String(), append(described, h.Says)
			if !strings.Contains(copied.Fix, reject.EmptyCode) {
				copied.Fix += "; for what is no cell of the row: " + reject.EmptyCode
			}
		}
	}
	for _, says := range described {
		if code := reject.CodeOfHold(says); code != "" && (copied.Held == "" || code == reject.CodeInDoubt) {
			copied.Held = code
		}
	}
	if described != nil {
		copied.Fix += " " + reject.FormatHolds(described)
	}
	r.Reject = &copied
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

// RejectHidden rejects a hidden or struck-through row, unless it is omitted anyway.
func (r *Row) RejectHidden(why *reject.Reject) {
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
