package rounds

import (
	"cmp"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// asShown returns a copy of a restriction with the end times that the person's code actually showed. A new
// version of a list, a release or a rule set can end a restriction retroactively, but the person had to stay at
// home until that decision was approved.
func (r *round) asShown(c *core.Core, e *code.Evaluation, h rules.Held) *rules.Held {
	if h.ShortenedTo != 0 {
		h.ShortenedTo = c.RuleSets.EndBy(&h.Fact, max(r.Opens, h.Fact.From))
	}
	if h.ReleasedAt != 0 && h.ReleasedAt <= max(r.Opens, h.Fact.From) {
		h.ReleasedAt = r.history.tookEffectFor(e, displaypb.KindReleased, h.ReleasedAt)
	}
	if h.ReplacedAt != 0 {
		h.ReplacedAt = max(h.ReplacedAt, r.replacedAt(c, e, &h))
	}
	return &h
}

// replacedAt returns when the first restriction that replaces h came into force, or 0. A replacement begins at
// h.ReplacedAt, and came into force after h.
func (r *round) replacedAt(c *core.Core, e *code.Evaluation, h *rules.Held) (first int64) {
	ownInForceAt := r.inForceAt(c, h)
	for _, state := range e.States() {
		for i := range state.Held {
			replacement := &state.Held[i]
			mayReplace := replacement.Fact.Reference == h.Fact.Reference || h.Corrected || h.Fact.Reference == ""
			if !mayReplace || replacement.Fact.From != h.ReplacedAt {
				continue
			}
			if at := r.inForceAt(c, replacement); at > ownInForceAt {
				first = min(at, cmp.Or(first, at))
			}
		}
	}
	return first
}

// inForceAt returns when a restriction or its list was approved. If the list's approval is not found, it
// assumes a time after the round's opening.
func (r *round) inForceAt(c *core.Core, h *rules.Held) int64 {
	if h.List == (displaypb.ID{}) {
		return r.history.tookEffect(decision{kind: displaypb.KindRestricted, person: h.Fact.Person, proposedAt: h.Fact.At})
	}
	if l, _ := r.readList(c, h.List); l.Approved != nil {
		return l.Approved.At
	}
	return max(h.Fact.At, r.Opens+1)
}

// withdrawnAfter reports whether a list was approved, and then withdrawn after the given time. It returns true
// if the list cannot be read.
func (r *round) withdrawnAfter(c *core.Core, list displaypb.ID, at int64) bool {
	l, ok := r.readList(c, list)
	if !ok {
		return true
	}
	if l.Approved == nil || l.Withdrawn == nil {
		return false
	}
	return r.history.tookEffect(decision{kind: displaypb.KindListWithdrawn, list: list, proposedAt: l.Withdrawn.At}) > at
}

// readList reads a list. A failure is recorded in r.history and fails the request, because a person who is removed
// from the round's list by a guess cannot be put back.
func (r *round) readList(c *core.Core, id displaypb.ID) (l rules.List, ok bool) {
	err := c.ReadLocal(rules.ListShard, func(reader machine.Reader) { l = rules.ListOf(reader, id) })
	r.history.fail(err)
	return l, err == nil
}

// hadOtherDisease reports whether a disease other than COVID-19 kept the person at home at any time between the
// round's opening and until.
func (r *round) hadOtherDisease(declared Outbreaks, e *code.Evaluation, until int64) bool {
	return declared.KeptHome(e, r.Opens, until, func(f *displaypb.MeasureLifted) int64 {
		return r.history.tookEffect(decision{kind: f.Kind(), person: f.Person, proposedAt: f.At})
	})
}
