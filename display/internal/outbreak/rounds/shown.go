package rounds

import (
	"cmp"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// asShown is a restriction with the ends that its person's code had. An edition, a release or a rule set
// ends it as of a moment before its own approval, but until that approval it kept them at home.
func (r *round) asShown(c *core.Core, e *code.Evaluation, h rules.Held) *rules.Held {
	if h.ShortenedTo != 0 {
		h.ShortenedTo = c.RuleSets.EndBy(&h.Fact, max(r.Opens, h.Fact.From))
	}
	if h.ReleasedAt != 0 && h.ReleasedAt <= max(r.Opens, h.Fact.From) {
		h.ReleasedAt = r.past.tookEffectFor(e, displaypb.KindReleased, h.ReleasedAt)
	}
	if h.ReplacedAt != 0 {
		h.ReplacedAt = max(h.ReplacedAt, r.replacedAt(c, e, &h))
	}
	return &h
}

// replacedAt is when the first later restriction came into force that begins where one was replaced; 0: none did.
func (r *round) replacedAt(c *core.Core, e *code.Evaluation, h *rules.Held) (first int64) {
	own := r.inForceAt(c, h)
	for _, state := range e.States() {
		for i := range state.Held {
			by := &state.Held[i]
			mayReplace := by.Fact.Reference == h.Fact.Reference || h.Corrected || h.Fact.Reference == ""
			if !mayReplace || by.Fact.From != h.ReplacedAt {
				continue
			}
			if at := r.inForceAt(c, by); at > own {
				first = min(at, cmp.Or(first, at))
			}
		}
	}
	return first
}

func (r *round) inForceAt(c *core.Core, h *rules.Held) int64 {
	if h.List == (displaypb.ID{}) {
		return r.past.tookEffect(decision{kind: displaypb.KindRestricted, person: h.Fact.Person, dated: h.Fact.At})
	}
	if l, _ := r.readList(c, h.List); l.Approved != nil {
		return l.Approved.At
	}
	return max(h.Fact.At, r.Opens+1)
}

// withdrawnAfter reports whether a list was in force, and withdrawn after a moment. One that cannot be read may have been.
func (r *round) withdrawnAfter(c *core.Core, list displaypb.ID, at int64) bool {
	l, ok := r.readList(c, list)
	if !ok {
		return true
	}
	if l.Approved == nil || l.Withdrawn == nil {
		return false
	}
	return r.past.tookEffect(decision{kind: displaypb.KindListWithdrawn, list: list, dated: l.Withdrawn.At}) > at
}

// readList has the request fail where the read does: whoever is spared by a guess is taken off the round's list for good.
func (r *round) readList(c *core.Core, id displaypb.ID) (l rules.List, ok bool) {
	err := c.ReadLocal(rules.ListShard, func(held machine.Reader) { l = rules.ListOf(held, id) })
	r.past.fail(err)
	return l, err == nil
}

// hadOtherDisease reports whether one kept a person at home at any time from the opening until a moment.
func (r *round) hadOtherDisease(declared Outbreaks, e *code.Evaluation, until int64) bool {
	return declared.KeptHome(e, r.Opens, until, func(f *displaypb.MeasureLifted) int64 {
		return r.past.tookEffect(decision{kind: f.Kind(), person: f.Person, dated: f.At})
	})
}
