package upload

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// movingDir is a hidden subfolder through which files leave the watched folder. A writer may replace or extend
// a watched file at any moment, even just after a check. No writer finds the file in movingDir, so it can
// safely be compared there with what was uploaded. A file that remains in movingDir, for example after a
// crash, is moved back and uploaded again.

const movingDir = ".qianma-moving"

var errChanged = errors.New("it has changed since it was read, and is read again")

// version identifies the content that a watched file had when it was read.
type version struct {
	name string
	info fs.FileInfo
	sum  checksum
}

// putAway moves a file into a subfolder, and writes the reason beside it if there is one. It returns
// errChanged if the file differs from the version that was read. It overwrites nothing.
func (w *watcher) putAway(read version, sub, reason string) (err error) {
	path, staged := filepath.Join(w.dir, read.name), filepath.Join(w.dir, movingDir, read.name)
	switch {
	case !unchanged(path, read.info):
		return errChanged // leave the file where its writer expects it
	case !beingWritten(path):
	case w.viewersHoldFiles:
		return errHeldOpen
	default:
		return errChanged
	}
	if err := os.MkdirAll(filepath.Dir(staged), 0o700); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.putBack()) }()
	if err := renameNew(path, staged); isHeldOpen(err) {
		return errHeldOpen
	} else if err != nil {
		return err
	}
	if beingWritten(staged) || !read.sum.matches(staged) {
		return errChanged
	}
	first := filepath.Join(w.dir, sub, read.name)
	ext := filepath.Ext(first)
	dated := strings.TrimSuffix(first, ext) + time.Now().Format("-20060102-150405.000") + ext
	for to, n := first, 1; ; to, n = numbered(dated, n), n+1 {
		if err := moveWithReason(staged, to, reason); !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
}

// moveWithReason returns fs.ErrExist if the target or its reason file exists. It writes the reason first, so
// that a crash cannot leave the file without its reason.
func moveWithReason(from, to, reason string) error {
	if reason == "" {
		return renameNew(from, to)
	}
	if exists(to) {
		return fs.ErrExist
	}
	f, err := os.OpenFile(to+".reason.txt", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(reason)
	if err = errors.Join(err, f.Close()); err == nil {
		err = renameNew(from, to)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // the file was not moved, so drop its reason
	}
	return err
}

// putBack moves the files in movingDir back to the watched folder. A file gets a numbered name if a newer file
// has taken its name.
func (w *watcher) putBack() error {
	dir := filepath.Join(w.dir, movingDir)
	staged, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, f := range staged {
		err = errors.Join(err, renameFree(filepath.Join(dir, f.Name()), filepath.Join(w.dir, f.Name())))
	}
	if err != nil {
		return err
	}
	return os.Remove(dir)
}
