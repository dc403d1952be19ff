// Package rules is the vaccine subsystem's state machine. Decide validates a command, Fold applies a fact,
// and HistoryOf reads a person's doses.
//
// The same facts leave the same keys, in any order and with any repetition. The package reads no clock (the proposer
// stamps the time), and knows nothing of names, documents or the network. A machine keeps nothing between calls.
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
