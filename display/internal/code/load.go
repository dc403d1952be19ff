package code

import (
	"net/http"
	"slices"

	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/rules"
)

// When a phone is to ask again, in seconds. An online token lasts a minute; after that a
// phone that was told to wait shows its saved code.
const (
	refreshAfter     = 30
	refreshStretched = 120
)

// admit takes a place for a code, and notes whether the process is overloaded.
func (h *Handler) admit(r *http.Request, q *query) error {
	err := web.Admit(r, func() bool { return h.urgent(q) })
	if err == nil {
		q.admitted, q.overloaded = r, web.Overloaded(r)
	}
	return err
}

// shedBlind refuses a judged code that only the silence of the middle stores keeps from green,
// where overload is why they were not heard. A crowd that is shown yellow goes to be tested.
func shedBlind(c *Evaluation, q *query) error {
	if q.admitted == nil || c.Input.Known || slices.ContainsFunc(c.Verdict.Reasons, func(r colour.Reason) bool { return r.Code != colour.DataMissing && r.Level > colour.Green }) {
		return nil
	}
	return web.ShedLate(q.admitted)
}

// urgent reports whether a refusal would do harm: the phone has no saved code, which it
// says by sending no seen, or the one that it has may be greener than the person is.
func (h *Handler) urgent(q *query) bool {
	if q.seenRaw == "" {
		return true
	}
	if last, ok := h.cache.tokens.Get(q.person); ok && !last.green {
		return true
	}
	var s rules.State
	if s.Peek(h.Proposer, h.ShardOf(q.person), displaypb.Person(q.person)) != nil {
		return false
	}
	now := h.Now()
	return s.Facts > q.seen.facts || slices.ContainsFunc(s.Held, func(held rules.Held) bool { return core.InForce(&held, now) })
}

// refresh is when to ask again. Only a green code is stretched: the others wait to be freed.
func refresh(v *colour.Verdict, overloaded bool) int64 {
	if overloaded && v.Level == colour.Green {
		return refreshStretched
	}
	return refreshAfter
}
