name: bit-flip-in-state
says: "One bit in a table of a nucleic node's state is wrong. It is noticed and the node is resynchronised from its peers."
row: one node of any cluster, or several minority nodes at once
steps:
  - {at: 4s, fault: flip-bit, part: state, target: follower(nucleic@mobile), for: 20s}
quiet: 90s
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
