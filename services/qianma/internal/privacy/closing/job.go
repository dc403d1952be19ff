package closing

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"
	"syscall"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

// localDirectoryName is the certificate's name for the local data directory. It is not a valid host name.
const localDirectoryName = "(data directory)"

// job is one run of `qianma close` in a data directory.
type job struct {
	*Command
	out      *term.Output
	topology *topology.Topology
	dir      *teardown.Directory
	hosts    []*host // the local directory comes last
	journal  journal

	runLock, dirLock io.Closer // runLock excludes other runs; dirLock excludes supervisors and qianma apply
}

type host struct {
	teardown.Host
	displaypb.ClosingHost
	folder string
	closed bool
}

func (c *Command) open(out *term.Output) (_ *job, err error) {
	if c.usesEndpoints() {
		return nil, problem.New(problem.Invalid, "a province is closed from its data directory", "use --data DIR")
	}
	j := &job{Command: c, out: out}
	l, err := province.At(c.Data)
	if err == nil {
		j.topology, err = topology.Load(l.Topology())
	}
	if err != nil {
		return nil, problem.Wrap(err, problem.NotFound, "there is no province in "+c.Data, "name its directory with --data")
	}
	j.dir = &teardown.Directory{Layout: l, Clock: clock.Real, Stop: j.stop, Restart: func(ctx context.Context, process string) error {
		_, err := control.NewClient(string(l)).Do(ctx, process, control.Restart)
		return err
	}}
	runLock, err := os.Open(string(l))
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(runLock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(problem.Wrap(err, problem.Conflict, "another qianma close is at work in "+c.Data, "wait for its end"), runLock.Close())
	}
	j.runLock = runLock
	return j, nil
}

func (j *job) close() {
	j.runLock.Close()
	if j.dirLock != nil {
		j.dirLock.Close()
	}
}

// findHosts sets j.hosts to the remote hosts, if there are any, followed by the local data directory.
func (j *job) findHosts() error {
	if _, err := os.Stat(j.dir.HostFile()); err == nil {
		return problem.New(problem.Invalid, j.Data+" is the folder of one host", "close the province from the directory of qianma apply")
	}
	f, err := fleet.Open(j.dir.Layout)
	if err != nil {
		return err
	}
	local := &host{Host: j.dir, ClosingHost: displaypb.ClosingHost{Name: localDirectoryName}, folder: string(j.dir.Layout)}
	if f == nil { // there is no fleet: all processes run on this machine
		j.hosts, j.dir.Processes = []*host{local}, j.topology.Processes
		for _, p := range j.topology.Processes {
			local.Processes = append(local.Processes, p.Name)
		}
		return nil
	}
	for _, h := range f.Hosts {
		j.hosts = append(j.hosts, &host{Host: teardown.Remote{Client: f.Host(h.Name)}, ClosingHost: displaypb.ClosingHost{Name: h.Name, Processes: h.Processes}, folder: h.Folder})
	}
	j.hosts = append(j.hosts, local)
	return j.lockDirectory()
}

func (j *job) lockDirectory() error {
	if j.dirLock != nil {
		return nil
	}
	lock, err := j.dir.Take()
	if err != nil {
		return problem.Wrap(err, problem.Conflict, j.Data+" is in use by qianma apply or a supervisor", "repeat the command when that has ended")
	}
	j.dirLock = lock
	return nil
}

// stop ends the processes of the local directory, and their supervisor, which would create new keys.
func (j *job) stop(ctx context.Context) error {
	hosts, err := j.dir.Hosts()
	if err == nil && hosts == nil {
		down := ops.Down{Flags: province.Flags{Data: j.Data}, Wait: stopMax}
		err = down.Run(ctx, term.New(io.Discard, io.Discard))
	}
	if err != nil {
		return err
	}
	return errors.Join(retry(ctx, stopMax, j.lockDirectory), teardown.Stopped(j.dir.Layout, j.topology))
}

const (
	stopMax       = 3 * time.Minute
	retryInterval = 250 * time.Millisecond
)

// retry calls try until it succeeds or limit has passed, and returns the last error.
func retry(ctx context.Context, limit time.Duration, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		err := try()
		if err == nil {
			return nil
		}
		if !clock.Wait(ctx, clock.Real, retryInterval) {
			return err
		}
	}
}

// eachHost calls do for all hosts concurrently. Its error names every host that failed.
func eachHost(hosts []*host, do func(i int, h *host) error) (err error) {
	errs := make([]error, len(hosts))
	var wg sync.WaitGroup
	for i, h := range hosts {
		wg.Go(func() { errs[i] = wrapProblem("host "+h.Name+": ", do(i, h), "") })
	}
	wg.Wait()
	for _, hostErr := range errs {
		if err == nil {
			err = hostErr
		} else if hostErr != nil {
			err = wrapProblem("", err, "; "+problem.From(hostErr).Message)
		}
	}
	return err
}

func (j *job) endAudit(ctx context.Context) error {
	r, err := j.dir.EndAudit(ctx, j.EndAudit)
	if err == nil {
		j.out.Printf("the audit logs and last keys of %s are deleted: %d files\nreceipt for the auditor: %s\n", r.Host, r.Files, j.dir.ReceiptFile(teardown.Audit))
	}
	return err
}
