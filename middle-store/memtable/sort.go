package memtable

import (
	"bytes"
	"math/bits"
	"slices"
)

func (a arena) less(x, y *row) bool {
	if x.hi != y.hi {
		return x.hi < y.hi
	}
	if x.lo != y.lo {
		return x.lo < y.lo
	}
	return bytes.Compare(a.key(x), a.key(y)) < 0
}

// sorted returns the rows as a new run, and leaves their slice in any order.
func (a arena) sorted(rows []row) run {
	out := append(run(nil), rows...)
	a.sortInto(out, rows)
	return out
}

// sortInto is a merge sort. Both slices hold the same rows when it is called.
func (a arena) sortInto(out, scratch []row) {
	switch len(out) {
	case 0, 1:
	case 2:
		if a.less(&out[1], &out[0]) {
			out[0], out[1] = out[1], out[0]
		}
	default:
		half := len(out) / 2
		a.sortInto(scratch[:half], out[:half])
		a.sortInto(scratch[half:], out[half:])
		a.merge(out, scratch[:half], scratch[half:])
	}
}

// merged returns the rows of some runs as one run, and changes none of them. It allocates only the result,
// which it fills from the back, starting with the shortest run.
func (a arena) merged(runs []run) run {
	if len(runs) == 1 {
		return runs[0]
	}
	size := 0
	for _, r := range runs {
		size += len(r)
	}
	all := make(run, size)
	var done run
	for _, r := range slices.Backward(runs) {
		out := all[size-len(done)-len(r):]
		a.merge(out, r, done)
		done = out
	}
	return all
}

// merge merges x and y into out, without a branch for each row. People's keys are random, so the CPU would mispredict
// half of the branches. y may alias the tail of out.
func (a arena) merge(out, x, y run) {
	i, j := 0, 0
	for i < len(x) && j < len(y) {
		p, q := &x[i], &y[j]
		lo, takeY := bits.Sub64(q.lo, p.lo, 0)
		hi, takeY := bits.Sub64(q.hi, p.hi, takeY)
		if hi|lo == 0 && a.less(q, p) {
			takeY = 1
		}
		out[i+j] = *[2]*row{p, q}[takeY&1]
		i, j = i+1-int(takeY), j+int(takeY)
	}
	copy(out[i+j:], x[i:])
	copy(out[len(x)+j:], y[j:])
}
