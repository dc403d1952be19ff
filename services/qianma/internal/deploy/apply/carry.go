package apply

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"qianma/chaos/world"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/equal"
	"qianma/services/qianma/internal/operate/recovery"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// job carries a draft out.
type job struct {
	*Command
	*draft
	out   *term.Output
	fleet *fleet.Fleet

	unreachable []unreachableHost // skipped by this run
}

// pace is between two looks at what is waited for.
const pace = 200 * time.Millisecond

// look is the province as its processes show it now, by status.Gather or status.Insist.
func (j *job) look(ctx context.Context, how func(context.Context, *province.Province) status.Report) (status.Report, error) {
	p, err := province.Find(j.Data)
	if err != nil {
		return status.Report{}, err
	}
	return how(ctx, p), nil
}

// until looks at the province until done says so. The error is why it does not. The end of
// the wait cuts no look short, and the last look insists: a process that has not been heard
// yet is not down.
func (j *job) until(ctx context.Context, wait time.Duration, done func(status.Report) error) error {
	for end := time.Now().Add(wait); ; {
		how, last := status.Gather, time.Now().After(end)
		if last {
			how = status.Insist
		}
		r, err := j.look(ctx, how)
		if err != nil {
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err = done(r); err == nil || last {
			return err
		}
		select {
		case <-time.After(pace):
		case <-ctx.Done():
			return err
		}
	}
}

// carryOut brings every host to its folder's contents, and every process to what it is
// told there.
func (j *job) carryOut(ctx context.Context) (err error) {
	if j.fleet, err = fleet.Open(province.Layout(j.Data)); err != nil {
		return err
	}
	if err := j.deliver(ctx); err != nil {
		return err
	}
	if len(j.unreachable) > 0 {
		return j.applyToReachable(ctx)
	}
	if !j.Unattended {
		for _, step := range []func(context.Context) error{j.start, j.revive, j.gather, j.takeAwayRest, mover{j}.revote, mover{j}.run, j.roll} {
			if err := step(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// outcome claims no more than was done.
func (j *job) outcome() string {
	if j.Unattended {
		return "all hosts have their keys and certificates, and --unattended does nothing else"
	}
	if j.Package != "" && slices.ContainsFunc(j.site.Hosts, func(h province.Host) bool { return h.SSH == "" }) {
		return "all hosts are as in the file, but those without ssh get the package only when you run install.sh of their folders"
	}
	return "all hosts are as in the file"
}

// conclude compares the replicas, and says what is left: facts that are missing, as before a restore, and servers of one's
// own that are not reached. Neither is the file's to mend.
func (j *job) conclude(ctx context.Context) error {
	j.out.Println(j.outcome() + "; comparing what they hold")
	if err := (&equal.Command{Flags: province.Flags{Data: j.Data}, Output: "text", Wait: j.Wait}).Print(ctx, j.out.Out); err != nil {
		return err
	}
	r, err := j.look(ctx, status.Gather)
	if err != nil {
		return err
	}
	if what, fix := r.Incomplete(); what != "" {
		j.note(what + "; " + fix)
	}
	for _, away := range r.Away {
		if j.file.External() {
			j.note(away.String())
		}
	}
	return j.noteHeld(r)
}

func (j *job) note(text string) {
	j.notes = append(j.notes, text)
	j.out.Println("note: " + text)
}

// deliver gives every host its folder. A host that cannot be given it holds up no other.
func (j *job) deliver(ctx context.Context) error {
	var left []string
	for _, h := range j.site.Hosts {
		_, answers := j.answer(h)
		goneAlready := !answers && j.parts(h)
		if goneAlready || j.skips(h) {
			continue
		}
		if err := j.host(ctx, h); problem.Is(err, control.NotRunning) {
			left = append(left, h.Name)
		} else if err != nil {
			return err
		}
	}
	switch {
	case len(left) == 0:
		return nil
	case j.Unattended:
		return problem.New(problem.Unavailable, "nothing was delivered to "+list(left)+": no supervisor answers there", "start the service qianma there, or run qianma apply")
	}
	return problem.New(problem.Unavailable, "no supervisor answers on "+list(left)+", and the file names no ssh for them",
		"run install.sh of "+filepath.Join(j.Data, "hosts", left[0])+" there (and so on), then apply again: it goes on from here")
}

// clockMax is how far a host's clock may be off. Processes agree on the time among
// themselves, but the embedded etcd goes by the machine's.
const clockMax = time.Minute

func checkClock(host string, off time.Duration) error {
	if off.Abs() <= clockMax {
		return nil
	}
	return problem.New(problem.Conflict, fmt.Sprintf("the clock of host %s is %s off", host, off.Abs().Round(time.Second)),
		"put it right there (timedatectl set-ntp true), then apply again")
}

// host brings one host up to date.
func (j *job) host(ctx context.Context, h province.Host) error {
	parcel := filepath.Join(province.Layout(j.Data).HostFolder(h.Name), "parcel")
	digest, err := province.Digest(parcel)
	if err != nil {
		return err
	}
	c := j.fleet.Host(h.Name)
	now, err := c.Host(ctx)
	needsInstall := j.Package != "" || (problem.Is(err, control.NotRunning) && !j.Unattended)
	switch {
	case needsInstall && h.SSH != "":
		j.out.Println(h.Name + ": installing it over ssh")
		err = j.install(ctx, h)
	case err == nil:
		if err = checkClock(h.Name, time.Until(now.Time)); err != nil || now.Parcel == digest {
			return err
		}
		j.out.Println(h.Name + ": delivering")
		var raw bytes.Buffer
		if err = province.Send(&raw, parcel); err == nil {
			err = c.Deliver(ctx, digest, &raw)
		}
	}
	if err != nil {
		return err
	}
	return j.takenUp(ctx, h, digest)
}

// takenUp returns when the host's supervisor works with the delivery.
func (j *job) takenUp(ctx context.Context, h province.Host, digest string) error {
	ctx, cancel := context.WithTimeout(ctx, j.Wait)
	defer cancel()
	for {
		now, err := j.fleet.Host(h.Name).Host(ctx)
		if err == nil && now.Parcel == digest {
			return nil
		}
		select {
		case <-time.After(pace / 2):
		case <-ctx.Done():
			return problem.Wrap(errors.Join(err, ctx.Err()), problem.Unavailable, "host "+h.Name+" has not taken up its delivery",
				"look at "+filepath.Join(h.Folder, "logs", "supervisor.log")+" there; apply again when it is fixed")
		}
	}
}

// gather waits until every process is ready. One that is in no group yet gets its vote.
func (j *job) gather(ctx context.Context) error {
	told := ""
	return j.until(ctx, j.Wait, func(r status.Report) error {
		waits, why := j.admitUnready(ctx, r)
		if len(waits) == 0 {
			return nil
		}
		if j.Lost && len(r.Losses) > 0 {
			if err := (&recovery.Command{Flags: province.Flags{Data: j.Data}, Wait: admitMax}).Run(ctx, j.out); err != nil {
				why = "; " + problem.From(err).Message // it may pass: the other carrier takes in what only one disk has
			}
		}
		if now := "waiting for " + list(waits); now != told {
			told = now
			j.out.Println(now)
		}
		return problem.New(problem.Unavailable, list(waits)+" did not become ready in time"+why, "qianma status says more; apply again when it is fixed")
	})
}

// admitUnready tries to add the unready replicas to their raft groups. It returns all processes that apply
// still waits for, and the first known reason.
func (j *job) admitUnready(ctx context.Context, r status.Report) ([]string, string) {
	var waits []string
	why := ""
	for _, p := range r.Processes {
		if p.Ready || slices.Contains(j.parting, p.Name) || j.isPending(r, p) {
			continue
		}
		waits = append(waits, p.Name)
		why = cmp.Or(why, trouble(p))
		if p.Answers && votes(p.Subsystem) {
			j.admit(ctx, p.Name)
		}
	}
	return waits, why
}

// trouble is why a process is not ready, as far as that is known.
func trouble(p status.Process) string {
	switch {
	case p.State == string(control.Ready) && !p.Answers:
		return "; " + p.Name + " serves on its host, and does not answer this machine: is its port open to it?"
	case p.Reason != "":
		return "; " + p.Name + ": " + p.Reason
	}
	return ""
}

// admitMax bounds one try to give a process its vote.
const admitMax = 20 * time.Second

// admit gives a process a vote that its group, which works, does not know. Trouble is
// no reason to stop: the process is asked about again.
func (j *job) admit(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, admitMax)
	defer cancel()
	w, err := world.Open(j.Data)
	if err != nil {
		return
	}
	defer w.Close()
	p, _ := w.Topology.Find(name)
	if _, placed := w.Topology.Placement(p.Carrier, p.Subsystem); placed || len(w.Leaders(ctx, p.Carrier, p.Subsystem)) < w.Topology.ShardsOf(p.Subsystem) {
		return // placed groups take their holders in by themselves
	}
	if done, err := w.Votes(ctx, name); err != nil || done {
		return
	}
	if err := w.ChangeMember(ctx, name, true); err != nil {
		return
	}
	if p.Nonvoter {
		j.out.Println(name + " follows without a vote")
	} else {
		j.out.Println(name + " votes")
	}
}

// stale are the processes that run with older files than they were given, beside the
// province as it is.
func (j *job) stale(ctx context.Context) (names []string, r status.Report, err error) {
	hosts, silent := j.fleet.Look(ctx)
	if r, err = j.look(ctx, status.Gather); err != nil {
		return nil, r, err
	}
	for _, h := range j.site.Hosts {
		if err := silent[h.Name]; err != nil && !j.parts(h) && !j.skips(h) {
			return nil, r, fmt.Errorf("host %s: %w", h.Name, err)
		}
		names = append(names, without(mustRestart(hosts[h.Name], func() *status.Report { return &r }), j.parting)...)
	}
	return order(r, names), r, nil
}

// start starts the processes that were stopped.
func (j *job) start(ctx context.Context) error {
	for _, name := range order(status.Report{}, j.stopped) {
		j.out.Println(name + ": starting it")
		if _, err := j.fleet.DoEach(ctx, control.Selector{Name: name}, control.Start); err != nil {
			return err
		}
	}
	return nil
}

// revive starts anew what waits for lost machines at their former addresses. It serves
// nobody, so nobody misses it. A backbone begins with an empty store: its etcd would go on
// waiting for members that are gone.
func (j *job) revive(ctx context.Context) error {
	if !j.Lost {
		return nil
	}
	stale, r, err := j.stale(ctx)
	if err != nil {
		return err
	}
	for _, name := range stale {
		if slices.ContainsFunc(r.Processes, func(p status.Process) bool { return p.Name == name && p.Ready }) {
			continue
		}
		j.out.Println(name + ": starting it anew, to find the others")
		if province.SubsystemOf(name) == "backbone" {
			err = j.hostOf(name).Empty(ctx, name)
		} else {
			_, err = j.fleet.DoEach(ctx, control.Selector{Name: name}, control.Restart)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hostOf is the supervisor that keeps a process.
func (j *job) hostOf(process string) *control.Client {
	i := slices.IndexFunc(j.fleet.Hosts, func(h province.Host) bool { return slices.Contains(h.Processes, process) })
	return j.fleet.Host(j.fleet.Hosts[i].Name)
}

// roll starts processes anew that run with older files than they were given, one at a
// time.
func (j *job) roll(ctx context.Context) error {
	stale, _, err := j.stale(ctx)
	if err != nil {
		return err
	}
	for _, name := range stale {
		if err := j.until(ctx, j.Wait, func(r status.Report) error { return risk(r, name) }); err != nil {
			return err
		}
		if err := j.restart(ctx, name); err != nil {
			return err
		}
		if err := j.until(ctx, j.Wait, serves(name)); err != nil {
			return err
		}
	}
	return nil
}

func (j *job) restart(ctx context.Context, name string) error {
	j.out.Println(name + ": starting it anew")
	_, err := j.fleet.DoEach(ctx, control.Selector{Name: name}, control.Restart)
	return err
}

// order puts leaders last, so that each group elects once, and doors behind cellars.
func order(r status.Report, names []string) []string {
	leads := map[string]int{}
	for _, p := range r.Processes {
		for _, s := range p.Shards {
			if s.Leader == p.Name {
				leads[p.Name] = 1
			}
		}
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(province.Stage(province.SubsystemOf(a)), province.Stage(province.SubsystemOf(b))), cmp.Compare(leads[a], leads[b]), cmp.Compare(a, b))
	})
	return names
}

// serves says why a process is not back at work: ready, with all that its peers held when
// it was first looked at. While somebody writes it need not be as far as they are now.
func serves(name string) func(status.Report) error {
	var goal map[string]uint64
	return func(r status.Report) error {
		if goal == nil {
			goal = map[string]uint64{}
			for _, o := range r.Origins {
				goal[o.Origin] = o.Newest
			}
		}
		i := slices.IndexFunc(r.Processes, func(p status.Process) bool { return p.Name == name })
		behind := slices.ContainsFunc(r.Origins, func(o status.Origin) bool { return o.Newest-o.Lag[name] < goal[o.Origin] })
		if i >= 0 && r.Processes[i].Ready && !behind {
			return nil
		}
		return problem.New(problem.Unavailable, name+" has not come back in time; the others were left as they are", "qianma status says why; fix that, then repeat the command")
	}
}
