// Package format marks the directory of a store with the numbers that say how
// its files are to be read, and refuses a store whose numbers are others.
//
// Invariants: a store that is refused has not been touched; the mark is there, whole,
// before anything else is written into a new store.
//
// The package does not interpret a store's files, or migrate them between formats.
package format

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/problem"
)

// File is the name of the mark in a store's directory.
const File = "FORMAT"

// Numbers are the format and the shard count that a store is marked with.
type Numbers struct {
	// Format is raised when older builds can no longer read this build's files.
	Format int `json:"format"`
	// Shards is into how many groups the rows are cut; 0 where they are not.
	Shards int `json:"shards,omitempty"`
}

// Codes of the refusals.
const (
	Newer   problem.Code = "store_newer"   // a later build wrote the store
	Resized problem.Code = "store_resized" // it is cut into another number of shards
)

// ErrDamaged says that a mark holds other bytes than were written.
var ErrDamaged = errors.New("the numbers of the store are damaged")

// Read returns the numbers of the store in dir; ok is false where it has none.
func Read(fs vfs.FS, dir string) (n Numbers, ok bool, err error) {
	f, err := fs.Open(fs.PathJoin(dir, File))
	if errors.Is(err, os.ErrNotExist) {
		return n, false, nil
	}
	if err != nil {
		return n, false, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, 4<<10))
	if err = errors.Join(err, f.Close()); err != nil {
		return n, false, err
	}
	sum, body, _ := strings.Cut(string(raw), " ")
	if sum != checksum(body) || json.Unmarshal([]byte(body), &n) != nil {
		return Numbers{}, false, fmt.Errorf("%w: %s", ErrDamaged, fs.PathJoin(dir, File))
	}
	return n, true, nil
}

func checksum(body string) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(body)))
}

// Check refuses a store with other numbers than this build and its configuration have. The
// directory must be there. A store without numbers has the numbers that unmarked returns, which are
// zero for a new store. An accepted store is marked with the wanted numbers, because this build may
// write its own format into it.
func Check(fs vfs.FS, dir string, want Numbers, unmarked func() (Numbers, error)) error {
	has, marked, err := Read(fs, dir)
	if err == nil && !marked {
		has, err = unmarked()
	}
	if err != nil {
		return err
	}
	if err := want.accept(has); err != nil || marked && has == want {
		return err
	}
	return write(fs, dir, want)
}

func (want Numbers) accept(has Numbers) error {
	switch {
	case has == Numbers{}:
		return nil
	case has.Format > want.Format:
		return problem.New(Newer, fmt.Sprintf("the store has format %d, and this build reads formats up to %d", has.Format, want.Format),
			"start the build that wrote it, or a later one")
	case has.Shards != want.Shards:
		return problem.New(Resized, fmt.Sprintf("the store is divided into %s, and the topology says %d", shards(has.Shards), want.Shards),
			fmt.Sprintf("set the subsystem's shards in the topology back to %d: rows are found by the number they were stored under", has.Shards))
	}
	return nil
}

func shards(n int) string {
	if n == 1 {
		return "1 shard"
	}
	return fmt.Sprintf("%d shards", n)
}

// write writes the mark atomically.
func write(fs vfs.FS, dir string, n Numbers) error {
	raw, err := json.Marshal(n)
	if err != nil {
		return err
	}
	tmp := fs.PathJoin(dir, File+".tmp")
	f, err := fs.Create(tmp, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "%s %s", checksum(string(raw)), raw)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := fs.Rename(tmp, fs.PathJoin(dir, File)); err != nil {
		return err
	}
	d, err := fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
