// Package loadtest offers a system an open-loop load and reports the latency of each answer, the requests
// that were shed, the resource usage, and whether everything that was acknowledged can be read back.
//
// Requests follow a schedule, so a stalled server cannot slow the load down and hide its own
// latency. The package uses only the system's network interfaces.
package loadtest
