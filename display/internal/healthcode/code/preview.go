package code

import (
	"context"
	"slices"

	"qianma/display/colour"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Preview shows how a decision would change people's codes. It evaluates each person twice: as stored, and
// after reread has overwritten the state of each of their documents. The verdicts that fn gets have only
// Level, Colour, Blind and Reasons.
func (h *Handler) Preview(ctx context.Context, people []identity.Person, reread func(identity.Person, *rules.State), fn func(i int, before, after colour.Verdict)) error {
	now := h.Now()
	judge := func(c *Evaluation) colour.Verdict {
		c.Judge(now, h.Division, "")
		return colour.Verdict{Level: c.Verdict.Level, Colour: c.Verdict.Colour, Blind: c.Verdict.Blind, Reasons: slices.Clone(c.Verdict.Reasons)}
	}
	patiently := func(ctx context.Context, people []pb.PersonID, w source.Window) (*pb.LookupResponse, source.Kind, error) {
		return h.Source.ManyPatiently(ctx, people, w.Since)
	}
	return evaluateMany(ctx, h, lookup{source.Batch, patiently, h.Source.NotBehind}, source.Full, people, now, func(i int, c *Evaluation) {
		before := judge(c)
		reread(people[i], &c.state)
		c.reread = reread
		defer func() { c.reread = nil }()
		h.findLinkedAndContributed(ctx, c, people[i], nil, now)
		fn(i, before, judge(c))
	})
}
