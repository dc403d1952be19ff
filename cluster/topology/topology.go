// Package topology is the list of a province's processes: who there is, at
// which carrier, and where each listens.
//
// Raft members, RPC peers and feeds name processes, never addresses; a name is resolved here at
// every dial, so a process may move without any state being rewritten. The file is the seed: the
// registry's later entries override it, and losing the registry loses nothing that the file says.
package topology

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/cluster/catalog"
)

// Process is one process of the province.
type Process struct {
	Name      string `json:"name"` // "unicom-nucleic-1"
	Carrier   string `json:"carrier"`
	Subsystem string `json:"subsystem"` // as package catalog names it
	Ordinal   int    `json:"ordinal"`   // 1..n within carrier and subsystem
	Node      string `json:"node"`      // host:port of raft and RPC ("" for a backbone)
	HTTP      string `json:"http"`      // host:port of the public HTTP API
	// HTTPS is whether other machines have to ask the API over HTTPS. It answers both.
	HTTPS bool `json:"https,omitempty"`
	// Public is the URL at which browsers reach the API from outside; it may have a path.
	Public string `json:"public,omitempty"`
	// Nonvoter is a read replica: it follows every shard and never gets a vote.
	Nonvoter bool `json:"nonvoter,omitempty"`
	// Listen is the IP address that a process behind NAT listens on: see Bind and Inside.
	Listen string `json:"listen,omitempty"`
	// A backbone's own listeners.
	NATS     string `json:"nats,omitempty"`      // clients
	Leaf     string `json:"leaf,omitempty"`      // leaf nodes of the other carrier
	Cluster  string `json:"cluster,omitempty"`   // routes between backbones of this carrier
	Etcd     string `json:"etcd,omitempty"`      // clients
	EtcdPeer string `json:"etcd_peer,omitempty"` // peers of this carrier
}

// Topology is a whole province.
type Topology struct {
	Province  string         `json:"province"`
	Carriers  []string       `json:"carriers"`
	Shards    map[string]int `json:"shards"` // groups per subsystem, fixed when the province is made
	Processes []Process      `json:"processes"`
	// Placements are the maps of the subsystems whose processes hold only some shards.
	Placements []Placement `json:"placements,omitempty"`
	// MoveMiB is how many MiB of a shard are sent to a new holder in a second; 0: the usual.
	MoveMiB int `json:"move_mib_per_s,omitempty"`
	// CarrierNames are shown to people in place of the labels in Carriers.
	CarrierNames map[string]string `json:"carrier_names,omitempty"`
}

// ShardsOf is how many groups a subsystem is cut into; at least 1.
func (t *Topology) ShardsOf(subsystem string) int { return max(1, t.Shards[subsystem]) }

// Runs reports whether the province has processes of a subsystem.
func (t *Topology) Runs(subsystem string) bool {
	return slices.ContainsFunc(t.Processes, func(p Process) bool { return p.Subsystem == subsystem })
}

// Replicated lists the subsystems of raft groups that the province runs. A province that was made
// by an older build may lack some of the catalogue's.
func (t *Topology) Replicated() []string {
	return slices.DeleteFunc(catalog.OfKind(catalog.Raft), func(s string) bool { return !t.Runs(s) })
}

// Find returns the process of that name.
func (t *Topology) Find(name string) (Process, bool) {
	i := slices.IndexFunc(t.Processes, func(p Process) bool { return p.Name == name })
	if i < 0 {
		return Process{}, false
	}
	return t.Processes[i], true
}

// Belongs finds the group of a process that proved its name. A process that has joined since the
// file was written is known by the form of its name.
func (t *Topology) Belongs(name string) (carrier, subsystem string, ok bool) {
	if p, ok := t.Find(name); ok {
		return p.Carrier, p.Subsystem, true
	}
	part := strings.Split(name, "-")
	if len(part) != 3 || len(t.Select(part[0], part[1])) == 0 {
		return "", "", false
	}
	_, err := strconv.ParseUint(part[2], 10, 16)
	return part[0], part[1], err == nil
}

// IsReplaced reports whether a certificate for a name lacks the address that the topology gives that name.
// Certificates cannot be revoked, and a replaced host starts its processes when it is powered on.
func (t *Topology) IsReplaced(name string, cert interface{ VerifyHostname(string) error }) bool {
	p, listed := t.Find(name)
	host, _, err := net.SplitHostPort(p.HTTP)
	return listed && err == nil && cert.VerifyHostname(host) != nil
}

// Select returns the processes of a carrier and subsystem in order of their
// ordinals. An empty string matches all; the order is then the file's.
func (t *Topology) Select(carrier, subsystem string) []Process {
	var out []Process
	for _, p := range t.Processes {
		if (carrier == "" || p.Carrier == carrier) && (subsystem == "" || p.Subsystem == subsystem) {
			out = append(out, p)
		}
	}
	if carrier == "" || subsystem == "" {
		return out
	}
	slices.SortFunc(out, func(a, b Process) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	return out
}

// URL is where browsers and programs reach the process's HTTP API; "" where its
// address stands for every address of its machine.
func (p *Process) URL() string {
	host, _, err := net.SplitHostPort(p.HTTP)
	if ip := net.ParseIP(host); err != nil || host == "" || ip != nil && ip.IsUnspecified() {
		return ""
	}
	return p.Base()
}

// Base returns the base URL of the process's HTTP API.
func (p *Process) Base() string {
	if p.HTTPS {
		return "https://" + p.HTTP
	}
	return "http://" + p.HTTP
}

// URLs lists where the province's processes are reached.
func (t *Topology) URLs() (out []string) {
	for i := range t.Processes {
		if url := t.Processes[i].URL(); url != "" {
			out = append(out, url)
		}
	}
	return out
}

// Others returns the carriers that are not the given one.
func (t *Topology) Others(carrier string) []string {
	return slices.DeleteFunc(slices.Clone(t.Carriers), func(c string) bool { return c == carrier })
}

// Load reads a topology file.
func Load(path string) (*Topology, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	t := new(Topology)
	if err := json.Unmarshal(raw, t); err != nil {
		return nil, fmt.Errorf("topology %s: %w", path, err)
	}
	return t, t.Validate()
}

// Save writes the file so that a crash leaves the old one or the new one.
func (t *Topology) Save(path string) error {
	raw, err := json.MarshalIndent(t, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Replace(path, append(raw, '\n'), 0o600)
}

// Validate reports every fault at once.
func (t *Topology) Validate() error {
	var faults []error
	seen := map[string]bool{}
	for _, p := range t.Processes {
		if p.Name == "" || seen[p.Name] {
			faults = append(faults, fmt.Errorf("process name %q is empty or stands twice", p.Name))
		}
		seen[p.Name] = true
		if !slices.Contains(t.Carriers, p.Carrier) {
			faults = append(faults, fmt.Errorf("process %s: carrier %q is not in the list of carriers", p.Name, p.Carrier))
		}
	}
	return errors.Join(append(faults, t.validatePlacements())...)
}
