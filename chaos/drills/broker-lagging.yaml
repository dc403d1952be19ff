name: broker-lagging
says: "The link between the brokers is slow by half a second."
row: NATS, one carrier / both
needs: links
steps:
  - {at: 2s, fault: delay, target: "link:unicom-mobile", kind: leaf, delay: 500ms, for: 12s}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
