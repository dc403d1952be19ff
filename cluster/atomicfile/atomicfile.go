// Package atomicfile replaces small files whole.
//
// A reader finds the old file or the new one, never a part of either, even after a crash. A file
// that cannot be replaced stays unchanged. The new file has the old file's owner. The package does
// not interpret content, and is only for files that fit in memory.
package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
)

// Replace writes the file, or makes it.
func Replace(path string, data []byte, mode os.FileMode) error {
	tmp, err := os.CreateTemp(filepath.Dir(path), ".new-*") // nobody else reads it so far
	if err != nil {
		return err
	}
	defer os.Remove(tmp.Name())
	keepOwner(tmp, path)
	_, err = tmp.Write(data)
	if err = errors.Join(err, tmp.Chmod(mode), tmp.Sync(), tmp.Close()); err != nil {
		return err
	}
	return Rename(tmp.Name(), path)
}
