// Package fleet is whoever keeps the processes of a province: the one supervisor of
// this machine, or one on each of the province's hosts, as if they were one.
//
// It promises that a host that does not answer holds up nobody for longer than its
// time, and that its processes are reported as unreached, never as missing.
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

// Supervisor is what can be asked of whoever keeps processes.
type Supervisor interface {
	Processes(ctx context.Context, s control.Selector) (control.Report, error)
	DoEach(ctx context.Context, s control.Selector, v control.Verb) ([]control.Process, error)
	Hold(ctx context.Context, s control.Selector, d time.Duration) ([]control.Hold, error)
	Release(ctx context.Context, s control.Selector) ([]control.Hold, error)
	Shutdown(ctx context.Context) error
}

// Find returns who keeps the processes of the province in a data directory.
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

// Open returns the fleet of a province on several hosts; nil for one machine.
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

// Client speaks to the supervisor of one machine, as the operator of a directory.
func Client(l province.Layout, h province.Host) (*control.Client, error) {
	t, err := pki.ClientOf(l.OperatorFiles(), province.SupervisorName(h.Name))
	if err != nil {
		return nil, problem.Wrap(err, problem.Unauthenticated, "there is no operator's certificate in "+l.Operator(), "write it again with: qianma apply")
	}
	return control.NewRemote(h.Name, h.Control, t), nil
}

// HostOf is the supervisor of the host that runs a process.
func (f *Fleet) HostOf(process string) (*control.Client, error) {
	for _, h := range f.Hosts {
		if slices.Contains(h.Processes, process) {
			return f.clients[h.Name], nil
		}
	}
	return nil, problem.New(problem.NotFound, "no host runs "+process, "write the hosts again with: qianma apply")
}

// Host is the supervisor of one host; nil when there is none of that name.
func (f *Fleet) Host(name string) *control.Client { return f.clients[name] }

// each asks all hosts at once.
func (f *Fleet) each(do func(i int, h province.Host, c *control.Client) error) error {
	faults := make([]error, len(f.Hosts))
	var wg sync.WaitGroup
	for i, h := range f.Hosts {
		wg.Go(func() { faults[i] = do(i, h, f.clients[h.Name]) })
	}
	wg.Wait()
	return errors.Join(faults...)
}

// lookMax bounds how long a host may take to say what it sees.
const lookMax = 20 * time.Second

// Processes is what all hosts see. It fails only when none answers.
func (f *Fleet) Processes(ctx context.Context, s control.Selector) (control.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, lookMax)
	defer cancel()
	reports := make([]control.Report, len(f.Hosts))
	silent := make([]bool, len(f.Hosts))
	err := f.each(func(i int, h province.Host, c *control.Client) (err error) {
		if reports[i], err = c.Processes(ctx, s); err != nil {
			silent[i] = true
			reports[i].Processes = unreached(h, s)
		}
		return err
	})
	if !slices.Contains(silent, false) {
		return control.Report{}, err
	}
	var out control.Report
	for i, r := range reports {
		if !silent[i] {
			out.Province = r.Province
			if out.Since.IsZero() || r.Since.Before(out.Since) {
				out.Since = r.Since
			}
		}
		out.Processes = append(out.Processes, r.Processes...)
		out.Holds = merge(out.Holds, r.Holds)
	}
	return out, nil
}

func merge(all, more []control.Hold) []control.Hold {
	for _, h := range more {
		if !slices.Contains(all, h) {
			all = append(all, h)
		}
	}
	return all
}

// unreached are the processes of a host that does not answer.
func unreached(h province.Host, s control.Selector) (out []control.Process) {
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
	asked := slices.ContainsFunc(f.Hosts, func(h province.Host) bool { return runsAny(h, s) })
	if !asked {
		return nil, problem.New(problem.NotFound, "no process matches "+s.String(), "qianma processes lists names, carriers and subsystems")
	}
	err := f.each(func(i int, h province.Host, c *control.Client) (err error) {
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

func (f *Fleet) holds(s control.Selector, do func(c *control.Client) ([]control.Hold, error)) ([]control.Hold, error) {
	answers := make([][]control.Hold, len(f.Hosts))
	err := f.each(func(i int, h province.Host, c *control.Client) (err error) {
		if runsAny(h, s) {
			answers[i], err = do(c)
		}
		return err
	})
	var out []control.Hold
	for _, a := range answers {
		out = merge(out, a)
	}
	return out, err
}

// Hold keeps processes from being started after they die, on every host.
func (f *Fleet) Hold(ctx context.Context, s control.Selector, d time.Duration) ([]control.Hold, error) {
	return f.holds(s, func(c *control.Client) ([]control.Hold, error) { return c.Hold(ctx, s, d) })
}

// Release ends holds on every host.
func (f *Fleet) Release(ctx context.Context, s control.Selector) ([]control.Hold, error) {
	return f.holds(s, func(c *control.Client) ([]control.Hold, error) { return c.Release(ctx, s) })
}

// Shutdown stops every process of the province, doors before cellars. The hosts'
// supervisors stay, to start them again.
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

// Look asks every host how it is; one that does not answer has an error instead.
func (f *Fleet) Look(ctx context.Context) (map[string]control.Host, map[string]error) {
	ctx, cancel := context.WithTimeout(ctx, lookMax)
	defer cancel()
	answers := make([]control.Host, len(f.Hosts))
	faults := make([]error, len(f.Hosts))
	_ = f.each(func(i int, _ province.Host, c *control.Client) error {
		answers[i], faults[i] = c.Host(ctx)
		return nil
	})
	hosts, silent := map[string]control.Host{}, map[string]error{}
	for i, h := range f.Hosts {
		if faults[i] != nil {
			silent[h.Name] = faults[i]
		} else {
			hosts[h.Name] = answers[i]
		}
	}
	return hosts, silent
}
