name: pause-and-cut
says: "A node hangs during a partition."
row: the line between the carriers
needs: links
steps:
  - {at: 2s, fault: cut, target: "link:unicom-mobile", for: 15s}
  - {at: 4s, fault: pause, target: leader(nucleic@mobile), for: 8s}
after: 12s
limits: {processes: 1}
objectives: {longest_write_gap: 5s, upload_success: 99.9, display_success: 99.9, converged: 60s}
