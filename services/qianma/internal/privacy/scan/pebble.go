package scan

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/rangekey"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"

	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// Pebble's own errors may quote keys.
var (
	errTable    = errors.New("the table is damaged, half written, or of a later build")
	errManifest = errors.New("the manifest is damaged or half written")
)

// tableOptions returns options that can read the tables of every store. The middle store uses the default key
// order under another name.
func tableOptions() sstable.ReaderOptions {
	middle := *pebble.DefaultComparer
	middle.Name = "qianma.middlestore.v1"
	return sstable.ReaderOptions{
		Comparers:  sstable.Comparers{middle.Name: &middle},
		KeySchemas: sstable.MakeKeySchemas(new(colblk.DefaultKeySchema(pebble.DefaultComparer, 16)), new(colblk.DefaultKeySchema(&middle, 16))),
	}
}

// searchRow searches a key and its value. A packed roster needs no decoding, because it stores pseudonyms
// verbatim.
func (f *file) searchRow(key, value []byte) error {
	f.searchKeys(key)
	unpacked, err := state.Unpack(key, value)
	if err != nil {
		unpacked = value
	}
	f.searchBytes(unpacked)
	return err
}

// searchTable searches every version of every key, deleted or not, and the bounds of deleted ranges.
func (f *file) searchTable(raw []byte) (fault error) {
	defer func() {
		if recover() != nil || fault != nil { // Pebble panics at a layout that it does not know
			f.searchBytes(raw)
			fault = errTable
		}
	}()
	r, err := sstable.NewMemReader(raw, tableOptions())
	if err != nil {
		return err
	}
	defer r.Close()
	rows, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	for kv := rows.First(); kv != nil; kv = rows.Next() {
		value, _, err := kv.Value(nil)
		fault = cmp.Or(fault, err, f.searchRow(kv.K.UserKey, value))
	}
	return cmp.Or(fault, rows.Error(), rows.Close(),
		f.searchSpans(r.NewRawRangeDelIter(context.Background(), sstable.NoFragmentTransforms, sstable.NoReadEnv)),
		f.searchSpans(r.NewRawRangeKeyIter(context.Background(), sstable.NoFragmentTransforms, sstable.NoReadEnv)))
}

type spanIterator interface {
	First() (*rangekey.Span, error)
	Next() (*rangekey.Span, error)
	Close()
}

func (f *file) searchSpans(it spanIterator, err error) error {
	if it == nil || err != nil {
		return err
	}
	defer it.Close()
	s, err := it.First()
	for ; s != nil; s, err = it.Next() {
		f.searchKeys(s.Start)
		f.searchKeys(s.End)
	}
	return err
}

// searchWAL searches the batches of a write-ahead log, and the remnants of overwritten batches.
func (f *file) searchWAL(raw []byte) (fault error) {
	batches, remnants := raftlog.Batches(raw)
	for _, b := range batches {
		for rows := batchrepr.Read(b); len(rows) > 0; {
			_, key, value, ok, _ := rows.Next()
			if !ok {
				remnants = append(remnants, b)
				break
			}
			fault = cmp.Or(fault, f.searchRow(key, value))
		}
	}
	size := 0
	for _, p := range remnants {
		f.searchBytes(p)
		size += len(p)
	}
	f.searchNumberVariants(raw) // a remnant as short as padding is in neither list
	f.wanted.find(raw, func(line, _, _ int) {
		if f.hits[hit{line, Copy}]+f.hits[hit{line, Tombstone}] == 0 {
			f.countHit(line, false)
		}
	})
	if size > 0 {
		return fmt.Errorf("%d bytes are of entries that are partly overwritten or half written; they were searched without unpacking", size)
	}
	return fault
}

// searchManifest searches the first and last keys of all current and former tables.
func (f *file) searchManifest(raw []byte) error {
	for records := record.NewReader(bytes.NewReader(raw), 0); ; {
		r, err := records.Next()
		if err == io.EOF {
			return nil
		}
		var edit []byte
		if err == nil {
			edit, err = io.ReadAll(r)
		}
		if err != nil {
			f.searchKeys(raw)
			return errManifest
		}
		f.searchKeys(edit)
	}
}
