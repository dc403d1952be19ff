// Package supervise keeps the processes of a province running on one machine.
//
// A process that dies is restarted after a growing, jittered delay, unless a hold or a stop keeps it down. A process
// whose data directory was deleted is restarted with an empty directory. Close stops the processes stage by stage, the
// highest first. Logs are rotated to bound their size.
//
// The supervisor is not a single point of failure. Each child has its own session, writes directly to its log file, and
// survives the supervisor. The next supervisor adopts the children by their command lines (`nucleicd --config
// /data/unicom/unicom-nucleic-1/config.json`). So there are no stale pid files, and no child can be lost between its
// fork and its registration. Signals are sent through a process handle, so they never hit a reused PID.
//
// The supervisor knows nothing about the processes' work: a process is ready if its /readyz succeeds.
package supervise
