// Package table detects a file's format, and reads the rows of tables and of JSON. It separates rows from titles, totals and
// repeated headers, fills merged cells, and joins worksheets.
//
// # Lines that are not rows
//
// Titles, blank lines, repeated headers, totals, signatures, remarks such as 以下空白, and unused lines of a
// form are skipped. The report names each total and remark. Rows below a later header with different
// columns get `row_in_doubt`.
//
// Some lines name no person, tube or area, but carry data that must not be dropped silently. They are
// rejected, unless a merged cell supplies the name:
//
//   - In a class list: a line with anything but a running number, the class or school of the row above, a
//     total, an example, a signature, a note that starts with 注： or a class heading.
//   - In a table of measures, liftings, excuses, other vaccines or published tests: a line with any value
//     that the row above lacks.
//   - In COVID-19 doses: a line with another day or dose number.
//   - On a list: a line with another reason, colour, day or condition.
//   - In risk areas: a line with a day, or with another county, grade or state.
//
// Outside class lists, a lone text is a heading or remark. It is a row if its line has a merged name, or if
// it is a day, outcome, vaccine or test in its own column. A lone date below doses is not a row if it
// follows a total or a signature.
//
// A class list, or a table of measures, liftings, excuses or other vaccines, is refused if an ID number
// stands above its header. A title that names the child of the first dose is allowed.
//
// # Merged cells
//
// CSV does not record merged cells. A column "looks merged" if no two adjacent rows have the same value,
// and then an empty tube, site or time inherits from the row above. Unmerged cells of a workbook need more
// evidence: half the tubes are empty, or the time or pool appears only once. On a list, an empty case
// inherits if the column looks merged and two thirds of it are empty; `cases_empty` counts the rest.
//
// A row starts a new group if its running number restarts at 1, or if it has a pool or time that the row
// above lacks. A group without its own tube is rejected. An option takes precedence over the row above,
// except within one tube.
//
// These cells are never inherited:
//
//   - An outcome, a reason or a document number.
//   - Any cell of a file of rejected rows, of a measure, or of a dose other than COVID-19's. In a file with
//     such doses, also any day or vaccine.
//   - The lab and times of a line with only published tests, unless the line above has the same tube.
//   - A value that a row with too many separators may have replaced.
//
// # Worksheets
//
// Worksheets may order their columns differently, and may have extra columns. A worksheet without such a
// table is skipped and reported. For class lists, measures, liftings and excuses, any other visible
// worksheet with text refuses the file, except instructions such as 填表说明. For other vaccines and published
// tests, that applies to a worksheet with ID numbers, or with two of the columns of results.
package table
