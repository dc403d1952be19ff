name: vehicles-across-a-cut
says: "Offices at both carriers apply for, approve and revoke the same vehicle passes during a partition, and then one carrier's displays are killed. No pass is lost or doubled, and none that was revoked comes back."
row: the line between the carriers
needs: links
traffic: {tests: 60, displays: 120, ack: replicated, vehicles: true}
steps:
  - {at: 3s, fault: cut, target: "link:unicom-mobile", for: 10s}
  - {at: 14s, then: true, fault: kill, target: all(display@mobile), for: 3s}
after: 8s
quiet: 120s
limits: {carriers: 1, quorum: may be lost}
objectives: {display_success: 99.9, converged: 120s}
owes: replicated
invariants: [vehicles, lost, receipts, repeats, equal]
