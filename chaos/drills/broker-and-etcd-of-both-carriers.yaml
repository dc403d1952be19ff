name: broker-and-etcd-of-both-carriers
says: NATS and etcd are down at both carriers. Uploads, codes and lookups go on; facts are pulled.
row: etcd, both carriers
steps:
  - {at: 2s, fault: kill, target: all(backbone), for: 15s}
limits: {clusters: 2}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
