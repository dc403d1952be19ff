package replica

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"qianma/cluster/machine"
)

// Bounds of reading a view on another process.
const (
	pageFirst      = 128     // rows of a scan's first page: most scans stop early
	pageLater      = 4096    // rows of each later page
	fetchRanges    = 2048    // ranges in one request
	keptBytes      = 4 << 20 // cache size above which a view drops its fetched pages
	prefetchRounds = 6       // depth of dependent reads that are still batched
)

// rowPage holds the first rows of a keyRange.
type rowPage struct {
	rows [][2][]byte // key, value
	more bool        // the range has further rows
}

// remoteView reads a view that another process holds open. After a failure it reads as empty,
// and Close says why.
type remoteView struct {
	*shared
	holder string
	id     uint64 // 0 once it is closed
	asOf   int64
	err    error

	pages  map[keyRange]rowPage
	bytes  int               // size of pages
	missed map[keyRange]bool // non-nil while Prefetch only records reads
}

var _ machine.Prefetcher = (*remoteView)(nil)

func newRemoteView(s *shared, holder string, answer []byte) (machine.View, error) {
	d := newDec(answer)
	v := &remoteView{shared: s, holder: holder, id: d.num(), asOf: int64(d.num()), pages: map[keyRange]rowPage{}}
	switch {
	case d.bad:
		return nil, malformed()
	case v.id == 0:
		return nil, ErrRefilling
	}
	return v, nil
}

// Get implements machine.Reader.
func (v *remoteView) Get(key []byte) ([]byte, bool) {
	if p := v.page(keyRange{kind: rangeKey, from: string(key)}, 1); len(p.rows) > 0 {
		return bytes.Clone(p.rows[0][1]), true
	}
	return nil, false
}

// Scan implements machine.Reader.
func (v *remoteView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	r := keyRange{rangeBounded, string(start), string(end)}
	if end == nil {
		r.kind = rangeOpen
	}
	for p := v.page(r, pageFirst); ; p = v.page(r, pageLater) {
		for _, row := range p.rows {
			if !fn(row[0], row[1]) {
				return
			}
		}
		if !p.more || len(p.rows) == 0 {
			return
		}
		r.from = string(p.rows[len(p.rows)-1][0]) + "\x00"
	}
}

// Prefetch implements machine.Prefetcher. It dry-runs reads: a range that is not cached reads as empty, and is noted in
// missed. It fetches all missed ranges together, and repeats, because the new rows may lead reads to further ranges.
func (v *remoteView) Prefetch(reads func(machine.Reader)) {
	v.makeRoom()
	for range prefetchRounds {
		v.missed = map[keyRange]bool{}
		reads(v)
		ranges := slices.Collect(maps.Keys(v.missed))
		v.missed = nil
		if len(ranges) == 0 {
			return
		}
		for len(ranges) > 0 {
			if v.err != nil || v.bytes > keptBytes {
				return
			}
			batch := ranges[:min(len(ranges), fetchRanges)]
			fetched := v.fetch(batch, pageFirst)
			ranges = ranges[fetched:]
		}
	}
}

// page returns the first rows of a range from the cache, and fetches them if necessary, except during a dry run.
func (v *remoteView) page(r keyRange, rows uint64) rowPage {
	switch _, cached := v.pages[r]; {
	case cached || v.err != nil:
	case v.missed != nil:
		v.missed[r] = true
	default:
		v.makeRoom()
		v.fetch([]keyRange{r}, rows)
	}
	return v.pages[r]
}

func (v *remoteView) makeRoom() {
	if v.bytes > keptBytes {
		clear(v.pages)
		v.bytes = 0
	}
}

// fetch caches pages in one round trip. The holder may answer only the first n ranges. A failure sets v.err.
func (v *remoteView) fetch(ranges []keyRange, rows uint64) (n int) {
	e := v.request()
	e.num(v.id)
	e.num(rows)
	for _, r := range ranges {
		e.num(r.kind)
		e.str(r.from)
		e.str(r.to)
	}
	raw, err := v.call(methodFetch, e.b)
	d := newDec(raw)
	for ; n < len(ranges) && len(d.p) > 0 && !d.bad; n++ {
		var p rowPage
		for d.flag() {
			p.rows = append(p.rows, [2][]byte{d.raw(), d.raw()})
		}
		if p.more = d.flag(); !d.bad {
			v.pages[ranges[n]] = p
		}
	}
	v.bytes += len(e.b) + len(raw)
	if err != nil || d.bad || n == 0 {
		v.err = unreached(cmp.Or(err, errWire))
	}
	return n
}

func (v *remoteView) call(method string, req []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(v.ctx, 2*v.cfg.Tuning.RPCTimeout)
	defer cancel()
	return v.cfg.Calls.Call(ctx, v.holder, method, req)
}

// AsOf implements machine.View.
func (v *remoteView) AsOf() int64 { return v.asOf }

// Err returns the error that Close would return for the reads so far.
func (v *remoteView) Err() error { return v.err }

// Close implements machine.View. A holder that is not told closes its side after viewIdle.
func (v *remoteView) Close() error {
	if v.id != 0 {
		e := v.request()
		e.num(v.id)
		v.id = 0
		v.spawn(func() { _, _ = v.call(methodReturn, e.b) })
	}
	return v.err
}
