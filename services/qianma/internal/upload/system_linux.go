package upload

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// renameNew renames a file. It fails with fs.ErrExist if the target exists.
func renameNew(from, to string) error {
	err := unix.Renameat2(unix.AT_FDCWD, from, unix.AT_FDCWD, to, unix.RENAME_NOREPLACE)
	if errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ENOSYS) { // NFS and others cannot do it in one step
		if _, err := os.Lstat(to); err != nil {
			return os.Rename(from, to)
		}
		err = fs.ErrExist
	}
	if err != nil {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: err}
	}
	return nil
}

// beingWritten reports whether a local process has the file open for writing. The kernel refuses a read lease
// on such a file.
func beingWritten(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false // the upload reports the error
	}
	defer f.Close()
	_, err = unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_RDLCK)
	return errors.Is(err, unix.EAGAIN)
}

// lockDir locks a directory until the result is closed or the process exits.
func lockDir(dir string) (io.Closer, error) {
	d, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err = syscall.Flock(int(d.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
		err = stillAt(d, dir)
	}
	if err != nil {
		return nil, errors.Join(errBusy(err, dir), d.Close())
	}
	return d, nil
}

// stillAt returns an error if the previous holder of the lock has removed the directory.
func stillAt(d *os.File, path string) error {
	opened, err := d.Stat()
	if err != nil {
		return err
	}
	if now, err := os.Stat(path); err != nil || !os.SameFile(opened, now) {
		return errors.New("the directory was removed meanwhile")
	}
	return nil
}

// syncPath syncs a file or a directory to disk.
func syncPath(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func openSource(path string) (*os.File, error) { return os.Open(path) }

// isHeldOpen is always false on Linux, where an open file blocks no other program.
func isHeldOpen(error) bool { return false }

// unlinkOpen removes an open file, so that it disappears if the process is killed. It returns a path that still opens it.
func unlinkOpen(f *os.File) (string, error) {
	path := fmt.Sprintf("/proc/self/fd/%d", f.Fd())
	if !exists(path) {
		return f.Name(), nil
	}
	return path, os.Remove(f.Name())
}

func removeDir(dir string) error { return os.RemoveAll(dir) }
