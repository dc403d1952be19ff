name: areas-across-a-cut
says: "Offices at both carriers declare, regrade and lift the same risk areas during a partition, and then one carrier's displays are killed. No area is lost or doubled, and none that was lifted comes back."
row: the line between the carriers
needs: links
traffic: {tests: 60, displays: 120, ack: replicated, areas: true}
steps:
  - {at: 3s, fault: cut, target: "link:unicom-mobile", for: 10s}
  - {at: 14s, then: true, fault: kill, target: all(display@mobile), for: 3s}
after: 8s
quiet: 120s
limits: {carriers: 1, quorum: may be lost}
objectives: {display_success: 99.9, converged: 120s}
owes: replicated
invariants: [areas, lost, receipts, repeats, equal]
