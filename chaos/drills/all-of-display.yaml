name: all-of-display
says: "All of display is down at both carriers. Uploads go on; codes come back with it."
row: display, both carriers
steps:
  - {at: 2s, fault: kill, target: all(display), for: 8s}
after: 15s
quiet: 90s
limits: {clusters: 2, quorum: may be lost}
objectives: {longest_write_gap: 3s, upload_success: 99.9, converged: 90s}
