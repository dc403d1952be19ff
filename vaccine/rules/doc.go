// Package rules is the vaccine subsystem's machine: what may become a fact
// (Decide), what a fact changes (Fold), and what is held about a person
// (HistoryOf).
//
// It promises that the same facts in any order, with any repetition, leave
// the same keys. It refuses to know the time (the proposer stamps it), names,
// documents and the network. A machine keeps nothing between calls.
//
// # Doses against COVID-19
//
// The same injection entered twice counts once. The same dose number with another day, product, batch or
// site is stored with a 409, and both doses show as `conflict` until one is voided.
//
// # Other vaccines
//
// Every DoseGiven is against COVID-19, whatever its product says. Only those doses reach codes, rounds and
// other provinces. Other vaccines are stored as Immunised and Retracted, and no retention period applies to
// them. An erasure removes them, and they cannot be uploaded again.
//
// The same vaccine, day, batch and site is a duplicate. A dose that came too early is stored, and does not
// count.
package rules
