package loadtest

import (
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// Goal: no thread of a generator that goes first waits for its turn, and none
// goes first afterwards.
func TestAllThreadsGoFirst(t *testing.T) {
	policies := func() (out []uintptr) {
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			t.Fatal(err)
		}
		for _, task := range threads {
			id, err := strconv.Atoi(task.Name())
			if err != nil {
				t.Fatal(err)
			}
			if policy, _, errno := syscall.Syscall(syscall.SYS_SCHED_GETSCHEDULER, uintptr(id), 0, 0); errno == 0 { // it may have ended
				out = append(out, policy&^resetOnFork)
			}
		}
		return out
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(runtime.NumCPU()))
	how, restore := raisePriority()
	first, procs := policies(), runtime.GOMAXPROCS(0)
	restore()
	if !strings.HasPrefix(how, "real-time") {
		t.Skipf("this process may not: it goes %s", how)
	}
	if procs > runtime.NumCPU() {
		t.Errorf("%d processors on %d CPUs: a real-time thread can spin while the thread that it waits for has no CPU", procs, runtime.NumCPU())
	}
	raised := 0
	for _, p := range first {
		if p == roundRobin {
			raised++
		}
	}
	if raised < min(2, len(first)) || len(first) < 2 {
		t.Errorf("of %d threads %d go first", len(first), raised)
	}
	for _, p := range policies() {
		if p == roundRobin {
			t.Error("a thread goes first for ever")
		}
	}
}
