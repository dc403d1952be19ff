// Package demo is the command that brings up a province of its own and fills it with an
// invented week of an outbreak in Guiyang.
//
// Everything is sent through the public routes, with the access tokens of those who would send it.
// The week follows from a fixed seed and the moment of the first run, so sending it again adds
// nothing. Each capability has one value in parts. No other province is ever written to.
//
// # The week
//
// The demo has 3,000 people at eight sites in four counties of Guiyang.
//
//   - Before: two thirds apply for a code, children with a guardian. Most are vaccinated. A guardian, a school
//     and a community worker have consents.
//   - Every day: pools of ten are swabbed, boxed, received by two labs and reported.
//   - Day 5: a pool is positive. Its retests find one case, whose 22 close contacts are listed and approved.
//     Three telephones are to be traced.
//   - Day 7: another pool is positive, and the lab owes its retests. A list of secondary contacts and a booth's
//     correction wait for approval, an appeal for its answer, and a request for medicine for its township.
//   - Now: a round of tests is open in the whole city, for a day and a half.
//   - Now: Guiyang has two risk areas, and the national list names Chengdu and Sanya.
//   - Now: Measles is published. No outbreak of it is declared.
//   - Now: the green phone's owner has a vehicle pass to Zunyi.
//   - Now: the parent has a trip card with a star. A guest of an inn waits for a result: the demo prints how to
//     become their contact.
//   - Now: the sites are published, four with a queue, and a family has booked at the booth's.
//   - Now: four officers share 400 telephones of bus passengers. One passenger is red, and shares a phone with
//     his green wife and a grandmother whose test has expired.
//   - Also: two suppliers had nothing new, and fall silent 36 hours after the first run. A visitor's test is
//     entered from its report.
//   - With `--neighbour`: two people who are red in Tianjin arrive. The first has a restriction that applies
//     only in Tianjin, and is green here because of a test taken there. The second is a confirmed case, and is
//     red in both provinces.
//
// A later run prints new links and sends only what is missing. The demo refuses a directory that holds anything
// else. Its ID numbers begin with 529900 or 129900, which are not counties. A feature adds its data in
// `services/qianma/internal/demo/parts.go`.
package demo
