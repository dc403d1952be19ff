name: revoked-while-carrier-lost
says: "An access token is revoked while every process of the other carrier is down. They refuse it when they are back."
row: a whole carrier (power, or its disks destroyed)
traffic: {tests: 60, displays: 120}
steps:
  - {at: 2s, fault: kill, target: "carrier:unicom", for: 10s}
  - {at: 5s, fault: revoke, target: one(display@mobile), for: 10s}
after: 15s
quiet: 120s
limits: {carriers: 1, processes: 1, quorum: may be lost}
objectives: {longest_write_gap: 3s, display_success: 99.9, converged: 120s}
