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
	roundRobin  = 2
	resetOnFork = 0x40000000
	nicer       = -10
	again       = time.Second // new threads are as everybody until they are found
)

// prefer gives this process priority over the servers that share its CPUs, as far as it may. It returns the
// priority's name, and a function that undoes the change.
//
// The priority stands in for a machine of the generator's own. Without it, a busy machine makes arrivals late, and the run
// invalid. Response times come close to those of separate machines. The servers get the CPU time that is left, so their
// capacity is not flattered. Every thread gets the priority, because the driver waits for the collector's threads.
//
// Go's runtime spins while it waits for the thread of another processor. A real-time thread that spins keeps its CPU
// for 100 ms, or for nearly a second if the other thread is new. So under real-time scheduling, GOMAXPROCS stays at the
// number of CPUs.
func prefer() (how string, restore func()) {
	if !setScheduler(roundRobin|resetOnFork, 1) {
		return preferFairly()
	}
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer crash.Guard()
		defer close(stopped)
		tick := time.NewTicker(again)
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

// preferFairly is prefer without real-time scheduling.
func preferFairly() (how string, restore func()) {
	restoreProcs := addSpareProcs()
	if syscall.Setpriority(syscall.PRIO_PROCESS, 0, nicer) != nil {
		return "as everybody", restoreProcs
	}
	return "nice -10", func() {
		_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, 0)
		restoreProcs()
	}
}

// setScheduler gives every thread of this process a policy; false when the first
// one could not be given it.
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
