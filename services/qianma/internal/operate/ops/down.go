package ops

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/host/supervise"
	"qianma/services/qianma/internal/province"
)

// Down is `qianma down`. It stops a province through its supervisor or, without a supervisor, by signalling the
// processes.
type Down struct {
	province.Flags
	Wait time.Duration `help:"How long to wait for all processes to end." default:"90s"`
}

func (c *Down) Run(ctx context.Context, out *term.Output) error {
	cl, err := client(c.Flags)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	if hosts, ok := cl.(*fleet.Fleet); ok {
		out.Printf("stopping every process on %d hosts; their supervisors stay: qianma start --all\n", len(hosts.Hosts))
		return hosts.Shutdown(ctx)
	}
	if err := stopSupervisor(ctx, out, cl); err != nil {
		return err
	}
	l, err := province.At(c.Data)
	if err != nil {
		return err
	}
	left, err := stopOrphans(ctx, out, l)
	if err != nil {
		return err
	}
	if err := province.Dismantle(l); err != nil {
		return err
	}
	if left == 0 {
		out.Println("nothing of this province runs any more")
	}
	return nil
}

// stopSupervisor asks the local supervisor, if there is one, to stop all processes, and waits until it has exited.
func stopSupervisor(ctx context.Context, out *term.Output, cl fleet.Supervisor) error {
	err := cl.Shutdown(ctx)
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF) {
		err = cl.Shutdown(ctx) // the supervisor ended during the call; a second call reports NotRunning
	}
	switch {
	case problem.Is(err, control.NotRunning):
	case err != nil:
		return err
	default:
		out.Println("asked the supervisor to stop everything")
		if err := awaitShutdown(ctx, out, cl); err != nil {
			return err
		}
	}
	return nil
}

// awaitShutdown waits for the supervisor to exit, and prints how many processes are still running.
func awaitShutdown(ctx context.Context, out *term.Output, cl fleet.Supervisor) error {
	last := -1
	for {
		r, err := cl.Processes(ctx, control.Selector{})
		if problem.Is(err, control.NotRunning) {
			return nil
		}
		if err == nil {
			if n := countRunning(r.Processes); n != last {
				last = n
				out.Printf("%d still run\n", n)
			}
		}
		if !clock.Wait(ctx, clock.Real, 100*time.Millisecond) {
			return problem.Wrap(ctx.Err(), problem.Unavailable, "the province has not stopped in time", "look with: qianma processes")
		}
	}
}

func countRunning(ps []control.Process) int {
	n := 0
	for _, p := range ps {
		if p.PID != 0 {
			n++
		}
	}
	return n
}

// stopOrphans stops the unsupervised processes, front ends before stores, and returns how many remain.
func stopOrphans(ctx context.Context, out *term.Output, l province.Layout) (int, error) {
	t, err := topology.Load(l.Topology())
	if err != nil {
		return 0, err
	}
	running, err := supervise.Find(province.Configs(l, t))
	if err != nil || len(running) == 0 {
		return 0, err
	}
	out.Printf("no supervisor keeps %s: stopping them\n", strings.Join(slices.Sorted(maps.Keys(running)), ", "))
	for stage := province.StageLast; stage >= 0; stage-- {
		ids := map[string]supervise.Identity{}
		for name, id := range running {
			subsystem := name // the proxy for links is not in the topology
			if p, ok := t.Find(name); ok {
				subsystem = p.Subsystem
			}
			if province.Stage(subsystem) == stage {
				ids[name] = id
			}
		}
		if err := terminate(ctx, ids); err != nil {
			return 0, err
		}
	}
	running, err = supervise.Find(province.Configs(l, t))
	return len(running), err
}

// stopGrace is the time between SIGTERM and SIGKILL.
const stopGrace = 15 * time.Second

// terminate sends SIGTERM to the processes, and kills those that are alive after stopGrace.
func terminate(ctx context.Context, ids map[string]supervise.Identity) error {
	for _, id := range ids {
		_ = id.Signal(syscall.SIGTERM)
		_ = id.Signal(syscall.SIGCONT)
	}
	deadline := time.Now().Add(stopGrace)
	for name, id := range ids {
		for id.Alive() {
			if time.Now().After(deadline) {
				_ = id.Signal(os.Kill)
			}
			if !clock.Wait(ctx, clock.Real, 20*time.Millisecond) {
				return fmt.Errorf("%s has not left: %w", name, ctx.Err())
			}
		}
	}
	return nil
}
