package compaction

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// awaitFilesGone calls step until the files that now match a pattern are gone, except for the files that
// step exempts.
func (p purge) awaitFilesGone(ctx context.Context, pattern string, step func(old map[string]bool) error) error {
	var old map[string]bool
	return pollUntil(ctx, func() (bool, error) {
		names, err := p.options.FS.List(p.dir)
		left := map[string]bool{}
		for _, name := range names {
			if matches, _ := path.Match(pattern, name); matches && (old == nil || old[name]) {
				left[name] = true
			}
		}
		if old = left; err == nil && len(old) > 0 {
			err = step(old)
		}
		return len(old) == 0, err
	})
}

// awaitTables waits for the removal of replaced tables, which an iterator may still read.
func (p purge) awaitTables(ctx context.Context) error {
	return p.awaitFilesGone(ctx, "*.sst", func(old map[string]bool) error {
		levels, err := p.db.SSTables()
		for _, t := range slices.Concat(levels...) {
			delete(old, t.BackingSSTNum.String()+".sst")
		}
		for name := range old {
			if name[0] < '0' || name[0] > '9' { // the owner's, to be ingested
				delete(old, name)
			}
		}
		return err
	})
}

// replaceLogs uses up the write-ahead logs that Pebble keeps for reuse: each flush takes one.
func (p purge) replaceLogs(ctx context.Context) error {
	if p.options.DisableWAL {
		return nil
	}
	return p.awaitFilesGone(ctx, "*.log", func(map[string]bool) error { return p.flush(ctx) })
}

// ReuseForWrite implements vfs.FS. A log that is reused keeps its old bytes behind the new ones,
// so during a purge none is.
func (p throttledFS) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if len(p.pace.purging) == 0 {
		return p.FS.ReuseForWrite(old, name, category)
	}
	if err := p.Remove(old); err != nil {
		return nil, err
	}
	return p.Create(name, category)
}

const (
	// manifestBytes is the size from which Pebble begins a new manifest, once that also
	// holds more changes than the store has tables.
	manifestBytes = 16 << 10
	// fillersMax tables are added in one change.
	fillersMax = 64
)

// replaceManifests ends the manifests, which name the first and last key of every table that
// there has been. Pebble has no call for that, so tables without content come and go until it
// has begun two more: it keeps the last but one.
func (p purge) replaceManifests(ctx context.Context) error {
	beyond := pebble.KeyRange{Start: keyEnd, End: append(slices.Clone(keyEnd), 0xff)}
	return p.awaitFilesGone(ctx, "MANIFEST-*", func(map[string]bool) error {
		paths := make([]string, min(fillersMax, 1+p.db.Metrics().Total().TablesCount/2))
		for i := range paths {
			paths[i] = p.options.FS.PathJoin(p.dir, fmt.Sprint("filler-", i))
			if err := p.writeFiller(paths[i], slices.Concat(keyEnd, []byte{byte(i)}, make([]byte, manifestBytes/2/len(paths)))); err != nil {
				return err
			}
		}
		if err := p.db.Ingest(ctx, paths); err != nil {
			return err
		}
		return p.db.Excise(ctx, beyond)
	})
}

func (p purge) writeFiller(path string, key []byte) error {
	f, err := p.options.FS.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	w := sstable.NewWriter(objstorageprovider.NewFileWritable(f), p.options.MakeWriterOptions(0, p.db.TableFormat()))
	return errors.Join(w.Delete(key), w.Close())
}
