name: canary-middle-store-forgets
says: "The middle stores of one carrier leave every tenth fact out while their watermarks advance, as a build with a fault would. Displays there lack tests that were acknowledged, and the checkers must notice. What the two stores lack stays lacking: throw their directories away together afterwards."
row: the drills themselves
steps:
  - {at: 2s, fault: omit, target: all(middlestore@unicom), job: fold-fact, nth: 10, for: 12s}
limits: {processes: 2}
must_fail: lost
