package sheet

import (
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/record"
)

// Limits for all readers; docs/reference/columns.md has them as a table. A small file can expand greatly, through
// compression, shared strings, and repeated or spanning cells. So the limits apply to the expanded size.
const (
	// Any batchRows consecutive rows total at most maxBatch bytes, because callers hold several batches at a time.
	batchRows = 500
	maxBatch  = 4 << 20
)

// limitRows wraps fn so that it fails once the rows exceed the size limits.
func limitRows(maxBytes int64, fn func(record.Row) error) func(record.Row) error {
	total := grid.Meter{Most: maxBytes}
	var sizes [batchRows]int // ring buffer of the latest rows' sizes
	n, batch := 0, 0
	return func(r record.Row) error {
		size := r.Size()
		batch += size - sizes[n%batchRows]
		sizes[n%batchRows] = size
		n++
		if batch > maxBatch {
			return grid.PastLimit("the %d rows up to line %d come to more than %d MiB; delete the columns that are not needed", min(n, batchRows), r.Line, maxBatch>>20)
		}
		if err := total.Add(size); err != nil {
			return err
		}
		return fn(r)
	}
}
