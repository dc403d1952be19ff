package supervise

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"qianma/cluster/footprint"
)

// child is a running process that the supervisor has started or adopted.
type child struct {
	Identity
	started time.Time
	process *os.Process
	gone    chan struct{} // closed when it has ended
	exit    string        // describes how it ended; valid once gone is closed
	left    bool          // it exited without being killed by a signal; valid once gone is closed

	// The keeper's lock protects these.
	memoryLimit int64  // bytes; 0: none
	yields      bool   // it started with a raised niceness; see rejoin.go
	killedFor   string // why the supervisor killed it
}

// timerSlack is how late a process's timers may fire. Nothing in a province needs millisecond precision, and exact
// timers cost a quarter of the CPU time, because each wakes a CPU separately.
const timerSlack = time.Millisecond

// spawn starts a process that can outlive the supervisor: it gets its own session, and writes directly to its log
// file.
func spawn(spec *Spec) (*child, error) {
	log, err := os.OpenFile(spec.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	argv := slices.Concat(spec.Wrap, []string{spec.Path}, spec.Args, []string{"--config", spec.ConfigFile})
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.Dir = filepath.Dir(spec.Log)
	cmd.Env = append(os.Environ(), spec.Env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := footprint.Unhurried(timerSlack, cmd.Start); err != nil {
		return nil, err
	}
	c := &child{process: cmd.Process, started: time.Now(), gone: make(chan struct{})}
	c.PID = cmd.Process.Pid
	if spec.Nice != 0 {
		setPriority(c.PID, spec.Nice)
	}
	if u, err := inspect(c.PID); err == nil {
		c.Ticks = u.Ticks
	}
	go func() {
		defer close(c.gone)
		c.exit, c.left = describeExit(cmd.Wait(), cmd.ProcessState)
	}()
	return c, nil
}

// describeExit describes how a child ended, and reports whether it exited without being killed by a signal.
func describeExit(err error, s *os.ProcessState) (reason string, exited bool) {
	if s == nil {
		return fmt.Sprintf("could not be waited for: %v", err), false
	}
	if ws, ok := s.Sys().(syscall.WaitStatus); ok && ws.Signaled() {
		return "killed by " + unix.SignalName(ws.Signal()), false
	}
	return fmt.Sprintf("left with exit code %d", s.ExitCode()), true
}

// adopt takes over a process that an earlier supervisor started. We are not its parent, so we cannot learn its exit
// code.
func adopt(ctx context.Context, id Identity) (*child, error) {
	p, err := id.open()
	if err != nil {
		return nil, err
	}
	c := &child{Identity: id, started: id.Started(), process: p, gone: make(chan struct{}), exit: "ended"}
	go func() {
		defer close(c.gone)
		id.await(ctx, watch)
	}()
	return c, nil
}

// pollEvery is the interval for checking that a process is alive when pidfd is unavailable.
const pollEvery = 100 * time.Millisecond

// await blocks until the process exits or ctx ends. It polls /proc on Linux before 5.10, which has no non-blocking
// pidfd.
func (id Identity) await(ctx context.Context, watch func(pid int) (pidfd, error)) {
	if fd, err := watch(id.PID); err == nil {
		defer fd.Close()
		defer context.AfterFunc(ctx, func() { fd.Close() })()
		if id.Alive() { // the PID may have been reused before the pidfd was opened
			fd.waitReadable()
		}
	}
	for tick := time.Tick(pollEvery); id.Alive(); {
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

// pidfd is a file that becomes readable when its process ends.
type pidfd struct{ *os.File }

func watch(pid int) (pidfd, error) {
	fd, err := unix.PidfdOpen(pid, unix.PIDFD_NONBLOCK)
	if err != nil {
		return pidfd{}, os.NewSyscallError("pidfd_open", err)
	}
	return pidfd{os.NewFile(uintptr(fd), "pidfd")}, nil
}

// waitReadable blocks until the process has ended or the file is closed.
func (f pidfd) waitReadable() {
	raw, err := f.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Read(func(fd uintptr) bool {
		p := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
		n, _ := unix.Poll(p, 0)
		return n > 0
	})
}

// signal sends sig. It returns nil if the process has already ended.
func (c *child) signal(sig syscall.Signal) error {
	err := c.process.Signal(sig)
	select {
	case <-c.gone: // the handle may have been released, so err is meaningless
		return nil
	default:
	}
	if errors.Is(err, os.ErrProcessDone) {
		return nil
	}
	return err
}
