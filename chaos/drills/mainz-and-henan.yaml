name: mainz-and-henan
says: "People scan posters on both sides of a partition. Afterwards a search without a positive is refused (Mainz), one with a positive finds exactly who was there, and its list takes no stranger (Henan)."
row: the line between the carriers
needs: links
traffic: {tests: 60, displays: 120, ack: replicated, visits: 60}
steps:
  - {at: 3s, fault: cut, target: "link:unicom-mobile", for: 8s}
after: 5s
quiet: 120s
limits: {carriers: 1}
objectives: {display_success: 99.9, converged: 120s}
owes: replicated
invariants: [visits, lost, receipts, repeats, equal]
