package main

import (
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	throttleTick = 4 * time.Millisecond
	// throttleMemory is for how long a process may save up its share, like the period of a cgroup's cpu.max.
	throttleMemory = 100 * time.Millisecond
)

// throttled runs f while each process is held to a share of a core. A process is stopped whenever it has
// used more CPU time than that, which needs no privileges.
func throttled(pids []int, share float64, f func() error) error {
	done := make(chan struct{})
	var throttles sync.WaitGroup
	defer throttles.Wait()
	defer close(done)
	for _, pid := range pids {
		throttles.Go(func() { throttle(pid, share, done) })
	}
	return f()
}

// throttle returns when done is closed or the process has ended.
func throttle(pid int, share float64, done <-chan struct{}) {
	ticker := time.NewTicker(throttleTick)
	defer ticker.Stop()
	used, err := cpuTime(pid)
	allowed, last := used, time.Now()
	for ; err == nil; used, err = cpuTime(pid) {
		now := time.Now()
		allowed = min(allowed+share*now.Sub(last).Seconds(), used+share*throttleMemory.Seconds())
		last = now
		signal := unix.SIGCONT
		if used > allowed {
			signal = unix.SIGSTOP
		}
		_ = unix.Kill(pid, signal) // cpuTime notices a process that has ended
		select {
		case <-ticker.C:
		case <-done:
			_ = unix.Kill(pid, unix.SIGCONT)
			return
		}
	}
}

// cpuTime returns the seconds of CPU that all threads of a process have used.
func cpuTime(pid int) (float64, error) {
	clock := int32(^pid<<3 | 2) // as clock_getcpuclockid(3) computes it
	var used unix.Timespec
	err := unix.ClockGettime(clock, &used)
	return time.Duration(used.Nano()).Seconds(), err
}
