package state

import (
	"bytes"
	"encoding/binary"

	"github.com/hashicorp/raft"

	"qianma/cluster/machine"
)

// Only the leader judges, so one entry in Tuning.Sample also carries its commands. A
// follower of the same build, whose state is the one that was judged on, judges them
// too and compares. A difference is a fault of that leader's hardware or of rules
// that are no pure function: it is counted, logged and shown, and the follower goes
// on with the leader's facts. A leader that every follower contradicts stops.

// sample is what follows the calls of such an entry.
type sample struct {
	build    [16]byte // of the leader
	base     uint64   // the last entry with facts that it had applied
	commands []byte   // those that were judged, each behind its length
}

const sampleHead = 16 + 8

func (f *FSM) appendSample(dst []byte, proposals []*machine.Proposal) []byte {
	dst = append(dst, f.cfg.Build[:]...)
	dst = binary.BigEndian.AppendUint64(dst, f.folded)
	for i, p := range proposals {
		if f.ahead.repeats[i] {
			continue
		}
		for _, command := range p.Commands {
			dst = append(binary.AppendUvarint(dst, uint64(len(command))), command...)
		}
	}
	return dst
}

// sampleOf returns the commands of an entry that this replica can judge as its
// leader did; nil where it carries none, or they would be judged otherwise rightly.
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

// addChecked is settle's work on the facts of a call, with each command judged
// before the fact that the leader made of it is folded.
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
		mine, made := f.verdict(f.machine, f.tx, w.stamp, command)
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

// folds reports whether an entry may bring facts.
func folds(l *raft.Log) bool {
	switch Kind(l.Data[0]) &^ Compressed {
	case KindPropose, KindIngest, kindJudged, KindSweep:
		return true
	}
	return false
}
