// Sim runs the replicas' real code in a deterministic simulation. Each process is a WebAssembly program whose clock,
// randomness, disk and network are derived from a seed, so every run can be replayed exactly.
//
//	make sim                        # some seeds, each twice
//	make sim SEEDS=100 FROM=200     # others
//	make sim SEEDS=1 FROM=17 LOG=1  # one, with its log
//
// # Workload and faults
//
// At each carrier two clients write and one reads, each at a random replica. Two of three seeds have one
// carrier; the third has two, which replicate to each other. Faults come at random times until 10 s before the
// end. A run first draws the kinds of fault it will use, so some runs meet one kind often.
//
// With nucleic's rules, even seeds also vote and sweep, with a calendar on which a day takes two seconds. A
// `clock-jump` then moves the date by months.
//
// The faults are:
//
//   - `kill`: crashes a process and restarts it.
//   - `pause`: freezes a process; messages to it wait.
//   - `point`: crashes a process at a failpoint of `cluster/mishap`.
//   - `power`, `power-at-step`: cuts the power of one, two or all machines, at once or at a process's n-th disk
//     operation. Synced data and file names survive; any part of the rest may be lost.
//   - `new-disk`, `burn`: a machine, or a whole carrier, returns with empty disks.
//   - `table-lost`: a disk loses a table file.
//   - `disk-full`, `disk-fails`, `disk-slow`: no space is left; syncs fail; syncs are slow.
//   - `cut`, `cut-out`, `cut-in`: partitions a machine in both directions, or in one.
//   - `cut-link`, `cut-carriers`, `link-slow`: cuts one link, or the inter-carrier link; delays messages.
//   - `road-loses`, `road-down`: the broker drops blocks, or is down.
//   - `clock-jump`, `clock-drift`: a machine's clock is set, or runs fast or slow.
//   - `burst`, `quiet`: many clients write at once; none writes.
//
// A schedule can also name `restore` (a carrier returns to a backup), `link-narrow`, and four actions that a
// replica otherwise takes by itself: `hand-over`, `stand`, `renew` and `fill`. All are in `chaos/sim/fault.go`.
package main
