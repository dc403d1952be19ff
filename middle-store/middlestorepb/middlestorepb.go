// Package middlestorepb is the middle store's RPC contract (middlestore.proto): display's lookups, their responses,
// and the calls with which an empty replica copies a peer. Its codec is built for high lookup rates.
//
// The encoder's output matches the contract byte for byte. Decoding into a used message reuses its memory,
// and unknown fields are skipped. The strings of a decoded message share one copy of the input. The package
// knows no store and no clock, and imports no other Qianma package.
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
	MethodAssayPositives  = "middlestore.AssayPositives" // MethodPositives for diseases other than COVID-19
	MethodAssaySwabs      = "middlestore.AssaySwabs"     // MethodSwabs, including swabs taken for those diseases
	MethodCheckpointOpen  = "middlestore.CheckpointOpen"
	MethodCheckpointRead  = "middlestore.CheckpointRead"
	MethodCheckpointClose = "middlestore.CheckpointClose"
)

// Limits of one request or response.
const (
	MaxPositives = 5000
	MaxSwabTubes = 200
	MaxPersons   = 1000 // in a lookup, and in a page of people
	MaxTubes     = 32   // for each person
	DefaultTubes = 6
	MaxChanges   = 1 << 16 // subjects that have changed
)

// ErrMalformed is returned when bytes cannot be decoded as the expected message.
var ErrMalformed = errors.New("middlestorepb: malformed message")

// PositiveHolds is how long an individual positive overrides later results if a request has no Since. It
// matches display's built-in rule set.
const PositiveHolds = 14 * 24 * time.Hour

// CodeBehind is the problem code of a replica that has applied fewer facts than the reader has already seen.
// The reader should ask another replica.
const CodeBehind = "behind"

// PersonID is the 16-byte keyed hash of a document.
type PersonID [16]byte

// String returns the status's name in responses.
func (s Status) String() string {
	return name(s, "none", "pending", "negative", "pool_positive_retest", "positive", "conflict")
}

// String returns the outcome's name in responses.
func (o Outcome) String() string {
	return name(o, "pending", "negative", "positive", "inconclusive", "invalid")
}

func name[T ~uint8](i T, names ...string) string {
	if int(i) < len(names) {
		return names[i]
	}
	return "unknown"
}

// PoolName returns a pool size as text: a number, or "household".
func PoolName(pool uint32) string {
	if pool == household {
		return "household"
	}
	return strconv.FormatUint(uint64(pool), 10)
}

// PoolName returns the tube's pool size as text.
func (t *Tube) PoolName() string { return PoolName(t.Pool) }

const household = 99 // the Pool value of a household in nucleicpb

// OutcomeName returns the outcome's name in responses, or "conflict" if results contradict each other.
func (t *Tube) OutcomeName() string {
	if t.Conflict {
		return "conflict"
	}
	return t.Outcome.String()
}

// OutcomeName is like Tube.OutcomeName.
func (a *Assay) OutcomeName() string {
	return (&Tube{Outcome: a.Outcome, Conflict: a.Conflict}).OutcomeName()
}

// AppendPerson appends one element of a LookupResponse's Persons.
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

// All reports whether the caller must assume that everything has changed: the epoch differs from the
// request's, or there were too many changes to list.
func (m *ChangesResponse) All(asked ChangesRequest) bool {
	return m.Head.Epoch != asked.Epoch || asked.After+uint64(len(m.Changed)) != m.Head.Position
}
