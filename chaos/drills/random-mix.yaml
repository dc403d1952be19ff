name: random-mix
says: "Half an hour of losses in pairs: every pair of a crash, a hang, a partition, a one-way partition, a slow disk, a surge and a lost carrier, in an order and at moments that the seed gives."
row: a whole carrier (power, or its disks destroyed)
needs: links
mix:
  slot: 85s
  of:
    - {fault: kill, target: leader(nucleic@unicom), for: 12s}
    - {fault: pause, target: leader(nucleic@mobile), for: 10s}
    - {fault: cut, target: "link:unicom-mobile", for: 15s}
    - {fault: cut, target: "link:unicom->mobile", for: 15s}
    - {fault: disk-slow, target: one(middlestore@unicom), delay: 30ms, for: 15s}
    - {fault: surge, times: 6, for: 10s}
    - {fault: kill, target: "carrier:mobile", for: 15s}
after: 15s
quiet: 120s
limits: {carriers: 1, processes: 2, quorum: may be lost}
objectives: {display_success: 99.0, converged: 120s}
