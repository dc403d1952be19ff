package fault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"qianma/internal/admin"
)

func init() {
	register(Fault{Name: "cpu-starvation", Says: "processes get only a share of one CPU (a cgroup's quota)", plan: squeezing("cpu")})
	register(Fault{Name: "memory-pressure", Says: "processes may take only so many more bytes of memory, cached files among them (a cgroup's limit); the kernel may end them", plan: squeezing("memory")})
}

// Squeeze is a dedicated cgroup that limits one process.
type Squeeze struct {
	Controller string `json:"controller"` // cpu, memory
	Group      string `json:"group"`      // name of the cgroup
	Limit      int64  `json:"limit"`      // microseconds of CPU per 100 ms, or bytes of memory
}

// period is the period of the CPU quota, in microseconds.
const period = 100_000

func squeezing(controller string) func(*Plan, Spec, Targets) error {
	return func(p *Plan, s Spec, t Targets) error {
		limit := int64(s.Bytes)
		if controller == "cpu" {
			limit = int64(s.Share * period)
		}
		if limit <= 0 || s.For == 0 {
			return fmt.Errorf("%s needs for, and how much is left: share (of one CPU) or bytes (of memory)", s.Fault)
		}
		for _, name := range t.Names() {
			q := &Squeeze{controller, p.ID + "-" + name, limit}
			p.inject(Action{Do: "squeeze", On: name, Squeeze: q}, Action{Do: "squeezed", On: name, Squeeze: q})
			p.undo(Action{Do: "unsqueeze", On: name, Squeeze: q}, Action{Do: "start", On: name})
			p.verify(Action{Do: "unsqueezed", On: name, Squeeze: q}, Action{Do: "ready", On: name, For: restartMax})
		}
		p.Down = t.Names() // a starved process may be unable to serve
		return t.needProcesses()
	}
}

// hierarchies is the mount point of cgroups: one hierarchy for each controller (v1), or a unified hierarchy (v2).
const hierarchies = "/sys/fs/cgroup"

// cgroup holds the directory of a squeeze (dir) and of the cgroup that its process came from (home). home is the
// supervisor's cgroup, which every child of the supervisor inherits.
type cgroup struct {
	dir, home string
	unified   bool
}

func (q *Squeeze) find(ctx context.Context, w *admin.World) (cgroup, error) {
	r, err := w.Report(ctx)
	if err != nil {
		return cgroup{}, err
	}
	pid := "self"
	if r.PID > 0 {
		pid = strconv.Itoa(r.PID)
	}
	raw, err := os.ReadFile(filepath.Join("/proc", pid, "cgroup"))
	if err != nil {
		return cgroup{}, err
	}
	unified := ""
	for line := range strings.Lines(string(raw)) {
		part := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(part) < 3 {
			continue
		}
		if part[1] == q.Controller {
			home := filepath.Join(hierarchies, q.Controller, part[2])
			return cgroup{dir: filepath.Join(home, q.Group), home: home}, nil
		}
		if part[0] == "0" {
			unified = part[2]
		}
	}
	can, err := os.ReadFile(filepath.Join(hierarchies, "cgroup.subtree_control"))
	if err != nil || !strings.Contains(" "+strings.TrimSpace(string(can))+" ", " "+q.Controller+" ") {
		return cgroup{}, fmt.Errorf("no cgroup controls %s here: it needs root and a kernel with that controller", q.Controller)
	}
	// In cgroup v2, a group that contains processes cannot delegate controllers, so the new group goes under the root.
	return cgroup{dir: filepath.Join(hierarchies, q.Group), home: filepath.Join(hierarchies, unified), unified: true}, nil
}

// limits returns the cgroup files to write, in order, each with its content.
func (q *Squeeze) limits(unified bool) [][2]string {
	n := strconv.FormatInt(q.Limit, 10)
	switch {
	case q.Controller == "cpu" && unified:
		return [][2]string{{"cpu.max", n + " " + strconv.Itoa(period)}}
	case q.Controller == "cpu":
		return [][2]string{{"cpu.cfs_period_us", strconv.Itoa(period)}, {"cpu.cfs_quota_us", n}}
	case unified:
		return [][2]string{{"memory.max", n}}
	}
	return [][2]string{{"memory.limit_in_bytes", n}}
}

func squeeze(ctx context.Context, w *admin.World, a Action) error {
	g, err := a.Squeeze.find(ctx, w)
	if err != nil {
		return err
	}
	p, err := w.Process(ctx, a.On)
	if err != nil || p.PID == 0 {
		return errors.Join(err, fmt.Errorf("%s does not run", a.On))
	}
	if err := os.Mkdir(g.dir, 0o755); err != nil && !errors.Is(err, os.ErrExist) {
		return fmt.Errorf("no cgroup can be made here: %w", err)
	}
	for _, x := range a.Squeeze.limits(g.unified) {
		if err := os.WriteFile(filepath.Join(g.dir, x[0]), []byte(x[1]), 0o644); err != nil {
			return err
		}
	}
	return enterGroup(g.dir, p.PID)
}

// enterGroup puts a process with all its threads into a cgroup.
func enterGroup(dir string, pid int) error {
	return os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0o644)
}

// checkSqueezed checks with the kernel that the process is in the cgroup and that the limit is set.
func checkSqueezed(ctx context.Context, w *admin.World, a Action) error {
	g, err := a.Squeeze.find(ctx, w)
	if err != nil {
		return err
	}
	for _, x := range a.Squeeze.limits(g.unified) {
		raw, err := os.ReadFile(filepath.Join(g.dir, x[0]))
		if err != nil {
			return err
		}
		got := strings.TrimSpace(string(raw))
		if n, err := strconv.ParseInt(got, 10, 64); got != x[1] && (err != nil || n > a.Squeeze.Limit) { // memory is rounded down to pages
			return fmt.Errorf("%s of %s is %s", x[0], a.Squeeze.Group, got)
		}
	}
	p, err := w.Process(ctx, a.On)
	if err != nil {
		return err
	}
	if in, err := groupHas(p.PID, a.Squeeze.Group); err != nil || !in {
		return errors.Join(err, fmt.Errorf("%s is not in the cgroup %s", a.On, a.Squeeze.Group))
	}
	return nil
}

func groupHas(pid int, group string) (bool, error) {
	raw, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "cgroup"))
	return strings.Contains(string(raw), "/"+group+"\n"), err
}

// leaveMax bounds the wait for a group to be empty.
const leaveMax = 5 * time.Second

// unsqueeze moves the cgroup's processes back to their original cgroup, and deletes the cgroup.
func unsqueeze(ctx context.Context, w *admin.World, a Action) error {
	g, err := a.Squeeze.find(ctx, w)
	if err != nil {
		return err
	}
	return retryUntil(ctx, Duration(leaveMax), func(context.Context) error {
		raw, err := os.ReadFile(filepath.Join(g.dir, "cgroup.procs"))
		if errors.Is(err, os.ErrNotExist) {
			return nil
		}
		var errs []error
		for _, text := range strings.Fields(string(raw)) {
			pid, err := strconv.Atoi(text)
			if err == nil {
				err = enterGroup(g.home, pid)
			}
			errs = append(errs, err)
		}
		return errors.Join(append(errs, err, os.Remove(g.dir))...)
	})
}

// checkUnsqueezed asks the kernel whether the group is gone.
func checkUnsqueezed(ctx context.Context, w *admin.World, a Action) error {
	g, err := a.Squeeze.find(ctx, w)
	if err != nil {
		return err
	}
	if _, err := os.Stat(g.dir); !errors.Is(err, os.ErrNotExist) {
		return errors.Join(err, fmt.Errorf("the cgroup %s is still there", a.Squeeze.Group))
	}
	return nil
}
