name: leader-alone
says: "The leader of a nucleic cluster is partitioned from all other processes. Another leads; the one that was alone takes no write that the others do not have."
row: one node of any cluster, or several minority nodes at once
needs: links
steps:
  - {at: 2s, fault: cut, target: "link:leader(nucleic@unicom)<->*", for: 12s}
after: 12s
objectives: {longest_write_gap: 5s, upload_success: 99.9, display_success: 99.9, converged: 60s}
