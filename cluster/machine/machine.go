// Package machine is the contract between a subsystem's state machine and package replica, which
// replicates it.
//
// A Machine has two operations. Decide validates a command, and may turn it into a fact. Fold
// applies a fact to the subsystem's keys.
//
// # Invariants
//
// Decide and Fold are deterministic. They see a transaction over the subsystem's own keys and
// nothing else: no clock, no randomness, no map order, no I/O. The proposer stamps times and ids
// into the command.
//
// Fold is commutative and idempotent, which makes the two carriers converge: the same facts in any
// order, with any repetition and any grouping, must leave the same keys and values. A folded value
// may therefore depend only on the facts, never on when or where they arrived. Decide may depend on
// the current local state, but it guards only one carrier: Fold must still merge facts that the two
// carriers accepted independently.
//
// # Rules versions
//
// Rules change while a province runs, and builds of two releases run side by side. A Machine is
// Versioned if it validates a command differently from the first release, or produces a kind of
// fact that the first release did not know:
//
//   - Each such change raises RulesNewest by one. Decide keeps the old behaviour until UseRules
//     sets that version. A command that needs a newer version is Rejected with a code whose message
//     says that the upgrade is not finished.
//   - Package replica raises the version of a group when every member of it, and every process of
//     the subsystem at the other carriers, runs a build that knows it, and the group's upgrade is
//     finished. A new group starts at the newest version. The version never decreases.
//   - Fold never looks at the version. It merges every fact that its build understands, whichever
//     version the facts were made under, because they come in any order. It keeps rows in the
//     layout that older builds read, until it is told that no older build is left (Packer).
//   - Read-only code that must change together with Decide gets the version from
//     replica.Replica.Rules.
package machine

import (
	"context"
	"time"
)

// Reader sees one consistent version of a subsystem's keys. Keys and values
// handed out are copies or immutable; they may be kept. A Reader made outside
// a transaction must be closed; it is safe for one goroutine at a time.
type Reader interface {
	// Get returns the value of key; ok is false where there is none.
	Get(key []byte) (value []byte, ok bool)
	// Scan calls fn for the keys from start (included) up to end (excluded;
	// nil: to the last), in order, until fn returns false. The slices are
	// valid only during the call. fn must not write.
	Scan(start, end []byte, fn func(key, value []byte) bool)
}

// Tx is a Reader that sees its own writes. The replica commits the writes together with the log
// position that caused them. Slices given are copied.
type Tx interface {
	Reader
	Set(key, value []byte)
	Delete(key []byte)
}

// Status is the outcome of one command. The numbers are stored and sent over the wire, so they
// never change.
type Status uint8

// The outcomes of a command.
const (
	Accepted  Status = 1 // became a fact
	Duplicate Status = 2 // the same fact is already held; nothing changed
	Conflicts Status = 3 // became a fact that contradicts another; both are kept and shown
	Rejected  Status = 4 // breaks a rule; nothing changed
)

// String is the status as receipts show it.
func (s Status) String() string {
	switch s {
	case Accepted:
		return "accepted"
	case Duplicate:
		return "duplicate"
	case Conflicts:
		return "conflict"
	case Rejected:
		return "rejected"
	}
	return "unknown"
}

// Decision is the answer to one command.
type Decision struct {
	Status Status
	// Code is the problem code of a row that was not plainly accepted ("tube_full"). It is at most
	// 64 bytes; the subsystem's API turns it into a message.
	Code string
	// Fact is the fact to commit (Accepted, Conflicts). It may alias the command.
	Fact []byte
}

// Machine is a subsystem's rules. A machine is used by one goroutine at a time. It may keep caches
// of its reads, but Reset must drop them.
type Machine interface {
	// Decide validates a command at the proposer's time (Unix nanoseconds). It does not write. When
	// the decision carries a fact, the replica folds it before the next command is validated. The
	// command is valid only during the call, as a fact is during Fold.
	Decide(r Reader, at int64, command []byte) Decision
	// Fold merges a fact. An error means "this build does not understand the fact": the replica
	// keeps the fact in the log, quarantines and reports it, and folds it when a build that
	// understands it starts.
	Fold(tx Tx, fact []byte) error
	// Reset drops every cache, because the keys in the store were replaced.
	Reset()
}

// Observed is a Machine whose Fold notifies observers of changes, outside the transaction.
// Observers must be notified only of committed changes, but a leader also folds facts while it
// validates them, before they commit.
type Observed interface {
	Machine
	// Unobserved returns a machine with the same rules that notifies no observer, for the leader to
	// validate with. Without observers it returns the machine itself.
	Unobserved() Machine
}

// Seeker is a Machine whose lookups are mostly for rows that do not exist yet.
type Seeker interface {
	// Sought returns the tables of such rows, as the first bytes of their keys. The replica keeps a
	// Bloom filter of these tables in memory, so that most such lookups never reach the store. It
	// is called once.
	Sought() []byte
}

// PrefixEnd marks the key prefixes that a Seeker's Bloom filter holds in addition to whole keys: those that end with this
// byte, such as "A-" of "A-1". A view's Scan(prefix, prefix+"\xff") skips the store if the filter lacks such a prefix.
const PrefixEnd = '-'

// Level is the known durability of a receipt's facts.
type Level uint8

// The levels of a receipt.
const (
	None       Level = 0
	Committed  Level = 1 // fsynced by a majority at this carrier
	Replicated Level = 2 // committed at the other carrier too
)

// ReplicatedUnlessSilent is a level to wait for, and never that of a receipt. It is Replicated,
// but the wait ends while the other carrier is silent.
const ReplicatedUnlessSilent Level = 3

// String is the level as receipts show it.
func (l Level) String() string {
	switch l {
	case Committed:
		return "committed"
	case Replicated:
		return "replicated"
	}
	return "none"
}

// Proposal is a group of commands that one caller sends together. They commit
// together or not at all.
type Proposal struct {
	// Key is the caller's idempotency key as KeyOf returns it; zero: no key.
	Key [16]byte
	// Body is the digest of the request body sent under that key.
	Body [16]byte
	// Commands are validated in order.
	Commands [][]byte
	// Wait bounds how long Propose waits, in addition to its context; 0 means no further bound. It
	// is cheaper than creating a context for each proposal.
	Wait time.Duration
}

// Row is the outcome of one command of a proposal.
type Row struct {
	Status Status
	Code   string
}

// Receipt is the outcome of a proposal. First and Last are 0 when no command became a fact.
type Receipt struct {
	Origin      string // of the facts: fact.Origin.String()
	First, Last uint64 // sequence numbers of the first and last new fact
	Level       Level  // reached so far; never more than is known
	Replayed    bool   // the key was already used with this body, and this is the original receipt
	Rows        []Row  // one for each command
}

// Proposer is the interface to a replicated subsystem. It behaves the same on every node.
type Proposer interface {
	// Shards returns the number of raft groups that the subsystem is split into.
	Shards() int
	// Propose commits the commands in one shard and returns when they are
	// committed. Problems: problem.Unavailable and problem.Overloaded (nothing
	// was done), problem.Unknown (may have been done: repeat with the same
	// key), problem.KeyReused.
	Propose(ctx context.Context, shard int, p Proposal) (Receipt, error)
	// Claim reserves an idempotency key in the shard the key itself belongs to, for a proposal
	// whose commands go to other shards. It returns problem.KeyReused when the key is known with
	// another body, and nil both the first time and on a repeat. A later Propose under the key in
	// that shard commits nothing: it is a repeat of the claim.
	Claim(ctx context.Context, key, body [16]byte) error
	// Await blocks until the receipt has reached the level, ctx ends or the deadline passes, and
	// returns the level that was reached. It never fails. The deadline may be zero; like Proposal.Wait,
	// it spares a write the cost of a context.
	Await(ctx context.Context, r Receipt, level Level, deadline time.Time) Level
	// View opens a consistent reader on a shard. A linearizable view sees every write acknowledged
	// before the call, or fails with problem.Unavailable; any other view sees this replica's
	// current state, without waiting.
	View(ctx context.Context, shard int, linearizable bool) (View, error)
	// Peek reads one key from this replica's current state, like a non-linearizable view but
	// without the cost of opening one. The caller owns the value.
	Peek(shard int, key []byte) (value []byte, found bool, err error)
}

// View is a Reader that must be closed.
type View interface {
	Reader
	Close() error
	// AsOf is the proposer's time of the newest entry this view contains, in
	// Unix nanoseconds; 0 when the shard is empty.
	AsOf() int64
}
