package up

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// detach starts the supervisor in the background, and polls its control socket until the province is ready.
func (c *Command) detach(ctx context.Context, out *term.Output, data string) error {
	l := province.Layout(data)
	if err := os.MkdirAll(l.Logs(), 0o755); err != nil {
		return err
	}
	outputFile := l.SupervisorLog() + ".out"
	cmd, err := startInBackground(outputFile)
	if err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	if err := c.follow(ctx, out, data, cmd.Process.Pid, exited); err != nil {
		var early *earlyExitError
		if errors.As(err, &early) {
			raw, _ := os.ReadFile(outputFile)
			fmt.Fprint(out.Err, string(raw))
		}
		return err
	}
	return nil
}

// startInBackground runs the current command again in a new session, with its output in outputFile.
func startInBackground(outputFile string) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	f, err := os.Create(outputFile)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	// Do not pass on inherited descriptors, such as the caller's locks. Old kernels lack this call.
	_ = unix.CloseRange(3, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC)
	cmd := exec.Command(self, append(slices.Clone(os.Args[1:]), "--background")...)
	cmd.Args[0] = os.Args[0]
	cmd.Stdout, cmd.Stderr = f, f
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return cmd, cmd.Start()
}

// earlyExitError means that the supervisor exited before the province was ready. The reason is in its output file.
type earlyExitError struct{ code int }

func (e *earlyExitError) Error() string { return "the supervisor left before the province was ready" }

// ExitCode is the supervisor's own.
func (e *earlyExitError) ExitCode() int { return max(1, e.code) }

// follow shows the progress of the supervisor with that pid.
func (c *Command) follow(ctx context.Context, out *term.Output, data string, pid int, exited <-chan error) error {
	cl := control.NewClient(data)
	s := newConsole(out, nil, time.Now())
	timeout := time.After(c.Wait)
	for {
		r, err := cl.Processes(ctx, control.Selector{})
		if err == nil && r.PID == pid {
			s.progress(r)
			if allReady(r) {
				s.clear()
				s.printEndpoints(r, province.Layout(data))
				return nil
			}
		}
		select {
		case <-time.After(refreshInterval):
		case err := <-exited:
			s.clear()
			var exit *exec.ExitError
			if errors.As(err, &exit) {
				return &earlyExitError{exit.ExitCode()}
			}
			return &earlyExitError{}
		case <-timeout:
			s.clear()
			return notReady(r)
		case <-ctx.Done():
			s.clear()
			return problem.Wrap(ctx.Err(), problem.Unavailable, "stopped waiting; the province goes on starting", "qianma status looks at it, qianma down stops it")
		}
	}
}

// notReady returns an error that lists the unready processes and their reasons.
func notReady(r control.Report) error {
	var unready []string
	for _, p := range r.Processes {
		if p.State != control.Ready && p.State != control.Stopped {
			unready = append(unready, strings.TrimSuffix(fmt.Sprintf("%s is %s: %s", p.Name, p.State, p.Reason), ": "))
		}
	}
	if len(unready) == 0 {
		return problem.New(problem.Unavailable, "the supervisor does not answer", "look at logs/supervisor.log in the data directory")
	}
	return problem.New(problem.Unavailable, fmt.Sprintf("not ready in time: %s", strings.Join(unready, "; ")), "look at the logs of these processes, in logs/ of the data directory")
}
