name: backlog-on-narrow-link
says: "Uploads outrun a link of 2 Mbit/s. The limit stays on until every holder has the backlog."
row: the line between the carriers
needs: namespaces
# Each batch goes to a random carrier. With fewer batches, a carrier can get none for three seconds, which counts as a write gap.
traffic: {tests: 800, displays: 480, batch: 100}
steps:
  - {at: 1s, fault: packet-rate, target: "link:unicom-mobile", bytes: 250000, for: 60s, drain_after: 12s}
  - {at: 3s, fault: surge, times: 10, for: 8s}
objectives: {longest_write_gap: 3s, upload_success: 99.9, display_success: 99.9, converged: 60s}
