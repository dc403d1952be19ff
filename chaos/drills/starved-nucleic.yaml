name: starved-nucleic
says: "For twenty seconds, each process of nucleic gets a thirtieth of a CPU, which is far less than the uploads need. The excess is refused instead of failing late, and uploads succeed again afterwards."
row: all of nucleic, both carriers
traffic: {tests: 7000, batch: 100, displays: 120}
steps:
  - {at: 2s, fault: cpu-starvation, share: 0.033, target: all(nucleic), for: 20s}
after: 25s
limits: {clusters: 2, quorum: may be lost}
invariants: [lost, linearizable, receipts, repeats, monotonic, stale_green, decided, equal, sheds]
objectives: {display_success: 99.9}
