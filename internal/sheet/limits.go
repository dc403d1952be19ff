package sheet

import (
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/record"
)

// The limits of all readers; docs/sites/files.md has them as a table. A small file can
// stand for a great deal: by compression, by a text that all cells share, by a cell that
// is repeated or spans others. So what is limited is what a file comes to.
const (
	// Any batchRows rows that follow one another come to maxBatch at most: callers hold
	// several batches at a time.
	batchRows = 500
	maxBatch  = 4 << 20
)

// limitRows is fn for as long as the rows keep within the limits.
func limitRows(most int64, fn func(record.Row) error) func(record.Row) error {
	all := grid.Meter{Most: most}
	var sizes [batchRows]int // of the last rows
	n, batch := 0, 0
	return func(r record.Row) error {
		size := r.Size()
		batch += size - sizes[n%batchRows]
		sizes[n%batchRows] = size
		n++
		if batch > maxBatch {
			return grid.PastLimit("the %d rows up to line %d come to more than %d MiB; delete the columns that are not needed", min(n, batchRows), r.Line, maxBatch>>20)
		}
		if err := all.Add(size); err != nil {
			return err
		}
		return fn(r)
	}
}
