// Package fleet gives one interface to a province's supervisors: either the local supervisor, or one on each host.
//
// An unreachable host delays a call only until its timeout. Its processes are reported as control.Unreached, never
// omitted.
package fleet

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// Supervisor controls processes. Both *control.Client and *Fleet implement it.
type Supervisor interface {
	Processes(ctx context.Context, s control.Selector) (control.Report, error)
	DoEach(ctx context.Context, s control.Selector, v control.Verb) ([]control.Process, error)
	Hold(ctx context.Context, s control.Selector, d time.Duration) ([]control.Hold, error)
	Release(ctx context.Context, s control.Selector) ([]control.Hold, error)
	Shutdown(ctx context.Context) error
}

// Find returns the Supervisor for the province in a data directory.
func Find(data string) (Supervisor, error) {
	f, err := Open(province.Layout(data))
	if err != nil || f != nil {
		return f, err
	}
	return control.NewClient(data), nil
}

// Fleet speaks to the supervisors of a province's hosts. It is safe for concurrent use.
type Fleet struct {
	Hosts   []province.Host
	clients map[string]*control.Client
}

// Open returns the fleet of a province on several hosts, or nil for a single-machine province.
func Open(l province.Layout) (*Fleet, error) {
	hosts, err := l.Hosts()
	if err != nil || hosts == nil {
		return nil, err
	}
	f := &Fleet{Hosts: hosts, clients: map[string]*control.Client{}}
	for _, h := range hosts {
		if f.clients[h.Name], err = Client(l, h); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// Client returns a client for a host's supervisor that authenticates with the directory's operator certificate.
func Client(l province.Layout, h province.Host) (*control.Client, error) {
	t, err := pki.ClientOf(l.OperatorFiles(), province.SupervisorName(h.Name))
	if err != nil {
		return nil, problem.Wrap(err, problem.Unauthenticated, "there is no operator's certificate in "+l.Operator(), "write it again with: qianma apply")
	}
	return control.NewRemote(h.Name, h.Control, t), nil
}

// HostOf returns the client for the supervisor that runs a process.
func (f *Fleet) HostOf(process string) (*control.Client, error) {
	for _, h := range f.Hosts {
		if slices.Contains(h.Processes, process) {
			return f.clients[h.Name], nil
		}
	}
	return nil, problem.New(problem.NotFound, "no host runs "+process, "write the hosts again with: qianma apply")
}

// Host returns the client for the named host's supervisor, or nil if there is no such host.
func (f *Fleet) Host(name string) *control.Client { return f.clients[name] }

// forEachHost calls do for all hosts concurrently, and joins the errors.
func (f *Fleet) forEachHost(do func(i int, h province.Host, c *control.Client) error) error {
	errs := make([]error, len(f.Hosts))
	var wg sync.WaitGroup
	for i, h := range f.Hosts {
		wg.Go(func() { errs[i] = do(i, h, f.clients[h.Name]) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// queryTimeout limits a query of all hosts.
const queryTimeout = 20 * time.Second

// Processes merges the reports of all hosts. It fails only if no host responds.
func (f *Fleet) Processes(ctx context.Context, s control.Selector) (control.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	reports := make([]control.Report, len(f.Hosts))
	unreachable := make([]bool, len(f.Hosts))
	err := f.forEachHost(func(i int, h province.Host, c *control.Client) (err error) {
		if reports[i], err = c.Processes(ctx, s); err != nil {
			unreachable[i] = true
			reports[i].Processes = unreachableProcesses(h, s)
		}
		return err
	})
	if !slices.Contains(unreachable, false) {
		return control.Report{}, err
	}
	var out control.Report
	for i, r := range reports {
		if !unreachable[i] {
			out.Province = r.Province
			if out.Since.IsZero() || r.Since.Before(out.Since) {
				out.Since = r.Since
			}
		}
		out.Processes = append(out.Processes, r.Processes...)
		out.Holds = mergeHolds(out.Holds, r.Holds)
	}
	return out, nil
}

func mergeHolds(all, more []control.Hold) []control.Hold {
	for _, h := range more {
		if !slices.Contains(all, h) {
			all = append(all, h)
		}
	}
	return all
}

// unreachableProcesses returns placeholders for the selected processes of an unreachable host.
func unreachableProcesses(h province.Host, s control.Selector) (out []control.Process) {
	for _, name := range h.Processes {
		subsystem := province.SubsystemOf(name)
		if s.Match(name, h.Carrier, subsystem) {
			out = append(out, control.Process{Name: name, Carrier: h.Carrier, Subsystem: subsystem, State: control.Unreached, Reason: "host " + h.Name + " does not answer"})
		}
	}
	return out
}

// DoEach applies a verb on every host that has processes of the selector.
func (f *Fleet) DoEach(ctx context.Context, s control.Selector, v control.Verb) ([]control.Process, error) {
	answers := make([][]control.Process, len(f.Hosts))
	matched := slices.ContainsFunc(f.Hosts, func(h province.Host) bool { return runsAny(h, s) })
	if !matched {
		return nil, problem.New(problem.NotFound, "no process matches "+s.String(), "qianma processes lists names, carriers and subsystems")
	}
	err := f.forEachHost(func(i int, h province.Host, c *control.Client) (err error) {
		if runsAny(h, s) {
			answers[i], err = c.DoEach(ctx, s, v)
		}
		return err
	})
	return slices.Concat(answers...), err
}

// runsAny reports whether the selector matches a process of the host.
func runsAny(h province.Host, s control.Selector) bool {
	return slices.ContainsFunc(h.Processes, func(name string) bool { return s.Match(name, h.Carrier, province.SubsystemOf(name)) })
}

// updateHolds calls do on every host with a selected process, and merges the resulting holds.
func (f *Fleet) updateHolds(s control.Selector, do func(c *control.Client) ([]control.Hold, error)) ([]control.Hold, error) {
	answers := make([][]control.Hold, len(f.Hosts))
	err := f.forEachHost(func(i int, h province.Host, c *control.Client) (err error) {
		if runsAny(h, s) {
			answers[i], err = do(c)
		}
		return err
	})
	var out []control.Hold
	for _, a := range answers {
		out = mergeHolds(out, a)
	}
	return out, err
}

// Hold suspends automatic restarts of the selected processes, on every host.
func (f *Fleet) Hold(ctx context.Context, s control.Selector, d time.Duration) ([]control.Hold, error) {
	return f.updateHolds(s, func(c *control.Client) ([]control.Hold, error) { return c.Hold(ctx, s, d) })
}

// Release ends holds on every host.
func (f *Fleet) Release(ctx context.Context, s control.Selector) ([]control.Hold, error) {
	return f.updateHolds(s, func(c *control.Client) ([]control.Hold, error) { return c.Release(ctx, s) })
}

// Shutdown stops all processes in stages, front ends before stores. The supervisors keep running.
func (f *Fleet) Shutdown(ctx context.Context) error {
	var err error
	for stage := province.StageLast; stage >= 0; stage-- {
		for _, subsystem := range province.Subsystems {
			if province.Stage(subsystem) == stage {
				_, failed := f.DoEach(ctx, control.Selector{Subsystem: subsystem}, control.Stop)
				if !problem.Is(failed, problem.NotFound) {
					err = errors.Join(err, failed)
				}
			}
		}
	}
	return err
}

// Look returns the state of each reachable host and the error of each unreachable host, by name.
func (f *Fleet) Look(ctx context.Context) (map[string]control.Host, map[string]error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	answers := make([]control.Host, len(f.Hosts))
	errs := make([]error, len(f.Hosts))
	_ = f.forEachHost(func(i int, _ province.Host, c *control.Client) error {
		answers[i], errs[i] = c.Host(ctx)
		return nil
	})
	hosts, unreachable := map[string]control.Host{}, map[string]error{}
	for i, h := range f.Hosts {
		if errs[i] != nil {
			unreachable[h.Name] = errs[i]
		} else {
			hosts[h.Name] = answers[i]
		}
	}
	return hosts, unreachable
}
