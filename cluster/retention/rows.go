package retention

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// Table is the first byte of this package's keys, among those of a machine.
//
//	~ h                Head, as JSON
//	~ v carrier        its newest vote
//	~ e person         the greatest Until of the person's erasures
//	~ r sum(person)    the greatest Until of those that are Traceless
//	~ t ^until person  an erasure, newest first
//
// The value of e and the key of t end in Measured, where that is stated.
const Table = '~'

var (
	keyHead      = []byte{Table, 'h'}
	keyVotes     = []byte{Table, 'v'}
	keyErased    = []byte{Table, 'e'}
	keyErasures  = []byte{Table, 't'}
	keyTraceless = []byte{Table, 'r'}
)

func key(table, name []byte) []byte { return append(bytes.Clone(table), name...) }

func end(table []byte) []byte { return []byte{table[0], table[1] + 1} }

func (e Erasure) key() []byte {
	return e.appendMeasured(Erasure{Until: ^e.Until, Person: e.Person}.append(bytes.Clone(keyErasures)))
}

// Head holds the retention state that Decide needs, in one small row. It changes only in Fold.
type Head struct {
	Horizons    Horizons `json:"horizons,omitempty"` // that all carriers allow
	Erasures    uint64   `json:"erasures,omitempty"` // how many there are
	ErasuresSum uint64   `json:"erasures_sum,omitempty"`
	VotesSum    uint64   `json:"votes_sum,omitempty"`
	Restore     Restore  `json:"restore,omitempty"` // the latest
}

// HeadOf reads it; the zero value where nothing was ever decided.
func HeadOf(r machine.Reader) (h Head) {
	if raw, ok := r.Get(keyHead); ok && json.Unmarshal(raw, &h) != nil {
		return Head{}
	}
	return h
}

// Unordered reports whether the only deletions are the ones that need no policy or erasure.
func (h Head) Unordered() bool { return h.Erasures == 0 && !h.HasPolicy() }

// HasPolicy reports whether anything expires by one.
func (h Head) HasPolicy() bool {
	return slices.ContainsFunc(Limits, func(l Limit) bool { return h.Horizons[l.Class] > 0 })
}

// Sum changes with every vote and erasure.
func (h Head) Sum() uint64 { return h.VotesSum + h.ErasuresSum }

// Refuses returns the code that refuses a new fact of a time, or "". The person may be zero.
func (h *Head) Refuses(r machine.Reader, c Class, p Person, at int64) string {
	if h.Horizons.Passed(c, at) {
		return CodeExpired
	}
	if h.Erasures > 0 {
		if until := ErasedUntil(r, p); until > 0 && at <= until {
			return CodeErased
		}
	}
	return ""
}

// ErasedUntil is the time up to which readers hide a person's facts; 0 for most people.
func ErasedUntil(r machine.Reader, p Person) int64 { return ErasureOf(r, p).Until }

// ErasureOf returns all erasures of a person merged into one; the zero value for most people.
func ErasureOf(r machine.Reader, p Person) Erasure {
	if raw, _ := r.Get(key(keyErased, p[:])); len(raw) >= 8 {
		return Erasure{Until: timeIn(raw), Person: p, Measured: timeIn(raw[8:])}
	}
	return Erasure{}
}

func tracelessKey(p Person) []byte {
	return binary.BigEndian.AppendUint64(bytes.Clone(keyTraceless), sum(p[:]))
}

// TracelessUntil is the time up to which a person's erased facts may have left no trace here; 0: all have.
func TracelessUntil(r machine.Reader, p Person) int64 {
	raw, _ := r.Get(tracelessKey(p))
	return timeIn(raw)
}

func (e Erasure) isNewlyTraceless(r machine.Reader) bool {
	return e.Traceless && e.Until > TracelessUntil(r, e.Person)
}

// Erasures calls fn with the erasures that follow after, newest first. For the zero value it starts
// with the newest.
func Erasures(r machine.Reader, after Erasure, fn func(Erasure) bool) {
	start := keyErasures
	if after != (Erasure{}) {
		start = append(after.key(), 0)
	}
	r.Scan(start, end(keyErasures), func(k, _ []byte) bool {
		k = k[len(keyErasures):]
		return fn(Erasure{Until: ^timeIn(k), Person: Person(k[8:]), Measured: timeIn(k[erasureSize:])})
	})
}

// Votes returns the newest of each carrier, by its name.
func Votes(r machine.Reader) (votes []Vote) {
	r.Scan(keyVotes, end(keyVotes), func(_, raw []byte) bool {
		if v, ok := DecodeVote(raw); ok {
			votes = append(votes, v)
		}
		return true
	})
	return votes
}

// VoteOf returns the newest of one carrier.
func VoteOf(r machine.Reader, carrier string) (Vote, bool) {
	raw, _ := r.Get(key(keyVotes, []byte(carrier)))
	return DecodeVote(raw)
}

// compareHeld orders a vote against the stored vote of its carrier.
func compareHeld(r machine.Reader, v *Vote, fact []byte) int {
	raw, _ := r.Get(key(keyVotes, []byte(v.Carrier)))
	held, _ := DecodeVote(raw)
	return cmp.Or(cmp.Compare(v.Number, held.Number), bytes.Compare(fact, raw))
}

// CodeTooYoung refuses a vote that, by the clock of the shard's leader, expires facts younger than
// any policy allows.
const CodeTooYoung = "horizon_too_young"

// Decide is Machine.Decide for a command that Is of this package.
func Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	if fact, ok := unwrap(tagRestated, command); ok {
		return machine.Decision{Status: machine.Accepted, Fact: fact}
	}
	if e, ok := DecodeErasure(command); ok {
		if _, held := r.Get(e.key()); held && !e.isNewlyTraceless(r) {
			return machine.Decision{Status: machine.Duplicate}
		}
		return machine.Decision{Status: machine.Accepted, Fact: command}
	}
	if restore, ok := decodeRestore(command); ok {
		if restore <= HeadOf(r).Restore {
			return machine.Decision{Status: machine.Duplicate}
		}
		return machine.Decision{Status: machine.Accepted, Fact: command}
	}
	v, ok := DecodeVote(command)
	if !ok {
		return machine.Decision{Status: machine.Rejected, Code: string(problem.Invalid)}
	}
	if compareHeld(r, &v, command) <= 0 {
		return machine.Decision{Status: machine.Duplicate}
	}
	for _, l := range Limits {
		if v.Horizons.Passed(l.Class, at/int64(time.Millisecond)-int64(l.MinDays)*Day) {
			return machine.Decision{Status: machine.Rejected, Code: CodeTooYoung}
		}
	}
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

// Fold is Machine.Fold for a fact that Is of this package.
func Fold(tx machine.Tx, fact []byte) error {
	h := HeadOf(tx)
	if e, ok := DecodeErasure(fact); ok {
		h.foldErasure(tx, e)
	} else if v, ok := DecodeVote(fact); ok {
		h.foldVote(tx, &v, fact)
	} else if restore, ok := decodeRestore(fact); ok {
		h.Restore = max(h.Restore, restore)
	} else {
		return errMalformed
	}
	raw, err := json.Marshal(h)
	tx.Set(keyHead, raw)
	return err
}

func (h *Head) foldErasure(tx machine.Tx, e Erasure) {
	if e.isNewlyTraceless(tx) {
		tx.Set(tracelessKey(e.Person), binary.BigEndian.AppendUint64(nil, uint64(e.Until)))
	}
	if _, held := tx.Get(e.key()); held {
		return
	}
	tx.Set(e.key(), nil)
	all := e.With(ErasureOf(tx, e.Person))
	tx.Set(key(keyErased, e.Person[:]), all.appendMeasured(binary.BigEndian.AppendUint64(nil, uint64(all.Until))))
	h.Erasures++
	h.ErasuresSum += sum(e.key())
}

func (h *Head) foldVote(tx machine.Tx, v *Vote, fact []byte) {
	if compareHeld(tx, v, fact) <= 0 {
		return
	}
	tx.Set(key(keyVotes, []byte(v.Carrier)), fact)
	votes := Votes(tx)
	h.Horizons, h.VotesSum = Agree(votes, nil).Horizons, 0
	for i := range votes {
		h.VotesSum += sum(votes[i].Fact())
	}
}

func sum(p []byte) uint64 {
	d := sha256.Sum256(p)
	return binary.BigEndian.Uint64(d[:])
}
