// Package grid reads containers into records of cells: CSV, xlsx, xls, ods and HTML, also in archives.
// It reports merged, hidden and struck cells and comments, and bounds what a file may cost. It knows no kinds of file.
//
// # Limits
//
// docs/reference/columns.md has the limits that an ordinary file can reach. The others bound what a small,
// malformed file can cost. A row's size is its text plus 16 bytes for each cell, with shared strings,
// repeats and spans expanded.
//
//   - 500 consecutive rows: 4 MiB.
//   - All rows: 4 GiB plus 20 times the file's size for the command. For a file route, 12 MiB, or 128 MiB
//     including lines that are not rows.
//   - A quoted cell of a text table: 100 lines, and 64 KiB for its row. Beyond that, the quotation mark is
//     an ordinary character.
//   - A worksheet's comments: 8 MiB. The first KiB of each comment is read.
//   - Styles, fonts, number formats, and classes that hide or strike: 131,072 each.
//   - Shared strings: 33,554,432.
//   - Merged ranges over several rows, repeated rows of an ods, and out-of-order cells of an xls worksheet:
//     1,048,576 each.
//   - One XML or HTML tag or text: 1 MiB.
//   - Nesting of XML or JSON: 64 levels. A deeper JSON row is rejected alone.
//   - An archive's directory: 2 MiB, or 128 KiB in an xls.
//
// The command holds 2 MiB each of shared strings, an xls and an archived workbook in memory, and the rest
// in an unnamed file in TMPDIR. Servers write no such file. A file route reads one file at a time while
// three more arrive; a further request waits 10 seconds and then gets 429.
//
// # Cells
//
// Numbers are read as displayed, with leading zeros. A boolean is TRUE or FALSE, never 1 or 0. Midnight
// counts as a time only if the cell's format shows a time. Workbooks that count days from 1904 work too.
//
// A row is hidden if it is filtered out, has no height or is on a hidden worksheet. Strike-through counts
// only in a column that is read, and not if conditional formatting draws it. Hidden columns are read, and
// reported. In HTML, attributes, inline styles and single-class rules are read.
package grid
