package displaytest

import (
	"os"
	"path/filepath"
	"testing"
)

// memoryDir returns a temporary directory in which fsync is free, if the machine has /dev/shm.
// Every display syncs its keys and proposals, and none of these tests loses power.
func memoryDir(t testing.TB) string {
	dir, err := os.MkdirTemp("/dev/shm", "qianma-test-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// backdate sets the modification time of a directory's files to Now. A keyring notices a rotation
// by that time, and a test may rotate a key within one tick of the file system's clock.
func backdate(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := os.Chtimes(filepath.Join(dir, file.Name()), Now, Now); err != nil {
			return err
		}
	}
	return nil
}
