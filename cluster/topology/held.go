package topology

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
)

// Held is a folder beside the topology's file, outside of every process's own. It has an empty
// file for each of a few origins of which two carriers have held facts. No loss of one carrier
// takes those away, so a province that lacks them is not a new one: it has lost its disks.
type Held string

// HeldBeside is the folder that belongs to a topology's file.
func HeldBeside(path string) Held { return Held(filepath.Join(filepath.Dir(path), "held")) }

// Origins are those that were noted. A folder that is not there has none.
func (h Held) Origins() (origins []string, err error) {
	files, err := os.ReadDir(string(h))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, f := range files {
		if name, err := url.PathUnescape(f.Name()); err == nil {
			origins = append(origins, name)
		}
	}
	return origins, err
}

// Note makes the folder and adds origins. Several processes may do so at once.
func (h Held) Note(origins ...string) error {
	err := os.MkdirAll(string(h), 0o700)
	for _, o := range origins {
		err = errors.Join(err, os.WriteFile(filepath.Join(string(h), url.PathEscape(o)), nil, 0o600))
	}
	return err
}
