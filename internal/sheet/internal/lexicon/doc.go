// Package lexicon identifies tests, statuses and vaccines by name or code: first by the sender's own words, then by the
// province's published lists, then by the usual words. It knows no rows.
package lexicon
