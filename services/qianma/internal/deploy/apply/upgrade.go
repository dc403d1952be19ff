package apply

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/equal"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Upgrade restarts the processes with a package's programs, one at a time. It rolls back if a process does not come
// up, or if the replicas differ at the end. An interrupted upgrade can be repeated.
func Upgrade(ctx context.Context, out *term.Output, data string, files []string, ssh string, wait time.Duration) error {
	build, err := commonBuild(files)
	if err != nil {
		return err
	}
	f, err := fleet.Open(province.Layout(data))
	if err != nil {
		return err
	}
	if f == nil {
		return problem.New(problem.Unsupported, "the province in "+data+" runs the programs that lie beside qianma itself", "install the new ones, then qianma restart one process after another")
	}
	if err := checkPackages(f.Hosts, files); err != nil {
		return err
	}
	j := &job{Command: &Command{Source: Source{Data: data}, SSH: ssh, Wait: wait}, draft: &draft{}, out: out, fleet: f}
	previous, err := j.currentBuilds(ctx)
	if err != nil {
		return err
	}
	r, err := j.gatherStatus(ctx, status.Gather)
	if err != nil {
		return err
	}
	if err := refuseTooOld(r); err != nil {
		return err
	}
	packed, err := province.SubsystemsIn(files[0])
	if err != nil {
		return err
	}
	maintenance := alerts.Maintenance{Data: data}
	warnOfSilence(out, maintenance.Begin())
	defer func() { warnOfSilence(out, maintenance.End()) }()
	who := "all processes"
	for _, name := range slices.Sorted(maps.Keys(previous)) {
		if s := catalog.Of(province.SubsystemOf(name)); s.Added() && !slices.Contains(packed, s.Name) {
			out.Printf("%s goes on with %s: %s has no %s\n", name, previous[name], build, s.Program())
			delete(previous, name)
			who = "all other processes"
		}
	}
	for _, h := range f.Hosts {
		if err := j.send(ctx, h, build, packageFor(h, files)); err != nil {
			return err
		}
	}
	changed, err := j.rollOut(ctx, previous, build)
	if err == nil {
		err = (&equal.Command{Flags: province.Flags{Data: data}, Output: "text", Wait: wait}).Run(ctx, out)
		if errors.Is(err, equal.ErrNotEqual) {
			err = problem.Wrap(err, problem.Conflict, "the replicas differ with it", "")
		}
	}
	if err != nil {
		return j.rollBack(ctx, previous, changed, err)
	}
	if err := setPackages(province.Layout(data).Package(), files...); err != nil { // for hosts that are added later
		return err
	}
	out.Printf("%s run %s; they can go back to the older build until: qianma upgrade --finish\n", who, build)
	return j.updateProxies(ctx)
}

// oldestPeer is the oldest release whose processes can run beside those of this build.
var oldestPeer = []int{0, 6}

// refuseTooOld fails if a process runs a release before oldestPeer.
func refuseTooOld(r status.Report) error {
	for _, p := range r.Processes {
		if p.Version != "" && slices.Compare(p.Release(), oldestPeer) < 0 {
			return problem.New(problem.Conflict, p.Name+" runs "+p.Version+", and a rolling upgrade starts from release 0.6; nothing was changed",
				"upgrade to 0.6 first, with the qianma of 0.6")
		}
	}
	return nil
}

// commonBuild returns the build of packages that differ only in their processors.
func commonBuild(files []string) (build string, err error) {
	for _, file := range files {
		name, err := province.BuildOf(file)
		if err != nil {
			return "", err
		}
		if build != "" && name != build {
			return "", problem.New(problem.Invalid, "the packages are of two builds, "+build+" and "+name, "make them from the same commit")
		}
		build = name
	}
	return build, nil
}

// useInstalled moves the processes that an earlier upgrade left on another build to the package that
// apply has just installed.
func (j *job) useInstalled(ctx context.Context) error {
	if len(j.Package) == 0 {
		return nil
	}
	states, _ := j.fleet.Look(ctx) // restartStale reports silent hosts
	builds := map[string]string{}
	for _, h := range j.site.Hosts {
		for process, build := range states[h.Name].Builds {
			if h.SSH != "" && build != "qianma-"+states[h.Name].Version {
				builds[process] = build
			}
		}
	}
	_, err := j.rollOut(ctx, builds, province.Installed)
	return err
}

// currentBuilds returns each process's build. It fails if a host is unreachable, because that host could not be
// rolled back.
func (j *job) currentBuilds(ctx context.Context) (map[string]string, error) {
	hosts, unreachable := j.fleet.Look(ctx)
	for _, err := range unreachable {
		return nil, err
	}
	all := map[string]string{}
	for _, h := range hosts {
		for process, build := range h.Builds {
			all[process] = build
		}
	}
	return all, nil
}

func (j *job) send(ctx context.Context, h province.Host, build, file string) error {
	r, err := os.Open(file)
	if err != nil {
		return err
	}
	defer r.Close()
	j.out.Println(h.Name + ": sending " + build)
	if err := j.fleet.Host(h.Name).Send(ctx, build, r); err != nil {
		return fmt.Errorf("host %s: %w", h.Name, err)
	}
	return nil
}

// rollOut restarts the processes with the build, one at a time. It returns the processes that it has changed, even
// on failure.
func (j *job) rollOut(ctx context.Context, previous map[string]string, build string) (changed []string, err error) {
	r, err := j.gatherStatus(ctx, status.Gather)
	if err != nil {
		return nil, err
	}
	var names []string
	for name, runs := range previous {
		if runs != build {
			names = append(names, name)
		}
	}
	for _, name := range restartOrder(r, names) {
		if err := j.waitFor(ctx, j.Wait, func(r status.Report) error { return checkQuorum(r, name) }); err != nil {
			return changed, err
		}
		j.out.Println(name + ": starting it with " + build)
		changed = append(changed, name)
		if err := j.switchBuild(ctx, name, build); err != nil {
			return changed, err
		}
	}
	return changed, nil
}

// switchBuild starts a process with a build and waits until it serves.
func (j *job) switchBuild(ctx context.Context, name, build string) error {
	if err := j.hostOf(name).Use(ctx, name, build); err != nil {
		return err
	}
	return j.waitFor(ctx, j.Wait, readyAndCaughtUp(name))
}

// rollbackWaitMin is the shortest wait for a process during a rollback. A short --wait applies only to the new
// build.
const rollbackWaitMin = 5 * time.Minute

// rollBack restores the previous builds in reverse order. It continues even if ctx is cancelled.
func (j *job) rollBack(ctx context.Context, previous map[string]string, changed []string, cause error) error {
	ctx, j.Wait = context.WithoutCancel(ctx), max(j.Wait, rollbackWaitMin)
	var errs []error
	for _, name := range slices.Backward(changed) {
		j.out.Println(name + ": going back to " + previous[name])
		if err := j.switchBuild(ctx, name, previous[name]); err != nil {
			errs = append(errs, fmt.Errorf("%s did not come back: %w", name, err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return errors.Join(cause, err)
	}
	p := problem.From(cause)
	message := p.Message
	if p.Code == problem.Internal {
		message = cause.Error()
	}
	return problem.Wrap(cause, problem.Conflict, "the upgrade was undone: "+message, "qianma debug gathers what is needed to find out why; every process runs what it ran before")
}
