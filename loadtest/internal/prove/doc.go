// Prove measures the project's claims on this machine, each on a new province and beside a
// plain Go server, and writes one page that says which of them held. It is `make prove`.
//
// Except in the step surge, `qianma load` makes the load, so every figure has the report
// of its run. A step that fails is reported as not measured, and the next one begins. The
// province is taken down whatever ends a step, an interrupt included.
//
// See docs/reference/method.md.
//
// # Response times
//
//   - An unanswered request counts as the longest response time.
//   - Upload percentiles exclude the first two seconds of a run.
//   - If the generator was late, the run is read back and repeated once. Overloads and CPU figures get a note instead.
//   - A run that accepted under 90% of what was offered has missed its goal, also if the generator was late.
//
// # Overloads
//
//   - The goal is not met if under 90% of the requests were served or refused during the overload.
//   - It is not met either if the run served over 1.25 times the measured capacity, which was then wrong.
//   - A run of people is invalid if the generator sent 1% of them over half a second late.
//   - The gate's goal is missed unless everybody who turned red was stopped during an overload, and never passed
//     again. It is also missed if no healthy person passed.
//
// # CPU figures
//
//   - A figure is not measured if idle use is half of it, or if 2% of the codes were refused or old.
//   - The goal is missed if under 99% of the codes showed a test.
//   - The steps openings, aged and shards subtract no idle use from the CPU that they judge.
//
// # Rounds
//
//   - A row shows the median of three rounds, or the worse of two. A failed measurement counts as the worst.
//   - If any round lost or changed a test, the row shows that round.
package main
