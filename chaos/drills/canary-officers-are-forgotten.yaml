name: canary-officers-are-forgotten
says: "A leader of display calls what officers decide duplicates, as a fault in its rules could make it. Releases are acknowledged and held by nobody, and the checkers must notice."
row: the drills themselves
# This carrier's officer cannot open a list meanwhile. The fault lasts 60 s, so the other carrier's officer is likely to send releases here.
# A leader stops once its followers contradict a sampled entry, so each possible successor has the fault too.
steps:
  - {at: 2s, fault: omit, target: all(display@unicom), job: judge-fact, nth: 1, for: 60s}
limits: {clusters: 1, quorum: may be lost}
must_fail: decided
