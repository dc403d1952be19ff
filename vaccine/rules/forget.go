package rules

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/vaccine/vaccinepb"
)

var _ retention.Forgetter = Rules{}

// Dated implements retention.Forgetter: doses are kept for life.
func (Rules) Dated([]byte) (retention.Class, int64) { return machine.Forever, 0 }

// Keep implements retention.Forgetter.
func (Rules) Keep(_ machine.Reader, t *retention.Terms, fact []byte) []byte {
	if f, err := vaccinepb.Decode(fact); err == nil && t.Erases(machine.Forever, f.PersonOf(), f.Time()) {
		return nil
	}
	return fact
}

// Forget implements retention.Forgetter.
func (Rules) Forget(tx machine.Tx, _ *retention.Terms, fact, _ []byte) {
	if f, err := vaccinepb.Decode(fact); err == nil {
		tx.Delete(factKey(f.PersonOf(), vaccinepb.IDOf(fact)))
	}
}
