package hints

import (
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// No word list covers every warning. So a remark or a status holds a negative result or a resident's row until the sender
// has confirmed it, unless it is known to be harmless.

// NeedsConfirming reports whether only the sender can say if a row with this cell counts.
func NeedsConfirming(m *mapping.Meaning, header, cell string) bool {
	if cell == "" || celltext.IsNothing(cell) {
		return false
	}
	h := celltext.Spaced(header)
	switch {
	case m.Kind.Name == schema.Residents.Name:
		return (isOtherState(bareHeader(header)) || AboutRow.MatchString(h)) && !RoutineValue.MatchString(cell)
	case !m.Kind.Tested(), header != CommentColumn && (h == "" || !matchesAny(h, ownState, mapping.FreeLabel, assessment)):
		return false
	}
	return !IsRoutine(m, "", cell) && lexicon.Fillers.ReplaceAllString(cell, "") != ""
}

// HoldUnconfirmed rejects a row whose cell needs confirming, unless a profile has decided on the column.
func HoldUnconfirmed(m *mapping.Meaning, header, cell string) *reject.Reject {
	if !m.IsUndecided(header) || !NeedsConfirming(m, header, cell) {
		return nil
	}
	return m.Unconfirmed(header)
}
