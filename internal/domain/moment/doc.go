// Package moment parses times and dates as people, spreadsheets and other systems write them.
//
// A text means the same in an uploaded file and in the body of a request. Any unambiguous form is accepted: 2026-12-17
// 07:31:39, 2026/12/17 7:31, 2026年12月17日7时31分, 20261217073139, 12/17/2026 7:31 AM, Thu Dec 17 07:31:39 CST 2026, Unix
// seconds, or a spreadsheet's serial day number. An ambiguous text is rejected, and the error gives both readings. A time
// without a zone is in the zone that the caller names.
//
// Errors never quote a text that is not a date: if a row's columns have shifted, the text may be an ID number.
package moment
