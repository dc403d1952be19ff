// Package store is the replicated state of places, and the encryption of its records.
//
// The state machine has no key, and facts give the same rows in any order.
//
//	r key group name        -> box
//	i key index group name  -> nothing
//	c person hash           -> Consent
//	n county code 0 hash    -> Venue
//	t day hash              -> Tally
//	o ^revision hash        -> Outbreaks
package store

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
)

// Shard is the only shard of places.
const Shard = 0

// Rules is the state machine.
type Rules struct{}

var _ retention.Forgetter = Rules{}

func keyOf(table byte, parts ...[]byte) []byte {
	return append([]byte{table}, slices.Concat(parts...)...)
}

func dayKey(table byte, d daykeys.Day) []byte {
	return binary.BigEndian.AppendUint16([]byte{table}, uint16(d))
}

// row is a fact's key, value and index entry. Its key is nil for a fact that is never stored directly.
type row struct{ key, value, index []byte }

func rowOf(fact []byte) row {
	switch f := factpb.Decode(fact).(type) {
	case *factpb.Sealed:
		r := row{key: keyOf('r', f.Key[:], f.Group[:], f.Name[:]), value: f.Box}
		if f.Index != (factpb.Tag{}) {
			r.index = keyOf('i', f.Key[:], f.Index[:], f.Group[:], f.Name[:])
		}
		return r
	case *factpb.Consent:
		return row{key: keyOf('c', f.Person[:], digest(fact)), value: fact}
	case *factpb.Venue:
		f.Operator, f.At = "", 0 // so that repeating the same terms is a duplicate
		return row{key: keyOf('n', []byte(f.County+f.Code+"\x00"), digest(factpb.Append(nil, f))), value: fact}
	case *factpb.Tally:
		return row{key: append(dayKey('t', daykeys.Day(f.Day)), digest(fact)...), value: fact}
	case *factpb.Outbreaks:
		return row{key: keyOf('o', binary.BigEndian.AppendUint64(nil, ^uint64(f.Revision)), digest(fact)), value: fact}
	}
	return row{}
}

func digest(p []byte) []byte { return new(sha256.Sum256(p))[:12] }

// Decide implements machine.Machine. The proposer has the keys, and has already validated the command.
func (Rules) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	if retention.Is(command) {
		return retention.Decide(r, at, command)
	}
	key := rowOf(command).key
	if key == nil {
		return machine.Decision{Status: machine.Rejected, Code: string(problem.Malformed)}
	}
	if _, held := r.Get(key); held {
		return machine.Decision{Status: machine.Duplicate}
	}
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

// Fold implements machine.Machine.
func (Rules) Fold(tx machine.Tx, fact []byte) error {
	if retention.Is(fact) {
		return retention.Fold(tx, fact)
	}
	r := rowOf(fact)
	if r.key == nil {
		return factpb.ErrMalformed
	}
	if was, held := tx.Get(r.key); !held || bytes.Compare(r.value, was) < 0 {
		tx.Set(r.key, r.value)
	}
	if r.index != nil {
		tx.Set(r.index, nil)
	}
	return nil
}

// Reset implements machine.Machine.
func (Rules) Reset() {}

// Dated implements retention.Forgetter.
func (Rules) Dated(fact []byte) (retention.Class, int64) {
	switch f := factpb.Decode(fact).(type) {
	case *factpb.Sealed:
		return retention.Travel, daykeys.ID(f.Key).Day().Start()
	case *factpb.Venue:
		return retention.Travel, f.Until
	}
	return machine.Forever, 0
}

// Keep implements retention.Forgetter. A preservation order does not apply to a record whose key is destroyed.
func (m Rules) Keep(_ machine.Reader, t *retention.Terms, fact []byte) []byte {
	if c, ok := factpb.Decode(fact).(*factpb.Consent); ok && t.Erases(machine.Forever, c.Person, c.At) || t.Horizons.Passed(m.Dated(fact)) {
		return nil
	}
	return fact
}

// Forget implements retention.Forgetter.
func (Rules) Forget(tx machine.Tx, _ *retention.Terms, fact, _ []byte) {
	r := rowOf(fact)
	if tx.Delete(r.key); r.index != nil {
		tx.Delete(r.index)
	}
}
