package lists

import (
	"cmp"
	"slices"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/restriction/listrow"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
)

// Found is the restriction of somebody who was found by a lead and goes on no list; the row is held if that
// says nothing new. It commits what has to stand before: name and telephone, and that the restriction ends
// if the lead's list is undone.
func (h *Handler) Found(req *office.Request, in *listrow.Input, l *rules.List, sent int64) (out office.Row, err error) {
	f, person, _, bad := restrictions.Parse(req.Snapshot, &in.Input)
	if bad != nil {
		return out, bad
	}
	if bad = req.CheckSynthetic(person, in.Document, in.Division); bad != nil {
		return out, bad
	}
	var first []office.Row
	err = h.roster.Each(req.Context, slices.Values([]identity.Person{person}), func(rec *roster.Record) bool {
		table, given := editions.TableOf(req.Snapshot, rec, req.Visit.Enforced()), *f
		table.Waits = func(id displaypb.ID) bool {
			other, err := req.List(id)
			return err == nil && waits(&other) && !Lapsed(req, &other)
		}
		read := table.Found(given, l, sent)
		f = read.Fact
		switch was := read.Continued; {
		case read.Closed:
			out = office.Refused(rest.Explain(rest.CodeReferenceClosed))
		case h.RuleSets.EndBy(f, req.At) <= req.At || roster.Freed(f, rec.Tests, req.At):
			out = office.Held()
			out.Doubt = rest.CodeAlreadyEnded
		case was != nil && references.ListOf(was) == l.ID && references.Covers(&was.Fact, &rules.Held{Fact: *f}):
			out = office.Held()
		default:
			out = h.RowOf(f)
			out.Softens, out.Document = restrictions.Softens(req.Snapshot, f), req.DocumentFact(person, in.Document)
			first = append(h.contactRow(in, rec.Reader, f.Person, in.Source), h.RowOf(&displaypb.LeadMatched{Person: f.Person, List: l.ID, Restriction: rowset.Unsigned(*f), Division: in.Division, At: f.At}))
			if alone := table.FoundAlone(rec, given, l, sent, f); alone != nil {
				first = append(first, h.RowOf(alone))
			}
		}
		return true
	})
	switch err := cmp.Or(err, req.Err()); {
	case err != nil:
		return out, err
	case out.Problem != nil && !out.IsHeld():
		return out, out.Problem
	}
	return out, h.commit(req.Context, first)
}
