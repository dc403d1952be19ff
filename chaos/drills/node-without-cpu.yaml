name: node-without-cpu
says: "The leader of a nucleic cluster gets a twentieth of one CPU. It is slow, not dead, and uploads go on."
row: one node of any cluster, or several minority nodes at once
steps:
  - {at: 2s, fault: cpu-starvation, target: leader(nucleic@unicom), share: 0.05, for: 12s}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
