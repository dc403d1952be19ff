// Package store keeps a middle store's rows in Pebble. It applies ("folds") blocks of facts, answers lookups,
// and copies whole stores to and from peers.
//
// An origin's watermark ("mark") is committed together with the rows of its blocks, so after any crash a store holds
// all rows that its watermarks cover. Writes are not synced: a crash loses the blocks applied since the last flush,
// and the follower delivers them again. Each block is applied once and in order, and a block that contradicts the
// stored watermark is rejected. A fact that this build does not understand is set aside under its event ID, and
// retried whenever the store is opened. A lookup's data is never older than the watermarks that it returns. A corrupt
// file invalidates the whole store: Config.Fatal is called, and the next Open starts empty. An erasure hides rows as
// soon as it is applied, but rows are deleted only when all carriers allow it in all shards.
//
// The package does not know where blocks come from or who makes the lookups. A Store is safe for concurrent use.
//
// # Writes
//
// New rows collect in the store's own memtable, because Pebble's skiplist is slow for random keys. At 24 MiB,
// or after 20 seconds, the store writes the rows and their watermarks as tables, which Pebble ingests
// atomically. A store above 4 MiB waits for 4 MiB of rows, up to five minutes. Writes wait if the next
// memtable reaches 30 MiB meanwhile, or while level 0 has 20 sublevels.
//
// # The cost of a lookup
//
// A lookup costs one seek for the person, and one for each tube that is not cached.
//
//   - Tubes are cached, in 73 bytes each. A tube enters the cache when its result arrives, or when it is
//     read. It leaves when its rows or its box change, or to make room for a newer tube. A reused barcode, or a
//     tube with a voided swab or several positive results, is always read from disk.
//   - The cache is filled by reading all tubes in key order, which needs no seek for a tube. The store does this
//     after a start, and when results have come faster than it could read their tubes.
//   - Levels are merged, because a lookup visits every level. The store rewrites a span of 256 MiB when a quarter
//     of the span is above the last level.
//
// All of this continues during uploads.
//
// # Recovery
//
// In each of these situations, the store recovers without an operator:
//
//   - It was down: it pulls the missed facts from any replica.
//   - It was down for longer than the retention period: the logs may have deleted a correction that it never
//     read. The process exits when it has caught up to a current retention vote. At the next start the store is
//     empty, and copies a peer.
//   - It is empty: it copies a Pebble checkpoint from a peer, preferably of its own carrier, and installs it by a
//     rename. Without a peer, it replays the logs, with the same outcome.
//   - A copy is interrupted: the store retries for a minute and resumes. If the peer has restarted, it tries the next
//     peer. Each checksummed part of 1 MiB must arrive in 10 s. A checkpoint can have about 800,000 files.
//   - A table is corrupt: the process exits. At the next start it is empty, and copies a peer.
//   - The other carrier is destroyed: the store offers its newest 8 MiB of blocks to its own carrier's leaders, since it
//     may hold the only copy of the last facts. These blocks are in memory; a sweep drops those over an hour
//     old.
//
// # Reach of a lookup
//
// Codes, counts, previews of rules and the tasks of positive pools read the tubes within the rule set's reach, which is
// 14 days in the built-in rules. If no negative lies within the reach, they read back to the newest negative. Their
// cost therefore does not grow with the retention period. These lookups read at least the newest 32 tubes instead:
//
//   - A person with an unexpired restriction, linked documents, a paper report or an arrival from another province:
//     older tests can end a restriction, or match another record.
//   - Any person, if the rules count validity from reception or report, or during an outbreak of another disease: an
//     older swab's result may decide.
//   - The task of a positive single tube, an officer's view of a person, rounds, and figures by day: they use older
//     tests themselves.
//
// # Restarts and office work
//
// A restarted store first fetches the tests from before its start, so that it misses no positive. It waits 6 seconds
// for an unreachable carrier, and 30 seconds for tests that have stopped arriving. It is cold, and `/readyz` fails,
// until its cache is full.
//
// A store runs eight lookups at a time for each processor, and refuses a lookup that has waited 200 ms. Scans use at
// most a quarter of the processors, and only free entries of the tube cache.
//
// Labs report late, so the index by report time cannot serve as a cursor. Followers of positives poll a list of the
// 65,536 most recently applied reports instead (reports.go).
//
// # Sweeps
//
// Every table has rows of every day, so a sweep rewrites the whole store. A store above 4 MiB therefore sweeps every
// fifth night, or when `qianma verify --deep` asks. Until then it still shows expired tests.
//
// Sweeps begin between 01:00 and 06:00 China time. Each store of either carrier has one night in five. With ten stores,
// two share a night, and begin at 01:00 and 03:30. The stores do not coordinate, so a longer sweep overlaps the next. A
// store that was down during its turn sweeps in the following night, or at any hour once ten days have passed without a
// sweep.
package store
