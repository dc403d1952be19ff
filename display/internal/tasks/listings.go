package tasks

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/editions"
	"qianma/display/internal/lists"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/rules"
)

// listing is a row or a match by which the table of a lead has its person already.
type listing struct {
	rules.Held
	on       rules.List
	approved bool
	released bool

	source, reference string // as it was sent, before any handing over
}

func (x *listing) end() int64 {
	own := references.OwnEnd(&x.Held)
	return min(own, cmp.Or(x.ReplacedAt, own))
}

// listings has first what restricts longest.
type listings []listing

// listingsOf finds a person on the editions of a list, and on what those have handed over. Of a list that has
// come to nothing only released rows count.
func listingsOf(req *office.Request, person identity.Person, l *rules.List) (all listings, err error) {
	for _, s := range req.StatesOf(person) {
		for i, h := range slices.Concat(s.Held, s.Waiting) {
			if references.ListOf(&h) == (displaypb.ID{}) {
				continue
			}
			on, err := req.List(references.ListOf(&h))
			if err != nil {
				return nil, err
			}
			one := listing{h, on, i < len(s.Held), h.ReleasedAt != 0 || s.Ends(&h), h.Fact.Source, h.Fact.Reference}
			switch {
			case on.Opened == nil, !one.released && (on.Withdrawn != nil || h.List == on.ID && lists.Lapsed(req, &on)):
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
	slices.SortStableFunc(all, func(a, b listing) int {
		return cmp.Or(cmp.Compare(b.end(), a.end()), cmp.Compare(b.Fact.At, a.Fact.At))
	})
	return all, nil
}

// handedOver is the row of a list that waits in another county, and to which the match f adds nothing; nil: there is none.
func (all listings) handedOver(f *displaypb.Restricted, l *rules.List) *listing {
	for _, x := range all {
		if x.on.Opened.Parent == l.ID && x.List == x.on.ID && x.on.Approved == nil && !x.released && x.Fact.Level >= f.Level {
			return &x
		}
	}
	return nil
}

// referenceFor is what the match f goes under: that of the row which it would continue, since rows may have their own.
// What another edition only proposes comes last.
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
