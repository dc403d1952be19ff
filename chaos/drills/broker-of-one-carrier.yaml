name: broker-of-one-carrier
says: NATS and etcd of one carrier are down. Facts go on by being pulled; nothing waits.
row: NATS, one carrier / both
steps:
  - {at: 2s, fault: kill, target: all(backbone@unicom), for: 10s}
limits: {clusters: 1}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
