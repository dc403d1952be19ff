name: middle-store-of-one-carrier
says: The middle stores of one carrier are down. Uploads go on; its display answers from the other carrier's middle stores.
row: middle store, one carrier / both
steps:
  - {at: 2s, fault: kill, target: all(middlestore@unicom), for: 10s}
limits: {clusters: 1}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
