name: all-of-vaccine
says: "All of vaccine is down at both carriers. Uploads and codes do not notice."
row: all of vaccine, both carriers
steps:
  - {at: 2s, fault: kill, target: all(vaccine), for: 10s}
quiet: 90s
limits: {clusters: 2, quorum: may be lost}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
