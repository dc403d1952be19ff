package lists

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// page is some rows of a list, or of people who are missing from it.
type page struct {
	rows []rules.Row
	next string // cursor for ?after=; empty on the last page
}

// showListRows is GET /v1/lists/{list}/rows. With ?missing=true it lists the people of earlier editions
// whom the list omits. With ?milder=true it lists only the people whose restrictions the approval would
// relax.
func (h *Handler) showListRows(w http.ResponseWriter, r *http.Request) error {
	snap, q, v := h.Open(r.Context()), r.URL.Query(), web.Visit(r)
	defer snap.Close()
	l, err := h.ownListInPath(snap, r)
	if err != nil {
		return err
	}
	limit, err := rest.Limit(q, rest.PageRows)
	if err != nil {
		return err
	}
	var rowPage page
	onlyMissing := q.Get("missing") == "true"
	if !onlyMissing && q.Get("after") == "" {
		if err := (listApprovals{h}).noteRowsShown(r.Context(), v, &l); err != nil {
			return err
		}
	}
	if onlyMissing {
		rowPage, err = h.missingPage(r.Context(), &l, q.Get("after"), limit)
	} else {
		rowPage, err = h.rowsPage(r.Context(), &l, q.Get("after"), limit, q.Get("milder") == "true")
	}
	if err != nil {
		return err
	}
	people := make([]identity.Person, len(rowPage.rows))
	for i := range people {
		people[i] = identity.Person(rowPage.rows[i].Person)
	}
	if bad := v.People(people); bad != nil {
		return bad
	}
	out := struct {
		Rows []RowAnswer `json:"rows"`
		Next string      `json:"next,omitempty"`
	}{[]RowAnswer{}, rowPage.next}
	tx, response := h.Begin(r.Context()), disclosure.To(v)
	reviser, revisions := editions.NewReviser(h.Office, tx, snap.At), preview.Revisions{}
	err = h.roster.Each(r.Context(), slices.Values(people), func(rec *roster.Record) bool {
		answer, ok := RowAnswer{State: "missing"}, true
		if !onlyMissing {
			answer, ok = h.rowAnswerOf(reviser, revisions, rec, &l, &rowPage.rows[0], snap.At)
		}
		rowPage.rows = rowPage.rows[1:] // Each visits the people in the order of the rows
		if ok {
			answer.Kind, answer.Person = "restriction", rec.Person.String()
			if v.Caller != nil {
				h.addContact(&answer, response, rec, l.Opened.Source)
			}
			out.Rows = append(out.Rows, answer)
		}
		return true
	})
	if err := cmp.Or(err, tx.Close()); err != nil {
		return err
	}
	if slices.ContainsFunc(out.Rows, func(row RowAnswer) bool { return row.ContactUnreadable }) {
		h.Logger.Error("contact details on a list cannot be decrypted; check that this process has the province's secrets", "list", l.ID.String())
	}
	if err := addEffects(r.Context(), h.preview, l.ID, out.Rows, revisions); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (h *Handler) rowsPage(ctx context.Context, l *rules.List, after string, limit int, onlyMilder bool) (out page, err error) {
	var c *census
	if onlyMilder {
		if c, err = h.recentCensus(ctx, l); err != nil || !isPending(l) {
			return out, err
		}
	}
	err = h.EachRow(ctx, l.ID, after, func(row rules.Row, shard int) bool {
		if onlyMilder && c.effects[identity.Person(row.Person)] != milder {
			return true
		}
		out.rows = append(out.rows, row)
		if len(out.rows) == limit {
			out.next = core.RowPlace(row, shard)
		}
		return out.next == ""
	})
	return out, err
}

func (h *Handler) missingPage(ctx context.Context, l *rules.List, after string, limit int) (out page, err error) {
	c, err := h.recentCensus(ctx, l)
	if err != nil {
		return out, err
	}
	from, _ := identity.ParsePerson(after) // an empty or invalid cursor starts at the beginning
	for _, p := range h.roster.SortedAfter(c.missing, from) {
		if len(out.rows) == limit {
			out.next = identity.Person(out.rows[limit-1].Person).String()
			break
		}
		out.rows = append(out.rows, rules.Row{Person: displaypb.Person(p)})
	}
	return out, nil
}

// rowAnswerOf returns a row with its state. ok is false if the row must be hidden, because it was removed
// or is a late duplicate. For a pending list, it also stores the person's revisions in the map.
func (h *Handler) rowAnswerOf(reviser *editions.Reviser, revisions preview.Revisions, rec *roster.Record, l *rules.List, r *rules.Row, now int64) (out RowAnswer, ok bool) {
	out = RowAnswer{Division: r.Division, State: "known"}
	var revision editions.Revision
	if isPending(l) {
		revision = reviser.Revise(rec, l.ID)
		revisions[r.Person] = revision.Facts
	}
	all := references.RowsOn(&rec.State, l.ID)
	isThisRow := func(row *rules.Held) bool { return row.Row == r.ID && !row.Beside }
	i := slices.IndexFunc(all, isThisRow) // rows in force come first, and so take precedence
	if i < 0 {
		return out, !r.Says
	}
	row := all[i]
	rows, late := ownRows(h.Core, rec.Reader, &rec.State, l)
	out.Row, out.Restriction = h.preview.Brief(&row.Fact), row.ID.String()
	for _, kept := range all {
		if kept.Row == r.ID && kept.Beside && wouldRestrict(rec, kept, now) {
			out.Stays = append(out.Stays, h.preview.Brief(&kept.Fact))
		}
	}
	changesLater, _ := revision.OnLater(rec, now)
	switch e, _ := effectOf(rec, l, rows, false, now); {
	case l.Withdrawn != nil:
		out.State = core.ListWithdrawn
	case row.KeptOut:
		out.State = "released"
	case row.Fact.Approver != "":
		out.State = restrictions.AnswerWithTests(row, rec.Tested, now).State
	case !slices.ContainsFunc(rows, isThisRow):
		out.State = "late"
		return out, late // if late is false, an identical row was approved
	case e != unchanged || changesLater:
		out.State = core.ListWaiting
	}
	return out, true
}

// addContact fills in who a row's person is. Anybody can be put on a list, so only the name and telephone that
// the list's office has sent itself, with a list or for a resident, are shown in full.
// The document number is always masked.
func (h *Handler) addContact(out *RowAnswer, response *disclosure.Response, rec *roster.Record, source string) {
	person := displaypb.Person(rec.Person)
	known, err := h.Contact(rec.Reader, person, source)
	out.ContactUnreadable = err != nil // one such row must not hide the others from the approver
	sent, _ := h.SentBy(rec.Reader, person, source)
	sent = response.Disclose(disclosure.Sender{Office: source}, rec.Person, sent)
	if registrar := (disclosure.Registrar{Sender: disclosure.Sender{Office: source}}); response.Permits(registrar) && (sent.Name == "" || sent.Phone == "") {
		entered := response.Disclose(registrar, rec.Person, residence.EnteredBy(h.Core, rec.Reader, person, source))
		sent.Name, sent.Phone = cmp.Or(sent.Name, entered.Name), cmp.Or(sent.Phone, entered.Phone)
	}
	out.Name, out.Phone, out.Number = cmp.Or(sent.Name, known.Masked()), sent.Phone, identity.MaskNumber(known.Number)
}
