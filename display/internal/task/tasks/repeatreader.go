package tasks

import (
	"bytes"

	"qianma/cluster/machine"
)

// repeatReader answers repeats of its first Get and its first Scan from memory. Finding a person's homes
// reads their record and their applications three times. The scanned range must be short, and callers must
// not modify the keys that they have passed.
type repeatReader struct {
	machine.Reader

	key, value []byte
	found      bool

	start, end []byte
	rows       []scannedRow
}

type scannedRow struct{ key, value []byte }

func (r *repeatReader) Get(key []byte) ([]byte, bool) {
	if r.key == nil {
		r.key = key
		r.value, r.found = r.Reader.Get(key)
	}
	if !bytes.Equal(key, r.key) {
		return r.Reader.Get(key)
	}
	return r.value, r.found
}

func (r *repeatReader) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if r.start == nil {
		r.start, r.end = start, end
		r.Reader.Scan(start, end, func(key, value []byte) bool {
			r.rows = append(r.rows, scannedRow{bytes.Clone(key), bytes.Clone(value)})
			return true
		})
	}
	if !bytes.Equal(start, r.start) || !bytes.Equal(end, r.end) {
		r.Reader.Scan(start, end, fn)
		return
	}
	for _, row := range r.rows {
		if !fn(row.key, row.value) {
			return
		}
	}
}
