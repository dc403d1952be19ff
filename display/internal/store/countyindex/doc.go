// Package countyindex finds the people of a county without reading the records of the province.
//
// A person is indexed under each county that an application or a row of a list has named as their
// home, and under each county whose office has put them on a list. The index hears of a fact before
// any view shows it, and never removes anybody. It only narrows where a caller reads, so the
// caller's result is that of a scan.
//
// The index is in memory, because replicas of earlier releases would not write it. It keeps the
// first 26 bits of each id, which take about three bytes and identify nobody.
//
// # When the index is used
//
// The job `counties` builds the index after each start. Until then, the display scans all records. It also scans when
// that is cheaper than seeking: when the county has over 1/(15 × display's shards) of the province's people.
package countyindex
