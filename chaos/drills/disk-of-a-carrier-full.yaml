name: disk-of-a-carrier-full
says: "The file system under a whole carrier really fills. The other carrier goes on, only the full disk pages, and every process returns by itself when there is room."
row: a whole carrier (power, or its disks destroyed)
needs: disks
steps:
  - {at: 2s, fault: fill-disk, target: "carrier:unicom", for: 60s}
after: 30s
limits: {carriers: 1, quorum: may be lost}
objectives: {alert: QianmaDiskFull, converged: 120s}
