package code

import (
	"net/http"
	"slices"

	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/contract/urgency"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// The intervals at which a phone refreshes its code, in seconds: normally, and under overload. An online
// token lasts a minute. After that, a phone that is still waiting shows its saved code.
const (
	refreshAfter     = 30
	refreshStretched = 120
)

// admit passes an authorized request through admission control. It returns an error if the request is shed.
func (h *Handler) admit(r *http.Request, q *query) error {
	return q.admit(r, func() bool { return h.Urgent(q.person, q.seen.facts) })
}

// admit passes a request through admission control, and sets q.admitted and q.overloaded. A request has
// priority if its query makes it urgent, or if urgent returns true.
func (q *query) admit(r *http.Request, urgent func() bool) error {
	err := urgency.Admit(r, urgent)
	if err == nil {
		q.admitted, q.overloaded = r, web.Overloaded(r)
	}
	return err
}

// shedIfDataMissing sheds an evaluated request if overload kept the middle stores from answering, and only for that
// reason the code is not green or is older than the phone's. The phone then shows its saved code. Showing
// yellow instead would send a crowd to be tested.
func shedIfDataMissing(c *Evaluation, q *query) error {
	v := &c.Verdict
	useful := v.Level == colour.Green && !v.Blind && !c.Input.Behind
	if q.admitted == nil || useful || !c.Unheard() || slices.ContainsFunc(v.Reasons, restricts) {
		return nil
	}
	return web.ShedLate(q.admitted)
}

// restricts reports whether a reason raises the level because of something known about the person, and not
// because data or a test is missing.
func restricts(r colour.Reason) bool {
	switch r.Code {
	case colour.DataMissing, colour.DataTooOld, colour.TestsCut, colour.NegativeExpired, colour.NeverTested, colour.NoResult:
		return false
	}
	return r.Level > colour.Green
}

// Urgent reports whether a phone's saved code may show a lower risk than the person has now. facts is the
// number of facts about the person that the saved code reflects. Urgent asks no other process.
func (h *Handler) Urgent(p identity.Person, facts int) bool {
	last, cached := h.cache.tokens.Get(p)
	lastWasNotGreen := cached && !last.green
	if lastWasNotGreen || h.Source.RecentlyPositive(pb.PersonID(p)) {
		return true
	}
	var lists core.ListReader
	lists.Reset(h.Lists, false)
	s := rules.State{Lists: &lists}
	if s.Peek(h.Proposer, h.ShardOf(p), displaypb.Person(p)) != nil {
		return false
	}
	now := h.Now()
	restricted := func(s rules.State) bool {
		return lists.MayRestrict(&s, now) || hasMeasure(&s, now) ||
			slices.ContainsFunc(s.Held, func(held rules.Held) bool { return core.InForce(&held, now) })
	}
	if s.Facts > facts || restricted(s) {
		return true
	}
	if len(s.Joins) == 0 {
		return false
	}
	joined := h.Joined(p, &s, core.Basis{})
	return slices.ContainsFunc(joined.States, restricted) ||
		slices.ContainsFunc(joined.Persons, func(other identity.Person) bool { return h.Source.RecentlyPositive(pb.PersonID(other)) })
}

// hasMeasure reports whether s has a measure for another disease whose term has not ended.
func hasMeasure(s *rules.State, now int64) bool {
	return slices.ContainsFunc(s.Extra, func(e stored.Entry) bool {
		if e.Tag != stored.TagImposed {
			return false
		}
		f, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value)
		return ok && now < f.Until
	})
}

// refresh returns the seconds until the phone should ask again. Overload stretches the interval only for
// green codes, because other people are waiting to be released.
func (c *Evaluation) refresh(overloaded bool) int64 {
	switch {
	case !overloaded:
		return c.pace
	case c.Verdict.Level == colour.Green:
		return refreshStretched
	}
	return refreshAfter
}
