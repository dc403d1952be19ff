name: displays-restart-with-lists
says: "With 30,000 people on a list, every display is restarted in turn, and then all of one carrier are killed. Phones of people on the list ask each of them all the while, and are never shown green."
row: display, both carriers
traffic: {tests: 60, displays: 120, listed: 30000}
steps:
  - {at: 2s, fault: restart, target: all(display@unicom), for: 25s}
  - {at: 27s, then: true, fault: restart, target: all(display@mobile), for: 25s}
  - {at: 52s, then: true, fault: kill, target: all(display@unicom), for: 5s}
after: 15s
limits: {clusters: 1, quorum: may be lost}
objectives: {display_success: 99, converged: 90s}
