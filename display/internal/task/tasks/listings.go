package tasks

import (
	"cmp"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// listing is an existing row or match of the person who was identified from a lead. It is on an edition of
// the lead's list, or on a list that an edition has handed over to another county. The new match may
// continue it.
type listing struct {
	rules.Held
	on       rules.List // the list of the row or match
	approved bool
	released bool

	source, reference string // as it was sent, before any handing over
}

func (x *listing) end() int64 {
	own := references.OwnEnd(&x.Held)
	return min(own, cmp.Or(x.ReplacedAt, own))
}

// listings are sorted by their ends, the latest first.
type listings []listing

// listingsOf returns the listings that f, the match of a lead on l, could continue. From a list that was
// withdrawn or has lapsed, it returns only released rows.
func listingsOf(snap *office.Snapshot, f *displaypb.Restricted, l *rules.List, lead *displaypb.Lead, enforced bool) (all listings, err error) {
	for _, s := range snap.Tx.Person(identity.Person(f.Person)) {
		for i, h := range slices.Concat(s.Held, s.Waiting) {
			if references.ListOf(&h) == (displaypb.ID{}) || !event.SameOrLowerCause(f, &h.Fact) {
				continue
			}
			on, err := snap.List(references.ListOf(&h))
			if err != nil {
				return nil, err
			}
			one := listing{h, on, i < len(s.Held), h.ReleasedAt != 0 || s.Ends(&h), h.Fact.Source, h.Fact.Reference}
			switch {
			case on.Opened == nil, !one.released && (on.Withdrawn != nil || h.List == on.ID && enforced && approvals.Lapsed(&on, snap.At)):
			case editions.Of(on.Opened, l.Opened.Source, l.Opened.Reference):
				all = append(all, one)
			case on.Opened.Parent != displaypb.ID{} && on.Opened.Reference == references.Handed(l.Opened.Source, l.Opened.Reference):
				if one.source, one.reference = l.Opened.Source, l.Opened.Reference; h.Fact.Reference != on.Opened.Reference {
					one.reference = strings.TrimPrefix(h.Fact.Reference, references.Handed(one.source, ""))
				}
				all = append(all, one)
			}
		}
	}
	all = slices.DeleteFunc(all, func(x listing) bool { return lead.Reference != "" && x.reference != lead.Reference })
	slices.SortStableFunc(all, func(a, b listing) int {
		return cmp.Or(cmp.Compare(b.end(), a.end()), cmp.Compare(b.Fact.At, a.Fact.At))
	})
	return all, nil
}

// handedOver returns a row that makes the match f unnecessary, or nil. l has handed that row to another
// county, where it awaits approval, and its level is at least f's.
func (all listings) handedOver(f *displaypb.Restricted, l *rules.List) *listing {
	for _, x := range all {
		if x.on.Opened.Parent == l.ID && x.List == x.on.ID && x.on.Approved == nil && !x.released && x.Fact.Level >= f.Level {
			return &x
		}
	}
	return nil
}

func (x listing) decided() bool { return x.approved || x.released }

// undecided returns a row for whose approval the match f must wait, or nil. An earlier edition has handed
// that row to another county, and f has no decided listing to continue. The county's approval could not
// revise f afterwards, so f would keep a term of its own.
func (all listings) undecided(f *displaypb.Restricted, l *rules.List) *listing {
	if slices.ContainsFunc(all, listing.decided) {
		return nil
	}
	for _, x := range all {
		if x.on.Opened.Parent != (displaypb.ID{}) && x.on.Opened.At < l.Opened.At && x.on.Approved == nil && !event.SameReference(&x.Fact, f) && x.Fact.Level >= f.Level {
			return &x
		}
	}
	return nil
}

// Misplaced implements editions.Misplaced. It reports whether a proposed match f is outdated: it would now
// be unnecessary, have to wait, or get another reference.
func Misplaced(snap *office.Snapshot, f *displaypb.Restricted, l *rules.List, lead *displaypb.Lead) (bool, error) {
	all, err := listingsOf(snap, f, l, lead, true)
	source, reference := all.referenceFor(f, l)
	return all.handedOver(f, l) != nil || all.undecided(f, l) != nil || slices.ContainsFunc(all, listing.decided) && !event.Under(f, source, reference), err
}

// referenceFor returns the source and reference for the match f. Rows may have their own references, so f
// takes that of the listing which it continues. In order of preference, that is a row of l or handed over
// by l, an approved row, a released row, or a row of a pending edition. Without listings, f keeps its own
// reference.
func (all listings) referenceFor(f *displaypb.Restricted, l *rules.List) (source, reference string) {
	for _, fits := range []func(listing) bool{
		func(x listing) bool { return !x.released && (x.List == l.ID || x.on.Opened.Parent == l.ID) },
		func(x listing) bool { return !x.released && x.approved },
		func(x listing) bool { return x.released },
		func(listing) bool { return true },
	} {
		if i := slices.IndexFunc(all, fits); i >= 0 {
			return all[i].source, all[i].reference
		}
	}
	return f.Source, f.Reference
}
