name: bit-flip-in-log
says: "One bit in the raft log of a nucleic node is wrong. It is noticed and the node is resynchronised from its peers."
row: one node of any cluster, or several minority nodes at once
steps:
  - {at: 4s, fault: flip-bit, part: log, target: follower(nucleic@unicom), for: 12s}
quiet: 90s
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
