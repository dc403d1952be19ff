name: narrow-line
says: "The inter-carrier link carries 64 KB a second on each connection."
row: the line between the carriers
needs: links
steps:
  - {at: 2s, fault: narrow, target: "link:unicom-mobile", bytes: 65536, for: 12s}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
