package rules

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// When access is enforced, a report that may belong to another use of its barcode is never accepted silently.

// checkDoubt reports whether a result's use is ambiguous, and whether its lab has already reported the same test. For
// an ordinary first result, the recent history is enough, so the full history is not read.
func (m *Machine) checkDoubt(r machine.Reader, res *nucleicpb.Resulted, recent *history) (doubted, held bool) {
	if m.version < VersionProposals || res == nil {
		return false, false
	}
	if res.IsFirst() && !recent.inDoubt(res) {
		return false, false
	}
	l := historyOf(r, m.tube(r, res.Tube), 0)
	l.computeUses(0, res)
	return l.inDoubt(res), slices.ContainsFunc(l.valid(), func(h nucleicpb.Resulted) bool {
		return h.TestedAt == res.TestedAt && bytes.Equal(h.Lab, res.Lab) && l.placedUse(&h) == l.placedUse(res)
	})
}

// mayPrecedeSwab reports, without reading, whether a result's tube may have been received before the label's last swab.
func (t *tube) mayPrecedeSwab(res *nucleicpb.Resulted) bool {
	if res.ReceivedAt == 0 {
		return false
	}
	return res.ReceivedBefore(t.liveMembers.last) || t.sum.swabbedAgain || t.overflows()
}

// sameReport reports whether two reports agree in everything but their times.
func sameReport(a, b *nucleicpb.Resulted) bool {
	if a.Status != b.Status || a.Outcome != b.Outcome || !bytes.Equal(a.Lab, b.Lab) {
		return false
	}
	return a.Status != nucleicpb.StatusFinal || a.Revision == b.Revision
}

// receptionDiffers reports whether res looks like a stored report, although its reception time belongs to
// another use. The reception time is not part of a fact's identity, so the two cannot both be stored.
func (m *Machine) receptionDiffers(r machine.Reader, res *nucleicpb.Resulted, status machine.Status) bool {
	statesReception := res != nil && res.ReceivedAt != 0
	if m.version < VersionProposals || !statesReception || status == machine.Rejected {
		return false
	}
	t, repeat := m.tube(r, res.Tube), status == machine.Duplicate
	if res.IsFirst() && !(repeat && t.mayPrecedeSwab(res)) {
		return false
	}
	l := historyOf(r, t, 0)
	l.computeUses(0, nil)
	same := slices.DeleteFunc(l.valid(), func(h nucleicpb.Resulted) bool {
		sameTimes := h.TestedAt == res.TestedAt && h.ReportedAt == res.ReportedAt
		if repeat {
			sameTimes = nucleicpb.WithinSkew(h.TestedAt, res.TestedAt)
		}
		return !sameTimes || !sameReport(&h, res)
	})
	use := min(nucleicpb.ReceivedIn(l.uses, res), nucleicpb.UseAt(l.uses, res.TestedAt))
	return len(same) > 0 && !slices.ContainsFunc(same, func(h nucleicpb.Resulted) bool { return h.ReceivedAt == res.ReceivedAt || l.placedUse(&h) == use })
}

func (l *history) inDoubt(res *nucleicpb.Resulted) bool {
	return nucleicpb.InDoubt(l.uses, res, l.reported, l.voided)
}

// isFinding reports whether a report is neither a negative nor a withdrawal.
func isFinding(res *nucleicpb.Resulted) bool {
	return res.Status != nucleicpb.StatusWithdrawn && res.Outcome != nucleicpb.OutcomeNegative
}

// StraysAndDoubts returns Strays and, for each ambiguous report, swabs of the use that the report was not assigned to.
func (t *Tube) StraysAndDoubts() []nucleicpb.Registered {
	strays := t.Strays()
	for _, res := range t.history.reported {
		if t.history.inDoubt(&res) {
			strays = addStrays(strays, t.otherUse(&res))
		}
	}
	return t.unexpired(strays)
}

// otherUse returns a swab per site from the last use before res's test that has people and is not res's own use. If there is
// none, it returns swabs from res's own use.
func (t *Tube) otherUse(res *nucleicpb.Resulted) []nucleicpb.Registered {
	sites := func(use int) []nucleicpb.Registered {
		in := slices.DeleteFunc(slices.Clone(t.all), func(m Member) bool { return nucleicpb.UseAt(t.Uses, m.SampledAt) != use })
		slices.SortStableFunc(in, func(a, b Member) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
		return firstOfEachSite(in)
	}
	own := t.history.placedUse(res)
	for k := nucleicpb.UseAt(t.Uses, res.TestedAt); k >= 0; k-- {
		if swabs := sites(k); k != own && len(swabs) > 0 {
			return swabs
		}
	}
	return sites(own)
}
