// Package drill rehearses a failure on a running province. It checks the steady state, sends traffic, injects and undoes
// faults, and reports which invariants and objectives held.
//
// A drill refuses to start if the province is unhealthy, another drill is running, the kill switch (the lever) is
// engaged, or a fault would cost a quorum without the drill file allowing that. However the drill ends (normally, on a
// missed objective, by a signal or by a crash), each fault's agent undoes the fault and verifies the undo against the
// system.
//
// When a drill ends, it withdraws every list of the synthetic office 529800, including the lists of a drill that was
// killed.
package drill

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"qianma/chaos/check"
	"qianma/chaos/drills"
	"qianma/chaos/fault"
	"qianma/chaos/model"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
	"qianma/cluster/problem"
	"qianma/internal/alerts"
	"qianma/internal/domain/textfile"
)

// Drill is a drill file.
type Drill struct {
	Name       string            `yaml:"name" json:"name"`
	Says       string            `yaml:"says" json:"says"`                     // what fails and what must hold, in plain words
	Row        string            `yaml:"row" json:"row"`                       // its row in the failure table
	Traffic    traffic.Shape     `yaml:"traffic" json:"traffic"`               // the load during the whole drill
	Steady     fault.Duration    `yaml:"steady" json:"steady"`                 // healthy time before the first fault
	Steps      []Step            `yaml:"steps" json:"steps"`                   // faults, in sequence or at once
	Mix        *Mix              `yaml:"mix" json:"mix,omitempty"`             // instead of steps: random pairs of faults
	After      fault.Duration    `yaml:"after" json:"after"`                   // traffic after the last fault
	Quiet      fault.Duration    `yaml:"quiet" json:"quiet"`                   // longest wait for the replicas to become equal
	Limits     Limits            `yaml:"limits" json:"limits"`                 // how much the faults may affect
	Objectives report.Objectives `yaml:"objectives" json:"objectives"`         // targets for the measurements
	Invariants []string          `yaml:"invariants" json:"invariants"`         // empty: all that are not optional
	Owes       model.Level       `yaml:"owes" json:"owes"`                     // level that must survive: committed or replicated
	Plant      string            `yaml:"plant" json:"plant,omitempty"`         // canary: the violation planted in the history
	MustFail   string            `yaml:"must_fail" json:"must_fail,omitempty"` // the invariant that a canary breaks
	Needs      string            `yaml:"needs" json:"needs,omitempty"`         // links, namespaces or disks
	Town       *Town             `yaml:"town" json:"town,omitempty"`           // instead of traffic
	Shards     int               `yaml:"shards" json:"shards,omitempty"`       // of nucleic, if a suite starts the province; 0: one

	// Paced fits the drill to the machine's speed. A step is over only when every replica has caught
	// up, and the traffic ends After the last step. No drill file can set it.
	Paced bool `yaml:"-" json:"-"`
}

// Step is a fault at its time.
type Step struct {
	At         fault.Duration `yaml:"at" json:"at"`               // When the fault begins, after the steady time.
	Then       bool           `yaml:"then" json:"then,omitempty"` // Also wait until the previous step is over.
	fault.Spec `yaml:",inline"`

	// DrainAfter notes what has been written so long into the fault. The fault ends when every holder
	// has all of that, and the drill fails if For is over first.
	DrainAfter fault.Duration `yaml:"drain_after" json:"drain_after,omitzero"`

	// No drill file can set these.
	Rest time.Duration `yaml:"-" json:"-"` // with Then: between the step before and this step
	With bool          `yaml:"-" json:"-"` // begins when the step before begins
}

// Limits bounds how much of the province a drill's faults may affect.
type Limits struct {
	// HarmUsers lets the drill go on although the codes of a deployed province miss their objectives.
	HarmUsers bool `yaml:"harm_users" json:"harm_users,omitempty"`

	Processes int    `yaml:"processes" json:"processes"` // touched at once; 0: 1
	Quorum    string `yaml:"quorum" json:"quorum"`       // "keep", or "may be lost" when that is what is rehearsed
	// Carriers and Hosts raise the limit by the number of processes that this many carriers or hosts run, whichever
	// subsystems the province has.
	Carriers int `yaml:"carriers" json:"carriers,omitempty"`
	Hosts    int `yaml:"hosts" json:"hosts,omitempty"`
	// Clusters allows more processes than the other limits if they all belong to at most this many clusters, of any
	// size. A cluster is a subsystem at a carrier.
	Clusters int `yaml:"clusters" json:"clusters,omitempty"`
}

// mayLose is the value of Limits.Quorum that allows the loss of a quorum.
const mayLose = "may be lost"

// Limits of a drill file.
const (
	fileMax   = 64 << 10 // bytes
	stepsMax  = 100
	shardsMax = 64
	listedMax = 1_000_000                     // people on its list
	testedMax = 100                           // tests of each person beforehand
	lengthMax = fault.Duration(2 * time.Hour) // of all steps together
)

var unknownField = regexp.MustCompile(`field (\S+) not found in type \S+`)

// Parse reads a drill and reports every mistake in the file at once. It returns the drill together with the error,
// unless the file is not YAML.
func Parse(raw []byte) (*Drill, error) {
	dec := yaml.NewDecoder(io.LimitReader(bytes.NewReader(raw), fileMax))
	dec.KnownFields(true)
	d := &Drill{
		Steady: fault.Duration(5 * time.Second), After: fault.Duration(8 * time.Second), Quiet: fault.Duration(3 * time.Minute),
		Limits: Limits{Processes: 1, Quorum: "keep"}, Traffic: traffic.Shape{Tests: 60, Displays: 120},
		Owes: model.Committed,
	}
	var errs []error
	err := dec.Decode(d)
	if fields, ok := errors.AsType[*yaml.TypeError](err); ok {
		for _, text := range fields.Errors {
			errs = append(errs, errors.New(unknownField.ReplaceAllString(text, "there is no field $1 here; see reference/drills.md of the manual")))
		}
	} else if err != nil {
		return nil, err
	}
	return d, errors.Join(append(errs, d.Validate())...)
}

// Validate reports every mistake in the drill at once.
func (d *Drill) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if d.Name == "" || strings.ContainsAny(d.Name, " /\\.") {
		bad("name %q must be one word, as the file is called", d.Name)
	}
	if d.Shards < 0 || d.Shards > shardsMax {
		bad("shards is %d: write 1 to %d, or leave it out", d.Shards, shardsMax)
	}
	if d.Says == "" {
		bad("says is empty: what is lost, and what must hold, in plain words")
	}
	if d.Limits.Quorum != "keep" && d.Limits.Quorum != mayLose {
		bad(`limits.quorum is %q: write "keep" or %q`, d.Limits.Quorum, mayLose)
	}
	if d.Owes != model.Committed && d.Owes != model.Replicated {
		bad("owes is %q: write committed, or replicated where disks are destroyed", d.Owes)
	}
	if d.Traffic.Tests <= 0 || d.Traffic.Displays <= 0 {
		bad("traffic must have tests and displays: what carries no traffic notices nothing")
	}
	if d.Traffic.Listed < 0 || d.Traffic.Listed > listedMax {
		bad("traffic.listed is %d: write 0 to %d", d.Traffic.Listed, listedMax)
	}
	if d.Traffic.Tested < 0 || d.Traffic.Tested > testedMax {
		bad("traffic.tested is %d: write 0 to %d", d.Traffic.Tested, testedMax)
	}
	if len(d.Steps) > stepsMax || d.Length() > lengthMax {
		bad("the drill is longer than %d steps or %s", stepsMax, lengthMax)
	}
	if len(d.Steps) == 0 && d.Plant == "" && d.Mix == nil {
		bad("a drill that breaks nothing proves nothing: it needs steps")
	}
	if d.Mix != nil {
		d.Mix.validate(bad)
		if len(d.Steps) > 0 {
			bad("a drill has steps or a mix, not both")
		}
	}
	if d.Town != nil {
		d.validateTown(bad)
	}
	for i, s := range d.Steps {
		if _, ok := fault.Catalogue[s.Fault]; !ok {
			bad("step %d: there is no fault %q; there are %s", i+1, s.Fault, strings.Join(fault.Names(), ", "))
		}
		if s.DrainAfter != 0 && (s.DrainAfter < 0 || s.DrainAfter >= s.For) {
			bad("step %d: drain_after must lie within for", i+1)
		}
		if s.Fault == fault.Morning && d.Traffic.Tested == 0 {
			bad("step %d: a morning follows a mass test: write traffic.tested", i+1)
		}
	}
	if d.MustFail != "" && !slices.Contains(d.invariants(), d.MustFail) {
		bad("must_fail is %q, which is no invariant that is held here", d.MustFail)
	}
	known := slices.Concat(check.Names, check.Optional)
	for _, name := range d.Invariants {
		if !slices.Contains(known, name) {
			bad("there is no invariant %q; there are %s", name, strings.Join(known, ", "))
		}
	}
	if !slices.Contains([]string{"", fault.Links, fault.Namespaces, fault.Disks}, d.Needs) {
		bad("needs is %q: write %s, %s or %s", d.Needs, fault.Links, fault.Namespaces, fault.Disks)
	}
	if o := d.Objectives; min(o.UploadSuccess, o.DisplaySuccess) < 0 || max(o.UploadSuccess, o.DisplaySuccess) > 100 {
		bad("objectives.upload_success and display_success are percentages: write a number from 0 to 100")
	}
	if name := d.Objectives.Alert; name != "" {
		c := alerts.Named(name)
		switch {
		case c == nil || c.NoRule || c.Severity == "none" || !c.IsCheckedBy(alerts.Process) && !c.IsCheckedBy(alerts.Status):
			bad("objectives.alert is %q, which qianma alerts cannot list or Prometheus lacks", name)
		case d.Town != nil:
			bad("a drill with a town cannot assert an alert")
		case (d.Length() + d.After).D() < c.For:
			bad("%s waits %s, so the drill ends before it can fire", name, c.For)
		}
	}
	if d.Plant != "" && plants[d.Plant] == nil {
		bad("there is no plant %q", d.Plant)
	}
	return errors.Join(errs...)
}

// Length returns the time from the end of the steady period until the end of the last step.
func (d *Drill) Length() fault.Duration {
	var end fault.Duration
	if d.Mix != nil {
		end = d.Mix.length()
	}
	for _, s := range d.Steps {
		end = max(end, s.At+s.For)
	}
	return end
}

// Duration is how long traffic flows.
func (d *Drill) Duration() time.Duration { return (d.Steady + d.Length() + d.After).D() }

// invariants returns the names of the checks that apply to the drill.
func (d *Drill) invariants() []string {
	if len(d.Invariants) > 0 {
		return d.Invariants
	}
	return check.Names
}

// Load reads a built-in drill by its name, or a drill file. Like Parse, it may return a drill together with an error.
func Load(name string) (*Drill, error) {
	raw, err := drills.Files.ReadFile(name + ".yaml")
	if errors.Is(err, fs.ErrNotExist) || strings.ContainsAny(name, "/.") {
		raw, err = textfile.Read(name)
	}
	if problem.Is(err, problem.Malformed) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("there is no drill %q (qianma drill list names them), nor a file of that name", name)
	}
	d, err := Parse(raw)
	if err != nil {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return d, err
}

// All returns every drill in the binary, by name.
func All() ([]*Drill, error) {
	names, err := fs.Glob(drills.Files, "*.yaml")
	if err != nil {
		return nil, err
	}
	var out []*Drill
	for _, n := range names {
		d, err := Load(strings.TrimSuffix(path.Base(n), ".yaml"))
		if err != nil {
			return nil, err
		}
		out = append(out, d)
	}
	return out, nil
}
