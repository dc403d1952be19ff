name: rolling-restart
says: "Every process is restarted, one after another, under load."
row: one node of any cluster, or several minority nodes at once
steps:
  - {at: 2s, fault: restart, target: all(nucleic@unicom), for: 25s}
  - {at: 30s, then: true, fault: restart, target: all(display@mobile), for: 25s}
  - {at: 58s, then: true, fault: restart, target: all(middlestore@unicom), for: 20s}
limits: {clusters: 1}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
