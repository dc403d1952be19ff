name: line-between-carriers
says: The carriers are partitioned. Both go on taking uploads and showing codes, each says how old the other's data is, and after healing both hold the same.
row: the line between the carriers
needs: links
steps:
  - {at: 2s, fault: cut, target: "link:unicom-mobile", for: 20s}
after: 12s
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
