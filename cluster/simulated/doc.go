// Package simulated runs a replica as one process of a simulated carrier
// (chaos/sim). The process is a WebAssembly program; its clock, its randomness,
// its disk and its network are the host's, who plays all of it from a seed.
//
// Everything between the rules and the disk is production code: replica, raftlog, Pebble,
// hashicorp/raft, mux and rpc. Only the functions in host_wasip1.go differ from a process in
// production.
package simulated
