package state

import (
	"encoding/binary"

	"github.com/hashicorp/raft"
)

// OldLog walks over the entries that a recovered group keeps from its old log. Their facts get
// addresses of a new origin. A judged entry names the address that it was validated at, and would
// have no effect in the new origin. So if it took effect in the old log, it is marked as taken
// over.
type OldLog struct {
	Incarnation uint64
	Seq         uint64 // sequence number of the old origin's last fact
	unknown     bool   // an entry before format 2 does not say how many facts it makes
}

// Keeps reports whether an entry took effect in the old log.
func (b *OldLog) Keeps(l *raft.Log) (bool, error) {
	h, payload, err := DecodeEntry(l.Data)
	if err != nil {
		return false, err
	}
	switch h.Kind {
	case KindPropose:
		b.unknown = true
	case KindReincarnate:
		if len(payload) == 16 && binary.BigEndian.Uint64(payload) == b.Incarnation {
			b.Incarnation, b.Seq, b.unknown = binary.BigEndian.Uint64(payload[8:]), 0, false
		}
	case kindJudged:
		if atOtherSeq := h.Held.Seq != b.Seq && !b.unknown; h.incarnation != b.Incarnation || atOtherSeq {
			return false, nil
		}
		facts, err := judgedFacts(payload)
		if err != nil {
			return false, err
		}
		b.Seq, b.unknown = h.Held.Seq+uint64(facts), false
		h.Kind = Kind(l.Data[0]) // keep the compression flag
		h.markTakenOver()
		l.Data = append(h.Append(make([]byte, 0, len(l.Data))), l.Data[HeaderSize:]...)
	}
	return true, nil
}

// judgedFacts counts the facts of a judged entry.
func judgedFacts(payload []byte) (n int, err error) {
	_, calls, _, err := splitJudged(payload)
	for err == nil && len(calls) > 0 {
		var one judgedCall
		one, calls, err = nextJudged(calls)
		n += one.facts
	}
	return n, err
}
