package state

import (
	"bytes"
	"encoding/binary"

	"github.com/hashicorp/raft"

	"qianma/cluster/machine"
)

// Only the leader validates commands, so one entry in Tuning.Sample also carries its commands. A
// follower that has the same build and the same state validates them too, and compares the results.
// A difference means that the leader's hardware is faulty or that the rules are not deterministic.
// It is counted, logged and shown, and the follower continues with the leader's facts. A leader
// that every follower contradicts stops.

// sample is the part of a sampled entry that follows its calls.
type sample struct {
	build    [16]byte // the leader's build
	base     uint64   // the last entry with facts that the leader had applied
	commands []byte   // the validated commands, each length-prefixed
}

const sampleHead = 16 + 8

func (f *FSM) appendSample(dst []byte, proposals []*machine.Proposal) []byte {
	dst = append(dst, f.cfg.Build[:]...)
	dst = binary.BigEndian.AppendUint64(dst, f.folded)
	for i, p := range proposals {
		if f.spec.repeats[i] {
			continue
		}
		for _, command := range p.Commands {
			dst = append(binary.AppendUvarint(dst, uint64(len(command))), command...)
		}
	}
	return dst
}

// sampleOf returns an entry's sample, or nil if it has none or if this replica could legitimately
// decide differently from the leader.
func (f *FSM) sampleOf(rest []byte) *sample {
	if len(rest) < sampleHead {
		return nil
	}
	s := &sample{base: binary.BigEndian.Uint64(rest[16:]), commands: rest[sampleHead:]}
	copy(s.build[:], rest)
	if s.build != f.cfg.Build || s.base != f.folded || f.folded == 0 {
		return nil
	}
	return s
}

// addChecked adds the facts of a sampled call. It validates each command before it folds the
// leader's fact for that command, and counts any difference.
func (f *FSM) addChecked(w *blockWriter, s *sample, one *judgedCall, facts []byte) (rest []byte, err error) {
	rows, _, err := DecodeRows(one.rows)
	if err != nil {
		return nil, err
	}
	same := true
	for _, row := range rows {
		var command, data []byte
		if command, s.commands, err = nextCommand(s.commands); err != nil {
			return nil, err
		}
		mine, made := f.validate(f.machine, f.tx, w.stamp, command)
		if row.Status == machine.Accepted || row.Status == machine.Conflicts {
			if data, facts, err = nextCommand(facts); err != nil {
				return nil, err
			}
		}
		same = same && mine == row && bytes.Equal(made, data)
		if data != nil {
			if err = w.add(data); err != nil {
				return nil, err
			}
		}
	}
	if !same {
		f.differs.Add(1)
	}
	return facts, nil
}

// mayHaveFacts reports whether an entry may contain facts.
func mayHaveFacts(l *raft.Log) bool {
	switch Kind(l.Data[0]) &^ Compressed {
	case KindPropose, KindIngest, kindJudged, KindSweep:
		return true
	}
	return false
}
