// Package reject says why a row is not sent, and stores as codes what holds a row back from outside its cells.
// A message never repeats a cell, which may be about anybody.
package reject
