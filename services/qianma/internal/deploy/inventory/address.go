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

// isUnicastIP reports whether s is an IP address that a single machine can have.
func isUnicastIP(s string) bool {
	ip, err := netip.ParseAddr(s)
	return err == nil && !ip.IsUnspecified() && !ip.IsMulticast() && ip.Zone() == ""
}

// hostNamePattern matches a DNS name. The last label must not be numeric, which would suggest a mistyped IP address.
var hostNamePattern = regexp.MustCompile(`(?i)^(\w[\w-]*\.)*(\d*[a-z]|\d+[_-])[\w-]*\.?$`)

func isHostName(s string) bool { return len(s) <= 253 && hostNamePattern.MatchString(s) }

// isServerAddress reports whether a text is a URL of one of the schemes, or a host and port.
func isServerAddress(s string, schemes []string) bool {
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
	return isUnicastIP(u.Hostname()) || isHostName(u.Hostname())
}

// Lookup is net.Resolver.LookupNetIP.
type Lookup func(ctx context.Context, network, name string) ([]netip.Addr, error)

// Resolve replaces each host's DNS name with an IP address, because processes and certificates use only addresses.
// known maps names to their previous addresses. A host keeps its previous address if the name still resolves to it
// or, with a note, if the lookup fails.
func (f *File) Resolve(ctx context.Context, lookup Lookup, known map[string]string) (notes []string, err error) {
	v := &validator{lines: f.lines}
	for _, name := range f.Order {
		h := f.Hosts[name]
		if isUnicastIP(h.Address) {
			continue
		}
		h.DNS = h.Address
		found, err := lookup(ctx, "ip", h.DNS)
		for i := range found {
			found[i] = found[i].Unmap()
		}
		previous, previousErr := netip.ParseAddr(known[h.DNS])
		switch {
		case slices.Contains(found, previous):
			h.Address = previous.String()
		case err == nil && len(found) > 0:
			h.Address = slices.MinFunc(found, netip.Addr.Compare).String() // IPv4 first
		case previousErr == nil:
			h.Address = previous.String()
			notes = append(notes, h.DNS+" cannot be looked up: "+name+" stays at "+h.Address)
		default:
			v.addFault("hosts."+name+".address", h.DNS+" cannot be looked up", "fix the name, or write its IP address")
		}
	}
	v.checkLoopback(f)
	v.checkUniqueAddresses(f)
	if len(v.faults) > 0 {
		return nil, validationError(f.Path, v.faults)
	}
	return notes, nil
}

// checkLoopback rejects a name that resolves to a loopback address while other hosts are remote. /etc/hosts often
// maps a machine's own name that way.
func (v *validator) checkLoopback(f *File) {
	var loopbackHosts []string
	hasRemoteHost := false
	for _, name := range f.Order {
		switch ip, err := netip.ParseAddr(f.Hosts[name].Address); {
		case err != nil:
		case !ip.IsLoopback():
			hasRemoteHost = true
		case f.Hosts[name].DNS != "":
			loopbackHosts = append(loopbackHosts, name)
		}
	}
	for _, name := range loopbackHosts {
		if h := f.Hosts[name]; hasRemoteHost {
			v.addFault("hosts."+name+".address", h.DNS+" is "+h.Address+" here, which no other host reaches", "fix /etc/hosts, or write its IP address")
		}
	}
}
