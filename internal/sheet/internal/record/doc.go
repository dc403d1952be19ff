// Package record has the row that all formats yield, and encodes its values as the JSON of a batch endpoint. Each kind of
// file adds its own behaviour through the Rules interface.
package record
