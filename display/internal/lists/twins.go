package lists

import (
	"slices"

	"qianma/display/internal/rowset"
	"qianma/display/rules"
)

// Carriers that are cut apart each open a list for the same upload. Such twins keep their ids, and
// are one list to a withdrawal: it is for all that are known. One that it did not see is a conflict.

// twinsOf picks the twins of a list from the editions of its reference: those that the later of the
// two openings would have gone on with, had it known all editions.
func twinsOf(l *rules.List, editions []rules.List) []rules.List {
	return slices.DeleteFunc(slices.Clone(editions), func(other rules.List) bool {
		if other.ID == l.ID || !sameUpload(l, &other) {
			return true
		}
		first, last := l, &other
		if first.Opened.At > last.Opened.At {
			first, last = last, first
		}
		stood := func(e *rules.List) bool { return e.Withdrawn == nil || e.Withdrawn.At > last.Opened.At }
		return !stood(first) || slices.ContainsFunc(editions, func(e rules.List) bool {
			return e.Approved != nil && stood(&e) && !sameUpload(l, &e) && first.Opened.At < e.Opened.At && e.Opened.At < last.Opened.At
		})
	})
}

func sameUpload(a, b *rules.List) bool { return rowset.SameUpload(a.Opened, b.Opened) }
