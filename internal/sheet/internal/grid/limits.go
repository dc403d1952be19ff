package grid

import (
	"errors"
	"fmt"
)

// The limits of all readers; docs/reference/columns.md has them as a table. A small file can
// stand for a great deal: by compression, by a text that all cells share, by a cell that
// is repeated or spans others. So what is limited is what a file comes to.
const (
	MaxColumns = 1024
	MaxRowText = 256 << 10 // of a row's cells together, and so of one cell
	maxLines   = 100       // of one cell of a text table

	// CellSize is what a cell counts beside its text, also an empty one.
	CellSize = 16

	maxWorksheets   = 1024
	maxStyles       = 1 << 17 // and as many fonts and number formats
	maxShared       = 1 << 25 // shared strings
	maxAreas        = 1 << 20 // merged ranges that go over several rows
	maxRepeatedRows = 1 << 20 // rows of an .ods that hold something and stand there by a count
	maxRuns         = 1 << 20 // times that the cells of an .xls worksheet change the row

	maxElement   = 1 << 20 // of one tag or text of XML or HTML
	MaxDepth     = 64      // of elements of XML and objects of JSON
	maxDirectory = 2 << 20 // of a zip archive: some 30,000 entries
	// maxCompoundDirectory is that of an .xls, some 1,000 entries. The library keeps a
	// path for each, so its memory grows with their square.
	maxCompoundDirectory = 128 << 10
)

// Limits are those that depend on where a file lies.
type Limits struct {
	unpacked int64 // what an archive holds
	Rows     int64 // what all rows come to
	buffer   int64 // what is read at random: shared strings, an .xls, a workbook in an archive
	resident int64 // how much of that stays in memory; the rest goes to a temporary file
}

// FileLimits are those of a file on disk. A text table that is not packed is never past
// them by its length.
func FileLimits(size int64) Limits {
	return Limits{unpacked: 4 << 30, Rows: 4<<30 + 20*size, buffer: 1 << 30, resident: 2 << 20}
}

// memoryLimits are those of a file that was sent by somebody for whom others have to wait.
var memoryLimits = Limits{unpacked: 128 << 20, Rows: 128 << 20, buffer: 8 << 20, resident: 8 << 20}

// LimitError says which limit a file is past, and what to do.
type LimitError string

func (e LimitError) Error() string { return string(e) }

func PastLimit(format string, a ...any) error { return LimitError(fmt.Sprintf(format, a...)) }

func IsPastLimit(err error) bool {
	_, is := errors.AsType[LimitError](err)
	return is
}

// copyTable is the way out where a limit is met by something beside the table.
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

// Meter adds up what rows come to.
type Meter struct{ used, Most int64 }

func (m *Meter) Add(size int) error {
	if m.used += int64(size); m.used > m.Most {
		return PastLimit("the rows come to more than %d MiB; upload the file in parts", m.Most>>20)
	}
	return nil
}

// record counts one as a reader hands it out, whether it will be a row or not.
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
