// Package replica replicates the shards of one subsystem inside one carrier: hashicorp/raft for
// consensus, Pebble for the log and the state.
//
// # Invariants
//
//   - A receipt means that the facts are fsynced by a majority, applied here, and at the address
//     that the receipt names, for ever.
//   - Facts of one origin have gapless sequence numbers and a running digest. Every replica of a
//     group holds the same facts.
//   - An address is assigned once. A group continues as a new incarnation if it lost its disks, or
//     if others remember more of its facts than it does.
//   - The same idempotency key with the same body gets the same receipt for at least a day.
//   - A linearizable view sees every write that was acknowledged before the view was requested.
//   - Any node accepts any request.
//
// Ordering: proposals that one caller makes one after another commit in that order; concurrent
// proposals commit in any order. The channel from Changed closes after the change is visible.
//
// Failures: a disk error, data that contradicts the leader's, or an entry that this build does not
// understand stops the node, through Config.Fatal. The cluster continues without it. An unknown
// outcome is reported as unknown, never as failed.
//
// The package does not interpret facts, connect to the other carrier, or authorise callers. See
// docs/internals/replication.md for the flow of a write, and for the guards around the raft library
// and their cost.
//
// # Parts
//
// A group is one shard on this process. It consists of eight parts. Each part has its own fields
// and reads no other part's:
//
//   - raftNode is the server in the raft group, with every guard around hashicorp/raft.
//   - writer batches proposals into entries, or forwards them to the leader.
//   - reader serves reads, and tracks how fresh the state is.
//   - otherCarrier tracks which facts are replicated, and ingests the other carrier's facts.
//   - membership adds and removes members, raises versions, takes snapshots and rotates keys.
//   - sweeper, on the leader, finds expired and erased facts.
//   - purger removes swept facts from the files of the state and the log.
//   - mover, on the leader, moves a placed group to its holders.
//
// A slot has a shard's group while this process holds it, and a proxy for when it does not
// (docs/internals/replication.md).
//
// A life is the random id of a replica's directory, and part of its raft server id. A process that
// loses its disk returns with a new life, as a different server.
//
// A part uses only the parts that are listed before it, through a small interface that it declares
// itself. The files have no dependency cycles either.
//
// # Locks
//
// Locks are taken in this order. No part holds its own while it calls another part.
//
//  1. the lock under which package state applies entries (it asks raftNode.hasWaiter);
//  2. the mu of one part; the writer's is that of its queue;
//  3. leaf locks, which are held briefly and call nothing: tasks, notifier, followers, ingestLimit,
//     streamLayer, and the published metadata of package state.
//
// # Snapshots
//
// Taking a snapshot flushes the state and updates the file `CURRENT`. Sending a snapshot streams a Pebble checkpoint,
// of any number of files, with its size and SHA-256. The receiver unpacks it into a new directory and swaps
// `CURRENT`.
//
// A transfer has its own connection. Either end aborts after 30 s without progress, or at shutdown. During the
// transfer, the receiver answers no other raft message and closes new raft connections.
//
// An interrupted transfer resumes. The receiver keeps the complete files, and the leader skips the
// files whose checksums match (`replica.offer`). The receiver deletes kept files at a restart, or
// at its first snapshot after catching up from the log.
//
// # Catching up
//
// While all members keep up, the log keeps 10,240 entries or 256 MiB. After each snapshot, a replica asks the
// other members how far they have come, and keeps the log for the slowest. A member that was away therefore needs
// no snapshot, whoever leads when it returns, unless one of these happens first:
//
//   - The log reaches 12 GiB, or the disk's free space, divided by the number of shards.
//   - The log is larger than both the state and 256 MiB.
//   - A sweep that the member has missed is 12 hours old. Deletion waits for no member.
//
// The leader makes a checkpoint only once the member has answered. It retains every entry after the snapshot that
// it sends (`heldLog`), until one of these happens:
//
//   - The replica has caught up.
//   - The transfer fails, or the replica accepts no entry for five minutes after it.
//   - The replica lags by more than 8 GiB divided by the number of shards. The leader logs a warning and sends
//     another snapshot.
//
// The next local snapshot frees the entries. Leave disk space for them, and for the tables that the checkpoint pins.
//
// Limits:
//
//   - A transfer starts over if the receiver restarts. Tables that were compacted meanwhile are sent again, as are
//     kept files beyond 250,000.
//   - A connection must last long enough for the file list (50 bytes a file) and one table (2 to 128 MiB). Before
//     each attempt, the leader reads the files that it skips.
//   - A new leader has different tables and has retained no entries, so an election can cost a second snapshot.
//   - The link must be faster than the writes, and carry a 2 MiB message in 3 s, which is 6 Mbit/s.
//
// # Rounds between placed shards
//
// Every process forwards to every leader, so the number of messages grows with processes times shards. Busy processes
// therefore send in synchronised rounds: 120 ms with 6 processes and 160 ms with 12 or more, instead of the usual 80 or 120
// ms. Leaders commit a quarter of a round later.
//
// Under load, a commit can thus wait a round and a quarter, and a write with an idempotency key usually takes two
// commits. A call on an idle process is sent at once, as is a batch of 300 rows for one shard. A wrong clock costs at
// most one round.
//
// # Limits of placement
//
//   - Keep a process in the topology until its shards have moved. If all of a shard's replicas are removed at once,
//     their replacements start empty.
//   - A new or emptied carrier forms no placed group while any process of the subsystem is down.
//   - Worklists, boxes and approvals need every shard. A write with an idempotency key also needs that key's shard.
//     Otherwise they get `unavailable`.
//   - A shard serves 4,096 remote views at a time, each until 30 seconds after its last read.
//   - `move_mib_per_s` limits a move's snapshot, but not log replication or the resynchronisation of a lost disk.
//   - A map cannot be removed. Instead, name every process for every shard.
//
// # Writes
//
// Followers forward their calls when a round begins, and the leader commits a quarter of a round later, so a call waits
// only once. Batches of at least 50 rows are also sent as soon as they total 300 rows. The state has no write-ahead
// log: a restart replays the entries that were not flushed, and a snapshot every 64 MiB or 4,096 entries bounds the
// replay.
//
// The last two bytes of an idempotency key choose the shard that keeps the key. A request for another shard also claims
// its key there, which is a second commit. The rows wait for the claim, which skips its round unless claims are
// frequent. If they are, a version 7 UUID that the process's Bloom filter lacks is claimed in the round of its rows.
// The booth page avoids the claim by ending a batch's key with the hash of its tube.
//
// If the outcome of a call is unknown, a replica retries the call only if it has an idempotency key, or if the rules
// are known to treat a repeat as a duplicate.
//
// # Validation
//
// The leader has one entry of facts in flight at a time. It applies each new fact to a private overlay, so that the
// next command sees the fact. No view or snapshot includes the overlay.
//
// An entry names the last fact that the leader held when it validated. If the group has committed another fact since,
// the entry has no effect and its calls are validated again. No caller is therefore told `duplicate` because of a fact
// that was never committed.
//
// Rules with observers (`machine.Observed`) are applied at commit, also on the leader. For example, a display must drop
// a cached code when the new code can be read, and not before.
//
// Each entry carries the digest of its proposer's history. If Fold refuses a fact, the replica keeps the fact and
// retries it at the next start. Later facts are still applied. Blocks from the other carrier are applied without
// Decide, in entries of about 100 ms of work, and yield to new writes.
//
// # Members and elections
//
// The first process in the topology, or a placed shard's preferred replica, forms the group once every other process
// has reported that it is empty.
//
// Raft's timeouts and the leader's lease are 3 s. After 0.75 s of silence, a follower calls the leader (election.go).
// If the leader refuses the connection or no longer leads, and a majority misses it too, the follower with the longest
// log stands. A leader that does not answer in 0.8 s gets ten times as long as that majority needed to answer.
//
// Display has timeouts of 1.2 s and a lease of 0.6 s, and asks after 0.4 s. A code states the age of its data, so a
// partitioned display must soon stop counting as current.
//
// # Moves and remote views
//
// A move adds the new replica as a non-voter, promotes it within 256 entries of the leader, transfers leadership if
// necessary, and removes the old replica (mover.go). The old process deletes its data once the leader confirms that the
// removal is committed and that it has all of that replica's facts. A process ignores a map that is invalid, changes
// the number of shards, or changes without a higher version.
//
// A shard that is elsewhere is read through a snapshot that its leader pins (proxy.go). A failed remote view reads as
// empty, so check the error from Close before acting. Use machine.Prefetch for many keys: each Get or Scan is otherwise
// a round trip.
//
// Forwarding whole HTTP requests would save round trips, but worklists and boxes span shards, and the receiving process
// must check access and write the audit entry.
//
// # Reasons for the store's settings
//
//   - A process's shards share about a quarter of `memory` for memtables, of 4 to 16 MiB each: each shard keeps two
//     memtables in the heap. At 16 MiB, twelve shards would take 384 MiB.
//   - No value separation in Pebble: it saves little. CockroachDB has open issues about damaged or missing value files
//     (#160675, #164121, #172184), and a missing one is found when it is read, not when the store opens.
//   - The block cache is larger by two memtables a shard: Pebble counts memtables against its cache; a cache of their
//     size holds nothing else.
//   - The block cache is 24 MiB, plus an eighth of `memory` beyond 320 MiB: it shares the heap with the subsystem's own
//     caches.
//   - A shard keeps 512 files open; the shards share four more for each MiB of `memory` beyond 320: a large state has
//     many tables. The addition is at most an eighth of `ulimit -n`, which leaves room for connections. Middle stores
//     do the same.
//   - Compaction begins at eight flushes, not four: half as many bytes are written. Looking up an unknown tube checks
//     four more Bloom filters.
//   - Blocks are compressed once, and tables not at all: Pebble would compress the same bytes again at each compaction.
//   - A tube's people are one row, packed once for each batch: each row has a fixed overhead. A result for an uncached
//     tube reads two rows instead of 21.
//   - Blocks of facts lie in tables of their own: they never change, and would be compacted again with the rows beside
//     them.
//   - Flushes and compactions are rate-limited (`cluster/compaction`) until the store falls behind: replicas of one log
//     flush at the same moment, and unthrottled flushes would delay responses.
package replica
