name: middle-store-of-both-carriers
says: Every middle store is down. Uploads go on; codes are shown from the last known, with their age.
row: middle store, one carrier / both
steps:
  - {at: 4s, fault: kill, target: all(middlestore), for: 10s}
limits: {clusters: 2}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
