// Package record has the row that all formats yield, and encodes its values as the JSON of a batch endpoint.
// What one kind of file adds stands behind the interface Rules.
package record
