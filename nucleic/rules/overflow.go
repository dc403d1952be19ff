package rules

import (
	"bytes"
	"encoding/binary"
	"iter"
	"math"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// A tube's roster and head are each written whole, so they must not grow with every swab of a barcode that is
// reused daily. Once they are full, registrations of later uses overflow into separate rows, newest first, and
// validation reads only the rows around the fact's time. The fact itself is marked as overflowing, so the order of
// folding does not matter.

// againOverflow is the value of Registered.Again that marks an overflowing registration.
const againOverflow = 2

// overflows reports whether the swabs of further uses get rows of their own.
func (t *tube) overflows() bool {
	return t.overflowed || len(t.members) >= MaxMembers || t.sum.facts >= MaxTubeFacts/2
}

func (m *Machine) foldOverflow(tx machine.Tx, reg *nucleicpb.Registered, body []byte) {
	t := m.tube(tx, reg.Tube)
	m.storeSwab(tx, t, tableOverflow, reg, body)
	t.tally = t.tally.withSwab(t, reg)
	m.storeAndReindex(tx, t, false)
}

func (m *Machine) storeSwab(tx machine.Tx, t *tube, table byte, reg *nucleicpb.Registered, body []byte) {
	key, body := m.swabRow(t, table, reg, body)
	t.overflowed = t.overflowed || key[0] == tableOverflow
	if old, ok := tx.Get(key); !ok || reg.StandsOver(body, &decoded(swabFact(old)).Registered, old) {
		tx.Set(key, body)
	}
}

// swabRow returns a registration's row in a table. An anonymised swab always goes to tableOverflow.
func (m *Machine) swabRow(t *tube, table byte, reg *nucleicpb.Registered, body []byte) (key, value []byte) {
	var tail []byte
	if isNameless(*reg) {
		bare := *reg
		bare.Recalls = nil
		table, body, tail = tableOverflow, bare.Append(nil), append([]byte{byte(reg.Pool)}, reg.Site...)
	}
	key = binary.BigEndian.AppendUint64(pairKey(m.key[:], table, t.code, nil), ^(uint64(reg.SampledAt) ^ 1<<63))
	return append(binary.BigEndian.AppendUint32(append(key, reg.Person...), reg.Rev()), tail...), body
}

func (t *tube) hasRows(r machine.Reader, table byte) bool {
	for range t.swabRows(r, table) {
		return true
	}
	return false
}

// swabRows yields the registrations that have rows of their own, newest first.
func (t *tube) swabRows(r machine.Reader, table byte) iter.Seq[nucleicpb.Registered] {
	return func(yield func(nucleicpb.Registered) bool) {
		prefix := pairKey(nil, table, t.code, nil)
		r.Scan(prefix, prefixEnd(prefix), func(_, body []byte) bool {
			var reg nucleicpb.Registered
			return reg.Decode(bytes.Clone(body)) != nil || yield(reg)
		})
	}
}

// recentSwabs lists the live and the void overflowed swabs, from the newest back to well before the use that
// contains at. since is the time at which it stopped, or 0 if it read all swabs.
func (t *tube) recentSwabs(r machine.Reader, at int64) (swabs, void []nucleicpb.Registered, since int64) {
	earlier := 0
	if at == 0 && t.overflows() {
		swabs = make([]nucleicpb.Registered, 0, t.sum.facts+2*MaxMembers) // an estimate: growing costs more than reading
	}
	for reg := range t.swabRows(r, tableOverflow) {
		if reg.Rev() <= t.voided(reg.Person) {
			void = append(void, reg)
			continue
		}
		if swabs = append(swabs, reg); reg.SampledAt < at {
			earlier++
		}
		if earlier == MaxMembers {
			return swabs, void, reg.SampledAt
		}
	}
	return swabs, void, 0
}

// voided is the revision up to which a person's registrations are void.
func (t *tube) voided(person []byte) uint32 {
	if m := t.find(person); m != nil {
		return m.voided
	}
	if string(person) == nucleicpb.NamelessVoid {
		return math.MaxUint32
	}
	return 0
}

// isFull reports whether a tube has no room for another fact dated at: bound facts lie within Apart of that time,
// or the barcode has reached its limit over all uses.
func (m *Machine) isFull(head []byte, facts int, at int64, bound int) bool {
	if facts < bound || m.version < versionAmendments {
		return facts >= bound
	}
	var f nucleicpb.Fact
	near := 0
	eachFact(head, func(raw []byte) bool {
		if _, _ = f.Decode(raw); f.Kind != nucleicpb.KindRegistered && !nucleicpb.MoreThanApart(f.At(), at) {
			near++
		}
		return true
	})
	return near >= bound || facts >= MaxLabelFacts+bound
}
