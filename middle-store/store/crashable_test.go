package store_test

import (
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// crashable is a disk that can be cloned while a store works on it. In Pebble 2.1 these methods of
// MemFS take its read lock twice, which deadlocks with a CrashClone in between.
type crashable struct {
	*vfs.MemFS
	cloning sync.Mutex
}

func (c *crashable) Link(from, to string) error {
	c.cloning.Lock()
	defer c.cloning.Unlock()
	return c.MemFS.Link(from, to)
}

func (c *crashable) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	c.cloning.Lock()
	defer c.cloning.Unlock()
	return c.MemFS.ReuseForWrite(from, to, category)
}

func (c *crashable) CrashClone(cfg vfs.CrashCloneCfg) *crashable {
	c.cloning.Lock()
	defer c.cloning.Unlock()
	return &crashable{MemFS: c.MemFS.CrashClone(cfg)}
}
