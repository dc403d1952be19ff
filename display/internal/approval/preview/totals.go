package preview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"qianma/display/colour"
)

// Total counts the rows of a proposal that have the same kind, level and reason.
type Total struct {
	Kind   string `json:"kind"`
	Level  string `json:"level,omitempty"`
	Reason string `json:"reason,omitempty"` // of restrictions
	Count  int    `json:"count"`
	Marked int    `json:"marked"` // how many of them are stricter or longer than the rule set prescribes
}

// Totals groups rows, so that one severe row does not hide among many mild rows. The key is {kind, level,
// reason}.
type Totals map[[3]string]Total

func (t Totals) Add(row *Row) {
	const kind, level, reason = 0, 1, 2
	key := [3]string{kind: row.Kind, level: row.Level}
	if row.Level != "" { // other reasons are free text
		key[reason] = row.Reason
	}
	t[key] = Total{key[kind], key[level], key[reason], t[key].Count + 1, t[key].Marked + min(len(row.Marks), 1)}
}

// Sorted returns the totals, highest risk level first.
func (t Totals) Sorted() []Total {
	return append([]Total{}, slices.SortedFunc(maps.Values(t), func(a, b Total) int {
		x, _ := colour.ParseLevel(a.Level)
		y, _ := colour.ParseLevel(b.Level)
		return cmp.Or(cmp.Compare(y, x), strings.Compare(a.Kind, b.Kind), strings.Compare(a.Reason, b.Reason))
	})...)
}
