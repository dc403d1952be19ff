// Package celltext normalises the text of cells and headers, and tells their plain shapes apart: empty, a number, a ditto mark.
// It knows no files and no fields.
package celltext
