package lists

import (
	"context"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approvals"
	"qianma/display/internal/rowset"
	"qianma/display/rules"
)

// Carriers that are cut apart each open a list for the same upload. Such twins keep their ids, and
// are one list to a withdrawal: it is for all that are known. One that it did not see is a conflict.

// withTwins is the twins of a list and then the list, without those that are withdrawn.
func (h *Handler) withTwins(ctx context.Context, l *rules.List) ([]rules.List, error) {
	lists, err := h.newest(ctx, func(f *displaypb.ListOpened) bool {
		return f.Upload != displaypb.ID{} && l.Opened.Parent != displaypb.ID{} || isEdition(f, l.Opened.Source, l.Opened.Reference)
	})
	return slices.DeleteFunc(append(twinsOf(l, lists), *l), func(one rules.List) bool { return one.Withdrawn != nil }), err
}

// twinsOf picks the twins of a list from the editions of its reference, and of the list that handed it
// over: those that the later of the two openings would have gone on with, had it known all editions.
// What twins hand to one county are twins.
func twinsOf(l *rules.List, lists []rules.List) []rules.List {
	editions := slices.DeleteFunc(slices.Clone(lists), func(e rules.List) bool { return !isEdition(e.Opened, l.Opened.Source, l.Opened.Reference) })
	if l.Opened.Parent != (displaypb.ID{}) {
		var senders []rules.List
		if i := indexOf(lists, l.Opened.Parent); i >= 0 {
			senders = twinsOf(&lists[i], lists)
		}
		return slices.DeleteFunc(editions, func(other rules.List) bool { return indexOf(senders, other.Opened.Parent) < 0 })
	}
	return slices.DeleteFunc(slices.Clone(editions), func(other rules.List) bool {
		if other.ID == l.ID || !sameOpening(l, &other) {
			return true
		}
		first, last := l, &other
		if first.Opened.At > last.Opened.At {
			first, last = last, first
		}
		stood := func(e *rules.List) bool { return e.Withdrawn == nil || e.Withdrawn.At > last.Opened.At }
		over := approvals.Lapsed(&rules.List{Opened: first.Opened, Approved: first.Approved}, last.Opened.At) // whoever has withdrawn it since
		return !stood(first) || over || slices.ContainsFunc(editions, func(e rules.List) bool {
			return e.Approved != nil && stood(&e) && !sameOpening(l, &e) && first.Opened.At < e.Opened.At && e.Opened.At < last.Opened.At
		})
	})
}

func indexOf(lists []rules.List, id displaypb.ID) int {
	return slices.IndexFunc(lists, func(l rules.List) bool { return l.ID == id })
}

// sameOpening reports whether two editions are of one upload and described alike.
func sameOpening(a, b *rules.List) bool {
	x, y := a.Opened, b.Opened
	return rowset.SameUpload(x, y) && x.Title == y.Title && x.Sender == y.Sender && x.Territory == y.Territory
}
