package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
)

// Reassigned reports whether a single swab was another person's: a correction reassigned it to m's person, or
// another person was registered in the tube within a day of it.
func (t *Tube) Reassigned(m *nucleicpb.Registered) bool {
	gave := func(c nucleicpb.Corrected) bool {
		to, rebinds := c.Bound()
		return rebinds && bytes.Equal(to.Person, m.Person) && !bytes.Equal(c.Person, m.Person)
	}
	beside := func(o Member) bool {
		return !bytes.Equal(o.Person, m.Person) && max(o.SampledAt-m.SampledAt, m.SampledAt-o.SampledAt) < retention.Day
	}
	return m.Pool.Single() && (slices.ContainsFunc(t.Corrections, gave) || slices.ContainsFunc(t.all, beside))
}
