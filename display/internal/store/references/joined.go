package references

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
)

// Follows reports whether row replaces an earlier row under a linked document, and describes the same event.
func Follows(row, earlier *rules.Held) bool {
	return Replaces(row, earlier) && event.Same(&row.Fact, !row.IsSingle(), &earlier.Fact)
}

// Replaces reports whether row replaces an earlier row under a linked document. A list's row replaces
// only its own event. A single restriction replaces everything that its author saw under its reference.
func Replaces(row, earlier *rules.Held) bool {
	if row.IsSingle() {
		return event.SawJoined(&row.Fact, &earlier.Fact) && isLaterEdition(row, earlier)
	}
	return row.IsListRow() && Continues(row, earlier)
}

func isLaterEdition(row, earlier *rules.Held) bool {
	return row.Fact.At > earlier.Fact.At && event.SameReference(&row.Fact, &earlier.Fact)
}

func onSameList(a, b *rules.Held) bool { return a.IsListRow() && a.List == b.List }

// Continues reports whether a list's row or a match is a later edition of an earlier row's event.
func Continues(row, earlier *rules.Held) bool {
	if row.IsSingle() || onSameList(row, earlier) || earlier.Fact.Reference == "" {
		return false
	}
	return isLaterEdition(row, earlier) && event.Same(&row.Fact, true, &earlier.Fact)
}

// ListOf returns the list that has the restriction's row or lead, or zero for a single restriction.
func ListOf(h *rules.Held) displaypb.ID { return cmp.Or(h.List, h.Matched) }

// EndsWith reports whether releasing the row named also releases h, a row under a linked document.
func EndsWith(h, named *rules.Held) bool {
	switch {
	case event.OtherEpisode(&h.Fact, &named.Fact):
		return false
	case named.IsListRow() && Replaces(named, h):
		return true // at any level: h would return if the list were withdrawn
	case h.Fact.Level > named.Fact.Level:
		return false
	case Replaces(named, h), Continues(h, named), Continues(named, h):
		return true
	}
	return onSameList(h, named) && h.Fact.Cause == named.Fact.Cause && event.SameReference(&h.Fact, &named.Fact)
}

// Rows returns a copy of the rows of all states, including rows that are not in force.
func Rows(states []*rules.State) (all []rules.Held) {
	for _, s := range states {
		all = slices.Concat(all, s.Held, s.Waiting)
	}
	return all
}

// As returns a copy of h that belongs to another document.
func As(h *rules.Held, document displaypb.Person) *rules.Held {
	moved := *h
	moved.Fact.Person = document
	return &moved
}
