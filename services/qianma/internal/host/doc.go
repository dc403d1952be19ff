// Package host runs a province's processes on a machine.
//
//   - up is qianma up.
//   - supervise starts and restarts the processes.
//   - cgroup gives each process a memory limit and a CPU weight under systemd.
//   - control is the protocol between commands and a supervisor.
//   - fleet reaches the supervisors of all hosts.
//   - localstate lists the files of a process that replication cannot restore.
//   - links proxies the links between processes, for drills.
//   - wire connects the carriers' network namespaces, for drills.
//   - fake is a daemon for tests.
//
// # One machine
//
// Several provinces can share a machine; each remembers its own block of ports. `--shards`, `--backbone`,
// `--links`, `--insecure` and `--no-drills` are fixed when `qianma up` creates the province. `qianma up`
// gives each process a quarter of the processors, and a soft heap limit to which 256 MiB for connections is
// added.
//
// A process that you stopped does not make the province unhealthy, unless it was the last of its subsystem
// or is still running.
//
// The supervisor records disk usage hourly. `qianma doctor` extrapolates from the lowest usage of the last
// week, or of the last day if that gives faster growth.
package host
