package upload

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/windows"

	"qianma/cluster/atomicfile"
)

// renameNew renames a file. It fails with fs.ErrExist if the target exists.
func renameNew(from, to string) error {
	source, sourceErr := windows.UTF16PtrFromString(from)
	target, targetErr := windows.UTF16PtrFromString(to)
	err := cmp.Or(sourceErr, targetErr)
	if err == nil {
		err = atomicfile.Retry(func() error { return windows.MoveFileEx(source, target, windows.MOVEFILE_WRITE_THROUGH) })
	}
	if err != nil {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: err}
	}
	return nil
}

// openSource opens a file even while Excel has it open, and does not keep Excel from saving it.
func openSource(path string) (*os.File, error) {
	return openSharing(path, windows.FILE_SHARE_READ|windows.FILE_SHARE_WRITE|windows.FILE_SHARE_DELETE)
}

func openSharing(path string, share uint32) (*os.File, error) {
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	handle, err := windows.CreateFile(name, windows.GENERIC_READ, share, nil, windows.OPEN_EXISTING, windows.FILE_ATTRIBUTE_NORMAL, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	return os.NewFile(uintptr(handle), path), nil
}

// beingWritten reports whether a program has the file open for writing.
func beingWritten(path string) bool {
	f, err := openSharing(path, windows.FILE_SHARE_READ|windows.FILE_SHARE_DELETE)
	if err == nil {
		_ = f.Close()
	}
	return isHeldOpen(err)
}

// isHeldOpen reports whether an operation failed because another program has the file open.
func isHeldOpen(err error) bool { return errors.Is(err, windows.ERROR_SHARING_VIOLATION) }

// unlinkOpen leaves the file in place, since Windows cannot open a removed file. sweep removes what a crash leaves.
func unlinkOpen(f *os.File) (string, error) { return f.Name(), nil }

// lockDir locks a directory against this computer's processes, until the result is closed or the process exits.
// The lock is a named event, because an open file would keep its holder from removing the directory.
func lockDir(dir string) (io.Closer, error) {
	if _, err := os.Stat(dir); err != nil {
		return nil, err
	}
	whole, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprintf(`Global\qianma-%x`, sha256.Sum256([]byte(strings.ToLower(whole))))
	event, err := windows.CreateEvent(nil, 0, 0, windows.StringToUTF16Ptr(name))
	lock := unlocker(sync.OnceValue(func() error { return windows.CloseHandle(event) }))
	if err != nil {
		_ = lock.Close() // an existing event is opened too
		return nil, errBusy(err, dir)
	}
	return lock, nil
}

type unlocker func() error

func (unlock unlocker) Close() error { return unlock() }

// syncPath makes a file durable. It skips a directory, whose names NTFS journals by itself.
func syncPath(path string) error {
	if info, err := os.Stat(path); err != nil || info.IsDir() {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// removeDir removes a directory with its files. os.RemoveAll alone needs a system call that Wine lacks.
func removeDir(dir string) error {
	files, _ := os.ReadDir(dir) // RemoveAll reports whatever stays
	for _, f := range files {
		_ = os.Remove(filepath.Join(dir, f.Name()))
	}
	return os.RemoveAll(dir)
}
