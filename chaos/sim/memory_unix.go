//go:build unix

package main

import (
	"syscall"
	"time"

	"github.com/tetratelabs/wazero/experimental"
)

// reserved is a simulated process's memory. Its maximum size is mapped at once, and the kernel allocates pages when they
// are touched, so the memory grows without being copied.
type reserved struct{ all []byte }

func reserve(_, most uint64) experimental.LinearMemory {
	all, err := syscall.Mmap(-1, 0, int(most), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		panic(err)
	}
	return reserved{all}
}

func (r reserved) Reallocate(size uint64) []byte { return r.all[:size] }
func (r reserved) Free()                         { _ = syscall.Munmap(r.all) }

// processorTime returns the CPU time that this process has used.
func processorTime() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
