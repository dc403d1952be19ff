name: canary-officers-are-forgotten
says: "A leader of display calls what officers decide duplicates, as a fault in its rules could make it. Releases are acknowledged and held by nobody, and the checkers must notice."
row: the drills themselves
# This carrier's officer cannot open a list meanwhile. The fault lasts 60 s, so the other carrier's officer is likely to send releases here.
steps:
  - {at: 2s, fault: omit, target: leader(display@unicom), job: judge-fact, nth: 1, for: 60s}
limits: {processes: 1}
must_fail: decided
