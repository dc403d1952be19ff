name: slow-line
says: "The inter-carrier link is late by 200 ms and up to 100 more."
row: the line between the carriers
needs: links
steps:
  - {at: 2s, fault: delay, target: "link:unicom-mobile", delay: 200ms, jitter: 100ms, for: 12s}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
