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
// (docs/internals/placement.md).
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
// The log normally keeps 10,240 entries or 256 MiB, and more may be written during a large transfer. The leader
// therefore retains every entry after the snapshot that it sends (`heldLog`), until one of these happens:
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
package replica
