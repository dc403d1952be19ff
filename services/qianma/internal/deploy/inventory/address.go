package inventory

import (
	"context"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// machine reports whether a text is an IP address that one machine can have.
func machine(s string) bool {
	ip, err := netip.ParseAddr(s)
	return err == nil && !ip.IsUnspecified() && !ip.IsMulticast() && ip.Zone() == ""
}

// The last label is not all digits: that is an IP address with a mistake.
var labels = regexp.MustCompile(`(?i)^(\w[\w-]*\.)*(\d*[a-z]|\d+[_-])[\w-]*\.?$`)

func hostName(s string) bool { return len(s) <= 253 && labels.MatchString(s) }

// server reports whether a text is a URL of one of the schemes, or a host and port.
func server(s string, schemes []string) bool {
	if !strings.Contains(s, "://") {
		s = schemes[0] + "://" + s
	}
	u, err := url.Parse(s)
	if err != nil || !slices.Contains(schemes, u.Scheme) || strings.Trim(u.Path, "/") != "" {
		return false
	}
	if _, err := strconv.ParseUint(u.Port(), 10, 16); err != nil && u.Port() != "" {
		return false
	}
	return machine(u.Hostname()) || hostName(u.Hostname())
}

// Lookup is net.Resolver.LookupNetIP.
type Lookup func(ctx context.Context, network, name string) ([]netip.Addr, error)

// Resolve puts an IP address in place of each host's name: processes and certificates know
// addresses alone. known has the address that a name had before. It stays while the name
// still has it, and while the name cannot be looked up, which a note says.
func (f *File) Resolve(ctx context.Context, lookup Lookup, known map[string]string) (notes []string, err error) {
	j := &judge{lines: f.lines}
	for _, name := range f.Order {
		h := f.Hosts[name]
		if machine(h.Address) {
			continue
		}
		h.DNS = h.Address
		found, err := lookup(ctx, "ip", h.DNS)
		for i := range found {
			found[i] = found[i].Unmap()
		}
		was, unknown := netip.ParseAddr(known[h.DNS])
		switch {
		case slices.Contains(found, was):
			h.Address = was.String()
		case err == nil && len(found) > 0:
			h.Address = slices.MinFunc(found, netip.Addr.Compare).String() // IPv4 first
		case unknown == nil:
			h.Address = was.String()
			notes = append(notes, h.DNS+" cannot be looked up: "+name+" stays at "+h.Address)
		default:
			j.say("hosts."+name+".address", h.DNS+" cannot be looked up", "fix the name, or write its IP address")
		}
	}
	j.loopback(f)
	j.addresses(f)
	if len(j.faults) > 0 {
		return nil, refuse(f.Path, j.faults)
	}
	return notes, nil
}

// loopback refuses a name that leads to this machine alone while other hosts are elsewhere:
// /etc/hosts often says that of a machine's own name.
func (j *judge) loopback(f *File) {
	var here []string
	elsewhere := false
	for _, name := range f.Order {
		switch ip, err := netip.ParseAddr(f.Hosts[name].Address); {
		case err != nil:
		case !ip.IsLoopback():
			elsewhere = true
		case f.Hosts[name].DNS != "":
			here = append(here, name)
		}
	}
	for _, name := range here {
		if h := f.Hosts[name]; elsewhere {
			j.say("hosts."+name+".address", h.DNS+" is "+h.Address+" here, which no other host reaches", "fix /etc/hosts, or write its IP address")
		}
	}
}
