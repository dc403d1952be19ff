// Package loadtest sends a measured load over the network to a province, or to a system for
// comparison, and reports the outcome with evidence that a sceptical reader can check.
//
// Arrivals follow a schedule that the system cannot slow down, and response times count from when a
// request should have started. Every acknowledged test is recorded in a ledger, and after the run it is
// read back at every carrier as a phone would read it. If the generator cannot keep up, the run is
// invalid rather than slow. Resource usage, including the generator's, is read from the operating system.
//
// The package links only the contracts of the subsystems that it loads. It trusts no figure that the system
// reports about itself, except which facts an origin has committed, and it checks that against its own count.
//
// See docs/testing/load.md.
package loadtest
