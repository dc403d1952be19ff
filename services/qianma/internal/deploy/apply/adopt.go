package apply

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// Adopt is `qianma adopt`.
type Adopt struct {
	File string `arg:"" optional:"" help:"The hosts of the province, as they were last applied." default:"province.yaml" type:"path"`
	Data string `help:"Directory with copies of the province's ca and secrets." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
}

var errNoHostAnswers = errors.New("no supervisor answers")

// Run rebuilds the control directory from the hosts that answer. It changes no host.
func (c *Adopt) Run(ctx context.Context, out *term.Output) error {
	l := province.Layout(c.Data)
	if !l.HasKeys() {
		return problem.New(problem.NotFound, c.Data+" lacks the province's keys", "copy the folders ca and secrets into it, from your offline copy")
	}
	if _, err := os.Stat(formerFile(l)); err == nil || l.Restoring() {
		return problem.New(problem.Conflict, c.Data+" has an unfinished apply or restore", "finish that command, or copy ca and secrets into a new directory")
	}
	lock, err := province.LockSite(c.Data)
	if err != nil {
		return err
	}
	defer lock.Close()
	return c.rebuild(ctx, out)
}

func (c *Adopt) rebuild(ctx context.Context, out *term.Output) error {
	f, err := inventory.Load(c.File)
	if err != nil {
		return err
	}
	if _, err := f.Resolve(ctx, net.DefaultResolver.LookupNetIP, nil); err != nil {
		return err
	}
	l, err := province.At(c.Data)
	if err != nil {
		return err
	}
	if err := l.CertifyOperator(); err != nil {
		return err
	}
	_, listed := place(f, nil)
	holdings, err := fleet.AskAll(ctx, l, listed)
	if err != nil {
		return err
	}
	newest, err := newestDescription(holdings)
	if err != nil {
		return err
	}
	hosts, err := hostsOf(&newest.topology, holdings)
	if err != nil {
		return err
	}
	if err := l.Adopt(newest.plan, &newest.topology, hosts); err != nil {
		return err
	}
	if err := saveProxyHosts(l, proxyHostsOf(f)); err != nil {
		return err
	}
	out.Printf("rebuilt %s from host %s: %s has %d hosts and %d processes\n", c.Data, newest.host, newest.plan.Name, len(hosts), len(newest.topology.Processes))
	for _, h := range holdings {
		if !h.Answers {
			out.Println("note: host " + h.Name + " does not answer")
		}
	}
	// Without this record, apply would create an empty province on hosts that have lost their disks.
	return l.NoteHeld(slices.Collect(maps.Keys(lazyStatus(ctx, c.Data)().Expected()))...)
}

// description is the province as one host last received it.
type description struct {
	host     string
	plan     province.Plan
	topology topology.Topology
	digest   string
}

// generation grows whenever a shard moves.
func (d description) generation() (sum uint64) {
	for _, p := range d.topology.Placements {
		sum += uint64(p.Version)
	}
	return sum
}

// newestDescription chooses among the hosts' descriptions, because some hosts may have missed an apply. It prefers the
// latest placement of shards, and then the description that most hosts have.
func newestDescription(holdings []fleet.Holding) (description, error) {
	var l province.Layout
	var all []description
	votes := map[string]int{}
	for _, h := range holdings {
		plan, processes := h.Manifest[l.Plan()], h.Manifest[l.Topology()]
		d := description{host: h.Name, digest: plan.Digest + processes.Digest}
		if json.Unmarshal(plan.Settings, &d.plan) == nil && json.Unmarshal(processes.Settings, &d.topology) == nil {
			all = append(all, d)
			votes[d.digest]++
		}
	}
	if len(all) == 0 {
		return description{}, problem.Wrap(errNoHostAnswers, problem.Unavailable, "no host of the file has told this machine about its province",
			"open the hosts' ports to this machine, and start the service qianma on one host; if all hosts are lost, qianma restore a backup")
	}
	return slices.MaxFunc(all, func(a, b description) int {
		return cmp.Or(cmp.Compare(a.generation(), b.generation()), cmp.Compare(votes[a.digest], votes[b.digest]))
	}), nil
}

// hostsOf assigns to each host the processes that the topology lists at its address. The file's order cannot be used,
// because a process keeps its number when a new host is inserted above its host.
func hostsOf(t *topology.Topology, holdings []fleet.Holding) ([]province.Host, error) {
	processesAt := map[string][]string{}
	for _, p := range t.Processes {
		address, _, _ := net.SplitHostPort(p.HTTP)
		processesAt[address] = append(processesAt[address], p.Name)
	}
	var hosts []province.Host
	for _, h := range holdings {
		var host province.Host
		if json.Unmarshal(h.Manifest[province.Layout("").HostFile()].Settings, &host) != nil {
			host = h.Host
		}
		host.Processes = processesAt[host.Address]
		delete(processesAt, host.Address)
		if len(host.Processes) > 0 { // a host without processes has not been added yet
			hosts = append(hosts, host)
		}
	}
	if len(processesAt) == 0 {
		return hosts, nil
	}
	missing := ""
	for _, address := range slices.Sorted(maps.Keys(processesAt)) {
		missing += fmt.Sprintf("\n  %s runs %s", address, list(processesAt[address]))
	}
	return nil, problem.New(problem.Conflict, "the province has hosts that the file lacks:"+missing,
		"list them in the file at these addresses, even if they are lost, and run qianma adopt; change the file after that")
}

// adoptIfRunning runs adopt if the data directory has only keys, so that apply does not mistake a running province for
// a new one.
func (c *Command) adoptIfRunning(ctx context.Context, out *term.Output) error {
	if !province.Layout(c.Data).HasKeysOnly() {
		return nil
	}
	err := (&Adopt{File: c.File, Data: c.Data}).rebuild(ctx, term.New(out.Err, out.Err))
	if errors.Is(err, errNoHostAnswers) {
		return nil
	}
	return err
}
