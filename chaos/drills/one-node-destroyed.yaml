name: one-node-destroyed
says: "A nucleic node loses its disk. It is resynchronised from its peers."
row: one node of any cluster, or several minority nodes at once
steps:
  - {at: 2s, fault: destroy, target: one(nucleic@mobile), for: 5s}
quiet: 90s
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
