package rules

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/vaccine/vaccinepb"
)

// Fold implements machine.Machine. It reads no state: the key is derived from the fact, and the value is the fact.
func (Rules) Fold(tx machine.Tx, fact []byte) error {
	if retention.Is(fact) {
		return retention.Fold(tx, fact)
	}
	f, err := vaccinepb.Decode(fact)
	if err != nil {
		return err
	}
	tx.Set(factKey(f.PersonOf(), vaccinepb.IDOf(fact)), fact)
	return nil
}
