name: authority-rotated
says: "The CA and all certificates are replaced while everything runs."
row: one node of any cluster, or several minority nodes at once
steps:
  - {at: 2s, fault: rotate-authority, for: 10s}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
