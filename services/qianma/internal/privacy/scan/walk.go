package scan

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/services/qianma/internal/backup"
)

// A running store moves keys from files that it deletes to files that it is still writing. A directory with
// such files is therefore listed again, with exponential backoff.
const (
	listings   = 7
	firstPause = 10 * time.Millisecond
)

var errMoving = errors.New("files went on being replaced while they were read: scan again, or stop the process")

// walker searches each file once.
type walker struct {
	wanted  *targets
	visited map[string]bool // by path, with symbolic links resolved
	files   map[string]*file
}

func newWalker(wanted *targets, skip string) *walker {
	skip, _ = filepath.EvalSymlinks(skip)
	return &walker{wanted, map[string]bool{skip: true}, map[string]*file{}}
}

// search searches a file or a directory, following links. It reports whether a retry may find more.
func (w *walker) search(ctx context.Context, path string, pieces *backup.Opener) (retry bool) {
	resolved, err := filepath.EvalSymlinks(path)
	var info fs.FileInfo
	if err == nil {
		info, err = os.Stat(resolved)
	}
	if ctx.Err() != nil || err == nil && w.visited[resolved] {
		return false
	}
	f := &file{path: path, wanted: w.wanted, pieces: pieces, audit: isAudit(path), hits: map[hit]int{}}
	switch {
	case err != nil:
	case info.IsDir():
		w.visited[resolved] = true
		for _, line := range w.wanted.linesInName(filepath.Base(path)) { // the directory's own name may match, even if it is empty
			f.hits[hit{line, Copy}] = 1
		}
		if err = w.searchDirectory(ctx, path, pieces); err == nil && len(f.hits) == 0 {
			return false
		}
	case !info.Mode().IsRegular():
		return false
	default:
		f.size, err = info.Size(), f.read()
		w.visited[resolved] = err == nil
	}
	return w.record(f, err)
}

// record stores the result of a search, and reports whether to retry. A file that vanished is retried, as is
// a table that may be half written. Any other failure is retried once.
func (w *walker) record(f *file, err error) (retry bool) {
	path := f.path
	if _, statErr := os.Lstat(path); errors.Is(statErr, fs.ErrNotExist) && err != nil {
		delete(w.files, path)
		return true
	}
	previous := w.files[path]
	f.fault, w.files[path] = err, f
	return err != nil && (previous == nil || filepath.Ext(path) == ".sst")
}

// searchDirectory searches all entries, and retries those that vanished or could not be read.
func (w *walker) searchDirectory(ctx context.Context, dir string, pieces *backup.Opener) error {
	var toRetry []string
	for n := range listings {
		entries, err := os.ReadDir(dir)
		paths := toRetry
		for _, e := range entries {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
		slices.Sort(paths)
		toRetry = nil
		for _, path := range slices.Compact(paths) {
			if w.search(ctx, path, pieces) {
				toRetry = append(toRetry, path)
			}
		}
		if len(toRetry) == 0 || err != nil {
			return err
		}
		<-time.After(firstPause << n)
	}
	if slices.ContainsFunc(toRetry, func(path string) bool { return w.files[path] == nil }) {
		return errMoving
	}
	return nil
}

func (w *walker) report() *Report {
	r := &Report{Files: len(w.files), Found: []Found{}, Unread: []Unread{}}
	for _, path := range slices.Sorted(maps.Keys(w.files)) {
		f, shown := w.files[path], w.wanted.redact(path)
		r.Bytes += f.size
		for h, times := range f.hits {
			r.Found = append(r.Found, Found{h.line, h.as, shown, times})
		}
		if f.fault != nil {
			r.Unread = append(r.Unread, Unread{shown, w.wanted.redact(strings.ReplaceAll(f.fault.Error(), path, shown))})
		}
	}
	slices.SortStableFunc(r.Found, func(a, b Found) int { return cmp.Or(a.Line-b.Line, cmp.Compare(a.As, b.As)) })
	return r
}
