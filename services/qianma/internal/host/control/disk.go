package control

import "golang.org/x/sys/unix"

// Disk is the space of a file system, in bytes. The zero value means unknown.
type Disk struct {
	Free uint64 `json:"free"`
	Size uint64 `json:"size"`
}

// DiskOf measures the file system that holds a directory.
func DiskOf(dir string) Disk {
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil {
		return Disk{}
	}
	reserved := fs.Bfree - fs.Bavail // df and doctor leave these blocks out too
	return Disk{Free: fs.Bavail * uint64(fs.Bsize), Size: (fs.Blocks - reserved) * uint64(fs.Bsize)}
}

// IsFull reports whether less than 1% is free.
func (d Disk) IsFull() bool { return d.Free < d.Size/100 }
