package inventory

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/internal/memory"
	"qianma/services/qianma/internal/province"
)

// validator collects the faults of a file, with their line numbers.
type validator struct {
	lines  map[string]int // "hosts.u1.address" -> 12
	place  map[string]int // each field's position in the file
	faults []fault
}

// index records the line of every field under n. It does not follow aliases, so aliased fields get the alias's line.
func (v *validator) index(n *yaml.Node, at string) {
	if n.Kind == yaml.SequenceNode { // a list of mappings to merge
		for _, merged := range n.Content {
			v.index(merged, at)
		}
	}
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		key, name := n.Content[i], at
		if key.Tag != "!!merge" {
			name = strings.TrimPrefix(at+"."+key.Value, ".")
			v.lines[name], v.place[name] = key.Line, len(v.place)
		}
		v.index(n.Content[i+1], name)
	}
}

// validateServerCores rejects a fraction of one core, which results from dividing the cores among many proxies. The
// YAML decoder would round it to 0, which selects the default and so raises the limits.
func (v *validator) validateServerCores(raw []byte) {
	var written struct {
		Proxy struct {
			Cores float64 `yaml:"server_cores"`
		} `yaml:"proxy"`
	}
	_ = yaml.Unmarshal(raw, &written) // Parse reports its errors
	if cores := written.Proxy.Cores; cores > 0 && cores < 1 {
		v.addFault("proxy.server_cores", fmt.Sprintf("%v is less than one core", cores), "write 1")
	}
}

// validateEmptyLimits refuses a limit without a value. YAML would read it as 0, which lifts the limit.
func (v *validator) validateEmptyLimits(raw []byte) {
	var written struct {
		Limits map[string]*int `yaml:"hourly_limits"`
	}
	_ = yaml.Unmarshal(raw, &written) // Parse reports its errors
	for name, limit := range written.Limits {
		if limit == nil {
			v.addFault("hourly_limits."+name, "the limit is empty", "write a number, or 0 for no limit")
		}
	}
}

// addFault records a fault. If the field is not in the file, the fault gets the line of its nearest ancestor.
func (v *validator) addFault(field, what, fix string) {
	line := 0
	for at := field; at != "" && line == 0; at = at[:max(0, strings.LastIndexByte(at, '.'))] {
		line = v.lines[at]
	}
	v.faults = append(v.faults, fault{line, field, what, fix})
}

// fieldPath returns the path of a host's field, or of the top-level field if the host inherits the value.
func (v *validator) fieldPath(host, field string) string {
	if v.lines[host+"."+field] > 0 {
		return host + "." + field
	}
	return field
}

var (
	word     = regexp.MustCompile(`^[a-z][a-z0-9-]{0,62}$`)
	division = regexp.MustCompile(`^[1-9][0-9]0000$`)
	login    = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.@:-]*$`) // never an option of ssh
	withPort = regexp.MustCompile(`^[^:]*:[0-9]*$`)
)

func (v *validator) validate(f *File) {
	if !word.MatchString(f.Province) {
		v.addFault("province", fmt.Sprintf("%q is no name of a province", f.Province), "write small letters, such as guizhou")
	}
	if f.Division != "" && !division.MatchString(f.Division) {
		v.addFault("division", f.Division+" is not the code of a province", "write the six digits of GB/T 2260, such as 520000")
	}
	if _, err := access.ParsePolicy(f.Grants, f.Division); err != nil {
		v.addFault("grants", "grants cannot be "+f.Grants, "write one-operator or two-operators")
	}
	if _, err := access.ParseHourlyLimits(f.HourlyLimits); err != nil {
		v.addFault("hourly_limits", "hourly_limits has an unknown name or a negative number", "limit people, outsiders or sign_in_codes, such as {outsiders: 10000}")
	}
	if f.Access != "" && f.Access != string(access.Enforce) {
		v.addFault("access", "access cannot be "+f.Access+": a deployment always enforces", "grant what qianma access show lists, and remove this line")
	}
	v.checkProxiesAndNames(f)
	for field, t := range map[string]province.Traces{"traces": {To: f.Traces}, "traces_ratio": {Ratio: f.Ratio}} {
		if err := t.Validate(); err != nil {
			p := problem.From(err)
			v.addFault(field, p.Message, p.Fix)
		}
	}
	v.checkSubsystems(f)
	if !slices.Contains([]string{"", "debug", "info", "warn", "error"}, f.LogLevel) {
		v.addFault("log_level", fmt.Sprintf("%q is not a log level", f.LogLevel), "write debug, info, warn or error")
	}
	if f.LastKnown != 0 && f.LastKnown < 64 {
		v.addFault("last_known_mib", fmt.Sprintf("%d MiB hold nobody for long", f.LastKnown), "give 64 or more, or leave it out")
	}
	v.checkExternalServers(f)
	if len(f.Hosts) == 0 {
		v.addFault("hosts", "there are none", "list the machines: u1: {carrier: unicom, address: 10.1.1.11}")
		return
	}
	for _, name := range f.Order {
		v.checkHost(f, name, f.Hosts[name])
	}
	v.checkServes(f)
	v.checkUniqueAddresses(f)
	v.checkListen(f)
	v.checkCarrierNames(f)
	v.checkProxySSH(f)
	v.checkRacks(f)
	v.checkVoters(f)
	v.checkReplicas(f)
	v.checkPublic(f)
}

// checkProxiesAndNames validates the addresses of the proxies, and the host names.
func (v *validator) checkProxiesAndNames(f *File) {
	for _, s := range f.Proxies {
		_, addrErr := netip.ParseAddr(s)
		if _, prefixErr := netip.ParsePrefix(s); addrErr != nil && prefixErr != nil {
			v.addFault("proxies", s+" is neither an address nor a network", "write 10.188.1.5 or 10.188.1.0/24")
		}
	}
	for _, bad := range f.Proxy.Validate(province.Carriers) {
		v.addFault("proxy."+bad.Field, bad.What, bad.Fix)
	}
	for _, s := range f.Names {
		if !isUnicastIP(s) && !isHostName(strings.TrimPrefix(s, "*.")) {
			v.addFault("names", fmt.Sprintf("%q is no host name", s), "write the name alone, without scheme, port or path: code.example")
		}
	}
}

// maxMemoryMiB is 16 TiB. It catches limits written in bytes, because even the lowest such limit is a larger number.
const maxMemoryMiB = 16 << 20

// checkSubsystems validates the optional subsystems, the population, and each subsystem's shards and memory.
func (v *validator) checkSubsystems(f *File) {
	for _, s := range f.With {
		if !catalog.Of(s).Optional {
			v.addFault("with", s+" is no optional subsystem", "with takes "+province.And(catalog.Optional()))
		}
	}
	for s, n := range f.Shards {
		if n > 1 && catalog.Of(s).OneShard {
			v.addFault("shards."+s, s+" has one shard", "take it out")
		}
		if catalog.Of(s).Kind != catalog.Raft || n < 1 || n > 64 {
			v.addFault("shards."+s, fmt.Sprintf("%s cannot be cut into %d shards", s, n), province.And(catalog.OfKind(catalog.Raft))+" have 1 to 64")
		}
	}
	if f.Population < 0 || f.Population > PopulationMax {
		v.addFault("population", fmt.Sprintf("a province cannot have %d people", f.Population), "write the number of residents, such as 38000000")
	}
	for s, n := range f.Memory {
		if !slices.Contains(catalog.Names(), s) || n < memory.MinSetting {
			v.addFault("memory."+s, fmt.Sprintf("%d MiB for %s is not possible", n, s), "give "+strings.Join(catalog.Names(), ", ")+" 64 MiB or more")
		} else if n > maxMemoryMiB {
			v.addFault("memory."+s, fmt.Sprintf("%d MiB for %s is more than a host has", n, s), "write MiB, not bytes: 4096 is 4 GiB")
		}
	}
}

func (v *validator) checkHost(f *File, name string, h *Host) {
	at := "hosts." + name
	if !word.MatchString(name) {
		v.addFault(at, "a host cannot be called that", "use small letters, digits and hyphens, a letter first")
	}
	if !slices.Contains(province.Carriers, h.Carrier) {
		v.addFault(at+".carrier", fmt.Sprintf("there is no carrier %q", h.Carrier), "write "+strings.Join(province.Carriers, " or ")+": they are labels, and carrier_names sets what people see")
	}
	if !isUnicastIP(h.Address) && !isHostName(h.Address) {
		v.addFault(at+".address", fmt.Sprintf("%q is no address of a machine", h.Address), "write the IP address or the name that the other hosts reach it by")
	}
	if !slices.Contains([]string{"", "amd64", "arm64"}, h.Arch) {
		v.addFault(at+".arch", fmt.Sprintf("there is no package for %q", h.Arch), "write amd64 for x86, or arm64 for Kunpeng and Phytium")
	}
	if why := whyUnfit(h.Folder); why != "" {
		v.addFault(v.fieldPath(at, "folder"), fmt.Sprintf("%q cannot hold the data: %s", h.Folder, why), "name a folder for Qianma alone, such as "+DefaultFolder)
	}
	if h.SSHPort < 0 || h.SSHPort > 65535 {
		v.addFault(v.fieldPath(at, "ssh_port"), fmt.Sprintf("there is no port %d", h.SSHPort), "write the port of sshd, such as 22")
	}
	if h.Port < 1024 || h.Port > 32768-Ports {
		v.addFault(v.fieldPath(at, "port"), fmt.Sprintf("the %d ports from %d on are not free for a server", Ports, h.Port), fmt.Sprintf("write 1024 to %d", 32768-Ports))
	}
	if h.SSH != "" && (!login.MatchString(h.SSH) || withPort.MatchString(h.SSH)) {
		v.addFault(v.fieldPath(at, "ssh"), fmt.Sprintf("nobody can log in as %q", h.SSH), "write a user, or user@name; a port goes into ssh_port")
	}
	seen := map[string]bool{}
	for _, s := range h.Runs {
		switch {
		case !slices.Contains(catalog.Names(), s):
			v.addFault(at+".runs", "there is no subsystem "+s, "the subsystems are "+strings.Join(catalog.Names(), ", "))
		case seen[s]:
			v.addFault(at+".runs", s+" stands twice", "a host runs one process of a subsystem")
		case s == "backbone" && f.External():
			v.addFault(at+".runs", "the province has NATS and etcd of its own choice", "take backbone out, or the fields nats and etcd")
		}
		seen[s] = true
	}
}

// checkServes requires that every display serves codes, and that each carrier has a display for the office.
func (v *validator) checkServes(f *File) {
	for _, name := range f.Order {
		h, at := f.Hosts[name], "hosts."+name+".serves"
		if len(h.Serves) == 0 {
			continue
		}
		switch {
		case !slices.Contains(h.Runs, "display"):
			v.addFault(at, name+" runs no display", "take serves out, or add display to runs")
		case !slices.Contains(h.Serves, "codes") || slices.ContainsFunc(h.Serves, func(s string) bool { return s != "codes" && s != "office" }):
			v.addFault(at, "a display cannot serve ["+strings.Join(h.Serves, ", ")+"]", "write [codes], or leave serves out for codes and office")
		case !slices.ContainsFunc(f.Running(h.Carrier, "display"), f.hostServesOffice):
			v.addFault(at, "no display of "+h.Carrier+" serves the office", "leave serves out on one of its hosts")
		}
	}
}

func (f *File) hostServesOffice(name string) bool {
	serves := f.Hosts[name].Serves
	return len(serves) == 0 || slices.Contains(serves, "office")
}

func (v *validator) checkExternalServers(f *File) {
	if !f.External() {
		return
	}
	for _, s := range []struct {
		field   string
		urls    map[string][]string
		schemes []string
		port    string
	}{{"nats", f.NATS, []string{"tls", "nats"}, "4222"}, {"etcd", f.Etcd, []string{"https", "http"}, "2379"}} {
		for _, c := range province.Carriers {
			if len(s.urls[c]) == 0 {
				v.addFault(s.field, c+" has none", "name servers for both carriers, or leave nats and etcd out")
			}
		}
		for c, urls := range s.urls {
			if !slices.Contains(province.Carriers, c) {
				v.addFault(s.field+"."+c, fmt.Sprintf("there is no carrier %q", c), "write "+strings.Join(province.Carriers, " or "))
			}
			for _, u := range urls {
				if !isServerAddress(u, s.schemes) {
					v.addFault(s.field+"."+c, fmt.Sprintf("%q is no address of a server", province.Redact(u)), "write "+s.schemes[0]+"://10.188.1.21:"+s.port)
				}
			}
		}
	}
}

func (v *validator) checkUniqueAddresses(f *File) {
	owner := map[netip.Addr]string{}
	for _, name := range f.Order {
		ip, err := netip.ParseAddr(f.Hosts[name].Address)
		if err != nil {
			continue // a DNS name, or already reported
		}
		if first, taken := owner[ip.Unmap()]; taken {
			v.addFault("hosts."+name+".address", ip.String()+" is the address of "+first+" too", "give each host its own")
			continue
		}
		owner[ip.Unmap()] = name
	}
}

// checkRacks rejects a rack that both carriers share, because its failure would stop the whole province.
func (v *validator) checkRacks(f *File) {
	first := map[string]string{}
	for _, name := range f.Order {
		h := f.Hosts[name]
		other, known := first[h.Rack]
		switch {
		case h.Rack == "":
		case !known:
			first[h.Rack] = name
		case f.Hosts[other].Carrier != h.Carrier:
			v.addFault("hosts."+name+".rack", fmt.Sprintf("%s is the rack of %s, of the other carrier", h.Rack, other),
				"put the carriers into different racks: what takes a rack away must leave one carrier")
		}
	}
}

// checkVoters rejects clusters without voters, and even numbers of voters, which add no fault tolerance.
func (v *validator) checkVoters(f *File) {
	for _, c := range province.Carriers {
		for _, s := range catalog.Names() {
			hosts := f.voting(c, s)
			who := strings.Join(hosts, ", ")
			switch n := len(hosts); {
			case n == 0 && s == "backbone" && f.External():
			case catalog.Of(s).Added() && !f.Places(s): // covered by the check of the subsystem that it runs beside
			case n == 0 && len(f.Running(c, s)) > 0:
				v.addFault("hosts", "no "+s+" of "+c+" votes", "take votes: false out on three of its hosts")
			case n == 0:
				v.addFault("hosts", "nobody runs "+s+" at "+c, "give it to three hosts of "+c)
			case catalog.Of(s).Kind == catalog.ReadModel: // read models do not vote
			case s == "backbone" && n != 1 && n != 3:
				v.addFault("hosts."+hosts[n-1]+".runs", fmt.Sprintf("%d backbones of %s (%s) cannot agree among themselves", n, c, who), "let 1 or 3 hosts run backbone: give further hosts a list of runs without it")
			case Placeable(s) && n > topology.Copies: // an odd number of them holds each shard
			case n%2 == 0:
				v.addEvenVotersFault(c, s, hosts)
			}
		}
	}
}

// Notes returns warnings about a valid file.
func (f *File) Notes() (out []string) {
	if len(f.Public) > 0 && len(f.Proxies) == 0 {
		out = append(out, "the proxies of public are not in proxies, so all their clients share one rate limit")
	}
	for _, c := range province.Carriers {
		for _, s := range catalog.OfKind(catalog.Raft) {
			hosts := f.voting(c, s)
			if Placeable(s) && len(hosts) > topology.Copies {
				continue // the risk depends on the placement of the shards
			}
			if len(hosts) == 1 {
				out = append(out, fmt.Sprintf("%s at %s has one replica: it is unreachable whenever %s is", s, c, hosts[0]))
				continue
			}
			racks := map[string]int{}
			for _, h := range hosts {
				racks[f.Hosts[h].Rack]++
			}
			for rack, n := range racks {
				if rack != "" && n > len(hosts)/2 {
					out = append(out, fmt.Sprintf("%d of %d replicas of %s at %s stand in rack %s: without it, uploads go through the other carrier", n, len(hosts), s, c, rack))
				}
			}
		}
	}
	slices.Sort(out)
	return out
}
