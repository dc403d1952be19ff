package apply

import (
	"context"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Restart is `qianma restart`. On a deployed province it is a rolling restart.
type Restart struct {
	ops.Pick
	AllAtOnce bool          `help:"Restart them together and do not wait, as on a province of one machine. This can interrupt service."`
	Wait      time.Duration `help:"Longest wait for one process to be ready again." default:"15m"`
}

func (c *Restart) Run(ctx context.Context, out *term.Output) error {
	data, err := ops.DataOf(c.Flags)
	if err != nil {
		return err
	}
	hosts, err := fleet.Open(province.Layout(data))
	if err != nil {
		return err
	}
	if hosts == nil || c.AllAtOnce {
		return (&ops.Restart{Pick: c.Pick}).Run(ctx, out)
	}
	j := &job{Command: &Command{Source: Source{Data: data}, Wait: c.Wait}, out: out, fleet: hosts}
	names, err := c.Resolve(data)
	if err == nil {
		err = j.rollingRestart(ctx, names)
	}
	if p, ok := problem.Find(err); ok && p.Code == Risk {
		return problem.New(Risk, p.Message, p.Fix+"; --all-at-once restarts regardless")
	}
	return err
}

func (j *job) rollingRestart(ctx context.Context, names []string) error {
	r, err := j.gatherStatus(ctx, status.Insist)
	if err != nil {
		return err
	}
	var unreachable, broken, serving []string
	for _, name := range restartOrder(r, names) {
		inQuorum := slices.ContainsFunc(r.Groups, func(g status.Group) bool { return slices.Contains(g.Serving, name) })
		switch p := r.Find(name); {
		case p.State == string(control.Unreached):
			unreachable = append(unreachable, name)
		case p.Ready || inQuorum:
			serving = append(serving, name)
		default:
			broken = append(broken, name)
		}
	}
	// Restart the processes that are not serving first, and together, because each may need the others for a quorum.
	for _, name := range broken {
		if err := j.restart(ctx, name); err != nil {
			return err
		}
	}
	for _, name := range broken {
		if err := j.awaitReady(ctx, name); err != nil {
			return err
		}
	}
	for _, name := range serving {
		if err := j.restartSafely(ctx, name, min(j.Wait, electionWait)); err != nil {
			return err
		}
	}
	if len(unreachable) > 0 {
		return problem.New(Pending, "not restarted, because their hosts are unreachable: "+list(unreachable), "restart them when the hosts are back")
	}
	return nil
}

// restartSafely waits until a process is dispensable, restarts it, and waits until it serves again.
func (j *job) restartSafely(ctx context.Context, name string, patience time.Duration) error {
	if err := j.waitFor(ctx, patience, func(r status.Report) error { return checkDispensable(r, name) }); err != nil {
		return err
	}
	if err := j.restart(ctx, name); err != nil {
		return err
	}
	return j.awaitReady(ctx, name)
}

// checkDispensable returns an error if a quorum, or a whole subsystem, depends on a process.
func checkDispensable(r status.Report, name string) error {
	p := r.Find(name)
	canReplace := func(other status.Process) bool {
		return other.Ready && other.Subsystem == p.Subsystem && other.Name != name
	}
	if p.Ready && !slices.ContainsFunc(r.Processes, canReplace) {
		return problem.New(Risk, name+" is the only "+p.Subsystem+" process that serves", "bring another one back first")
	}
	return checkQuorum(r, name)
}

// awaitReady waits until a process has caught up with its own carrier. In a partition it cannot get further.
func (j *job) awaitReady(ctx context.Context, name string) error {
	caughtUp := readyAndCaughtUp(name)
	err := j.waitFor(ctx, j.Wait, func(r status.Report) error {
		r.Origins = slices.DeleteFunc(r.Origins, func(o status.Origin) bool { return !strings.HasPrefix(o.Origin, r.Find(name).Carrier+"/") })
		return caughtUp(r)
	})
	if err == nil {
		j.out.Println(name + ": ready")
	}
	return err
}
