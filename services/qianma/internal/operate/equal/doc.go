// Package equal implements `qianma verify`, which checks that all replicas hold the same facts.
//
// Replicas with equal watermarks (sequence number and running digest) hold equal facts. The package compares the
// watermarks of every process that should hold an origin. An unreachable process makes the result "not equal".
// With `--deep`, the command also compares the rows that are derived from the facts.
//
// # Deep comparisons
//
// Each process pins a snapshot, hashes its blocks again, and sums its rows by table. Replicas are compared with their
// shard's replicas at both carriers, and middle stores with each other. The report names the stores that differ from
// the most common result.
//
//   - The checksums have 64 bits. Idempotency keys, superseded retention votes and some index tables are not
//     compared.
//   - While the result is `uneven`, a corrupt row cannot be told from a preserved row. A broken digest chain still
//     gives `differs`.
//   - A process serves one deep comparison at a time, and abandons it a minute after the command exits.
package equal
