package compaction

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// plainStore has many small tables in several levels, and compresses nothing.
func plainStore(t *testing.T, fs vfs.FS, wal bool) (*pebble.DB, *Pace) {
	o := &pebble.Options{FS: fs, DisableWAL: !wal, LBaseMaxBytes: 4 << 10, MemTableSize: 256 << 10, MemTableStopWritesThreshold: 4}
	o.TargetFileSizes[0] = 1 << 10
	o.Levels[0].Compression = func() *sstable.CompressionProfile { return sstable.NoCompression }
	byPrefix := *pebble.DefaultComparer // as in a middle store
	byPrefix.Name, byPrefix.ImmediateSuccessor = "test", nil
	byPrefix.Split = func(key []byte) int {
		if len(key) > 3 && key[0] == '0' {
			return 3
		}
		return len(key)
	}
	if !wal {
		o.Comparer = &byPrefix
	}
	db, pace, err := Open("db", o)
	succeed(t, err)
	t.Cleanup(func() { succeed(t, db.Close()) })
	return db, pace
}

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

var tag = regexp.MustCompile(`<[kv]\d+>`)

// tagsOnDisk returns a file for each tag.
func tagsOnDisk(t *testing.T, fs vfs.FS) map[string]string {
	names, err := fs.List("db")
	succeed(t, err)
	found := map[string]string{}
	for _, name := range names {
		if f, err := fs.Open("db/" + name); err == nil {
			raw, err := io.ReadAll(f)
			succeed(t, err, f.Close())
			for _, m := range tag.FindAll(raw, -1) {
				found[string(m)] = name
			}
		}
	}
	return found
}

// Random writes, snapshots and compactions, against a map. After each purge the files hold the
// tags of the living keys and values, and no other.
func TestPurgeLeavesOnlyWhatLives(t *testing.T) {
	for seed := range uint64(12) {
		synctest.Test(t, func(t *testing.T) {
			fs, random, model := vfs.NewMem(), rand.New(rand.NewPCG(seed, 0)), map[string]string{}
			db, pace := plainStore(t, fs, seed%2 == 0)
			for range 3 {
				churn(t, db, random, model)
				pace.purging <- struct{}{}
				succeed(t, purge{db, "db", pace.options, 1 << (10 + seed)}.run(t.Context(), pebble.KeyRange{Start: []byte{}, End: keyEnd}))
				<-pace.purging
				found, held := tagsOnDisk(t, fs), map[string]string{}
				it, err := db.NewIter(nil)
				succeed(t, err)
				for it.First(); it.Valid(); it.Next() {
					held[string(it.Key())] = string(it.Value())
					delete(found, string(tag.Find(it.Key())))
					delete(found, string(it.Value()))
				}
				succeed(t, it.Close())
				if len(found) > 0 || !maps.Equal(held, model) {
					t.Fatalf("seed %d: %d of %d keys are held; left on disk: %v", seed, len(held), len(model), found)
				}
			}
		})
	}
}

func churn(t *testing.T, db *pebble.DB, random *rand.Rand, model map[string]string) {
	keyOf := func(n int) []byte { return fmt.Appendf(nil, "%04d<k%d>", n, n) }
	deletes := random.IntN(2) * 200
	for range 1000 {
		n := random.IntN(600)
		key := keyOf(n)
		switch op := random.IntN(1000); {
		case op < 3:
			defer db.NewSnapshot().Close()
		case op < 15:
			succeed(t, db.Flush())
		case op < 15+deletes/50:
			succeed(t, db.DeleteRange(key, keyOf(n+30), pebble.NoSync))
			maps.DeleteFunc(model, func(k, _ string) bool { return k >= string(key) && k < string(keyOf(n+30)) })
		case op < 15+deletes:
			succeed(t, db.Delete(key, pebble.NoSync))
			delete(model, string(key))
		default:
			model[string(key)] = fmt.Sprintf("<v%d>", random.Uint64())
			succeed(t, db.Set(key, []byte(model[string(key)]), pebble.NoSync))
		}
	}
	if random.IntN(2) == 0 {
		succeed(t, db.Compact(t.Context(), []byte{}, keyEnd, false))
	}
}

func TestPurgeWaitsForReaders(t *testing.T) {
	for name, read := range map[string]func(*pebble.DB) io.Closer{
		"snapshot": func(db *pebble.DB) io.Closer { return db.NewSnapshot() },
		"iterator": func(db *pebble.DB) io.Closer { it, _ := db.NewIter(nil); return it },
	} {
		synctest.Test(t, func(t *testing.T) {
			fs := vfs.NewMem()
			db, pace := plainStore(t, fs, true)
			succeed(t, db.Set([]byte("a"), []byte("<v1>"), nil), db.Flush())
			reader := read(db)
			succeed(t, db.Set([]byte("a"), []byte("<v2>"), nil), db.Compact(t.Context(), []byte{}, keyEnd, false))
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if err := pace.Purge(ctx, db); !errors.Is(err, context.DeadlineExceeded) || tagsOnDisk(t, fs)["<v1>"] == "" {
				t.Errorf("a purge beside an open %s: %v", name, err)
			}
			succeed(t, reader.Close(), pace.Purge(t.Context(), db))
			if found := tagsOnDisk(t, fs); len(found) != 1 || found["<v2>"] == "" {
				t.Errorf("after the %s was closed: %v", name, found)
			}
		})
	}
}

// Writes and snapshots that never pause do not keep a purge from ending.
func TestPurgeEndsUnderLoad(t *testing.T) {
	fs := vfs.NewMem()
	db, pace := plainStore(t, fs, true)
	succeed(t, db.Set([]byte("5<k1>"), []byte("<v1>"), nil), db.Flush(), db.Delete([]byte("5<k1>"), nil))
	done := make(chan error, 1)
	go func() { done <- pace.Purge(t.Context(), db) }()
	for i := 0; len(done) == 0; i++ {
		snap := db.NewSnapshot()
		succeed(t, db.Set(fmt.Append(nil, i%100), bytes.Repeat([]byte("x"), 20), nil), db.Delete(fmt.Append(nil, i%77), nil), snap.Close())
	}
	succeed(t, <-done)
	if found := tagsOnDisk(t, fs); len(found) > 0 {
		t.Error(found)
	}
}
