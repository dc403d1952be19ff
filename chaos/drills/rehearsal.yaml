name: rehearsal
says: "A town of 20,000 goes through a round, retests and release, while the middle stores hang, the displays die and a carrier is lost. Every positive gets a task, is identified and is stopped, and nobody else is stopped."
row: a whole carrier (power, or its disks destroyed)
town: {people: 20000}
steps:
  - {at: 0s, fault: pause, target: all(middlestore), for: 15s}
  - {at: 15s, fault: kill, target: all(display), for: 10s}
  - {at: 25s, fault: kill, target: "carrier:unicom", for: 10s}
limits: {carriers: 1, clusters: 2, quorum: may be lost}
