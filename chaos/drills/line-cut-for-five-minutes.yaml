name: line-cut-for-five-minutes
says: The carriers are partitioned for five minutes while each takes 2,000 tests a second in batches. Both go on; after healing both hold the same within a minute.
row: the line between the carriers
needs: links
traffic: {tests: 4000, displays: 200, batch: 100, people: 200000}
steps:
  - {at: 5s, fault: cut, target: "link:unicom-mobile", for: 5m}
after: 15s
quiet: 120s
invariants: [lost, linearizable, receipts, repeats, monotonic, stale_green, decided] # not memory: 1.3 million tests stay
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
