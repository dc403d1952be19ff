package upload

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
)

type Source struct {
	Name string // for messages: the base name, or "standard input"
	Path string // "-": standard input
	// Beside is the path prefix for the files of reported rows. The default is Path.
	Beside string
}

// beside returns the absolute path prefix for the files of reported rows.
func (s Source) beside() string {
	path := s.Path
	switch {
	case s.Beside != "":
		path = s.Beside
	case path == "-":
		path = "standard-input"
	}
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}

// work is a temporary directory in which a file is copied and parsed before it has a spool entry. It holds
// document numbers, so the next upload deletes what a crashed process left (see sweep).
type work struct {
	dir    string
	lock   io.Closer // nil outside a spool
	copy   *os.File
	source string   // where the copy can be opened
	swabs  *os.File // the swabs of a combined file, while its results are read; see swabIndex
}

const workPrefix = ".new-"

func newWork(spool string) (*work, error) {
	dir, err := os.MkdirTemp(spool, workPrefix+"*")
	if err != nil {
		return nil, err
	}
	lock, err := lockDir(dir)
	if err != nil {
		return nil, errors.Join(err, removeDir(dir))
	}
	return &work{dir: dir, lock: lock}, nil
}

func (w *work) path(name string) string { return filepath.Join(w.dir, name) }

// remove deletes the directory. It is safe to call twice.
func (w *work) remove() {
	_, _ = w.copy.Close(), w.swabs.Close() // either may be nil
	_ = removeDir(w.dir)                   // what stays is swept by the next upload
	if w.lock != nil {
		_ = w.lock.Close()
	}
}

// sweepAfter is the minimum age of a directory that sweep removes. A newer directory may not be locked yet.
const sweepAfter = time.Minute

// sweep removes the partial copies of killed processes, and old leftover entries.
func sweep(spool string) {
	names, err := os.ReadDir(spool)
	if err != nil {
		return
	}
	for _, n := range names {
		path := filepath.Join(spool, n.Name())
		info, err := n.Info()
		if err != nil || time.Since(info.ModTime()) < sweepAfter {
			continue
		}
		if strings.HasPrefix(n.Name(), ".copy-") { // a temporary copy of format 1
			_ = os.Remove(path)
		}
		copied := strings.HasPrefix(n.Name(), workPrefix)
		old := n.IsDir() && entryName.MatchString(n.Name()) && time.Since(info.ModTime()) >= spoolAge && isLeftover(path)
		if !copied && !old {
			continue
		}
		if lock, err := lockDir(path); err == nil {
			if copied || isLeftover(path) { // an upload may have filled it before the lock was taken
				_ = removeDir(path)
			}
			_ = lock.Close()
		}
	}
}

// copyToSpool creates a work directory in the spool, and copies the source into it.
func copyToSpool(spool string, source Source) (*work, error) {
	if err := os.MkdirAll(spool, 0o700); err != nil {
		return nil, err
	}
	sweep(spool)
	w, err := newWork(spool)
	if err != nil {
		return nil, err
	}
	if err := w.copyIn(source); err != nil {
		w.remove()
		return nil, err
	}
	return w, nil
}

// copyToTemp is like copyToSpool, but uses a temporary directory. It is for a source that is only checked.
func copyToTemp(source Source) (*work, error) {
	dir, err := os.MkdirTemp("", "qianma-check-*") // mode 0700
	if err != nil {
		return nil, err
	}
	w := &work{dir: dir}
	if err := w.copyIn(source); err != nil {
		w.remove()
		return nil, err
	}
	return w, nil
}

// copyIn copies the source, because it may change or end while it is read.
func (w *work) copyIn(source Source) (err error) {
	in := os.Stdin
	if source.Path != "-" {
		if in, err = openSource(source.Path); err != nil {
			return err
		}
		defer in.Close()
	}
	if w.copy, w.source, err = w.createUnlinked("file"); err != nil {
		return err
	}
	if _, err = io.Copy(w.copy, in); err != nil {
		return fmt.Errorf("copying the file into the spool: %w", err)
	}
	return nil
}

// createUnlinked creates a file that will hold unencrypted document numbers, and unlinks it where the system allows
// that. It also returns a path that opens the file.
func (w *work) createUnlinked(name string) (*os.File, string, error) {
	f, err := os.OpenFile(w.path(name), os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return nil, "", err
	}
	path, err := unlinkOpen(f)
	return f, path, err
}

// id returns the id of the copy's spool entry.
func (w *work) id(cfg *Config) (string, error) {
	return digest(cfg, io.NewSectionReader(w.copy, 0, math.MaxInt64))
}

// unreadable wraps an error that makes a whole file unreadable.
type unreadable struct{ error }

func (u unreadable) Unwrap() error { return u.error }

// read parses the copy into a synced file of blocks for an entry, and fills in m.
func (w *work) read(cfg *Config, entry string, m *meta) (err error) {
	f, err := cfg.open(w.source)
	if err != nil {
		return unreadable{err}
	}
	if m.numbering, err = cfg.numbering(); err != nil {
		return unreadable{err}
	}
	swabs, err := cfg.pairing(w, m.numbering)
	if err != nil {
		return err
	}
	entrantSet, err := cfg.entrants(f)
	if err != nil {
		return unreadable{err}
	}
	ring, err := openRing(filepath.Dir(w.dir))
	if err != nil {
		return err
	}
	out, err := os.OpenFile(w.path(blocksFile), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	b := blockWriter{out: bufio.NewWriterSize(out, 1<<18), ring: ring, entry: entry}
	var writeErr error // kept apart, because it does not make the source unreadable
	err = f.Each(func(r sheet.Row) error {
		m.Rows++
		cfg.reportRowsRead(m.Rows)
		cfg.markListed(f, &r)
		if writeErr = swabs.pair(&r); writeErr != nil {
			return writeErr
		}
		entrantSet.omitRemoval(&r)
		r.Reject, r.Warning = locale.Reject(r.Reject), locale.Reject(r.Warning)
		writeErr = b.add(&r)
		return writeErr
	})
	if err != nil && writeErr == nil {
		return unreadable{err}
	}
	if err := errors.Join(writeErr, b.flush(), b.out.Flush(), out.Sync()); err != nil {
		return err
	}
	s := f.Summary()
	m.Header, m.Type, m.List = s.Header, s.Format, cfg.editionOf(&s)
	if cfg.List != nil {
		s.Carried.List = cfg.List
	}
	m.Options = s.Carried.String()
	m.Notes, m.Unread = cfg.fileNotes(f), s.Unread
	return nil
}
