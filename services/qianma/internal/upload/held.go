package upload

import (
	"errors"
	"path/filepath"
	"strings"
	"time"
)

// Excel holds a file open for as long as it shows the file, which may be all night. The watcher uploads what
// was saved, and moves the file once Excel has closed it.

var errHeldOpen = errors.New("another program has it open; close it there, and the watcher continues")

// heldQuiet is how long a file without Excel's owner file, such as CSV, must be unchanged while it is held open.
const heldQuiet = time.Minute

// awaitsWriter reports whether a file is open in a program that may not have written all of it.
func (w *watcher) awaitsWriter(path string, f *waiting) bool {
	if !beingWritten(path) {
		return false
	}
	dir, name := filepath.Split(path)
	idle := time.Since(f.since) >= heldQuiet
	if w.viewersHoldFiles {
		shownInExcel := exists(filepath.Join(dir, "~$"+name))
		if shownInExcel || idle && looksWhole(path, f.info.Size()) {
			return false
		}
	}
	if idle {
		w.reportHeldOpen(name, f)
	}
	return true
}

// looksWhole reports whether a file ends with a newline or is a workbook. An incomplete workbook cannot be read at all.
func looksWhole(path string, size int64) bool {
	f, err := openSource(path)
	if err != nil {
		return false
	}
	defer f.Close()
	var last [1]byte
	if _, err := f.ReadAt(last[:], size-1); err != nil {
		return false
	}
	return last[0] == '\n' || strings.HasPrefix(strings.ToLower(filepath.Ext(path)), ".xls")
}

func (w *watcher) reportHeldOpen(name string, f *waiting) {
	if !f.reportedOpen {
		f.reportedOpen = true
		w.report(nil, ofFile(name, errHeldOpen))
	}
}
