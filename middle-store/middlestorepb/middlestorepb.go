// Package middlestorepb is the middle store's contract: what display asks,
// what it is told, and how an empty replica copies a peer
// (middlestore.proto), with a coder made for many lookups a second.
//
// It promises that the coder writes what the contract says, byte for byte,
// that a decoder given a used message reuses its memory, and that unknown
// fields are skipped. Strings of a decoded message share one copy of the
// bytes they came from. The package knows no store and no clock, and imports
// nothing of ours.
package middlestorepb

import (
	"errors"
	"strconv"
	"time"
)

// RPC methods of a middle store.
const (
	MethodLookup          = "middlestore.Lookup"
	MethodChanges         = "middlestore.Changes"
	MethodPseudonyms      = "middlestore.Pseudonyms"
	MethodPeople          = "middlestore.People"
	MethodHistory         = "middlestore.History"
	MethodPositives       = "middlestore.Positives"
	MethodSwabs           = "middlestore.Swabs"
	MethodAssayPositives  = "middlestore.AssayPositives" // MethodPositives of other diseases than COVID-19
	MethodAssaySwabs      = "middlestore.AssaySwabs"     // MethodSwabs, with the swabs that were taken for those
	MethodCheckpointOpen  = "middlestore.CheckpointOpen"
	MethodCheckpointRead  = "middlestore.CheckpointRead"
	MethodCheckpointClose = "middlestore.CheckpointClose"
)

// Bounds of what is asked at once.
const (
	MaxPositives = 5000
	MaxSwabTubes = 200
	MaxPersons   = 1000 // in a lookup, and in an answer to who there is
	MaxTubes     = 32   // of each of them
	DefaultTubes = 6
	MaxChanges   = 1 << 16 // subjects that have changed
)

// ErrMalformed is what a decoder says of bytes that are not its message.
var ErrMalformed = errors.New("middlestorepb: malformed message")

// PositiveHolds is how long a positive of a person's own stands over what follows
// where nobody asks with Since: as the rules say that every display is built with.
const PositiveHolds = 14 * 24 * time.Hour

// CodeBehind is the problem code of a replica that has folded less than the
// reader has already seen: ask another one.
const CodeBehind = "behind"

// PersonID is the 16-byte keyed hash of a document.
type PersonID [16]byte

// String is the status as answers show it.
func (s Status) String() string {
	return name(s, "none", "pending", "negative", "pool_positive_retest", "positive", "conflict")
}

// String is the outcome as answers show it.
func (o Outcome) String() string {
	return name(o, "pending", "negative", "positive", "inconclusive", "invalid")
}

func name[T ~uint8](i T, names ...string) string {
	if int(i) < len(names) {
		return names[i]
	}
	return "unknown"
}

// PoolName is a tube's pool as people write it.
func PoolName(pool uint32) string {
	if pool == household {
		return "household"
	}
	return strconv.FormatUint(uint64(pool), 10)
}

// PoolName is the tube's pool as people write it.
func (t *Tube) PoolName() string { return PoolName(t.Pool) }

const household = 99 // of nucleic's contract

// OutcomeName is the outcome as answers show it; a contradiction is
// "conflict".
func (t *Tube) OutcomeName() string {
	if t.Conflict {
		return "conflict"
	}
	return t.Outcome.String()
}

// OutcomeName is as of a tube.
func (a *Assay) OutcomeName() string {
	return (&Tube{Outcome: a.Outcome, Conflict: a.Conflict}).OutcomeName()
}

// AppendPerson encodes one person as the next of a response.
func AppendPerson(dst []byte, p *Person) []byte {
	dst, start := open(dst, 1)
	return shut(p.Append(dst), start)
}

// AppendTail encodes everything but the persons, for a writer that encodes
// them one by one.
func (m *LookupResponse) AppendTail(dst []byte) []byte {
	tail := *m
	tail.Persons = nil
	return tail.Append(dst)
}

// All reports whether anything may have changed: the epoch is not the one of the
// request, or there were too many changes to name.
func (m *ChangesResponse) All(asked ChangesRequest) bool {
	return m.Head.Epoch != asked.Epoch || asked.After+uint64(len(m.Changed)) != m.Head.Position
}
