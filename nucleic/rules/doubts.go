package rules

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// Where access is enforced, no report that may be of another use of its label passes in silence.

// doubt reports whether a result's use is in doubt, and whether its lab has reported that very test before.
func (m *Machine) doubt(r machine.Reader, res *nucleicpb.Resulted) (doubted, held bool) {
	if m.version < VersionProposals || !mayOverrule(res) {
		return false, false
	}
	l := lifeOf(r, m.tube(r, res.Tube), 0)
	l.work(0, res)
	return l.inDoubt(res), slices.ContainsFunc(l.valid(), func(h nucleicpb.Resulted) bool {
		return h.TestedAt == res.TestedAt && bytes.Equal(h.Lab, res.Lab) && l.placeOf(&h) == l.placeOf(res)
	})
}

func (l *life) inDoubt(res *nucleicpb.Resulted) bool {
	return nucleicpb.InDoubt(l.uses, res, l.reported, l.voided)
}

// isFinding reports whether a report is neither a negative nor a withdrawal.
func isFinding(res *nucleicpb.Resulted) bool {
	return res.Status != nucleicpb.StatusWithdrawn && res.Outcome != nucleicpb.OutcomeNegative
}

// StraysAndDoubts is Strays and, for each report whose use is in doubt, the swabs of the use that was passed over.
func (t *Tube) StraysAndDoubts() []nucleicpb.Registered {
	strays := t.Strays()
	for _, res := range t.life.reported {
		if !t.life.inDoubt(&res) {
			continue
		}
		for _, s := range t.otherUse(&res) {
			if !slices.ContainsFunc(strays, func(o nucleicpb.Registered) bool { return o.SampledAt == s.SampledAt && bytes.Equal(o.Site, s.Site) }) {
				strays = append(strays, s)
			}
		}
	}
	return strays
}

// otherUse has a swab for each site of the last use before a test that has people, and not its report; else of the report's own.
func (t *Tube) otherUse(res *nucleicpb.Resulted) []nucleicpb.Registered {
	sites := func(use int) []nucleicpb.Registered {
		in := slices.DeleteFunc(slices.Clone(t.Members), func(m Member) bool { return nucleicpb.UseAt(t.Uses, m.SampledAt) != use })
		slices.SortStableFunc(in, func(a, b Member) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
		return firstOfEachSite(in)
	}
	own := t.life.placeOf(res)
	for k := nucleicpb.UseAt(t.Uses, res.TestedAt); k >= 0; k-- {
		if swabs := sites(k); k != own && len(swabs) > 0 {
			return swabs
		}
	}
	return sites(own)
}
