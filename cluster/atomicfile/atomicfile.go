// Package atomicfile replaces small files whole.
//
// It promises that a reader, and whoever comes after a crash, finds the old file or the
// new one, never a part of either; that a file which cannot be replaced stays as it was;
// and that the new file belongs to whom the old one did. It knows nothing of what is in
// a file, and is not for what does not fit in memory.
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
