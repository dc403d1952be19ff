package loadtest

import (
	"os"
	"strconv"
	"syscall"
	"time"
	"unsafe"

	"qianma/loadtest/internal/crash"
)

const (
	roundRobin  = 2          // SCHED_RR
	resetOnFork = 0x40000000 // SCHED_RESET_ON_FORK
	nicer       = -10
	rescanEvery = time.Second // a new thread has normal priority until the next scan
)

// raisePriority gives the generator priority over the servers that share its CPUs, if it is permitted to. It returns the
// priority's name, and a function that undoes the change.
//
// The priority imitates a separate machine for the generator. Without it, a busy machine delays arrivals, which makes the run
// invalid. With it, response times come close to those of separate machines. The servers get only the remaining CPU time, so their
// capacity is not overstated. Real-time priority goes to every thread, because the driver waits for the garbage collector's threads.
//
// Go's runtime sometimes spins while it waits for another thread. A spinning real-time thread keeps its CPU for
// 100 ms, or for nearly a second if the awaited thread is new. So only raisePriorityFairly calls addSpareProcs: under
// real-time scheduling, GOMAXPROCS stays at the number of CPUs.
func raisePriority() (how string, restore func()) {
	if !setScheduler(roundRobin|resetOnFork, 1) {
		return raisePriorityFairly()
	}
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer crash.Guard()
		defer close(stopped)
		tick := time.NewTicker(rescanEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				setScheduler(roundRobin|resetOnFork, 1)
			case <-stop:
				return
			}
		}
	}()
	return "real-time, round robin", func() {
		close(stop)
		<-stopped
		setScheduler(0, 0)
	}
}

// raisePriorityFairly is the fallback without real-time scheduling. On Linux, Setpriority changes only the calling thread,
// despite the name PRIO_PROCESS. The caller must stay locked to that thread until it has called restore. Threads that it
// started would inherit the priority, but Go starts none from a locked thread.
func raisePriorityFairly() (how string, restore func()) {
	restoreProcs := addSpareProcs()
	if syscall.Setpriority(syscall.PRIO_PROCESS, 0, nicer) != nil {
		return "as everybody", restoreProcs
	}
	return "nice -10", func() {
		_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, 0)
		restoreProcs()
	}
}

// setScheduler sets the scheduling policy of every thread of this process.
// It returns false if that fails for the first thread.
func setScheduler(policy, priority int32) bool {
	threads, err := os.ReadDir("/proc/self/task")
	if err != nil {
		return false
	}
	for i, t := range threads {
		id, _ := strconv.Atoi(t.Name())
		_, _, errno := syscall.Syscall(syscall.SYS_SCHED_SETSCHEDULER, uintptr(id), uintptr(policy), uintptr(unsafe.Pointer(&priority)))
		if errno != 0 && i == 0 {
			return false
		}
	}
	return true
}
