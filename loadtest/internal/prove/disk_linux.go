package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/procfs/blockdevice"
	"golang.org/x/sys/unix"

	"qianma/cluster/clock"
)

// countDiskOps returns the operations that the disk below dir has completed since the machine started.
func countDiskOps(dir string) (diskOps, error) {
	var file unix.Stat_t
	if err := unix.Stat(dir, &file); err != nil {
		return diskOps{}, err
	}
	kernel, err := blockdevice.NewDefaultFS()
	if err != nil {
		return diskOps{}, err
	}
	disks, err := kernel.ProcDiskstats()
	if err != nil {
		return diskOps{}, err
	}
	for _, disk := range disks {
		if disk.MajorNumber == unix.Major(file.Dev) && disk.MinorNumber == unix.Minor(file.Dev) {
			return diskOps{reads: float64(disk.ReadIOs), writes: float64(disk.WriteIOs)}, nil
		}
	}
	return diskOps{}, fmt.Errorf("%s is on no block device: name a directory on a disk with OUT", dir)
}

// withoutPageCache runs f while the stores' tables below dir are evicted from the page cache every second.
func withoutPageCache(ctx context.Context, dir string, f func()) {
	ctx, stop := context.WithCancel(ctx)
	var evictor sync.WaitGroup
	evictTables(dir)
	evictor.Go(func() {
		for clock.Wait(ctx, clock.Real, time.Second) {
			evictTables(dir)
		}
	})
	f()
	stop()
	evictor.Wait()
}

// evictTables ignores errors, because compactions delete tables meanwhile.
func evictTables(dir string) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if filepath.Ext(path) != ".sst" {
			return nil
		}
		if table, err := os.Open(path); err == nil {
			_ = unix.Fadvise(int(table.Fd()), 0, 0, unix.FADV_DONTNEED)
			table.Close()
		}
		return nil
	})
}
