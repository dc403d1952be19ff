// Package retention says which facts a province may delete.
//
// People decide in one subsystem (Orders). Each carrier turns that into a Vote by its own clock,
// and copies its votes and all erasures into every shard, as facts. The Terms of a shard are the
// deletions that the newest votes of all carriers allow. So a partition or one wrong clock stops
// deletion, and cannot hasten it.
//
// A machine hands these facts to Decide and Fold, and implements Forgetter. The package reads
// no clock, and knows nothing else of a fact. Times are Unix milliseconds.
//
// # Timing
//
// A new policy waits 72 hours, measured by monotonic clocks. The wait ends early only if display's leaders at both
// carriers start with clocks that are ahead.
//
// Replicas sweep up to five days apart, so a new preservation order could find some replicas swept and others not. To
// keep them equal, an order protects tests, findings, declarations and arrivals only from its carrier's last horizon
// onwards (`cluster/retention/lapsed.go`).
//
// Before a horizon moves, the voting display uses an index to find people whose active restrictions depend on old
// tests or lists, and preserves those records. The first pass after a start or a new policy reads everybody.
//
// Bookings and findings of other diseases are short-lived, and have the class `Brief`. Its horizon is the last
// midnight, without the two-day margin. The margin does apply for two days after the voting display starts or its
// clock jumps by a minute, because that clock is not trusted yet. An agreed `Brief` horizon moves back only if it is
// over three days in the future.
//
// A new swab or dose can arrive after an erasure is ordered, but before the shard records the erasure as a tombstone.
// The leader identifies such rows by its own clock, and stores them again, marked as exempt from the erasure.
//
// # Faults
//
//   - Both clocks jump by up to two days: nothing is deleted early, because horizons have a two-day margin.
//   - Both clocks jump further: both carriers repeat their last horizons until the clocks return, or the policy is
//     published again.
//   - A store is being resynchronised: it does not sweep until it has reached the watermarks in the vote. Otherwise it
//     could delete a result before the preserved swab arrives.
//   - A restore is unfinished: the subsystem does not vote.
//   - Display was restored: both carriers pause until a policy is published, because a preservation order may have been
//     lost.
//
// # Sweeps
//
// A group sweeps daily, and whenever the votes change. Each raft entry of a sweep names 256 KiB of the chain. The
// leader remembers the oldest date in each part, so it normally reads a fact twice; a new leader or erasure causes a
// full read. A fact that mentions an erased person is replaced by a redacted copy, whose field `former` holds its
// earlier IDs. Applying a fact never consults the votes, so facts still commute. Tombstones are never deleted.
//
// Blocks are compacted in place. Rewriting the live facts and truncating the chain would give every protocol a lower
// bound, below which a follower needs a rebuild. The price is that the running digest no longer proves a compacted
// block's contents; checksums and `qianma verify --deep` still cover them.
package retention

import (
	"time"

	"qianma/cluster/machine"
)

// Class is a group of kinds that share a period. The numbers are stored.
type Class = machine.Retention

// The classes. Facts of machine.Forever go by erasure alone.
const (
	Tests Class = iota + 1
	Declarations
	Measures
	Audit
	// Brief facts go after their day. No policy names them.
	Brief
	// Travel facts are exchanged with other provinces. No policy sets its period.
	Travel
)

// TravelDays is the period of Travel.
const TravelDays = 14

// Limit bounds the period that a policy may set for a class.
type Limit struct {
	Class   Class
	Name    string
	MinDays int
}

// Limits has every class of a policy. Measures last up to 366 days, and the law wants six months of logs.
var Limits = []Limit{{Tests, "tests", 30}, {Declarations, "declarations", 30}, {Measures, "measures", 400}, {Audit, "audit", 184}}

// Day in milliseconds.
const Day = int64(24 * time.Hour / time.Millisecond)

// Person is a pseudonym.
type Person = [16]byte

// Codes of rows that come too late.
const (
	CodeExpired = "expired"
	CodeErased  = "erased"
)

// The sentences of those codes.
var (
	Expired = machine.Refusal{Code: CodeExpired, Message: "the row is older than the province keeps such records", Fix: "check its date; if that is right, leave the row out"}
	Erased  = machine.Refusal{Code: CodeErased, Message: "this person's records of that time were erased", Fix: "check the row's date; if that is right, leave it out and delete your copy"}

	Refusals = []machine.Refusal{Expired, Erased}
)

// Forgetter is a Machine that can delete.
//
// A sweep offers it the facts of one origin after another, oldest first, in many transactions,
// while other facts are folded. It may stop anywhere, offer a fact twice, and have other terms when
// it goes on. A replica that is resynchronised meanwhile may get any subset of the facts being
// deleted, so no answer may depend on which part that is. After a whole sweep the rows must equal
// the rows of a replica that folded only the facts that are left.
//
// The facts of this package are never offered. A fact that the build does not understand is kept.
type Forgetter interface {
	machine.Machine
	// Dated returns a fact's class and a time: unless somebody is erased, the fact is kept
	// while the horizon of that class is not after the time. It reads the fact alone.
	Dated(fact []byte) (Class, int64)
	// Keep returns the part of a fact that is kept: the fact itself, nil, or a replacement that
	// leaves somebody out, and is at most three times as long. It does not write.
	Keep(r machine.Reader, t *Terms, fact []byte) []byte
	// Forget changes the rows for a fact of which Keep has just returned kept, which differs.
	Forget(tx machine.Tx, t *Terms, fact, kept []byte)
}
