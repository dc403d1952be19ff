name: twelve-shards-without-cpu
says: "For two minutes, the six processes of nucleic, with twelve shards, get a tenth of two CPUs in all. Uploads slow down but never stop for ten seconds, and are normal within ten seconds afterwards. Codes go on."
row: all of nucleic, both carriers
shards: 12
traffic: {tests: 1000, batch: 10, displays: 120}
steps:
  - {at: 2s, fault: cpu-starvation, share: 0.033, target: all(nucleic), for: 2m}
after: 15s
limits: {clusters: 2, quorum: may be lost}
objectives: {longest_write_gap: 10s, recovered: 2m10s, display_success: 99.9, converged: 90s}
