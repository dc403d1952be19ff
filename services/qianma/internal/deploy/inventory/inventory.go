// Package inventory parses province.yaml, which lists a province's hosts, their carriers and their subsystems.
//
// Validation reports all mistakes at once, each with its line, field and fix. It also rejects layouts that would
// fail only when a host is lost, such as an even number of voters or two carriers in one rack. Only Resolve uses the
// network.
package inventory

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/domain/textfile"
	"qianma/internal/proxyconf"
)

// Example is a file to begin with.
//
//go:embed example.yaml
var Example string

// File is province.yaml.
type File struct {
	Province  string         `yaml:"province"`       // The province's name. It cannot be changed later.
	Division  string         `yaml:"division"`       // The province's GB/T 2260 code, such as 520000.
	Access    string         `yaml:"access"`         // Can only be enforce, the default.
	Grants    string         `yaml:"grants"`         // two-operators or one-operator. By default a new province needs two, and an existing province keeps its setting.
	Proxies   []string       `yaml:"proxies"`        // Addresses or networks of the proxies that terminate TLS.
	Names     []string       `yaml:"names"`          // Host names that clients use, such as code.example.
	Traces    string         `yaml:"traces"`         // An OpenTelemetry collector. By default nothing is traced.
	Ratio     float64        `yaml:"traces_ratio"`   // The fraction of tubes to trace. Default: 0.001.
	Shards    map[string]int `yaml:"shards"`         // Raft groups by subsystem, fixed at creation. Default: 4 for nucleic, or more if its hosts need them; 1 for the others.
	Replicas  int            `yaml:"replicas"`       // Replicas of each nucleic and vaccine shard at a carrier: 3 or 5. Default: 3, or the current number.
	MoveMiB   int            `yaml:"move_mib_per_s"` // The rate limit for moving a shard. Default: 64.
	Drills    bool           `yaml:"drills"`         // Allows drills to inject faults inside processes.
	Folder    string         `yaml:"folder"`         // The data folder on each host. Default: /var/lib/qianma.
	Port      int            `yaml:"port"`           // The first of the 60 ports that a host uses. Default: 7100.
	SSH       string         `yaml:"ssh"`            // The user who installs hosts. Without it, you install them by hand.
	SSHPort   int            `yaml:"ssh_port"`       // The port of sshd. Default: your SSH configuration.
	Sudo      bool           `yaml:"sudo"`           // Install through sudo.
	LogLevel  string         `yaml:"log_level"`      // debug, info, warn or error. Default: info.
	LastKnown int            `yaml:"last_known_mib"` // Disk space for each last-known copy. Default: 16384.
	Memory    map[string]int `yaml:"memory"`         // The soft memory limit in MiB by subsystem, such as {nucleic: 4096}.
	// The number of residents. plan and apply then note too few hosts, too little memory and too few shards.
	Population int `yaml:"population"`
	// HourlyLimits bound each grant's lookups. A limit that was never set is as in {people: 200000, outsiders: 10000, sign_in_codes: 600}. 0 lifts a limit.
	HourlyLimits map[string]int `yaml:"hourly_limits"`
	// With are the optional subsystems to run. One that a host's runs name is among them.
	With []string `yaml:"with"`
	// Public is the address of each carrier's proxy, such as https://a.code.example.
	Public map[string]string `yaml:"public"`
	// Proxy sets the listeners and limits of the proxies: server_cores, reserved, ipv6, waf and waf_header.
	Proxy proxyconf.Settings `yaml:"proxy"`
	// What pages call each carrier, such as {unicom: 电信云, mobile: 政务云}.
	CarrierNames map[string]string `yaml:"carrier_names"`
	// Logins of the proxies that apply configures, by carrier, such as {unicom: [root@10.188.1.5]}.
	ProxySSH map[string][]string `yaml:"proxy_ssh"`
	// false keeps apply from enabling the timers on the control machine.
	Timers *bool `yaml:"timers"`
	// Servers of your own, by carrier; hosts then run no backbone.
	NATS map[string][]string `yaml:"nats"`
	Etcd map[string][]string `yaml:"etcd"` // Your own etcd servers, by carrier.

	Hosts map[string]*Host `yaml:"hosts"` // The machines, by name.
	Order []string         `yaml:"-"`     // of the hosts, as they stand in the file

	Path string `yaml:"-"`

	lines  map[string]int // of each field, for what is refused later
	placed []string       // subsystems that the runs of some host name
}

// Host is one machine.
type Host struct {
	Carrier    string   `yaml:"carrier"`    // The host's carrier: unicom or mobile. These are labels for the two sites.
	Address    string   `yaml:"address"`    // Its IP address, or a DNS name that the control machine resolves.
	Listen     string   `yaml:"listen"`     // Behind NAT: its own IP address, which the hosts of its carrier also use. With 0.0.0.0, all hosts use address.
	Arch       string   `yaml:"arch"`       // amd64 or arm64. It selects the host's package if you name several. Default: amd64.
	Runs       []string `yaml:"runs"`       // Its subsystems. Default: all.
	Serves     []string `yaml:"serves"`     // What its display serves: codes, office or, by default, both.
	Votes      *bool    `yaml:"votes"`      // false makes its display a non-voting read replica.
	Public     string   `yaml:"public"`     // Its public name, if there is no proxy.
	Rack       string   `yaml:"rack"`       // Its rack. A shard's replicas go to different racks.
	Prefecture string   `yaml:"prefecture"` // The city where it stands.
	Folder     string   `yaml:"folder"`     // Overrides the province's folder.
	Port       int      `yaml:"port"`       // Overrides the province's port.
	SSH        string   `yaml:"ssh"`        // Overrides the province's ssh, as user or user@name.
	SSHPort    int      `yaml:"ssh_port"`   // Overrides the province's ssh_port.
	Sudo       *bool    `yaml:"sudo"`       // Overrides the province's sudo.

	DNS string `yaml:"-"` // the name that Resolve looked Address up by
}

// PopulationMax exceeds the population of any province.
const PopulationMax = 200_000_000

// Defaults for omitted fields.
const (
	DefaultFolder = "/var/lib/qianma"
	DefaultPort   = 7100
	// Ports is how many ports a host uses, from its first.
	Ports = catalog.HostPorts
)

// Load reads and validates a file.
func Load(path string) (*File, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, problem.Wrap(err, problem.NotFound, "there is no "+path, "begin with: qianma plan --example > province.yaml")
	}
	return Parse(filepath.Base(path), raw)
}

// Parse parses and validates a file's contents. name is used in error messages.
func Parse(name string, raw []byte) (*File, error) {
	raw, err := textfile.Decode(raw)
	if err != nil {
		refusal := problem.From(err)
		return nil, validationError(name, []fault{{what: refusal.Message, fix: refusal.Fix}})
	}
	f := &File{Path: name, lines: map[string]int{}}
	v := &validator{lines: f.lines, place: map[string]int{}}
	root, syntaxFaults, err := firstDocument(raw)
	if err != nil {
		return nil, validationError(name, []fault{translateYAMLError(err.Error())})
	}
	v.index(root, "")
	d := yaml.NewDecoder(bytes.NewReader(raw))
	d.KnownFields(true)
	if err := d.Decode(f); err != nil && !errors.Is(err, io.EOF) {
		found, decodedAll := decodeFaults(err)
		syntaxFaults = append(syntaxFaults, found...)
		if !decodedAll {
			return nil, validationError(name, syntaxFaults)
		}
	}
	f.Order = slices.SortedFunc(maps.Keys(f.Hosts), func(a, b string) int {
		return cmp.Or(cmp.Compare(v.place["hosts."+a], v.place["hosts."+b]), cmp.Compare(a, b))
	})
	f.applyDefaults()
	v.validate(f)
	v.validateServerCores(raw)
	v.validateEmptyLimits(raw)
	if faults := append(syntaxFaults, v.faults...); len(faults) > 0 {
		return nil, validationError(name, faults)
	}
	return f, nil
}

// firstDocument returns the first YAML document, and a fault for each further non-empty document.
func firstDocument(raw []byte) (root *yaml.Node, faults []fault, err error) {
	root = new(yaml.Node)
	for d, first := yaml.NewDecoder(bytes.NewReader(raw)), true; ; first = false {
		var doc yaml.Node
		switch err := d.Decode(&doc); {
		case errors.Is(err, io.EOF):
			return root, faults, nil
		case err != nil:
			return nil, nil, err
		case first:
			root = doc.Content[0]
		case doc.Content[0].Tag != "!!null":
			faults = append(faults, fault{line: doc.Line, what: "another document begins here", fix: "a file describes one province: take out the --- and what stands twice"})
		}
	}
}

func (f *File) applyDefaults() {
	setDefault(&f.Folder, DefaultFolder)
	setDefault(&f.Port, DefaultPort)
	for name, h := range f.Hosts {
		if h == nil {
			h = new(Host)
			f.Hosts[name] = h
		}
		setDefault(&h.Folder, f.Folder)
		setDefault(&h.Port, f.Port)
		setDefault(&h.SSH, f.SSH)
		setDefault(&h.SSHPort, f.SSHPort)
		setDefault(&h.Sudo, &f.Sudo)
		f.placed = append(f.placed, h.Runs...)
	}
	for _, s := range catalog.Optional() {
		if f.Places(s) && !slices.Contains(f.With, s) {
			f.With = append(f.With, s)
		}
	}
	for _, h := range f.Hosts {
		f.addImpliedSubsystems(h)
	}
}

// addImpliedSubsystems completes a host's runs. A host without runs gets all subsystems. A subsystem from
// a later release that the file places nowhere runs wherever its catalog.Subsystem.Beside runs.
func (f *File) addImpliedSubsystems(h *Host) {
	all := len(h.Runs) == 0
	for _, s := range catalog.With(f.With...) {
		if s.Kind == catalog.Transport && f.External() {
			continue
		}
		implied := s.Added() && !f.Places(s.Name) && slices.Contains(h.Runs, s.Beside)
		if all || implied {
			h.Runs = append(h.Runs, s.Name)
		}
	}
}

// Include has the effect of naming an optional subsystem under with.
func (f *File) Include(subsystem string) {
	if slices.Contains(f.With, subsystem) {
		return
	}
	f.With = append(f.With, subsystem)
	for _, h := range f.Hosts {
		if slices.Contains(h.Runs, catalog.Of(subsystem).Beside) {
			h.Runs = append(h.Runs, subsystem)
		}
	}
}

// Places reports whether the file names a subsystem among those that some host runs.
func (f *File) Places(subsystem string) bool { return slices.Contains(f.placed, subsystem) }

// External reports whether the province uses external NATS and etcd servers.
func (f *File) External() bool { return len(f.NATS)+len(f.Etcd) > 0 }

// Running are the hosts of a carrier that run a subsystem, in the file's order.
func (f *File) Running(carrier, subsystem string) (out []string) {
	for _, name := range f.Order {
		if h := f.Hosts[name]; h.Carrier == carrier && slices.Contains(h.Runs, subsystem) {
			out = append(out, name)
		}
	}
	return out
}

func setDefault[T comparable](v *T, otherwise T) {
	var zero T
	if *v == zero {
		*v = otherwise
	}
}

// fault is one mistake in the file.
type fault struct {
	line      int // 0 for a fault of the whole file
	field     string
	what, fix string
}

func (f fault) String() string {
	s := f.what
	if f.field != "" {
		s = f.field + ": " + s
	}
	if f.line > 0 {
		s = "line " + strconv.Itoa(f.line) + ": " + s
	}
	if f.fix != "" {
		s += "; " + f.fix
	}
	return s
}

// validationError combines the faults into one error, sorted by line.
func validationError(name string, faults []fault) error {
	slices.SortStableFunc(faults, func(a, b fault) int { return a.line - b.line })
	faults = slices.Compact(faults) // a bad default is found once for each host that inherits it
	var lines []string
	for _, f := range faults {
		lines = append(lines, f.String())
	}
	head := name + ": "
	if len(lines) > 1 {
		head = fmt.Sprintf("%s has %d mistakes:\n  ", name, len(lines))
	}
	return problem.New(problem.Invalid, head+strings.Join(lines, "\n  "), "fix the file, then run the command again; nothing was changed")
}

var (
	atLine       = regexp.MustCompile(`^(?:yaml: )?line (\d+): (.*)$`)
	noField      = regexp.MustCompile(`^field (\S+) not found in type \w+\.(\w+)$`)
	badKind      = regexp.MustCompile("^cannot unmarshal !!(\\w+)(?: `(.*)`)? into (.*)$")
	duplicateKey = regexp.MustCompile(`^mapping key "(.*)" already defined at line (\d+)$`)
)

// decodeFaults converts a YAML error into faults. decodedAll reports that the decoder continued past every mistake,
// so that the rest of the file can be validated.
func decodeFaults(err error) (out []fault, decodedAll bool) {
	var t *yaml.TypeError
	if !errors.As(err, &t) {
		return []fault{translateYAMLError(err.Error())}, false
	}
	for _, text := range t.Errors {
		out = append(out, translateYAMLError(text))
	}
	return out, !slices.ContainsFunc(t.Errors, func(text string) bool { return strings.Contains(text, "already defined") })
}

// translateYAMLError rewrites one of the decoder's messages for an operator.
func translateYAMLError(text string) fault {
	f := fault{what: strings.TrimPrefix(text, "yaml: ")}
	if m := atLine.FindStringSubmatch(text); m != nil {
		f.line, _ = strconv.Atoi(m[1])
		f.what = m[2]
	}
	if m := noField.FindStringSubmatch(f.what); m != nil {
		of, known := "a province", fields(reflect.TypeFor[File]())
		if m[2] == "Host" {
			of, known = "a host", fields(reflect.TypeFor[Host]())
		}
		if m[2] == "Settings" {
			of, known = "proxy", fields(reflect.TypeFor[proxyconf.Settings]())
		}
		f.what, f.fix = "there is no field "+m[1], "the fields of "+of+" are "+strings.Join(known, ", ")
	}
	if m := badKind.FindStringSubmatch(f.what); m != nil {
		f.what, f.fix = "a value of another kind is needed here than "+strings.TrimSpace(m[2]+" ("+m[1]+")"), "write "+describeType(m[3])
	}
	if m := duplicateKey.FindStringSubmatch(f.what); m != nil {
		f.what, f.fix = m[1]+" stands twice; it is in line "+m[2]+" too", "keep one of them"
	}
	return f
}

func fields(t reflect.Type) (out []string) {
	for i := range t.NumField() {
		if name := t.Field(i).Tag.Get("yaml"); name != "-" && name != "" {
			out = append(out, name)
		}
	}
	return out
}

// describeType describes a Go type in YAML terms.
func describeType(t string) string {
	switch {
	case t == "int":
		return "a whole number"
	case t == "float64":
		return "a number"
	case t == "bool":
		return "true or false"
	case strings.HasPrefix(t, "[]"):
		return "a list: [a, b]"
	case strings.HasPrefix(t, "map["), strings.Contains(t, "."):
		return "fields below it: {name: value}"
	}
	return "a word"
}

// Readdress replaces a host's address in the file's text, and preserves all formatting and comments.
func Readdress(raw []byte, host, address string) ([]byte, error) {
	var root yaml.Node
	if err := yaml.Unmarshal(raw, &root); err != nil || len(root.Content) == 0 {
		return nil, problem.Wrap(err, problem.Malformed, "the file cannot be read", "qianma plan says why")
	}
	at := root.Content[0]
	for _, key := range []string{"hosts", host, "address"} {
		if at = child(at, key); at == nil {
			return nil, problem.New(problem.NotFound, "the file has no host "+host, "qianma plan lists what is in it")
		}
	}
	if at.Kind != yaml.ScalarNode {
		return nil, problem.New(problem.Invalid, "the address of "+host+" is not written out in the file", "change it there, then apply")
	}
	lines := strings.SplitAfter(string(raw), "\n")
	line := lines[at.Line-1]
	begin := len(string([]rune(line)[:at.Column-1])) // a column counts characters
	lines[at.Line-1] = line[:begin] + strings.Replace(line[begin:], at.Value, address, 1)
	return []byte(strings.Join(lines, "")), nil
}

// child returns the value of a mapping's key, or nil.
func child(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return nil
}
