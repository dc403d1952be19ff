name: morning-without-middle-stores
says: "After a mass test everybody looks at once, past capacity, while uploads go on and the middle stores die: those of one carrier, then all. No colour is wrong or old without saying so, no acknowledged row is lost, and every refusal says when to ask again."
row: middle store, one carrier / both
traffic: {tests: 200, displays: 200, people: 100000, tested: 7}
steady: 10s
steps:
  - {at: 0s, fault: morning, times: 100, for: 32s}
  - {at: 6s, fault: kill, target: all(middlestore@unicom), for: 16s}
  - {at: 14s, fault: kill, target: all(middlestore@mobile), for: 8s}
after: 10s
limits: {clusters: 2}
invariants: [lost, linearizable, receipts, repeats, monotonic, stale_green, decided, equal, retry_after]
objectives: {longest_write_gap: 3s, upload_success: 99.9, converged: 90s}
