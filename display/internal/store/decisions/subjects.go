package decisions

import (
	"fmt"

	"qianma/display/displaypb"
)

// CoversSubjects reports whether each of rows has its own counterpart in existing that is about the same
// person. If exact is set, the counterpart must also be about the same restriction or measure.
func CoversSubjects(existing, rows []displaypb.ProposedRow, exact bool) bool {
	available := countSubjects(existing, exact)
	for about, n := range countSubjects(rows, exact) {
		if n > available[about] {
			return false
		}
	}
	return true
}

// subject identifies what a proposed row is about. The field detail is empty if only people are compared.
type subject struct {
	person displaypb.Person
	detail string
}

func countSubjects(rows []displaypb.ProposedRow, exact bool) map[subject]int {
	count := map[subject]int{}
	for _, row := range rows {
		f, err := displaypb.Decode(row.Command)
		if err != nil {
			continue
		}
		about := subject{person: displaypb.PersonOf(f)}
		if exact {
			switch f := f.(type) { // the kinds that come in batches
			case *displaypb.Released:
				about.detail = fmt.Sprint(f.Restrictions)
			case *displaypb.MeasureImposed:
				about.detail = fmt.Sprintf("%q %q %q %d", f.Source, f.Disease, f.Cause, f.From)
			case *displaypb.MeasureLifted:
				about.detail = fmt.Sprint(f.Measures)
			case *displaypb.Restricted:
				about.detail = fmt.Sprintf("%q %q %q %d", f.Source, f.Reference, f.Evidence, f.Cause)
			}
		}
		count[about]++
	}
	return count
}
