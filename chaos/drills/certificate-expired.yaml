name: certificate-expired
says: "The certificate of a nucleic node expires, and its open connections are closed: nobody new speaks with it until the supervisor, or the drill, has given it a good one."
row: one node of any cluster, or several minority nodes at once
needs: links
steps:
  - {at: 2s, fault: expire-certificate, target: unicom-nucleic-2, for: 12s}
  - {at: 3s, fault: reset, target: "link:unicom-nucleic-2<->*"}
limits: {processes: 1}
objectives: {longest_write_gap: 5s, upload_success: 99.9, display_success: 99.9, converged: 60s}
