package editions

import (
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Twins returns the duplicates of l among lists. A list is duplicated when one upload is opened twice,
// as at both carriers during a partition. The lists that twins hand to one county are twins too.
func Twins(l *rules.List, lists []rules.List) []rules.List {
	editions := slices.DeleteFunc(slices.Clone(lists), func(e rules.List) bool { return !Of(e.Opened, l.Opened.Source, l.Opened.Reference) })
	if l.Opened.Parent != (displaypb.ID{}) {
		var senders []rules.List
		if i := Index(lists, l.Opened.Parent); i >= 0 {
			senders = Twins(&lists[i], lists)
		}
		return slices.DeleteFunc(editions, func(other rules.List) bool { return Index(senders, other.Opened.Parent) < 0 })
	}
	return slices.DeleteFunc(slices.Clone(editions), func(other rules.List) bool { return !areTwins(l, &other, editions) })
}

// areTwins reports whether the later of two openings would have resumed the earlier list, had its
// carrier known all editions.
func areTwins(l, other *rules.List, editions []rules.List) bool {
	if other.ID == l.ID || !SameOpening(l, other) {
		return false
	}
	first, last := l, other
	if first.Opened.At > last.Opened.At {
		first, last = last, first
	}
	withdrawnByThen := func(e *rules.List) bool { return e.Withdrawn != nil && e.Withdrawn.At <= last.Opened.At }
	lapsed := approvals.Lapsed(&rules.List{Opened: first.Opened, Approved: first.Approved}, last.Opened.At) // ignoring a later withdrawal
	if lapsed || withdrawnByThen(first) {
		return false
	}
	replacedFirst := func(e rules.List) bool {
		inForce := e.Approved != nil && !withdrawnByThen(&e)
		newEdition := !e.Opened.Adds && !SameOpening(l, &e)
		between := first.Opened.At < e.Opened.At && e.Opened.At < last.Opened.At
		return inForce && newEdition && between
	}
	return !slices.ContainsFunc(editions, replacedFirst)
}

// Kin returns the candidates to pass to Twins: the editions of l, and of the lists that handed l over.
func Kin(lists listindex.Finder, r machine.Reader, l *displaypb.ListOpened) []rules.List {
	senders := listindex.Senders(r, l)
	return lists.Select(r, func(h listindex.Head) bool {
		isEditionOf := func(f *displaypb.ListOpened) bool { return Of(h.ListOpened, f.Source, f.Reference) }
		return isEditionOf(l) || h.Upload != displaypb.ID{} && slices.ContainsFunc(senders, isEditionOf)
	})
}

// Index returns the index of the list with the given id, or -1.
func Index(lists []rules.List, id displaypb.ID) int {
	return slices.IndexFunc(lists, func(l rules.List) bool { return l.ID == id })
}

// SameOpening reports whether two lists come from the same upload, and have the same title, sender and territory.
func SameOpening(a, b *rules.List) bool {
	x, y := a.Opened, b.Opened
	return rowset.SameUpload(x, y) && displaypb.SameText(x.Title, y.Title) && x.Sender == y.Sender && x.Territory == y.Territory
}

// OneFile reports whether a and b are the same list, or come from uploads of the same file.
func OneFile(a, b *rules.List) bool {
	file := cmp.Or(a.Opened.File, a.Opened.Upload)
	return a.ID == b.ID || file != displaypb.ID{} && file == cmp.Or(b.Opened.File, b.Opened.Upload)
}

// Number returns l's position among the approved editions of its reference, counting from 1. Twins have
// the same number.
func Number(l *rules.List, lists []rules.List) uint32 {
	n := uint32(1)
	for _, edition := range lists {
		if edition.Approved == nil || edition.ID == l.ID {
			continue
		}
		earlierEdition := edition.Opened.At <= l.Opened.At && Of(edition.Opened, l.Opened.Source, l.Opened.Reference)
		if earlierEdition && !rowset.SameUpload(edition.Opened, l.Opened) {
			n++
		}
	}
	return n
}

// Of reports whether l is an edition of the given office's reference.
func Of(l *displaypb.ListOpened, source, reference string) bool {
	return l.Reference == reference && territory.Office(l.Source) == territory.Office(source)
}
