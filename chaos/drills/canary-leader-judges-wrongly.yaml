name: canary-leader-judges-wrongly
says: "A leader of nucleic calls new tests duplicates, as faulty memory or a fault in its rules could make it. They are acknowledged and held by nobody, and the checkers must notice. Its followers validate samples of its entries again, contradict it, and it stops."
row: the drills themselves
steps:
  - {at: 2s, fault: omit, target: leader(nucleic@unicom), job: judge-fact, nth: 2, for: 10s}
limits: {processes: 1}
must_fail: lost
