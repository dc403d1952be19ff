package backbone

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// The description of a stream or a consumer, and its checksum beside it.
const (
	description = "meta.inf"
	checksum    = "meta.sum"
)

// repairHalfMade deletes the description of each stream or consumer whose checksum is missing, because the server died
// while creating it. The server skips such a stream at every start. Creating it again does not help while the description
// exists: no checksum is written, so everything stored meanwhile would be skipped too. Without the description, the
// server writes both files, and keeps the messages.
func repairHalfMade(store string) (names []string, err error) {
	err = filepath.WalkDir(store, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || d.Name() != description {
			return err
		}
		dir := filepath.Dir(path)
		if _, err := os.Stat(filepath.Join(dir, checksum)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		names = append(names, filepath.Base(dir))
		return os.Remove(path)
	})
	return names, err
}
