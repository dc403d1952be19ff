// Package intake commits the rows of a request. Each row is validated on its own. Some rows cannot
// become commands, and the others belong to one shard or to several.
//
// Invariants: a request that is repeated under its idempotency key has the same effect as a single
// request. An unknown outcome is reported as unknown, never as failed, even if some of the rows are
// known to be committed. The package does not interpret commands or write responses.
//
// # Idempotency keys
//
//   - A key has 1 to 128 visible ASCII characters. It is kept for one to two days from its first use.
//   - A retry must have the same method, path and body. A different request with the same key gets
//     `key_reused`, unless the first request became a proposal (package approvals).
//   - A key is scoped to the name, office and unit in the access token. Without a token, a key is shared
//     with its first caller. A version 7 UUID is assumed to be unique, and is not scoped.
//     At a peak, a different request that repeats such a key at once, at another process of nucleic, gets
//     `key_reused` although its rows may be stored.
//   - Any key other than a version 7 UUID costs an extra commit. Time-ordered keys cost the stores half as
//     much as random keys.
//   - Only the carrier that took the request keeps the key. If that carrier loses its disks, a retry gets a
//     new receipt, but the record still counts once.
//
// A retried batch may be validated again: at the other carrier, when vaccine has several shards, or when
// some of its rows have since become invalid or known. Stored rows then return `duplicate` without their
// original conflict or warning, so keep the first response. A row that was rejected the first time may be
// accepted. A retried withdrawal without times never retracts the rows that follow it in its batch.
//
// A declaration, a consent and the ending of either keep the time of their first arrival for a day, at both
// carriers. A retry therefore does not undo a later change, provided that its carrier has received the
// first request. On the same condition, a retried appeal, request for help or (under `enforce`) application
// is a `duplicate`.
//
// # How keys are stored
//
// Keys are stored in two generations, so expiring the older generation is one range deletion. A raft entry rotates
// the generations at most once an hour, so a clock jump cannot expire all keys. Bloom filters recognise most new keys
// without a read.
//
// Two callers may choose the same key. Unless the key is a UUIDv7, `cluster/intake` therefore claims it first. The
// first caller uses the key unchanged, which keeps receipts valid across upgrades. Other callers get a derived key.
package intake
