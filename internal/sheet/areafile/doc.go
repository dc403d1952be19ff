// Package areafile reads files of risk areas for the command and the office's page: a version of the national list (an
// edition) as published, a table, or GeoJSON. It never guesses a geodetic datum, and does not validate the areas themselves.
//
// # Files
//
// A file has up to 1,000 areas and 16 MiB, or 4 MiB on the web page. A table needs two known columns.
// Options fill empty cells; headings do not.
//
// Row numbers, totals, signatures, plain titles, and map tools' properties such as `stroke` are ignored. A
// fill colour gives no grade.
//
// Any other title, comment, worksheet, layer name or GeoJSON member refuses the file (`unreadable_file`). A
// row gets `row_in_doubt` if a cell of an unknown column voids or contradicts it, or if its grade or county
// is empty and other text contradicts the option.
//
// Shapes are `Polygon` or `MultiPolygon`, and are stored in WGS-84.
package areafile
