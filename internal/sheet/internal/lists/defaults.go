package lists

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// rejectContradictedDefaults rejects the last encoded row if it took its grade or county from the options, and other text contradicts
// that.
func rejectContradictedDefaults(j *record.Encoder, row *record.Row) {
	reject := func(c *schema.Column, message string) {
		if row.Reject == nil {
			row.JSON, row.Reject = nil, &reject.Reject{Row: row.Number, Code: reject.CodeInDoubt, Message: message, Fix: "say it for each row, in a column " + c.Chinese(), Field: c.Field, Subject: c.Chinese()}
		}
	}
	if c := j.Kind.At("grade"); c >= 0 && j.Empty[c] {
		given, _ := parse.AreaGrade(j.Fixed[c], nil) // without a grade the row is already rejected
		if slices.ContainsFunc(append(hints.GradesIn(row.Cells), row.Terms.Grades...), func(g string) bool { return g != given }) {
			reject(&j.Kind.Columns[c], "the row has no grade, and a heading, its worksheet or one of its cells names another than the options do")
		}
	}
	if c := j.Kind.At("division"); j.Empty[c] && !strings.HasPrefix(cmp.Or(j.Given[c], j.Fixed[c]), row.Terms.County) {
		reject(&j.Kind.Columns[c], "a heading or the worksheet names a county that neither the row nor the options do")
	}
}
