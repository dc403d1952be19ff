// Package lexicon identifies tests, statuses and vaccines by name or code: first by the sender's own words, then by what
// the province has published, then by the usual words. It knows no rows.
package lexicon
