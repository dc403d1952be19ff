// Package reshard divides the chains of a backup among another number of shards.
//
// Each new shard gets a chain that looks as if it had been swept: the same sequence numbers, stamps
// and digests, without the facts of the other shards. The new event IDs thus follow from the manifest
// alone, and a later backup continues the same chains, whatever was swept in between. A shard that keeps
// its number keeps its origin's name, so the watermarks that phones have seen stay valid.
//
// The package changes no fact, and reads no store.
//
// # Resharding
//
// `--shards` takes 1 to 64 for nucleic and vaccine, or `nucleic=12,vaccine=3`. Display keeps its number.
// Later steps refuse a different number.
//
//   - Facts keep their bytes and upload times, so corrections, duplicates and `upload undo` still work.
//     Erasures, box receptions and published diseases are copied to every shard.
//   - `verify` and `status` count event IDs. After one shard becomes 12, they count each old fact 12 times.
//     Use `qianma verify --deep` to compare the contents.
//   - Each chain is split into `new / gcd(old, new)` parts. More than 1,024 chains are refused, so choose a
//     multiple or a divisor of the old number.
//   - Block headers, and anonymous counts of other diseases, are stored in every shard that needs them. The
//     counts are still counted once. Under a retention policy, each backup lists the split blocks until
//     they expire.
//   - After reducing the number, copy `restored.json` to any display that you later add or empty. Otherwise
//     it marks codes as stale for phones that have not connected since the restore.
//   - Audit entries written between the first and last restore go to `audit-archive/`.
//   - The next backup to the same folder copies all tests and doses again. It is refused while the province
//     lacks facts of the previous backup.
package reshard
