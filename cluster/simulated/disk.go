package simulated

import (
	"io"
	"os"
	"path"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/simulated/contract"
)

// disk is the process's disk. It outlives the process, and the host knows which of its data
// survives a power cut.
type disk struct{}

var _ vfs.FS = disk{}

func failure(n int64, op, name string) error {
	var err error
	switch n {
	case contract.NotExist:
		err = os.ErrNotExist
	case contract.Exists:
		err = os.ErrExist
	case contract.NotEmpty:
		err = syscall.ENOTEMPTY
	case contract.NoSpace:
		err = syscall.ENOSPC
	case contract.Broken:
		err = syscall.EIO
	default:
		return nil
	}
	return &os.PathError{Op: op, Path: name, Err: err}
}

func open(how uint32, name string) (vfs.File, error) {
	h := hostOpen(how, name)
	if err := failure(h, "open", name); err != nil {
		return nil, err
	}
	return &file{handle: h, name: name}, nil
}

func change(what uint32, op, name, other string) error {
	return failure(hostChange(what, name, other), op, name)
}

func (disk) Create(name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	return open(contract.OpenCreate, name)
}

func (disk) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := open(contract.OpenRead, name)
	if err == nil {
		for _, o := range opts {
			o.Apply(f)
		}
	}
	return f, err
}

func (disk) OpenReadWrite(name string, _ vfs.DiskWriteCategory, _ ...vfs.OpenOption) (vfs.File, error) {
	return open(contract.OpenWrite, name)
}

func (disk) OpenDir(name string) (vfs.File, error) { return open(contract.OpenDir, name) }

func (d disk) ReuseForWrite(from, to string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	if err := d.Rename(from, to); err != nil {
		return nil, err
	}
	return open(contract.OpenWrite, to)
}

func (disk) Link(from, to string) error   { return change(contract.Link, "link", from, to) }
func (disk) Rename(from, to string) error { return change(contract.Rename, "rename", from, to) }
func (disk) Remove(name string) error     { return change(contract.Remove, "remove", name, "") }
func (disk) RemoveAll(name string) error  { return change(contract.RemoveAll, "removeall", name, "") }

func (disk) MkdirAll(dir string, _ os.FileMode) error {
	return change(contract.MakeDirs, "mkdir", dir, "")
}

// Lock implements vfs.FS. A process has its disk to itself.
func (d disk) Lock(name string) (io.Closer, error) { return open(contract.OpenCreate, name) }

func (disk) List(dir string) ([]string, error) {
	buf := make([]byte, 4096)
	for {
		n := hostList(dir, unsafe.Pointer(unsafe.SliceData(buf)), uint32(len(buf)))
		switch {
		case n < 0:
			return nil, failure(n, "list", dir)
		case n == 0:
			return nil, nil
		case int(n) <= len(buf):
			return strings.Split(string(buf[:n]), "\n"), nil
		}
		buf = make([]byte, n)
	}
}

func (disk) Stat(name string) (vfs.FileInfo, error) {
	n := hostStat(name)
	if n < 0 {
		return nil, failure(n, "stat", name)
	}
	return info{name: path.Base(name), size: n >> 1, dir: n&1 == 1}, nil
}

func (disk) PathBase(p string) string       { return path.Base(p) }
func (disk) PathJoin(elem ...string) string { return path.Join(elem...) }
func (disk) PathDir(p string) string        { return path.Dir(p) }
func (disk) Unwrap() vfs.FS                 { return nil }

func (disk) GetDiskUsage(string) (vfs.DiskUsage, error) { return vfs.DiskUsage{}, vfs.ErrUnsupported }

type info struct {
	name string
	size int64
	dir  bool
}

func (i info) Name() string           { return i.name }
func (i info) Size() int64            { return i.size }
func (i info) IsDir() bool            { return i.dir }
func (i info) ModTime() time.Time     { return time.Time{} }
func (i info) Sys() any               { return nil }
func (i info) DeviceID() vfs.DeviceID { return vfs.DeviceID{} }
func (i info) Mode() os.FileMode {
	if i.dir {
		return os.ModeDir | 0o755
	}
	return 0o644
}

// file is an open file or directory.
type file struct {
	handle int64
	name   string
	at     int64 // of Read and Write
}

func (f *file) Close() error {
	hostClose(f.handle)
	return nil
}

func (f *file) Read(p []byte) (int, error) {
	n, err := f.ReadAt(p, f.at)
	f.at += int64(n)
	if n > 0 && err == io.EOF {
		err = nil
	}
	return n, err
}

func (f *file) ReadAt(p []byte, at int64) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	n := hostRead(f.handle, at, unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)))
	switch {
	case n < 0:
		return 0, failure(n, "read", f.name)
	case int(n) < len(p):
		return int(n), io.EOF
	}
	return int(n), nil
}

func (f *file) Write(p []byte) (int, error) {
	n, err := f.WriteAt(p, f.at)
	f.at += int64(n)
	return n, err
}

func (f *file) WriteAt(p []byte, at int64) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	n := hostWrite(f.handle, at, unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)))
	if n < 0 {
		return 0, failure(n, "write", f.name)
	}
	return int(n), nil
}

// Sync takes the time that the host says, in which the rest of the process goes
// on and may end.
func (f *file) Sync() error {
	if d := hostSyncing(f.handle); d > 0 {
		time.Sleep(time.Duration(d))
	}
	return failure(hostSync(f.handle), "sync", f.name)
}

func (f *file) SyncData() error              { return f.Sync() }
func (f *file) SyncTo(int64) (bool, error)   { return false, nil }
func (f *file) Prefetch(_, _ int64) error    { return nil }
func (f *file) Preallocate(_, _ int64) error { return nil }
func (f *file) Fd() uintptr                  { return vfs.InvalidFd }

func (f *file) Stat() (vfs.FileInfo, error) {
	size := hostSize(f.handle)
	return info{name: path.Base(f.name), size: size}, nil
}
