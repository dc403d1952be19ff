package api

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// auditRead audits that the caller is shown people's rows. Booths and labs see only their own rows, at the pace of
// their work; other roles are rate-limited. If access is only observed, booths and labs are not audited, because a
// load test reads every tube back.
func (q *query) auditRead(people []identity.Person) error {
	switch c := q.visit.Caller; {
	case c == nil || len(people) == 0:
	case c.Roles&access.RolesOf(access.Booth, access.Lab) == 0:
		return asError(q.visit.People(people))
	case enforced(q.visit):
		q.visit.Did("", people...)
	}
	return nil
}

// auditWrites writes rows to the audit log, except plain swabs and first negatives. Those are the majority, cost
// nothing here, and already name their site or lab.
func (a *API) auditWrites(r *http.Request, rows []row, outcomes []web.Outcome, remark string) {
	v := web.Visit(r)
	if v.Caller == nil {
		return
	}
	var f nucleicpb.Fact
	var acts []int
	var codes [][]byte
	for i, o := range outcomes {
		_, waits := rules.Awaited(o.Code)
		if o.Code == findings.Counted { // its tube is not stored
			continue
		}
		raw := nucleicpb.Unwrap(rows[i].Command)
		kind, _, _ := nucleicpb.Split(raw)
		stored := o.Status == machine.Accepted || o.Status == machine.Conflicts
		isPlainSwab := kind == nucleicpb.KindRegistered && !waits
		if !stored || isPlainSwab {
			continue
		}
		needsAttention := waits || o.Code == rules.ResultConflict || o.Code == findings.Conflict
		if _, err := f.Decode(raw); err != nil || !needsAttention && isRoutine(&f) {
			continue
		}
		acts, codes = append(acts, i), append(codes, bytes.Clone(f.Tube()))
	}
	if acts == nil {
		return
	}
	for n, tube := range a.peek(r, codes...) {
		_, _ = f.Decode(nucleicpb.Unwrap(rows[acts[n]].Command)) // as above
		what := describe(&f) + remark
		if id, waits := rules.Awaited(outcomes[acts[n]].Code); waits {
			what = "proposed " + id + ": " + what
		}
		people := affectedPeople(&f, cmp.Or(tube, new(rules.Tube)))
		if tube == nil && len(people) == 0 {
			what += " (people unknown)"
		}
		v.Did(what, people...)
	}
}

// auditUnknown is auditWrites for a failed request whose rows may have been committed. A retry may never come, or may see
// them as duplicates.
func (a *API) auditUnknown(r *http.Request, rows []row, err error) {
	if problem.Is(err, problem.Unknown) {
		sent := slices.DeleteFunc(slices.Clone(rows), func(one row) bool { return one.Problem != nil })
		a.auditWrites(r, sent, slices.Repeat([]web.Outcome{{Status: machine.Accepted}}, len(sent)), " (outcome unknown)")
	}
}

func isRoutine(f *nucleicpb.Fact) bool {
	if f.Kind == nucleicpb.KindResulted {
		return f.Resulted.Outcome == nucleicpb.OutcomeNegative && f.Resulted.Revision == 1
	}
	if res := &f.Found.Result; f.Kind == nucleicpb.KindFound {
		return res.Outcome == nucleicpb.OutcomeNegative && res.Status == nucleicpb.StatusFinal
	}
	return f.Kind != nucleicpb.KindAmended && f.Kind != nucleicpb.KindCorrected
}

// A shard is tried peekTries times, for peekWait each: after a replica stops, the next view comes from another replica.
const (
	peekTries = 2
	peekWait  = time.Second
)

// peek reads tubes from any replica, even if the caller has disconnected. It returns an empty Tube for a code that
// is not stored, and nil if the read failed.
func (a *API) peek(r *http.Request, codes ...[]byte) []*rules.Tube {
	tubes, byShard := make([]*rules.Tube, len(codes)), map[int][]int{}
	for i, code := range codes {
		shard := a.shardOf(code)
		byShard[shard] = append(byShard[shard], i)
	}
	var wg sync.WaitGroup
	for shard, part := range byShard {
		wg.Go(func() {
			read := a.peekShard(r, shard, func(v machine.Reader) {
				for _, i := range part {
					t, _ := rules.ReadTube(v, codes[i])
					tubes[i] = cmp.Or(t, new(rules.Tube))
					tubes[i].Members = append(tubes[i].Members, otherMembers(v, codes[i])...)
				}
			})
			for i := 0; !read && i < len(part); i++ {
				tubes[part[i]] = nil
			}
		})
	}
	wg.Wait()
	return tubes
}

// peekShard runs read, possibly several times, and reports whether the last run got all the data it requested.
func (a *API) peekShard(r *http.Request, shard int, read func(machine.Reader)) bool {
	for range peekTries {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), peekWait)
		v, err := a.proposer.View(ctx, shard, false)
		if err == nil {
			machine.Prefetch(v, read)
			read(v)
			err = v.Close()
		}
		if cancel(); err == nil {
			return true
		}
	}
	return false
}

// describe describes a change for the audit log. Auditors read it, so it omits the test's outcome.
func describe(f *nucleicpb.Fact) string { return fmt.Sprintf("%s of tube %s", kindOf(f), f.Tube()) }

// kindOf returns the name of a change's kind.
func kindOf(f *nucleicpb.Fact) string {
	switch c := &f.Corrected; {
	case f.Kind == nucleicpb.KindRegistered:
		return "swab"
	case f.Kind == nucleicpb.KindResulted:
		return "result"
	case f.Kind == nucleicpb.KindFound: // the disease is not revealed
		return f.Found.Result.Status.String() + "_finding"
	case f.Kind == nucleicpb.KindAmended:
		return f.Amended.Result.Status.String() + "_result"
	case len(c.Person) == 0:
		return "voided_result"
	case c.Rebind != nil:
		return "rebound_swab"
	}
	return "voided_swab"
}

// affectedPeople lists the people whom a change affects: the people it names, or else the tube's members when it was
// tested.
func affectedPeople(f *nucleicpb.Fact, t *rules.Tube) []identity.Person {
	if c := &f.Corrected; f.Kind == nucleicpb.KindCorrected && len(c.Person) > 0 {
		bound, _ := c.Bound()
		return peopleOf([]rules.Member{{Registered: nucleicpb.Registered{Person: c.Person}}, {Registered: bound}})
	}
	if f.Kind == nucleicpb.KindFound {
		return testedIn(t.Members, f.At())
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
