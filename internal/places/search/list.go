package search

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
	"qianma/internal/places/visits"
)

const (
	spacetime    = "spacetime"
	closeContact = "close_contact"
)

type listInput struct {
	Without []string `json:"without"` // stays whose people are left out
	Close   []string `json:"close"`   // stays at venues whose people are close contacts
}

// listing is the bodies for display's POST /v1/lists and, with that list's id, /v1/lists/rows/batch.
type listing struct {
	List map[string]string `json:"list"`
	Rows []listRow         `json:"rows"`
	// Partial is set if the search was partial, so that people may be missing.
	Partial bool `json:"partial,omitzero"`
}

type listRow struct {
	Person      string    `json:"person"`
	Reason      string    `json:"reason"`
	LastContact time.Time `json:"last_contact"`
	Proof       string    `json:"proof"`
}

var (
	errNotRun   = problem.New("search_unapproved", "the search has not run", "have a second person approve it")
	errNoStay   = core.Invalid("the search has no such stay", "name stays as the search shows them")
	errBoth     = core.Invalid("a stay is both left out and close", "name it as one of the two")
	errPosition = problem.New("position_is_no_contact", "nearness by position gives spacetime, and no higher risk", "name only stays at venues as close")
)

func (in *listInput) check(found []*factpb.Found) error {
	kinds := map[string]string{}
	for _, f := range found {
		kinds[f.Stay] = f.Type
	}
	switch named := slices.Concat(in.Without, in.Close); {
	case len(named) > 2*len(kinds) || slices.ContainsFunc(named, func(stay string) bool { return kinds[stay] == "" }):
		return errNoStay
	case slices.ContainsFunc(in.Close, func(stay string) bool { return slices.Contains(in.Without, stay) }):
		return errBoth
	case slices.ContainsFunc(in.Close, func(stay string) bool { return kinds[stay] == visits.Position }):
		return errPosition
	}
	return nil
}

// rows returns each person's highest-risk reason. A close contact also gets a separate row for proximity on a later day,
// which must not extend the close contact. A list is kept for a long time, so it has only the date of the last contact.
func (in *listInput) rows(found []*factpb.Found) (rows []listRow) {
	last := map[string]map[factpb.Person]daykeys.Day{closeContact: {}, spacetime: {}}
	for _, f := range found {
		days := last[spacetime]
		if slices.Contains(in.Close, f.Stay) {
			days = last[closeContact]
		}
		if !slices.Contains(in.Without, f.Stay) {
			days[f.Person] = max(days[f.Person], daykeys.DayOf(f.At))
		}
	}
	for reason, days := range last {
		for p, day := range days {
			if reason == closeContact || day > last[closeContact][p] {
				rows = append(rows, listRow{Person: identity.Person(p).String(), Reason: reason, LastContact: core.Time((day + 1).Start() - 1000)})
			}
		}
	}
	slices.SortFunc(rows, func(a, b listRow) int {
		return cmp.Or(cmp.Compare(a.Person, b.Person), cmp.Compare(a.Reason, b.Reason))
	})
	return rows
}

// list is POST /v1/searches/{search}/list. Display accepts a row on such a list only with its proof.
func (h *Handler) list(r *http.Request, in *listInput) (*listing, error) {
	s, err := h.searchInPath(r)
	if err != nil || s.ran == nil {
		return nil, cmp.Or[error](err, errNotRun)
	}
	c, err := h.caseOf(r.Context(), s.Person)
	if err != nil || !c.Stands(s.SampledAt) {
		return nil, cmp.Or[error](err, errOutdated)
	}
	found, err := h.validMeetings(r.Context(), s, c)
	if err = cmp.Or(err, in.check(found)); err != nil {
		return nil, err
	}
	rows, reference, edition := in.rows(found), placespb.ReferencePrefix+strings.TrimPrefix(s.Search, "s_"), sha256.New()
	for i, row := range rows {
		rows[i].Proof = h.Hash(placespb.ProofKind, placespb.Claim(s.Office, reference, row.Person, row.Reason, row.LastContact.UnixMilli()))
		edition.Write([]byte(rows[i].Proof))
	}
	web.Visit(r).Did("took the people of a search", s.Person)
	return &listing{map[string]string{
		"source": s.Office, "reference": reference, "reason": spacetime, "title": "接触排查 " + s.Search, "upload": hex.EncodeToString(edition.Sum(nil)),
	}, rows, !s.ran.Whole}, nil
}

// Basis returns the positive and the dropped meetings of the search that a list's reference names.
func (h *Handler) Basis(ctx context.Context, reference string) (b placespb.Grounds, err error) {
	err = h.Read(ctx, func(held store.Held) error {
		if s := stateOf(held, "s_"+strings.TrimPrefix(reference, placespb.ReferencePrefix)); !s.hidden(held) {
			b.Basis, b.Left = placespb.Basis{Person: s.Person, SampledAt: s.SampledAt}, leftOf(s.meetings(held))
		}
		return nil
	})
	return b, err
}

// leftOf computes placespb.Grounds.Left.
func leftOf(standing, dropped []*factpb.Found) map[string][]string {
	left := map[string][]string{}
	for _, f := range dropped {
		left[identity.Person(f.Person).String()] = nil
	}
	for _, f := range standing {
		p, day := identity.Person(f.Person).String(), daykeys.DayOf(f.At).String()
		if _, named := left[p]; !named {
			continue
		}
		left[p] = append(left[p], placespb.Contact(spacetime, day))
		if f.Type != visits.Position {
			left[p] = append(left[p], placespb.Contact(closeContact, day))
		}
	}
	return left
}
