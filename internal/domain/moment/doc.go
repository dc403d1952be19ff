// Package moment reads times and days as people, spreadsheets and other
// systems write them.
//
// It promises that a text means the same wherever it comes in: in an uploaded
// file and in the body of a request. Whatever can be read in one way only is
// read: 2026-12-17 07:31:39, 2026/12/17 7:31, 2026年12月17日7时31分,
// 20261217073139, 12/17/2026 7:31 AM, Thu Dec 17 07:31:39 CST 2026, the
// seconds since 1970, a spreadsheet's count of days. Whatever can be read in
// two ways is refused, and the problem says which two. A time without a zone
// is one of the zone that the caller names.
//
// Its problems never repeat a text that is not a date: in a column too many it
// may be a person's number.
package moment
