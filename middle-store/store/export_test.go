package store

import (
	stdctx "context"
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"qianma/cluster/fact"
	"qianma/middle-store/fold"
)

// Digest covers every row, key and value, in order.
func (s *Store) Digest() (d fact.Digest, rows int, err error) {
	h := sha256.New()
	all, err := s.newRows()
	if err != nil {
		return d, 0, err
	}
	for tag := range byte(0xff) {
		if !fold.Rows([]byte{tag}) {
			continue
		}
		it, failed := all.table([]byte{tag}, []byte{tag + 1})
		if failed != nil {
			return d, 0, errors.Join(failed, all.close())
		}
		for ok := it.SeekGE([]byte{tag}); ok; ok = it.Next() {
			var size [8]byte
			binary.BigEndian.PutUint32(size[:], uint32(len(it.Key())))
			binary.BigEndian.PutUint32(size[4:], uint32(len(it.Value())))
			h.Write(size[:])
			h.Write(it.Key())
			h.Write(it.Value())
			rows++
		}
		err = errors.Join(err, it.close())
	}
	h.Sum(d[:0])
	return d, rows, errors.Join(err, all.close())
}

// Compact settles all rows into the lowest level, as a long life does.
func (s *Store) Compact() error {
	return errors.Join(s.flushNow(), s.db.Compact(stdctx.Background(), []byte{0}, []byte{0xff}, false))
}

// Merge is a whole merge, in spans of the given size.
func (s *Store) Merge(size uint64) error {
	return errors.Join(s.flushNow(), s.mergeSpans(stdctx.Background(), size))
}

// Levels is how many levels a lookup visits.
func (s *Store) Levels() int { return s.db.Metrics().ReadAmp() }

// Tables counts the store's tables, and their value blocks.
func (s *Store) Tables() (tables, valueBlocks int, err error) {
	levels, err := s.db.SSTables(pebble.WithProperties())
	for _, level := range levels {
		for _, table := range level {
			tables, valueBlocks = tables+1, valueBlocks+int(table.Properties.NumValueBlocks)
		}
	}
	return tables, valueBlocks, err
}

// CacheIsCurrent reports whether the tubes of all folded results have been read into the cache.
func (s *Store) CacheIsCurrent() bool { return !s.warmer.lagsBy(1) }

// SetLayout makes the store look like one of another build.
func (s *Store) SetLayout(n byte) error {
	return errors.Join(s.flushNow(), s.Set([]byte{tagLayout}, []byte{n}), s.db.Flush())
}

// Set writes a key as an older or newer build might have.
func (s *Store) Set(key, value []byte) error { return s.db.Set(key, value, pebble.NoSync) }

// AsideKey is where a fact that was not understood is kept.
var AsideKey = asideKey

// ReaderOptions open a store's tables.
func ReaderOptions() sstable.ReaderOptions {
	o := options(Config{})
	o.EnsureDefaults()
	return o.MakeReaderOptions()
}
