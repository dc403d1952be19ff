package province

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/proxyconf"
)

// Carriers are the two sites of a province.
var Carriers = []string{"unicom", "mobile"}

// Program returns the name of a subsystem's executable.
func Program(subsystem string) string { return catalog.Of(subsystem).Program() }

// StageLast is the highest stage.
const StageLast = catalog.StageLast

// Stage returns a subsystem's position in the shutdown order: the highest stage stops first. The link proxy and the
// wire have stage 0, and stop last.
func Stage(subsystem string) int { return catalog.Of(subsystem).Stage }

// The ways in which processes reach one another.
const (
	Direct     = "direct"     // processes dial each other's addresses
	Proxied    = "proxied"    // through a proxy with a listener for each target, which can inject faults
	Namespaces = "namespaces" // directly, with a network namespace for each carrier and packet faults between them
)

// Plan holds a province's settings. Unless a field says otherwise, it is fixed at creation, because the stores
// depend on it.
type Plan struct {
	Name     string         `json:"name"`
	Backbone int            `json:"backbone"` // per carrier: 1 or 3; 0 with external NATS and etcd
	Shards   map[string]int `json:"shards"`
	Insecure bool           `json:"insecure"`
	NoDrills bool           `json:"no_drills,omitempty"` // drills cannot break processes from inside
	Links    string         `json:"links"`
	Division string         `json:"division,omitempty"` // GB/T 2260 code; may change
	Access   string         `json:"access,omitempty"`   // always enforce: after a rollback, release 0.6 would observe without it
	Grants   string         `json:"grants,omitempty"`   // one-operator or two-operators; empty: one; may change
	Proxies  []string       `json:"proxies,omitempty"`  // proxies that terminate TLS; may change
	Names    []string       `json:"names,omitempty"`    // host names that clients use; may change
	Traces   Traces         `json:"traces,omitzero"`    // may change
	With     []string       `json:"with,omitempty"`     // optional subsystems; more may be asked for
	Memory   map[string]int `json:"memory,omitempty"`   // MiB by subsystem, of a province on one machine; may change
	// HourlyLimits are those of access.ParseHourlyLimits. They may change.
	HourlyLimits map[string]int `json:"hourly_limits,omitempty"`
	// External NATS and etcd servers, by carrier. Their addresses may change.
	NATS map[string][]string `json:"nats,omitempty"`
	Etcd map[string][]string `json:"etcd,omitempty"`
	// Host is the address on which a carrier's processes listen; the default is 127.0.0.1. NetNS is the network
	// namespace in which they run; the default is this process's namespace.
	Host  map[string]string `json:"host,omitempty"`
	NetNS map[string]string `json:"netns,omitempty"`

	Proxy proxyconf.Settings `json:"proxy,omitzero"` // may change
}

// Traces configures the tracing of tubes. The zero value disables it.
type Traces struct {
	To    string  `json:"to"`              // a collector that takes OTLP over HTTP
	Ratio float64 `json:"ratio,omitempty"` // the fraction of tubes to trace; 0 means the daemons' default
}

// Validate checks the ratio and the collector's URL.
func (t Traces) Validate() error {
	u, err := url.Parse(t.To)
	switch {
	case t.Ratio < 0 || t.Ratio > 1:
		return problem.New(problem.Invalid, fmt.Sprintf("%g is not a share of the tubes", t.Ratio), "write a number from 0 to 1: 0.001 is one tube in a thousand")
	case t.To != "" && (err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https"):
		return problem.New(problem.Invalid, "traces cannot be sent to "+strconv.Quote(t.To), "write the address of a collector that takes OTLP over HTTP, such as http://10.188.0.1:4318")
	}
	return nil
}

// Wish holds the settings that a user has requested. A zero or nil field keeps the current or default value.
type Wish struct {
	Name     string
	Backbone int
	Shards   map[string]int
	Insecure bool
	NoDrills bool
	Links    string
	Division string
	Observe  bool // refuse nobody until the next start; it is never stored
	Grants   string
	Proxies  []string
	Names    []string
	With     []string // added to the current subsystems
	Traces   *Traces
	Memory   map[string]int
	NATS     map[string][]string
	Etcd     map[string][]string
	Host     map[string]string
	NetNS    map[string]string

	Proxy        *proxyconf.Settings
	HourlyLimits map[string]int
}

// guizhou is the default name of a province.
const guizhou = "guizhou"

// newPlan returns the validated plan for a new province.
func (w Wish) newPlan() (Plan, error) {
	p := Plan{Name: w.Name, Backbone: w.Backbone, Shards: map[string]int{}, Insecure: w.Insecure, NoDrills: w.NoDrills, Links: w.Links,
		NATS: w.NATS, Etcd: w.Etcd, Host: w.Host, NetNS: w.NetNS}
	if p.Name == "" {
		p.Name = guizhou
	}
	p.With, p.Memory = union(catalog.Defaults(), w.With), w.Memory
	p.Access, p.Grants, p.Proxies, p.Names = string(access.Enforce), w.Grants, w.Proxies, w.Names
	p.HourlyLimits = overlay(access.DefaultHourlyLimits(), w.HourlyLimits)
	if w.Proxy != nil {
		p.Proxy = *w.Proxy
	}
	if w.Traces != nil {
		p.Traces = *w.Traces
	}
	if p.Division = w.Division; p.Division == "" && p.Name == guizhou {
		p.Division = "520000"
	}
	if p.Links == "" {
		p.Links = Direct
	}
	external := len(p.NATS) > 0 || len(p.Etcd) > 0
	if p.Backbone == 0 && !external {
		p.Backbone = 1
	}
	for s := range w.Shards {
		if catalog.Of(s).Kind != catalog.Raft {
			return Plan{}, problem.New(problem.Invalid, s+" has no shards", And(catalog.OfKind(catalog.Raft))+" have")
		}
		p.Shards[s] = w.Shards[s]
	}
	return p, p.validate()
}

var division = regexp.MustCompile(`^[1-9][0-9]0000$`)

func (p Plan) validate() error {
	bad := func(message, fix string) error { return problem.New(problem.Invalid, message, fix) }
	if _, err := access.ParsePolicy(p.Grants, p.Division); err != nil {
		return err
	}
	if _, err := access.ParseHourlyLimits(p.HourlyLimits); err != nil {
		return err
	}
	if err := cmp.Or(p.Traces.Validate(), validateMemory(p.Memory)); err != nil {
		return err
	}
	switch {
	case p.Division != "" && !division.MatchString(p.Division):
		return bad(p.Division+" is not the code of a province", "use --division with the six digits of GB/T 2260, such as 520000")
	case p.Links != Direct && p.Links != Proxied && p.Links != Namespaces:
		return bad("links cannot be "+p.Links, "use --links direct, --links proxied or --links namespaces")
	case p.external() && p.Links != Direct:
		return bad("links to somebody else's NATS and etcd cannot be "+p.Links, "use --links direct, or our own backbones")
	case p.Links == Namespaces && len(p.Host)+len(p.NetNS) > 0:
		return bad("with --links namespaces, namespaces and addresses are made for the province", "leave out --host and --netns")
	case p.external() && p.Backbone != 0:
		return bad("a province has its own backbones or somebody else's NATS and etcd, not both", "leave out --backbone, or --nats and --etcd")
	case !p.external() && p.Backbone != 1 && p.Backbone != 3:
		return bad(fmt.Sprintf("%d backbones cannot agree among themselves", p.Backbone), "use --backbone 1 or --backbone 3")
	}
	for _, c := range Carriers {
		if p.external() && (len(p.NATS[c]) == 0 || len(p.Etcd[c]) == 0) {
			return bad("carrier "+c+" has no NATS or no etcd", "give both for every carrier: --nats "+c+"=nats://host:4222 --etcd "+c+"=https://host:2379")
		}
	}
	return p.validateSubsystems()
}

// validateSubsystems validates the optional subsystems and the numbers of shards.
func (p Plan) validateSubsystems() error {
	bad := func(message, fix string) error { return problem.New(problem.Invalid, message, fix) }
	for _, s := range p.With {
		if !catalog.Of(s).Optional {
			return bad(s+" is no optional subsystem", "--with takes "+And(catalog.Optional()))
		}
	}
	for s, n := range p.Shards {
		if n > 1 && catalog.Of(s).OneShard {
			return bad(s+" has one shard", "leave it out of the shards")
		}
		if n < 1 || n > 64 {
			return bad(fmt.Sprintf("%s cannot be cut into %d shards", s, n), "use 1 to 64")
		}
	}
	return nil
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func (p Plan) external() bool { return len(p.NATS) > 0 || len(p.Etcd) > 0 }

// checkFixedSettings returns an error for the first requested setting that differs from a fixed setting.
func (p Plan) checkFixedSettings(w Wish) error {
	differs := func(what, is, asked string) error {
		return problem.New(problem.Invalid, fmt.Sprintf("this province was made with %s %s, not %s", what, is, asked),
			"leave the flag out, or make another province with another --data")
	}
	switch {
	case w.Name != "" && w.Name != p.Name:
		return differs("the name", p.Name, w.Name)
	case w.Backbone != 0 && p.external():
		return differs("other servers for", "nats and etcd", "backbones of its own")
	case w.Backbone != 0 && w.Backbone != p.Backbone:
		return differs("--backbone", strconv.Itoa(p.Backbone), strconv.Itoa(w.Backbone))
	case w.Insecure && !p.Insecure:
		return differs("links that are", "encrypted", "--insecure")
	case w.NoDrills && !p.NoDrills:
		return differs("processes that are", "open to drills", "--no-drills")
	case w.Links != "" && w.Links != p.Links:
		return differs("--links", p.Links, w.Links)
	case len(w.NATS)+len(w.Etcd) > 0 && !p.external():
		return differs("backbones", "of its own", "other servers for nats and etcd")
	case len(w.Host) > 0 && !maps.Equal(w.Host, p.Host):
		return differs("--host", fmt.Sprint(p.Host), fmt.Sprint(w.Host))
	case len(w.NetNS) > 0 && !maps.Equal(w.NetNS, p.NetNS):
		return differs("--netns", fmt.Sprint(p.NetNS), fmt.Sprint(w.NetNS))
	}
	for s, n := range w.Shards {
		if max(1, p.Shards[s]) != n {
			return differs("shards of "+s, strconv.Itoa(max(1, p.Shards[s])), strconv.Itoa(n))
		}
	}
	return nil
}

// ReadPlan reads the settings of the province in the directory.
func (l Layout) ReadPlan() (p Plan, err error) {
	raw, err := os.ReadFile(l.Plan())
	if err != nil {
		return Plan{}, err
	}
	if err := json.Unmarshal(raw, &p); err != nil {
		return Plan{}, problem.Wrap(err, problem.Malformed, l.Plan()+" cannot be read", "restore it, or make another province with another --data")
	}
	return p, nil
}

// loadPlan applies the requested settings with nextPlan, and saves the plan if it has changed.
func loadPlan(l Layout, w Wish) (Plan, error) {
	p, err := nextPlan(l, w)
	if err == nil && w.Observe {
		err = p.checkMayObserve()
	}
	if err != nil {
		return Plan{}, err
	}
	if was, err := l.ReadPlan(); err == nil && reflect.DeepEqual(was, p) {
		return p, nil
	}
	return p, replaceJSON(l.Plan(), p)
}

// nextPlan returns the directory's plan with the requested settings applied, or a new plan. It writes nothing.
func nextPlan(l Layout, w Wish) (Plan, error) {
	p, err := l.ReadPlan()
	if errors.Is(err, os.ErrNotExist) {
		was, err := l.inherited()
		if err != nil {
			return Plan{}, err
		}
		p, err := w.withDefaults(was).newPlan()
		return p, cmp.Or(err, was.checkRestoreShards(p.Shards))
	}
	if err != nil {
		return Plan{}, err
	}
	p.Shards = p.shardsWith(l, w)
	if err := p.checkFixedSettings(w); err != nil {
		return p, err
	}
	p.update(w)
	return p, p.validate()
}

// update applies the requested settings that may change after the province has been created.
func (p *Plan) update(w Wish) {
	p.Division, p.Access = cmp.Or(w.Division, p.Division), string(access.Enforce)
	p.Grants, p.With = cmp.Or(w.Grants, p.Grants), union(p.With, w.With)
	if w.Proxies != nil {
		p.Proxies = w.Proxies
	}
	if w.Names != nil {
		p.Names = w.Names
	}
	if w.Proxy != nil {
		p.Proxy = *w.Proxy
	}
	if w.Traces != nil {
		p.Traces = *w.Traces
	}
	p.NATS, p.Etcd, p.Memory = overlay(p.NATS, w.NATS), overlay(p.Etcd, w.Etcd), overlay(p.Memory, w.Memory)
	p.HourlyLimits = overlay(p.HourlyLimits, w.HourlyLimits)
}

// overlay returns base with overrides applied. It modifies neither map.
func overlay[V any](base, overrides map[string]V) map[string]V {
	if len(overrides) == 0 {
		return base
	}
	merged := map[string]V{}
	maps.Copy(merged, base)
	maps.Copy(merged, overrides)
	return merged
}

// shardsWith returns the plan's shard counts, plus the requested counts of subsystems that are not running yet. A
// count becomes fixed when its subsystem is added.
func (p Plan) shardsWith(l Layout, w Wish) map[string]int {
	shards := map[string]int{}
	maps.Copy(shards, p.Shards)
	t, err := topology.Load(l.Topology())
	for s, n := range w.Shards {
		if err == nil && catalog.Of(s).Kind == catalog.Raft && !t.Runs(s) {
			shards[s] = n
		}
	}
	return shards
}

// layOut gives every process its ports in the block that begins at first.
func (p Plan) layOut(first int, host func(carrier string) string) *topology.Topology {
	t := &topology.Topology{Province: p.Name, Carriers: Carriers}
	p.addMissingProcesses(t, first, host)
	return t
}

// addMissingProcesses adds processes for the subsystems that the topology lacks, and returns these subsystems.
// Existing processes keep their ports.
func (p Plan) addMissingProcesses(t *topology.Topology, first int, host func(carrier string) string) (added []string) {
	next := first
	for _, proc := range t.Processes {
		next += len(Addresses(proc))
	}
	added, t.Shards = p.missingSubsystems(t), p.Shards
	for _, carrier := range Carriers {
		for _, subsystem := range added {
			for i := range p.count(subsystem) {
				proc := topology.Process{Name: ProcessName(carrier, subsystem, i+1), Carrier: carrier, Subsystem: subsystem, Ordinal: i + 1}
				Listen(&proc, host(carrier), next)
				next += len(Addresses(proc))
				t.Processes = append(t.Processes, proc)
			}
		}
	}
	slices.SortStableFunc(t.Processes, func(a, b topology.Process) int { return rank(a.Carrier) - rank(b.Carrier) })
	return added
}

// missingSubsystems returns the subsystems that the plan requires and the topology lacks.
func (p Plan) missingSubsystems(t *topology.Topology) []string {
	return slices.DeleteFunc(catalog.Names(), func(s string) bool { return p.count(s) == 0 || t.Runs(s) })
}

// Listen assigns consecutive ports to a process, starting at first.
func Listen(p *topology.Process, ip string, first int) {
	at := func(i int) string { return net.JoinHostPort(ip, strconv.Itoa(first+i)) }
	p.HTTP = at(0)
	if p.Subsystem == catalog.Backbone {
		p.NATS, p.Leaf, p.Cluster, p.Etcd, p.EtcdPeer = at(1), at(2), at(3), at(4), at(5)
		return
	}
	p.Node = at(1)
}

// ProcessName returns a process's unique name, such as unicom-nucleic-1.
func ProcessName(carrier, subsystem string, ordinal int) string {
	return fmt.Sprintf("%s-%s-%d", carrier, subsystem, ordinal)
}

// SubsystemOf returns the subsystem in a process's name.
func SubsystemOf(name string) string {
	if part := strings.Split(name, "-"); len(part) == 3 {
		return part[1]
	}
	return ""
}

// OrdinalOf returns the number in a process's name, or 0 if there is none.
func OrdinalOf(name string) int {
	n, _ := strconv.Atoi(name[strings.LastIndexByte(name, '-')+1:])
	return n
}

func (p Plan) count(subsystem string) int {
	if subsystem == "backbone" {
		return p.Backbone
	}
	if catalog.Of(subsystem).Optional && !slices.Contains(p.With, subsystem) {
		return 0
	}
	return catalog.Of(subsystem).Replicas
}

// replaceJSON writes v so that a crash leaves the old file or the new one.
func replaceJSON(path string, v any) error {
	raw, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return Replace(path, append(raw, '\n'), 0o644)
}

// Replace writes a file atomically, unless it already has these contents.
func Replace(path string, raw []byte, mode os.FileMode) error {
	if old, err := os.ReadFile(path); err == nil && slices.Equal(old, raw) {
		return nil
	}
	return atomicfile.Replace(path, raw, mode)
}
