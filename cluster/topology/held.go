package topology

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"qianma/cluster/atomicfile"
)

// Held is a folder beside the topology's file, outside of every process's own. It has a file for
// each of a few origins of which two carriers have held facts. No loss of one carrier destroys
// these facts, so a province that lacks them is not a new one: it has lost its disks. A file has
// the number of facts that a restore brings back; an empty one stands for one fact.
type Held string

// HeldBeside is the folder that belongs to a topology's file.
func HeldBeside(path string) Held { return Held(filepath.Join(filepath.Dir(path), "held")) }

// Facts is how many were noted, by origin. A folder that is not there has none.
func (h Held) Facts() (map[string]uint64, error) {
	files, err := os.ReadDir(string(h))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	facts := map[string]uint64{}
	for _, f := range files {
		if name, err := url.PathUnescape(f.Name()); err == nil {
			raw, _ := os.ReadFile(h.file(name)) // its name says that there was one
			n, _ := strconv.ParseUint(string(raw), 10, 63)
			facts[name] = max(n, 1)
		}
	}
	return facts, err
}

func (h Held) file(origin string) string { return filepath.Join(string(h), url.PathEscape(origin)) }

// Note makes the folder and adds origins. Several processes may do so at once.
func (h Held) Note(origins ...string) error {
	err := os.MkdirAll(string(h), 0o700)
	for _, o := range origins {
		f, failed := os.OpenFile(h.file(o), os.O_CREATE|os.O_WRONLY, 0o600)
		if failed == nil {
			failed = f.Close()
		}
		err = errors.Join(err, failed)
	}
	return err
}

// Replace records a backup's facts of a subsystem in place of the lost facts. Origins that the
// backup lacks are removed last, so that a failure leaves no less than there was.
func (h Held) Replace(subsystem string, backup map[string]uint64) error {
	meant := func(origin string) bool { return strings.Contains(origin, "/"+subsystem+"/") }
	before, err := h.Facts()
	err = errors.Join(err, h.Note())
	for o, n := range backup {
		if err == nil && meant(o) && n > 0 && n != before[o] {
			err = atomicfile.Replace(h.file(o), strconv.AppendUint(nil, n, 10), 0o600)
		}
	}
	for o := range before {
		if err == nil && meant(o) && backup[o] == 0 {
			err = os.RemoveAll(h.file(o))
		}
	}
	return err
}
