// Package modeltest plays the histories of package history against the product: most of them
// against both carriers in one process, a few against a province of real processes.
//
// The package holds only tests. It is the one place where the subsystems meet in a process, and no program links it. It
// sends one request at a time, so the race detector would find nothing, and race runs skip it. See
// docs/reference/tests.md.
//
// # Checks on the model
//
// `make model-faults` inserts known bugs through a build overlay. Each bug must fail three histories, or one
// for a deletion bug. If the patched code has moved, update `chaos/internal/modeltest/plants_test.go`.
//
// Model and product use the same heuristics to recognise events, so comparing them cannot show that those
// heuristics are right. Other tests invent the true events first, and then check what the product infers:
// `TestATableAgreesWithWhatHappened` for lists, `TestARuleServiceAgreesWithWhatHappened` for rule services, and
// `chaos/internal/modeltest/labels_test.go` for barcodes.
package modeltest
