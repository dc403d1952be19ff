package machinetest

import (
	"bytes"
	"errors"

	"qianma/cluster/fact"
	"qianma/cluster/retention"
)

// Sweep deletes the facts that the terms of a shard allow it to, from its rows and from the blocks
// that it has committed or taken in.
func (p *Proposer) Sweep(shard int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.shards[shard]
	m, ok := s.machine.(retention.Forgetter)
	if !ok {
		return errors.New("machinetest: the machine is no retention.Forgetter")
	}
	t := retention.TermsOf(s.mem)
	for _, blocks := range [][]fact.Block{s.blocks, s.ingested} {
		for i := range blocks {
			changed := false
			b, err := blocks[i].Compact(func(_ uint64, f []byte) []byte {
				kept := t.Sweep(m, s.mem, f)
				changed = changed || !bytes.Equal(kept, f)
				return kept
			})
			if err != nil {
				return err
			}
			if changed {
				blocks[i] = b
			}
		}
	}
	return nil
}
