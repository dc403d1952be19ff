package footprint

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// GiveWay has a process that was just started go behind others by so many steps of niceness, each
// worth a fifth of its share, where processors are short. It goes as far as the kernel allows:
// negative steps need CAP_SYS_NICE or RLIMIT_NICE.
//
// A process with a session of its own is an autogroup of its own to most
// kernels, and within it niceness means nothing: there it is the group that has
// to be nice. A unit of systemd says Nice= or CPUWeight= instead.
func GiveWay(pid, steps int) {
	setThreads(pid, steps)
	setAutogroup(pid, steps)
}

// GiveWayForNow is GiveWay for a process that will get its place back. Only root may lower the
// niceness of a thread again, so for other users it changes the autogroup alone.
func GiveWayForNow(pid, steps int) {
	if os.Geteuid() == 0 {
		setThreads(pid, steps)
	}
	setAutogroup(pid, steps)
}

// setThreads puts a process so many steps behind this process.
func setThreads(pid, steps int) {
	counted, err := unix.Getpriority(unix.PRIO_PROCESS, os.Getpid())
	if err != nil {
		return
	}
	nice := 20 - counted + steps // the system call counts from 40 down to 1
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	for _, t := range threads {
		if id, err := strconv.Atoi(t.Name()); err == nil {
			_ = unix.Setpriority(unix.PRIO_PROCESS, id, nice)
		}
	}
}

func setAutogroup(pid, steps int) {
	for range 3 {
		f, err := os.OpenFile(fmt.Sprintf("/proc/%d/autogroup", pid), os.O_WRONLY, 0)
		if err != nil {
			return
		}
		_, err = fmt.Fprint(f, steps)
		_ = f.Close()
		if mayNotGoAhead := steps < 0 && errors.Is(err, unix.EPERM); mayNotGoAhead {
			steps = 0
			continue
		}
		if !errors.Is(err, unix.EAGAIN) {
			return
		}
		<-time.After(100 * time.Millisecond) // the kernel lets anybody but root do it ten times a second
	}
}
