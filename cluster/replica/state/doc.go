// Package state is the state machine of one raft group, and the store in which it keeps the result
// of the committed entries. It depends on Pebble and on the rules (machine.Machine), and knows
// nothing of networks, leaders or other replicas.
//
// # Invariants
//
//   - The same entries in the same order produce the same facts, addresses, digests and receipts on
//     every replica.
//   - A batch of entries is stored atomically, together with the index of its last entry.
//   - The replica stops (Config.Stop) at an entry that this build does not understand, or whose
//     proposer holds different facts.
//
// # Files
//
//   - entry.go defines the entries of the log.
//   - fsm.go applies them. Each kind has its own file: propose.go, judge.go and judged.go,
//     ingest.go, life.go, level.go. To judge a command is to validate it with
//     machine.Machine.Decide.
//   - tx.go is the transaction that the rules read and write.
//   - state.go defines the keys of the store; store.go and snapshot.go manage its files.
//   - published.go and view.go have the methods for other goroutines.
//
// # Locks
//
// One goroutine applies entries. A leader's Judge runs on another, under the same lock
// (FSM.applyMu). FSM.mu guards the published metadata, and is taken last.
package state
