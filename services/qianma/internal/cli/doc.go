// Package cli has the input and output that commands share.
//
//   - term prints tables and progress.
//   - reading defines the flags of commands that read spreadsheets.
//   - document defines the flag for the kind of a document.
//   - workbook writes .xlsx files.
//   - whatif prints the effect of a proposed disease file.
//   - manual generates the man page and shell completions.
package cli
