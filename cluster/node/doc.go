// Package node assembles the packages of cluster into a daemon.
//
// A Base holds the parts that every daemon has: a logger, the topology overlaid with the registry,
// one port for raft and RPC, a pool of RPC connections, circuit breakers, the public HTTP server
// and a connection to the broker. A Node is a Base with replicated groups. It publishes the facts
// that its shards commit, ingests the facts of the other carriers, and reports its marks back to
// them.
//
// # Invariants
//
//   - Clock is the time that the process and its peers agree on (clock.Common).
//   - Only a shard's leader publishes its facts, ingests the other carriers' facts, and reports
//     marks.
//   - Node.Proposer refuses a linearizable view of a shard that came back empty, until the shard
//     has caught up with the other carriers.
//   - Close stops inbound requests first and outbound connections last, because a group must reach
//     its peers until it has stopped.
//
// The package does not interpret facts. Open builds a node, Serve starts serving, Wait blocks until
// the process must end, and Close stops it.
package node
