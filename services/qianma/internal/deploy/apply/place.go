package apply

import (
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

// place assigns every process a name, a host and ports. An existing host keeps its process names, even on a new
// machine, whose processes then copy their data from their peers. A new host gets names that were never used.
func place(f *inventory.File, before []province.Host) (*topology.Topology, []province.Host) {
	t := &topology.Topology{Province: f.Province, Carriers: province.Carriers, Shards: f.Shards, MoveMiB: f.MoveMiB, CarrierNames: f.CarrierNames}
	if t.Shards == nil {
		t.Shards = map[string]int{}
	}
	var hosts []province.Host
	for _, name := range f.Order {
		h := f.Hosts[name]
		hosts = append(hosts, province.Host{Name: name, Carrier: h.Carrier, Address: h.Address, Control: net.JoinHostPort(h.Address, strconv.Itoa(h.Port)),
			Listen: h.Listen, Arch: h.Arch, DNS: h.DNS, Folder: h.Folder, SSH: h.SSH, SSHPort: h.SSHPort, Sudo: *h.Sudo, Rack: h.Rack, Prefecture: h.Prefecture, Serves: h.Serves})
	}
	names := ordinalsOf(before)
	for _, carrier := range province.Carriers {
		for _, subsystem := range catalog.Names() {
			for at := range hosts {
				h := &hosts[at]
				if h.Carrier != carrier || !slices.Contains(f.Hosts[h.Name].Runs, subsystem) {
					continue
				}
				n := names.assign(h.Name, carrier, subsystem)
				p := topology.Process{Name: province.ProcessName(carrier, subsystem, n), Carrier: carrier, Subsystem: subsystem, Ordinal: n, Nonvoter: f.Hosts[h.Name].Nonvoter(subsystem)}
				province.Listen(&p, h.Address, f.Hosts[h.Name].Port+catalog.Of(subsystem).Port)
				p.Public, p.Listen = f.PublicURL(h.Name, p), h.Listen
				t.Processes = append(t.Processes, p)
				h.Processes = append(h.Processes, p.Name)
			}
		}
	}
	return t, hosts
}

// usedProcessNames returns all process names that the directory has issued certificates for, as one nameless host for each
// carrier. These names must not be reused: the new process would seem to have lost its audit log.
func usedProcessNames(l province.Layout) (hosts []province.Host) {
	for _, carrier := range province.Carriers {
		names, _ := fs.Glob(os.DirFS(filepath.Join(string(l), carrier)), carrier+"-*-*") // the pattern is well-formed
		hosts = append(hosts, province.Host{Carrier: carrier, Processes: slices.DeleteFunc(names, func(name string) bool { return !keepsLog(name) })})
	}
	return hosts
}

// ordinals tracks the process numbers in use: each host's number, and the highest number in each cluster.
type ordinals struct {
	host map[[3]string]int // host, carrier, subsystem
	last map[[2]string]int // carrier, subsystem
}

func ordinalsOf(before []province.Host) ordinals {
	o := ordinals{map[[3]string]int{}, map[[2]string]int{}}
	for _, h := range before {
		for _, name := range h.Processes {
			subsystem, n := province.SubsystemOf(name), province.OrdinalOf(name)
			o.host[[3]string{h.Name, h.Carrier, subsystem}] = n
			o.last[[2]string{h.Carrier, subsystem}] = max(o.last[[2]string{h.Carrier, subsystem}], n)
		}
	}
	return o
}

// assign returns the host's existing number for a subsystem, or allocates the next number.
func (o ordinals) assign(host, carrier, subsystem string) int {
	if n := o.host[[3]string{host, carrier, subsystem}]; n > 0 {
		return n
	}
	o.last[[2]string{carrier, subsystem}]++
	return o.last[[2]string{carrier, subsystem}]
}

func without(all, excluded []string) (out []string) {
	for _, s := range all {
		if !slices.Contains(excluded, s) {
			out = append(out, s)
		}
	}
	return out
}
