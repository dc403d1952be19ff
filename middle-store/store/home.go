package store

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/raftlog"
)

// home is a store's directory. It holds a subdirectory for each generation, and a file that names the current
// one. A copy from a peer becomes a new generation, and the file is replaced atomically, so a crash leaves
// either the old or the new generation in use.
type home struct {
	fs  vfs.FS
	dir string
}

const (
	currentFile   = "CURRENT"
	condemnedFile = "CONDEMNED"
)

func (h home) path(n uint64) string {
	return h.fs.PathJoin(h.dir, fmt.Sprintf("rows-%06d", n))
}

// prepare creates the directory, picks the current generation, and removes everything else, such as
// unfinished copies and replaced generations.
func (h home) prepare() (uint64, error) {
	if err := raftlog.MakeDir(h.fs, h.dir); err != nil {
		return 0, err
	}
	current, err := h.read()
	if err != nil {
		return 0, err
	}
	if _, err := h.fs.Stat(h.fs.PathJoin(h.path(current), condemnedFile)); err == nil || current == 0 {
		current++
		if err := h.setCurrent(current); err != nil {
			return 0, err
		}
	}
	return current, h.removeOthers(current)
}

func (h home) removeOthers(current uint64) error {
	names, err := h.fs.List(h.dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		p := h.fs.PathJoin(h.dir, name)
		if name == currentFile || p == h.path(current) {
			continue
		}
		if err := h.fs.RemoveAll(p); err != nil {
			return err
		}
	}
	return nil
}

// read returns the current generation, or 0 if none is named. That is no error, because a store can be rebuilt.
func (h home) read() (uint64, error) {
	f, err := h.fs.Open(h.fs.PathJoin(h.dir, currentFile))
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, 32))
	if err = errors.Join(err, f.Close()); err != nil {
		return 0, err
	}
	n, err := strconv.ParseUint(strings.TrimSpace(string(raw)), 10, 64)
	if err != nil {
		return 0, nil
	}
	return n, nil
}

// setCurrent makes generation n the current one.
func (h home) setCurrent(n uint64) error {
	tmp := h.fs.PathJoin(h.dir, currentFile+".tmp")
	if err := writeFile(h.fs, tmp, fmt.Appendf(nil, "%d\n", n)); err != nil {
		return err
	}
	if err := h.fs.Rename(tmp, h.fs.PathJoin(h.dir, currentFile)); err != nil {
		return err
	}
	return raftlog.SyncDir(h.fs, h.dir)
}

// condemn marks a generation as damaged. It is best effort, since the disk may be failing. Without the mark,
// the damage is detected again.
func (h home) condemn(n uint64) {
	if writeFile(h.fs, h.fs.PathJoin(h.path(n), condemnedFile), nil) == nil {
		_ = raftlog.SyncDir(h.fs, h.path(n))
	}
}

func writeFile(fs vfs.FS, path string, data []byte) error {
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}
