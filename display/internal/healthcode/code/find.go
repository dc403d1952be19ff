package code

import (
	"context"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// seenWait bounds the wait for facts that the client has already seen at another display.
const seenWait = 200 * time.Millisecond

// find loads all inputs of a code into c.
func (h *Handler) find(ctx context.Context, c *Evaluation, q *query, now int64) {
	h.Await(ctx, h.ShardOf(q.person))
	c.Rules, c.basis = h.RuleSets.Current(now)
	h.findState(ctx, c, q)
	depth := source.Recent
	if q.olderTests || needsOlderTests(&c.state, now) {
		depth = source.Full
	}
	c.source = h.Source.Find(ctx, pb.PersonID(q.person), depth, q.seen.marks)
	h.findLinkedAndContributed(ctx, c, q.person, q.seen.marks, now)
	c.session = q.session
	c.applied = c.Resident().HasApplied
	c.Known(h, q.person)
}

// Known reports whether the province has any record of p, including an application. Call it before Judge:
// it sets c.applied, and makes the evaluation's Basis unknown if the read fails.
func (c *Evaluation) Known(h *Handler, p identity.Person) bool {
	if c.known() {
		return true
	}
	// An application is not in the person's record, and costs a scan.
	err := h.ReadLocal(h.ShardOf(p), func(r machine.Reader) { c.applied = HasApplied(r, displaypb.Person(p)) })
	if err != nil {
		c.basis = core.Basis{}
	}
	return c.known()
}

// findState loads the person's state from the replica.
func (h *Handler) findState(ctx context.Context, c *Evaluation, q *query) {
	c.lists.Reset(h.Lists, false)
	c.state.Lists, c.state.Editions = &c.lists, h.RuleSets
	basis, err := h.readState(ctx, &c.state, q)
	c.basis, c.Unread = c.basis.And(basis), err
	decided, waiting := h.Lists.CountOf(&c.state)
	lacksDecision := waiting > 0 && decided < q.seen.lists // otherwise the missing lists have been deleted
	c.behind, c.listsSeen = c.state.Facts < q.seen.facts || lacksDecision, decided
	if c.behind {
		c.listsSeen = max(decided, q.seen.lists)
	}
}

// findLinkedAndContributed is the last stage of find, once c has the person's own state and tests. It adds linked
// documents, older tests and the contributors' inputs.
func (h *Handler) findLinkedAndContributed(ctx context.Context, c *Evaluation, p identity.Person, seen pb.Marks, now int64) {
	c.Who, c.Person = p, c.source.Person
	// c is reused, so clear what the previous person has left.
	c.others = c.others[:0]
	c.documents, c.joined, c.otherMarks = nil, nil, nil
	c.Input.Cut, c.applied = false, false
	c.session, c.isHomeRead = signedin.Ref{}, false
	if len(c.state.Joins) > 0 {
		c.documents = h.findJoined(ctx, c, p, seen)
	}
	if c.lists.MayRestrict(&c.state, now) || slices.ContainsFunc(c.others, func(s rules.State) bool { return c.lists.MayRestrict(&s, now) }) {
		c.basis = core.Basis{}
	}
	h.findOlder(ctx, c, p, c.documents, now)
	h.findContributed(c, now)
}

// readState reads a person's state from the local replica into s. If the client has seen more facts than
// that, it tries a linearizable read, which may lower q.seen.facts (see core.ReadSeen).
func (h *Handler) readState(ctx context.Context, s *rules.State, q *query) (core.Basis, error) {
	shard := h.ShardOf(q.person)
	b := h.BasisOf(shard)
	err := s.Peek(h.Proposer, shard, displaypb.Person(q.person))
	if err == nil && s.Facts < q.seen.facts {
		bounded, cancel := context.WithTimeout(ctx, seenWait)
		defer cancel()
		if !h.ReadSeen(bounded, s, q.person, &q.seen.facts) { // fall back to the local state
			err = s.Peek(h.Proposer, shard, displaypb.Person(q.person))
		}
	}
	if err != nil {
		return core.Basis{}, err
	}
	return b, nil
}
