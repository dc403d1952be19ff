package tasks

import (
	"cmp"
	"context"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/swabbed"
	"qianma/display/rules"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// givenWithSwab returns what a person gave with their swab in a tube. Their other recent swabs supply the
// wanted fields that this swab lacks. After an error it returns what it has found.
func (h *Handler) givenWithSwab(ctx context.Context, p identity.Person, tube string, wanted particulars.Fields) (particulars.Particulars, error) {
	swabs, err := h.Swabbed.Read(ctx, []particulars.Query{{Person: p, Barcode: tube}})
	given := swabbed.Merge(swabs)
	if given.Fields()&wanted == wanted {
		return given, err
	}
	recent, recentErr := h.Swabbed.Recent(ctx, []identity.Person{p})
	return given.Or(swabbed.Merge(recent)), cmp.Or(err, recentErr)
}

// storedDocument returns the document that display has of a person, or the zero value.
func storedDocument(snap *office.Snapshot, p identity.Person) (identity.Document, error) {
	v, err := snap.ViewOf(p)
	if err != nil {
		return identity.Document{}, err
	}
	kind, keyID, sealed, _ := rules.DocumentOf(v, displaypb.Person(p))
	details, err := snap.Office.Unseal(displaypb.Person(p), keyID, sealed)
	if details.Number == "" {
		return identity.Document{}, err
	}
	stored := identity.Document{Kind: identity.Kind(kind), Number: details.Number}
	if normalized, _, err := stored.Normalize(); err == nil { // a stored passport lacks its country
		return normalized, nil
	}
	return stored, nil
}

// SwabbedDocuments returns the documents that people showed for their swabs. After an error it returns those
// that it has found. It needs no middle store for anybody in a positive COVID-19 tube.
func (h *Handler) SwabbedDocuments(ctx context.Context, people []identity.Person) (map[identity.Person]identity.Document, error) {
	documents := map[identity.Person]identity.Document{}
	collect := func(swabs []swabbed.Swab, err error) error {
		for _, swab := range swabs {
			documents[swab.Person] = cmp.Or(documents[swab.Person], swab.Given.Document)
		}
		return err
	}
	var queries []particulars.Query
	for _, p := range people {
		tubes, _ := h.store.Concerned([]uint32{pb.PersonSubject(pb.PersonID(p))}) // if the store fails, a middle store names the tubes
		for _, tube := range tubes {
			queries = append(queries, particulars.Query{Person: p, Barcode: tube})
		}
	}
	tubesErr := collect(h.Swabbed.Read(ctx, queries))
	isFound := func(p identity.Person) bool { return documents[p].Number != "" }
	missing := slices.DeleteFunc(slices.Clone(people), isFound)
	recentErr := collect(h.Swabbed.Recent(ctx, missing))
	if missing = slices.DeleteFunc(missing, isFound); len(missing) == 0 {
		return documents, nil
	}
	return documents, cmp.Or(tubesErr, recentErr)
}
