package record

import (
	"cmp"

	"qianma/internal/sheet/internal/reject"
)

// Rules add one kind of file's behaviour to its schema. For each row, the methods from Prepare to Review are called in the
// order listed. values are indexed by the kind's columns, and may be changed.
type Rules interface {
	// Begin starts a pass over the file.
	Begin()
	// Prepare sees the cells before any is parsed.
	Prepare(values []string) *reject.Reject
	// Fill gives an empty cell the value of the options, and reports whether the row has any use for the column.
	Fill(values []string, column int, preset string) (wanted bool)
	// CanSendWithout reports whether the row is sent although a cell of a lenient column cannot be parsed.
	CanSendWithout(values []string, column int) bool
	// Validate sees the parsed values.
	Validate(values []string) *reject.Reject
	// Extend adds fields that come from no column to the row's JSON.
	Extend(object []byte) []byte
	// Screen may omit or reject a row, even an invalid row, before the text around it is evaluated.
	Screen(row *Row, values []string) *reject.Reject
	// Review sees the finished row with its unread cells, and may reject it.
	Review(row *Row)
	// End may add notes once all rows are read.
	End(s *Summary)
}

// CommonRules add nothing to the schema. The rules of a kind embed them.
type CommonRules struct{}

func (CommonRules) Begin()                               {}
func (CommonRules) Prepare([]string) *reject.Reject      { return nil }
func (CommonRules) CanSendWithout([]string, int) bool    { return true }
func (CommonRules) Validate([]string) *reject.Reject     { return nil }
func (CommonRules) Extend(object []byte) []byte          { return object }
func (CommonRules) Screen(*Row, []string) *reject.Reject { return nil }
func (CommonRules) Review(*Row)                          {}
func (CommonRules) End(*Summary)                         {}

func (CommonRules) Fill(values []string, column int, preset string) bool {
	values[column] = cmp.Or(values[column], preset)
	return true
}
