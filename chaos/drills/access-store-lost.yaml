name: access-store-lost
says: "All processes of one carrier lose their lists of grants and revocations under load. Valid access tokens keep working; a token that was revoked before stays refused."
row: a whole carrier (power, or its disks destroyed)
traffic: {tests: 60, displays: 120}
steps:
  - {at: 2s, fault: revoke, target: one(display@unicom), for: 16s}
  - {at: 5s, fault: lose-grants, target: "carrier:unicom", for: 3s}
after: 15s
quiet: 120s
limits: {carriers: 1, processes: 1, quorum: may be lost}
objectives: {longest_write_gap: 3s, display_success: 99.9, converged: 120s}
