package reject

import (
	"fmt"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
)

// Reject is a row that was not taken, with the reason in words.
type Reject struct {
	Row     int    `json:"row"` // Row.Number
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
	// Omitted means that the row is valid but not meant for the province, such as the result of another test. It is counted
	// and listed, and needs no fix.
	Omitted bool `json:"omitted,omitempty"`

	Field   string `json:"-"` // whose cell is at fault
	Subject string `json:"-"` // that field's Chinese header, or a test as the file names it
	Held    string `json:"-"` // the code that a hold would still cause after the row's cells are fixed, or ""
	Cause   Hold   `json:"-"` // the hold that Message describes, if any
}

// HowToIgnore returns advice on how to ignore the cells under a header. No option can refer to a column without a header.
func HowToIgnore(header string) string {
	if header == "" {
		return "empty that cell"
	}
	return fmt.Sprintf("add --ignore %q", celltext.Clip(header))
}

// HowToMap returns advice on how to map the cells under a header to a field.
func HowToMap(header, field string) string {
	if header == "" {
		return fmt.Sprintf("give its column the header %q", field)
	}
	return fmt.Sprintf("add --column %q", celltext.Clip(header)+"="+field)
}

func Malformed(message, fix string) *Reject {
	return &Reject{Code: string(problem.Malformed), Message: message, Fix: fix}
}

func FromError(err error, column string) *Reject {
	p := problem.From(err)
	return &Reject{Code: string(p.Code), Message: column + ": " + p.Message, Fix: p.Fix, Omitted: p.Code == CodeOtherVaccine}
}

// An export often keeps rows that no longer count, and marks them in a column that no kind has: 是否排除, 转归, 接种状态, a remark. A
// row that is plainly marked is omitted, and a row that may be marked is rejected. A mark is plain only in a column about
// the row itself: under any other header, 取消 may be about a journey, a bill or a call. A column that the sender has ignored
// by name has no effect.

// Codes of such rows.
const (
	CodeExcluded = "row_excluded"
	CodeInDoubt  = "row_in_doubt"
)

// MoreFinal returns the more final of two rejects. An omission wins, since an omitted row needs no fix; otherwise a wins.
func MoreFinal(a, b *Reject) *Reject {
	if a == nil || b != nil && b.Omitted && !a.Omitted {
		return b
	}
	return a
}

// CodeUnconfirmed is the code of a row with a value that the sender's profile does not accept.
const CodeUnconfirmed = "unconfirmed_value"

func (r *Reject) Problem() error { return problem.New(problem.Code(r.Code), r.Message, r.Fix) }

func Invalid(message, fix string) error { return problem.New(problem.Invalid, message, fix) }

const IgnoreIt = "if it is about something else, name its text or its label with --ignore"

// Codes of a dose that is not sent. A clinic's export has all of its injections.
const (
	CodeOtherVaccine   = "other_vaccine"
	CodeUnknownVaccine = "unknown_vaccine"
)

const CodeOtherOptions = "other_options"

const CodeUnknownTest = "unknown_test"

const codeHidden = "hidden"
