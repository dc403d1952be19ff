name: places-dead-hung-full
says: "People scan posters while all of places is killed, then hung, then out of disk. Codes do not notice, and no acknowledged visit is lost."
row: all of places, both carriers
traffic: {tests: 60, displays: 120, ack: replicated, visits: 120}
steps:
  - {at: 3s, fault: kill, target: all(places), for: 4s}
  - {at: 13s, then: true, fault: pause, target: all(places), for: 4s}
  - {at: 22s, then: true, fault: disk-full, target: all(places), for: 4s}
after: 8s
quiet: 120s
limits: {clusters: 2, quorum: may be lost}
objectives: {longest_write_gap: 3s, display_success: 100, display_p99: 1s, converged: 120s}
invariants: [visits, lost, receipts, repeats, equal]
