package api

import (
	"bytes"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
)

// sparseReader reads many tubes from a view. Reading a tube scans several tables in which few tubes have
// rows, such as recalled swabs. So each scan also finds the table's next row, and later scans that end
// before that row need no seek. This works best with the tubes in order.
type sparseReader struct {
	view      machine.Reader
	gaps      map[byte]keyRange   // by table: the last range that was found empty
	retention map[string]foundRow // every tube reads the same head of this table
}

// keyRange excludes its end.
type keyRange struct{ start, end []byte }

func (r keyRange) contains(start, end []byte) bool {
	return bytes.Compare(r.start, start) <= 0 && bytes.Compare(end, r.end) <= 0
}

type foundRow struct {
	value []byte
	found bool
}

// newSparseReader returns a remote view unchanged, because it has prefetched the exact ranges.
func newSparseReader(view machine.Reader) machine.Reader {
	if _, remote := view.(machine.Prefetcher); remote {
		return view
	}
	return &sparseReader{view, map[byte]keyRange{}, map[string]foundRow{}}
}

func (r *sparseReader) Get(key []byte) ([]byte, bool) {
	if key[0] != retention.Table {
		return r.view.Get(key)
	}
	row, known := r.retention[string(key)]
	if !known {
		row.value, row.found = r.view.Get(key)
		r.retention[string(key)] = row
	}
	return row.value, row.found
}

func (r *sparseReader) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if inOneTable := len(start) > 0 && len(end) > 0 && start[0] == end[0]; !inOneTable {
		r.view.Scan(start, end, fn)
		return
	}
	table := start[0]
	if r.gaps[table].contains(start, end) {
		return
	}
	gap, isEmpty := keyRange{bytes.Clone(start), []byte{table + 1}}, true
	r.view.Scan(gap.start, gap.end, func(key, value []byte) bool {
		if bytes.Compare(key, end) >= 0 {
			gap.end = bytes.Clone(key)
			return false
		}
		isEmpty = false
		return fn(key, value)
	})
	if isEmpty {
		r.gaps[table] = gap
	}
}
