name: bookings-cut-and-emptied
says: "People book the same slots at both carriers during a partition, and then one carrier's nucleic loses its disks. No seat is confirmed twice, and no confirmed booking is lost."
row: the line between the carriers
needs: links
traffic: {tests: 60, displays: 120, ack: replicated, seats: 20}
steps:
  - {at: 3s, fault: cut, target: "link:unicom-mobile", for: 10s}
  - {at: 14s, then: true, fault: destroy, target: all(nucleic@mobile), for: 5s}
after: 20s
quiet: 120s
limits: {carriers: 1, quorum: may be lost}
objectives: {display_success: 99.9, converged: 120s}
owes: replicated
invariants: [seats, lost, receipts, repeats, equal]
