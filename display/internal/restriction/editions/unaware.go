package editions

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// An event is recognised by its start, which a row inherits from the previous edition. A row cannot
// inherit from an edition that still waits for approval, or that a partition hides.

// startsAtUpload reports whether f's start equals the upload time of any of the person's rows. Such a
// start is a default, which no sender stated.
func (t *Table) startsAtUpload(f *displaypb.Restricted) bool {
	sent := func(h rules.Held) bool { return h.Fact.At == f.From }
	return slices.ContainsFunc(t.States, func(s *rules.State) bool {
		return slices.ContainsFunc(s.Waiting, sent) || slices.ContainsFunc(s.Held, sent)
	})
}

// SaysNoMore reports whether the stored row f would continue h if f were sent now.
func (t *Table) SaysNoMore(f *displaypb.Restricted, h *rules.Held) bool {
	return f.From >= h.Fact.From && t.continues(Stated{From: !t.startsAtUpload(f), Contact: f.LastContact}, f, h)
}

// sentBefore reports whether f was sent after h, but before h's list was approved.
func sentBefore(f *displaypb.Restricted, h *rules.Held, lists *core.Lists) bool {
	approved := lists.Find(h.List, true).Approved
	return approved != nil && h.Fact.At <= f.At && f.At < approved.At
}

// Unaware reports whether f would have continued h, but could not: h's list still waited, or h's lead
// was not matched yet. The two rows are one event with two starts.
func (t *Table) Unaware(f *displaypb.Restricted, h *rules.Held, lists *core.Lists) bool {
	if !sameReferenceAndCause(f, &h.Fact) {
		return false
	}
	earlierLead := h.IsMatch() && h.Fact.At < f.At
	unseen := sentBefore(f, h, lists) || earlierLead
	return unseen && t.SaysNoMore(f, h)
}
