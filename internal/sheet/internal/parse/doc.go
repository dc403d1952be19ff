// Package parse turns one cell into the value that is sent: a time, a document, a pool, an outcome.
// words.json has the words for each fixed term. The package knows no columns.
package parse
