name: rehearsal-small
says: "A town of 400 goes through a round, retests and release, while the middle stores hang. Every positive gets a task, is identified and is stopped, and nobody else is stopped."
row: middle store, one carrier / both
town: {people: 400, stop_within: 4s}
steps:
  - {fault: pause, target: all(middlestore), for: 8s}
limits: {clusters: 2}
