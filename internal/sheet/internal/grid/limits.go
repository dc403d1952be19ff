package grid

import (
	"errors"
	"fmt"
)

// Limits for all readers; docs/reference/columns.md has them as a table. A small file can expand greatly, through
// compression, shared strings, and repeated or spanning cells. So the limits apply to the expanded size.
const (
	MaxColumns = 1024
	MaxRowText = 256 << 10 // bytes in a row's cells together, and so also in one cell
	maxLines   = 100       // lines in one cell of a text table

	// CellSize is the overhead counted for each cell, even an empty one, in addition to its text.
	CellSize = 16

	maxWorksheets   = 1024
	maxStyles       = 1 << 17 // and as many fonts and number formats
	maxShared       = 1 << 25 // shared strings
	maxAreas        = 1 << 20 // merged ranges that span several rows
	maxRepeatedRows = 1 << 20 // non-empty rows of an .ods that come from a repeat count
	maxRuns         = 1 << 20 // runs of cells of one row in an .xls worksheet

	maxElement   = 1 << 20 // bytes in one XML or HTML tag or text
	MaxDepth     = 64      // nesting of XML elements and JSON objects
	maxDirectory = 2 << 20 // bytes in a zip directory: some 30,000 entries
	// maxCompoundDirectory limits the directory of an .xls to some 1,000 entries. The library keeps a path for each entry,
	// so its memory use is quadratic.
	maxCompoundDirectory = 128 << 10
)

// Limits has the limits that differ between a file on disk and a file in memory.
type Limits struct {
	unpacked int64 // decompressed size of an archive
	Rows     int64 // total size of all rows
	buffer   int64 // size of random-access data: shared strings, an .xls, a workbook in an archive
	resident int64 // how much of a buffer stays in memory; the rest goes to a temporary file
}

// FileLimits returns the limits for a file on disk. An uncompressed text table never exceeds them by its length alone.
func FileLimits(size int64) Limits {
	return Limits{unpacked: 4 << 30, Rows: 4<<30 + 20*size, buffer: 1 << 30, resident: 2 << 20}
}

// memoryLimits apply to a file in a request. They are low because other senders wait while it is read.
var memoryLimits = Limits{unpacked: 128 << 20, Rows: 128 << 20, buffer: 8 << 20, resident: 8 << 20}

// LimitError says which limit a file exceeds, and what to do.
type LimitError string

func (e LimitError) Error() string { return string(e) }

func PastLimit(format string, a ...any) error { return LimitError(fmt.Sprintf(format, a...)) }

func IsPastLimit(err error) bool {
	_, is := errors.AsType[LimitError](err)
	return is
}

// copyTable is the advice for a limit that is exceeded by something other than the table itself.
const copyTable = `copy the table into a new workbook, or save it as "CSV UTF-8"`

func TooMany(most int, what string) error {
	return PastLimit("the file has more than %d %s; %s", most, what, copyTable)
}

func tooWide(line int) error {
	return PastLimit("row %d has more than %d columns; delete those that are not of the table", line, MaxColumns)
}

func tooLong(line int) error {
	return PastLimit("row %d holds more than %d KiB of text; shorten or delete its long cells", line, MaxRowText>>10)
}

func TextOf(cells []string) (n int) {
	for _, cell := range cells {
		n += len(cell)
	}
	return n
}

// Meter sums the sizes of rows, and fails above Most.
type Meter struct{ used, Most int64 }

func (m *Meter) Add(size int) error {
	if m.used += int64(size); m.used > m.Most {
		return PastLimit("the rows come to more than %d MiB; upload the file in parts", m.Most>>20)
	}
	return nil
}

// record counts each record that a reader yields, whether or not it becomes a row.
func (m *Meter) record(r *Record) error {
	text := TextOf(r.Cells)
	for _, a := range r.Merged {
		if a.top < r.Line {
			text += len(a.Value)
		}
	}
	switch {
	case len(r.Cells) > MaxColumns:
		return tooWide(r.Line)
	case text > MaxRowText:
		return tooLong(r.Line)
	}
	return m.Add(text + CellSize*(len(r.Cells)+len(r.Merged)))
}
