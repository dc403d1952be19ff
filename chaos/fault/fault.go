// Package fault is the catalogue of faults that can be injected into a province. Each fault lists the actions that
// inject it, the actions that undo it, and the checks that verify that it is gone.
//
// A plan is plain data, so it can be saved before anything is touched, and undone by a process that has never seen the
// drill. Undo actions are idempotent, and are safe even if the fault was never injected. An undo is verified against the
// system (supervisor, links, files), never against the plan.
//
// Package drill, not this package, decides when to inject a fault and whether doing so is safe.
package fault

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/mishap"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/netfault/link"
	"qianma/internal/netfault/wire"
)

// Duration is a time.Duration that files write as text, such as 1.5s.
type Duration time.Duration

// D returns d as a time.Duration.
func (d Duration) D() time.Duration { return time.Duration(d) }

func (d Duration) String() string { return time.Duration(d).String() }

// UnmarshalYAML reads 1.5s.
func (d *Duration) UnmarshalYAML(n *yaml.Node) error {
	v, err := time.ParseDuration(n.Value)
	if err != nil || v < 0 {
		return badValue(n, "a duration of 0s or more, such as 1.5s")
	}
	*d = Duration(v)
	return nil
}

// badValue returns an error after which the decoder continues, and so finds the file's other mistakes.
func badValue(n *yaml.Node, want string) error {
	return &yaml.TypeError{Errors: []string{fmt.Sprintf("line %d: %q is not %s", n.Line, n.Value, want)}}
}

// MarshalJSON writes 1.5s.
func (d Duration) MarshalJSON() ([]byte, error) { return json.Marshal(d.String()) }

// UnmarshalJSON reads 1.5s.
func (d *Duration) UnmarshalJSON(raw []byte) error {
	var s string
	if err := json.Unmarshal(raw, &s); err != nil {
		return err
	}
	v, err := time.ParseDuration(s)
	*d = Duration(v)
	return err
}

// Spec is a fault as a drill asks for it.
type Spec struct {
	Fault  string   `yaml:"fault" json:"fault"`             // One of the faults below.
	Target string   `yaml:"target" json:"target,omitempty"` // What the fault hits.
	For    Duration `yaml:"for" json:"for,omitzero"`        // How long it lasts. Without it, the fault is over once it is done.
	Kind   string   `yaml:"kind" json:"kind,omitempty"`     // Of links: node, nats, leaf or etcd. By default all.
	Delay  Duration `yaml:"delay" json:"delay,omitzero"`    // Of links, packets or a disk.
	Jitter Duration `yaml:"jitter" json:"jitter,omitzero"`  // Up to this much more delay.
	Share  float64  `yaml:"share" json:"share,omitzero"`    // Of new connections that are lost, of packets that are harmed, or of one CPU that is left.
	Bytes  int      `yaml:"bytes" json:"bytes,omitzero"`    // A second on a connection or on the line, or of memory.
	Every  Duration `yaml:"every" json:"every,omitzero"`    // The period of a fault that comes and goes.
	Point  string   `yaml:"point" json:"point,omitempty"`   // Where a process panics. `qianma drill faults` lists the points.
	Job    string   `yaml:"job" json:"job,omitempty"`       // The work of which pieces are omitted. `qianma drill faults` lists the jobs.
	Nth    uint64   `yaml:"nth" json:"nth,omitzero"`        // Every so-manieth piece is omitted.
	Part   string   `yaml:"part" json:"part,omitempty"`     // Of what a process stores: log or state. By default any.
	Jump   Shift    `yaml:"jump" json:"jump,omitzero"`      // Of a clock, such as 2h or -2h.
	Rate   float64  `yaml:"rate" json:"rate,omitzero"`      // The seconds that a clock gains each second.
	Times  float64  `yaml:"times" json:"times,omitzero"`    // Of a surge or a morning: how many times the traffic.
}

// Action is one step of a plan. It is plain data.
type Action struct {
	Do    string     `json:"do"`
	On    string     `json:"on,omitempty"`    // process
	For   Duration   `json:"for,omitzero"`    // duration of a hold, a rule or a wait
	Every Duration   `json:"every,omitzero"`  // period of a flapping rule
	Rule  *link.Rule `json:"rule,omitempty"`  // on links
	Harm  *wire.Rule `json:"harm,omitempty"`  // on packets
	Path  string     `json:"path,omitempty"`  // a path inside the process's directory, or an id
	Seed  uint64     `json:"seed,omitempty"`  // for random choices
	Bytes []byte     `json:"bytes,omitempty"` // the message to publish

	Order   *mishap.Order `json:"order,omitempty"`   // a fault inside a process; on withdrawal, Path has its id
	All     []string      `json:"all,omitempty"`     // processes that are hit at the same moment
	Squeeze *Squeeze      `json:"squeeze,omitempty"` // a CPU or memory limit for a process
}

// String formats the action for a printed plan.
func (a Action) String() string {
	s := a.Do
	if a.On != "" {
		s += " " + a.On
	}
	if a.Path != "" {
		s += " " + a.Path
	}
	if a.Rule != nil {
		s += " " + compactJSON(a.Rule)
	}
	if a.Harm != nil {
		s += " " + compactJSON(a.Harm)
	}
	if a.Order != nil {
		s += " " + string(a.Order.Kind)
	}
	if len(a.All) > 0 {
		s += " of " + strings.Join(a.All, " ")
	}
	if a.Squeeze != nil {
		s += " " + compactJSON(a.Squeeze)
	}
	if a.Every > 0 {
		s += " every " + a.Every.String()
	}
	if a.For > 0 {
		s += " (at most " + a.For.String() + ")"
	}
	return s
}

func compactJSON(rule any) string {
	raw, err := json.Marshal(rule)
	if err != nil {
		return err.Error()
	}
	return string(raw)
}

// Plan is a fault with its targets resolved: the actions that inject it, and the actions that undo it.
type Plan struct {
	ID      string   `json:"id"`
	Spec    Spec     `json:"spec"`
	Seed    uint64   `json:"seed"`
	Targets []string `json:"targets"`
	Inject  []Action `json:"inject"`
	Undo    []Action `json:"undo"`
	// Verify lists the checks that must pass after the undo.
	Verify []Action `json:"verify"`
	// Down lists the processes that cannot serve their group during the fault.
	Down []string `json:"down,omitempty"`
	// Traffic is true if the fault is only extra traffic from the drill, and touches no process.
	Traffic bool `json:"traffic,omitempty"`
	// Tells names a gauge of the targets that becomes non-zero when the system detects a fault that clients do not
	// notice.
	Tells string `json:"tells,omitempty"`

	Note string `json:"note,omitempty"` // which part of the fault does not apply on this province
}

// Fault is an entry of the catalogue.
type Fault struct {
	Name  string
	Says  string // description for users
	Needs string // what the province must have: Links, Namespaces, Disks
	plan  func(p *Plan, s Spec, t Targets) error
	gauge string // Plan.Tells
}

// Catalogue lists every fault by its stable name.
var Catalogue = map[string]Fault{}

func register(f Fault) { Catalogue[f.Name] = f }

// Names returns the names of all faults, sorted.
func Names() []string { return slices.Sorted(maps.Keys(Catalogue)) }

// Prepare resolves the targets and builds the plan. It changes nothing.
func Prepare(ctx context.Context, w *admin.World, id string, s Spec, seed uint64) (Plan, error) {
	if err := CheckNeeds(w, Catalogue[s.Fault].Needs); err != nil {
		return Plan{}, err
	}
	t, err := Find(ctx, w, s.Target, seed)
	if err != nil {
		return Plan{}, err
	}
	p, err := layOut(id, s, seed, t)
	if err != nil {
		return p, err
	}
	if w.Hosts != nil {
		if err := p.adaptToHosts(w); err != nil {
			return p, err
		}
	}
	return p, p.checkTakesOrders(ctx, w)
}

// Sketch is Prepare for a province that need not run. The first voter of a group stands for its leader.
func Sketch(t *topology.Topology, id string, s Spec, seed uint64) (Plan, error) {
	firstVoter := func(voters []topology.Process, _ int) string { return voters[0].Name }
	targets, err := find(&admin.World{Topology: t}, firstVoter, s.Target, seed)
	if _, known := Catalogue[s.Fault]; err != nil || !known { // a drill's validation names an unknown fault
		return Plan{}, err
	}
	return layOut(id, s, seed, targets)
}

func layOut(id string, s Spec, seed uint64, t Targets) (Plan, error) {
	f, ok := Catalogue[s.Fault]
	if !ok {
		return Plan{}, fmt.Errorf("there is no fault %q; there are %v", s.Fault, Names())
	}
	p := Plan{ID: id, Spec: s, Seed: seed, Tells: f.gauge, Targets: t.Names()}
	err := f.plan(&p, s, t)
	return p, err
}

// The features that a fault may require of a province.
const (
	Links      = "links"      // links go through the proxy
	Namespaces = "namespaces" // each carrier has its own network namespace
	Disks      = "disks"      // each carrier has a file system of its own
)

// ErrNoLinks is returned when a fault needs links that are not proxied,
// ErrNoNamespaces when it needs carriers that are each in a network namespace.
var (
	ErrNoLinks      = fmt.Errorf("the links of this province are not proxied; bring it up with: qianma up --links proxied")
	ErrNoNamespaces = fmt.Errorf("the carriers of this province are in no network namespaces; bring it up, as root, with: qianma up --links namespaces")
)

// CheckNeeds returns an error if the province lacks the feature that needs names.
func CheckNeeds(w *admin.World, needs string) error {
	switch {
	case needs == Links && !w.HasLinks():
		return ErrNoLinks
	case needs == Namespaces && w.Wire() == nil:
		return ErrNoNamespaces
	case needs == Disks && !hasDisks(w):
		return ErrNoDisks
	}
	return nil
}

// grace is how long holds and rules outlast the fault's duration before they expire by themselves, in case the agent
// that would remove them dies too.
const grace = 30 * time.Second

func (p *Plan) inject(a ...Action) { p.Inject = append(p.Inject, a...) }
func (p *Plan) undo(a ...Action)   { p.Undo = append(p.Undo, a...) }
func (p *Plan) verify(a ...Action) { p.Verify = append(p.Verify, a...) }

func (p *Plan) expiry() Duration { return p.Spec.For + Duration(grace) }
