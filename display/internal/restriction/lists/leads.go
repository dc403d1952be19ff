package lists

import (
	"cmp"
	"slices"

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
	"qianma/internal/domain/identity"
)

// Found returns the restriction for a person who was identified from a lead of list l, as a fact by
// itself and not as a row of the list. sentAt is when the lead was sent. If the restriction adds nothing,
// the result is office.Held().
//
// The caller submits the result. Found itself commits the facts that must precede it: the name and
// telephone number, and the LeadMatched that ends the restriction if l is undone.
func (h *Handler) Found(req *office.Request, in *listrow.Input, l *rules.List, sentAt int64) (out office.Row, err error) {
	f, person, _, bad := restrictions.Parse(req.Snapshot, &in.Input)
	if bad != nil {
		return out, bad
	}
	if bad = req.CheckSynthetic(person, in.Document, in.Division); bad != nil {
		return out, bad
	}
	var prerequisites []office.Row
	err = h.roster.Each(req.Context, slices.Values([]identity.Person{person}), func(rec *roster.Record) bool {
		table, prescribed := editions.TableOf(req.Snapshot, rec, req.Visit.Enforced()), *f
		table.Waits = func(id displaypb.ID) bool {
			other, err := req.List(id)
			return err == nil && isPending(&other) && !Lapsed(req, &other)
		}
		reading := table.Found(prescribed, l, sentAt)
		f = reading.Fact
		switch continued := reading.Continued; {
		case reading.Closed:
			out = office.Refused(rest.Explain(rest.CodeReferenceClosed))
		case h.RuleSets.EndBy(f, req.At) <= req.At || roster.Freed(f, rec.Tests, req.At):
			out = office.Held()
			out.Doubt = rest.CodeAlreadyEnded
		case continued != nil && references.ListOf(continued) == l.ID && references.Covers(&continued.Fact, &rules.Held{Fact: *f}):
			out = office.Held()
		default:
			out = h.RowOf(f)
			out.Softens, out.Document = restrictions.Softens(req.Snapshot, f), req.DocumentFact(person, in.Document)
			prerequisites = append(h.contactRow(in, rec.Reader, f.Person, in.Source), h.RowOf(&displaypb.LeadMatched{Person: f.Person, List: l.ID, Restriction: rowset.Unsigned(*f), Division: in.Division, At: f.At}))
			if alone := table.FoundAlone(rec, prescribed, l, sentAt, f); alone != nil {
				prerequisites = append(prerequisites, h.RowOf(alone))
			}
		}
		return true
	})
	switch err := cmp.Or(err, req.Err()); {
	case err != nil:
		return out, err
	case out.Problem != nil && !out.IsDuplicate():
		return out, out.Problem
	}
	return out, h.commit(req.Context, prerequisites)
}
