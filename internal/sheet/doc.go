// Package sheet reads the files that sites, labs and clinics have, and judges
// their rows: each becomes the JSON that the province's batch endpoints take,
// or a Reject that says why not and what to do.
//
// Open looks at a file once and finds out what it is, how it is written and
// what its columns mean; a file that cannot be read at all is refused there,
// with the reason. File.Each then hands out the rows in the order of the file,
// in bounded memory. It can be called again and gives the same rows with the
// same numbers each time: neither the clock nor the file's name has a part in
// it, so whoever cuts rows into batches may cut them again after a crash.
//
// A fault of one row is that row's Reject and never an error: Each returns
// only errors of the whole file and of the function it was given. Blank rows,
// titles, totals and repeated headers are no rows and have no number.
//
// The package knows nothing of where rows go, and it changes no file.
//
// Survey asks a sender what a layout means, and package profile keeps the answers.
//
// The layers are under internal. Each imports only those that are listed before it:
//
//	celltext             text
//	grid, hl7            containers
//	reject, parse        reasons and values
//	schema               the kinds of file, as data
//	lexicon              names of tests and vaccines
//	mapping              the header, and what each column means
//	record               a row and its JSON
//	hints                free text; frozen
//	table                rows of tables and JSON
//	lab, doses, lists    the rules of each kind
package sheet
