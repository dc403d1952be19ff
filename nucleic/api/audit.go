package api

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// look records that the caller is shown people's rows. Booths and labs see only their own, at
// the pace of their work; the others have a rate. Where access is only observed the first are
// left out: a load test reads every tube back.
func (q *query) look(people []identity.Person) error {
	switch c := q.visit.Caller; {
	case c == nil || len(people) == 0:
	case c.Roles&access.RolesOf(access.Booth, access.Lab) == 0:
		return asError(q.visit.People(people))
	case enforced(q.visit):
		q.visit.Did("", people...)
	}
	return nil
}

// record writes the rows into the audit that are more than a swab or a first negative. Those
// are most, cost nothing here, and name their site or lab themselves.
func (a *API) record(r *http.Request, rows []row, outcomes []web.Outcome) {
	v := web.Visit(r)
	if v.Caller == nil {
		return
	}
	var f nucleicpb.Fact
	for i, o := range outcomes {
		id, waits := rules.Awaited(o.Code)
		raw := nucleicpb.Unwrap(rows[i].Command)
		if kind, _, _ := nucleicpb.Split(raw); o.Status != machine.Accepted && o.Status != machine.Conflicts || kind == nucleicpb.KindRegistered && !waits {
			continue
		}
		if _, err := f.Decode(raw); err != nil || !waits && o.Code != rules.ResultConflict && isRoutine(&f) {
			continue
		}
		what := describe(&f)
		if waits {
			what = "proposed " + id + ": " + what
		}
		v.Did(what, concerned(&f, a.peek(r, f.Tube()))...)
	}
}

func isRoutine(f *nucleicpb.Fact) bool {
	if f.Kind == nucleicpb.KindResulted {
		return f.Resulted.Outcome == nucleicpb.OutcomeNegative && f.Resulted.Revision == 1
	}
	return f.Kind != nucleicpb.KindAmended && f.Kind != nucleicpb.KindCorrected
}

// peek reads a tube as this replica has it, without asking the others, also if the caller has hung up.
// Where it cannot, the tube is empty, and the act is recorded without its people.
func (a *API) peek(r *http.Request, code []byte) *rules.Tube {
	if v, err := a.proposer.View(context.WithoutCancel(r.Context()), a.shardOf(code), false); err == nil {
		defer v.Close()
		if t, ok := rules.ReadTube(v, code); ok {
			return t
		}
	}
	return new(rules.Tube)
}

// describe says what a change is. Auditors read it, so it has no outcome.
func describe(f *nucleicpb.Fact) string { return fmt.Sprintf("%s of tube %s", kindOf(f), f.Tube()) }

// kindOf names a change.
func kindOf(f *nucleicpb.Fact) string {
	switch c := &f.Corrected; {
	case f.Kind == nucleicpb.KindRegistered:
		return "swab"
	case f.Kind == nucleicpb.KindResulted:
		return "result"
	case f.Kind == nucleicpb.KindAmended:
		return f.Amended.Result.Status.String() + "_result"
	case len(c.Person) == 0:
		return "voided_result"
	case c.Rebind != nil:
		return "rebound_swab"
	}
	return "voided_swab"
}

// concerned lists whom a change is about: those whom it names, or who were in the tube when it
// was tested.
func concerned(f *nucleicpb.Fact, t *rules.Tube) []identity.Person {
	if c := &f.Corrected; f.Kind == nucleicpb.KindCorrected && len(c.Person) > 0 {
		bound, _ := c.Bound()
		return peopleOf([]rules.Member{{Registered: nucleicpb.Registered{Person: c.Person}}, {Registered: bound}})
	}
	use := -1
	if res := f.Result(); res != nil && res.TestedAt != 0 {
		use = nucleicpb.UseOf(t.Uses, res)
	}
	return peopleOf(slices.DeleteFunc(slices.Clone(t.Members), func(m rules.Member) bool {
		return !m.Live || use >= 0 && nucleicpb.UseAt(t.Uses, m.SampledAt) != use
	}))
}

// peopleOf lists each person once.
func peopleOf(members []rules.Member) (people []identity.Person) {
	for i := range members {
		if p := members[i].Person; len(p) == nucleicpb.PersonSize {
			people = append(people, identity.Person(p))
		}
	}
	slices.SortFunc(people, func(a, b identity.Person) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(people)
}
