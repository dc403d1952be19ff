package code

import (
	"net/http"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

// When a phone is to ask again, in seconds. An online token lasts a minute; after that a
// phone that was told to wait shows its saved code.
const (
	refreshAfter     = 30
	refreshStretched = 120
)

// admit takes a place for the code of an authorized caller.
func (h *Handler) admit(r *http.Request, q *query) error {
	return q.admit(r, func() bool { return h.Urgent(q.person, q.seen.facts) })
}

// admit takes a place for a code, and notes whether the process is overloaded. A phone that
// sends no seen has no saved code.
func (q *query) admit(r *http.Request, urgent func() bool) error {
	err := web.Admit(r, func() bool { return q.seenRaw == "" || urgent() })
	if err == nil {
		q.admitted, q.overloaded = r, web.Overloaded(r)
	}
	return err
}

// shedBlind refuses a judged code that only the silence of the middle stores keeps from green, or
// makes older than the phone's own, where overload is why they were not heard. A crowd that is
// shown yellow goes to be tested.
func shedBlind(c *Evaluation, q *query) error {
	v := &c.Verdict
	useful := v.Level == colour.Green && !v.Blind && !c.Input.Behind
	if q.admitted == nil || useful || !c.Unheard() || slices.ContainsFunc(v.Reasons, restricts) {
		return nil
	}
	return web.ShedLate(q.admitted)
}

// restricts reports whether a reason is something that is known against a person, and no lack of data.
func restricts(r colour.Reason) bool {
	switch r.Code {
	case colour.DataMissing, colour.DataTooOld, colour.TestsCut, colour.NegativeExpired, colour.NeverTested, colour.NoResult:
		return false
	}
	return r.Level > colour.Green
}

// Urgent reports whether a phone's saved code, which rests on so many facts about the person,
// may be greener than the person is.
func (h *Handler) Urgent(p identity.Person, facts int) bool {
	if last, ok := h.cache.tokens.Get(p); ok && !last.green || h.Source.HasFinding(pb.PersonID(p)) {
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
	if urgent := s.Facts > facts || restricted(s); urgent || len(s.Joins) == 0 {
		return urgent
	}
	joined := h.Joined(p, &s, core.Basis{})
	return slices.ContainsFunc(joined.States, restricted) ||
		slices.ContainsFunc(joined.Persons, func(other identity.Person) bool { return h.Source.HasFinding(pb.PersonID(other)) })
}

// hasMeasure reports whether one of another disease is within its term.
func hasMeasure(s *rules.State, now int64) bool {
	return slices.ContainsFunc(s.Extra, func(e stored.Entry) bool {
		if e.Tag != stored.TagImposed {
			return false
		}
		f, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value)
		return ok && now < f.Until
	})
}

// refresh is when to ask again. Only a green code is stretched: the others wait to be freed.
func (c *Evaluation) refresh(overloaded bool) int64 {
	switch {
	case !overloaded:
		return c.pace
	case c.Verdict.Level == colour.Green:
		return refreshStretched
	}
	return refreshAfter
}
