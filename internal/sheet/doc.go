// Package sheet reads the files of sites, labs and clinics, and validates their rows. Each row becomes either JSON for the
// province's batch endpoints, or a Reject that gives the reason and the fix.
//
// Open detects a file's format, its encoding and the meaning of its columns; a file that cannot be read at all is refused
// there, with the reason. File.Each then yields the rows in file order, in bounded memory. It can be called again and gives
// the same rows with the same numbers each time: neither the clock nor the file's name affects them, so a caller can rebuild
// the same batches after a crash.
//
// An invalid row gets a Reject and never causes an error: Each returns only errors of the whole file and of its callback.
// Blank rows, titles, totals and repeated headers do not count as rows and get no row number.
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
