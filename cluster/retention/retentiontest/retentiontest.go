// Package retentiontest casts votes and sweeps in memory, for tests of a subsystem's rules.
package retentiontest

import (
	"slices"

	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
)

// Votes are the facts by which both carriers allow the same at a time, and all erasures until then.
func Votes(at int64, h retention.Horizons, preserved ...retention.Preserved) (facts [][]byte) {
	carriers := []string{"mobile", "unicom"}
	for _, c := range carriers {
		v := retention.Vote{Carrier: c, Carriers: carriers, Number: uint64(at), At: at, Trusted: at, Horizons: h, Erasures: at, Preserved: preserved}
		facts = append(facts, v.Fact())
	}
	return facts
}

// Sweep offers a machine the facts that it has folded into rows, and returns the facts that stay.
func Sweep(m retention.Forgetter, rows *machinetest.Mem, facts [][]byte) (left [][]byte) {
	t := retention.TermsOf(rows)
	for _, f := range facts {
		if kept := t.Sweep(m, rows, slices.Clone(f)); kept != nil {
			left = append(left, kept)
		}
	}
	return left
}
