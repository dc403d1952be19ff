// Package pki makes the province's certificates and the TLS configurations
// that use them.
//
// Invariants: every connection between nodes is mutual TLS 1.3, and each side proves that the
// province's CA issued its name. A rotated file is used from the next handshake, without a restart,
// and open connections are unaffected. While the bundle holds an old and a new CA, both are
// trusted. A half-written file is ignored until it is complete. Expiry is checked against the
// configured clock, never directly against the machine's. Private keys are written with mode 0600.
//
// The package does not authorise: a certificate states an identity, never permissions. All
// functions and the configurations they return are safe for concurrent use; an Authority is for one
// goroutine at a time.
//
// # Expiry and callers
//
//   - Processes check certificate expiry against the time that they agree on, so one wrong clock breaks
//     nothing. Only the embedded etcd uses its host's clock. An expiring certificate never makes a process
//     unready.
//
// A certificate names its process, and each RPC method lists its allowed callers. Other callers get
// `unauthenticated`.
//
// The callers may request the following:
//
//   - A replica of the same raft group: everything.
//   - The same subsystem at the other carrier: facts, watermarks and audit witnessing.
//   - A middle store or code server: facts.
//   - A display or code server: people's records, from a middle store.
//   - Any process except a backbone: grants, revocations and audit entries.
//   - A backbone: the time.
//
// Certificates from `qianma certificate` cannot call any process. `qianma member`, `recover`, `backup` and
// `upgrade` use the certificate of a process in the target group.
//
// An RPC method that lists no callers is refused when it is registered.
package pki
