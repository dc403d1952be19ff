package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/provincefiles"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/deploy/sizing"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// draft holds the desired and the current state of a province, and their differences. Building a draft changes
// nothing.
type draft struct {
	file *inventory.File
	site province.Site
	home *province.Home

	before  []province.Host // the hosts that the previous run wrote
	former  former          // earlier hosts whose removal is unfinished
	backup  []province.Host // during a restore: the backup's hosts that are also in the file
	named   []province.Host // see usedProcessNames
	old     *topology.Topology
	answers map[machine]answer // nil if the hosts were not queried

	initialStatus func() *status.Report // the province before anything was changed
	rebalances    []rebalance           // one for each cluster with placed shards
	draining      []string              // processes to remove once their shards have moved

	stopped  []string // processes that apply starts
	changes  []change
	provider bool // provider.json changes; it is a setting, although it is stored with the secrets
	notes    []string
}

// options are the flags of apply that affect a draft.
type options struct {
	unattended, folders, lost bool
	moved                     bool // second pass: the draining processes hold no shards any more
}

// machine distinguishes the machines that have had the same host name.
type machine struct{ name, control, folder string }

func machineOf(h province.Host) machine { return machine{h.Name, h.Control, h.Folder} }

// answer is the state that a host's supervisor has reported.
type answer struct {
	control.Host
	supervisor *control.Client
	clockOff   time.Duration
	states     []control.Process
	manifest   province.Manifest      // nil if not reported
	keys       *province.Fingerprints // nil if not reported
}

func (d *draft) answer(h province.Host) (answer, bool) {
	a, ok := d.answers[machineOf(h)]
	return a, ok
}

func (s Source) load(ctx context.Context, o options) (*draft, error) {
	f, err := inventory.Load(s.File)
	if err != nil {
		return nil, err
	}
	return s.draft(ctx, f, o)
}

func (s Source) draft(ctx context.Context, f *inventory.File, o options) (*draft, error) {
	l := province.Layout(s.Data)
	d := &draft{file: f, old: &topology.Topology{}, initialStatus: lazyStatus(ctx, s.Data)}
	if err := d.read(l); err != nil {
		return nil, err
	}
	var err error
	if d.notes, err = f.Resolve(ctx, net.DefaultResolver.LookupNetIP, d.knownAddresses()); err != nil {
		return nil, err
	}
	d.includeDefaults()
	if !o.folders || len(d.missingSubsystems()) > 0 {
		d.queryHosts(ctx, l)
	}
	if err := d.postponeNewSubsystems(d.hostReports(), o.unattended); err != nil {
		return nil, err
	}
	if f.Shards, err = shardsOf(f, l); err != nil {
		return nil, err
	}
	d.site = d.desiredSite(l.Restoring())
	if err := checkPackages(d.site.Hosts, s.Package); err != nil {
		return nil, err
	}
	if d.home, err = province.DraftSite(s.Data, d.site); err != nil {
		return nil, err
	}
	if !o.folders {
		if err := d.checkDirectoryCurrent(ctx, l); err != nil {
			return nil, err
		}
	}
	d.adoptPlacements()
	d.placeShards(o)
	d.noteShardLimits()
	if err := d.refuseOlderBuilds(); err != nil {
		return nil, err
	}
	if _, err := provincefiles.Read(l.Secrets(), d.home.Plan.Division); err != nil {
		return nil, err
	}
	if err := d.checkProvider(l); err != nil {
		return nil, err
	}
	if err := checkWebhook(l); err != nil {
		return nil, err
	}
	if o.folders {
		d.answers = nil // --folders compares only with the folders that were written last
	}
	for _, h := range d.site.Hosts {
		if err := checkClock(h.Name, d.answers[machineOf(h)].clockOff); err != nil {
			return nil, err
		}
	}
	d.compare(s.Package, o.unattended)
	d.notes = slices.Concat(f.Notes(), sizing.Shortfalls(f, d.site.Topology.ShardsOf(catalog.Nucleic)), d.notes)
	return d, d.keepDraining()
}

// knownAddresses returns the address to which each DNS name resolved in the previous run.
func (d *draft) knownAddresses() map[string]string {
	known := map[string]string{}
	for _, h := range d.before {
		known[h.DNS] = h.Address
	}
	return known
}

// hostReports returns what each known host has reported, by name.
func (d *draft) hostReports() map[string]control.Host {
	hosts := map[string]control.Host{} // an unreachable host gets the zero value, and so supports no new subsystem
	for _, h := range d.before {
		hosts[h.Name] = d.answers[machineOf(h)].Host
	}
	return hosts
}

// read loads the province's current hosts and topology from the data directory.
func (d *draft) read(l province.Layout) (err error) {
	if d.before, err = l.Hosts(); err != nil {
		return err
	}
	if d.before == nil {
		d.backup, err = l.InheritedHosts()
		d.backup = slices.DeleteFunc(d.backup, func(h province.Host) bool { return !slices.Contains(d.file.Order, h.Name) })
		return err
	}
	switch old, err := topology.Load(l.Topology()); {
	case errors.Is(err, os.ErrNotExist): // the first run was interrupted
	case err != nil:
		return err
	case old.Province != d.file.Province:
		return problem.New(problem.Conflict, fmt.Sprintf("%s holds the province %s, and the file is of %s", l, old.Province, d.file.Province), "name another directory with --data")
	default:
		d.old = old
	}
	d.named = usedProcessNames(l)
	d.former, err = readFormer(l)
	return err
}

// machines returns all hosts that may still run a process, the newest last.
func (d *draft) machines() []province.Host { return slices.Concat(d.former.Hosts, d.before) }

// queryTimeout limits queryHosts.
const queryTimeout = 20 * time.Second

// queryHosts queries all machines concurrently, and fills in d.answers.
func (d *draft) queryHosts(ctx context.Context, l province.Layout) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	d.answers = map[machine]answer{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, h := range d.machines() {
		wg.Go(func() {
			a, ok := queryHost(ctx, l, h)
			if !ok {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			d.answers[machineOf(h)] = a
		})
	}
	wg.Wait()
}

// queryHost asks a supervisor for its host's state, and reports whether the supervisor responded.
func queryHost(ctx context.Context, l province.Layout, h province.Host) (answer, bool) {
	c, err := fleet.Client(l, h)
	if err != nil {
		return answer{}, false // not an error: apply issues the operator's certificate again
	}
	host, err := c.Host(ctx)
	otherFolder := host.Folder != "" && host.Folder != h.Folder
	if err != nil || otherFolder {
		return answer{}, false
	}
	a := answer{Host: host, supervisor: c, clockOff: time.Until(host.Time)}
	r, err := c.Processes(ctx, control.Selector{})
	if err != nil {
		return answer{}, false // without process states, the host would look healthy
	}
	has := fleet.Ask(ctx, h, c)
	a.states, a.manifest, a.keys = r.Processes, has.Manifest, has.Keys
	return a, true
}

// desiredSite returns the site that the file describes. Only a new province gets the default grant
// policy; a restored province keeps the backup's.
func (d *draft) desiredSite(restored bool) province.Site {
	f := d.file
	t, hosts := place(f, slices.Concat(d.named, d.backup, d.machines()))
	backbones := 0
	if !f.External() {
		backbones = len(f.Running(province.Carriers[0], "backbone"))
	}
	grants := f.Grants
	if d.before == nil && !restored { // a province that exists keeps what it has
		grants = cmp.Or(grants, access.TwoOperators)
	}
	return province.Site{
		Wish: province.Wish{
			Name: f.Province, Division: f.Division, Grants: grants, HourlyLimits: f.HourlyLimits,
			Proxies: append([]string{}, f.Proxies...), Names: append([]string{}, f.Names...), // nil would keep the old values
			Traces: &province.Traces{To: f.Traces, Ratio: f.Ratio},
			Proxy:  &f.Proxy,
			With:   f.With, Shards: f.Shards, Backbone: backbones, NATS: f.NATS, Etcd: f.Etcd,
		},
		Drills: f.Drills, LogLevel: f.LogLevel, Memory: f.Memory, LastKnownMiB: f.LastKnown, Topology: t, Hosts: hosts,
	}
}

func (d *draft) show(out *term.Output) {
	for _, ch := range d.changes {
		tone := map[string]term.Tone{"+": term.Good, "-": term.Bad, "~": term.Warn, "?": term.Warn}[ch.Sign]
		out.Println(out.Paint(tone, ch.String()))
	}
	if len(d.changes) == 0 {
		out.Println("hosts and processes are as in the file, and so are the settings")
	}
	for _, note := range d.notes {
		out.Println("note: " + note)
	}
}

// report is the output of plan and apply with -o json. Its fields are stable.
type report struct {
	Province string   `json:"province"`
	Changed  bool     `json:"changed"`
	Changes  []change `json:"changes"`
	Notes    []string `json:"notes"`
}

func (d *draft) report() report {
	return report{d.file.Province, len(d.changes) > 0, append([]change{}, d.changes...), append([]string{}, d.notes...)}
}
