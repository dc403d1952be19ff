name: all-of-nucleic
says: All of nucleic is down at both carriers. Uploads are refused clearly and wait; every code is shown with the last results and their age.
row: all of nucleic, both carriers
traffic: {tests: 40, displays: 120}
steps:
  - {at: 2s, fault: kill, target: all(nucleic), for: 10s}
after: 15s
limits: {clusters: 2, quorum: may be lost}
objectives: {display_success: 99.9, converged: 90s}
