package fold

import (
	"bytes"
	"encoding/binary"

	"qianma/nucleic/nucleicpb"
)

// lateSwabs are a person's swabs that were sampled before an erasure, but first uploaded after it.
type lateSwabs []nucleicpb.Registered

func lateKey(dst []byte, m *nucleicpb.Registered) []byte {
	dst = binary.BigEndian.AppendUint64(append(personKey(dst, m.Person), personLate), ordered(m.Outlives))
	return append(binary.BigEndian.AppendUint64(dst, ordered(m.SampledAt)), m.Tube...)
}

func readLate(rest row) (m nucleicpb.Registered) {
	m.Outlives, m.SampledAt = rest.time(), rest.time()
	m.Tube = bytes.Clone(rest)
	return m
}

// read calls readRegistered, and sets Outlives to the last erasure that the swab outlives.
func (all lateSwabs) read(rest row) nucleicpb.Registered {
	m := readRegistered(rest)
	m.Outlives = all.outlives(m.Tube, m.SampledAt)
	return m
}

func (all lateSwabs) outlives(tube []byte, sampledAt int64) (until int64) {
	for i := range all {
		if m := &all[i]; m.SampledAt == sampledAt && bytes.Equal(m.Tube, tube) {
			until = max(until, m.Outlives)
		}
	}
	return until
}
