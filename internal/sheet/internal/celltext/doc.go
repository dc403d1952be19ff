// Package celltext normalises the text of cells and headers, and recognises simple forms: empty, a number, a ditto mark. It
// knows no files and no fields.
package celltext
