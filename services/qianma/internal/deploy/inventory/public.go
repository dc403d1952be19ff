package inventory

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/province"
)

const dnsName = `([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z]([a-z0-9-]*[a-z0-9])?`

var (
	publicName   = regexp.MustCompile(`^` + dnsName + `$`)
	publicOrigin = regexp.MustCompile(`^https://` + dnsName + `(:[1-9][0-9]{0,4})?/?$`)
)

// PublicURL returns the URL at which browsers reach a process: below its carrier's proxy, or at its own port under the
// host's public name. It returns "" if browsers cannot reach the process.
func (f *File) PublicURL(host string, p topology.Process) string {
	if origin := f.origin(p.Carrier); origin != "" {
		return origin + "/" + p.Name
	}
	_, port, err := net.SplitHostPort(p.HTTP)
	if name := f.Hosts[host].Public; name != "" && err == nil && p.Subsystem != "backbone" { // a backbone has no certificate for browsers
		return "https://" + net.JoinHostPort(name, port)
	}
	return ""
}

// origin returns the origin of a carrier's proxy, in the form that a browser sends.
func (f *File) origin(carrier string) string {
	return strings.TrimSuffix(strings.TrimSuffix(f.Public[carrier], "/"), ":443")
}

// checkPublic validates the public addresses. Once any is set, pages use only public addresses, so each carrier needs
// one.
func (v *validator) checkPublic(f *File) {
	reached := map[string]bool{}
	for carrier, origin := range f.Public {
		reached[carrier] = true
		switch {
		case !slices.Contains(province.Carriers, carrier):
			v.addFault("public."+carrier, fmt.Sprintf("there is no carrier %q", carrier), "write "+strings.Join(province.Carriers, " or "))
		case !publicOrigin.MatchString(origin):
			v.addFault("public."+carrier, fmt.Sprintf("%q is no public address", origin), "write https:// and a name in small letters, without a path, such as https://a.code.example")
		}
	}
	if first, second := f.origin(province.Carriers[0]), f.origin(province.Carriers[1]); first != "" && first == second {
		v.addFault("public", "both carriers have one address, so a page could not change carrier", "give each carrier a name of its own, and list the name that they share under names")
	}
	for _, name := range f.Order {
		h := f.Hosts[name]
		switch {
		case h.Public == "":
			continue
		case !publicName.MatchString(h.Public):
			v.addFault("hosts."+name+".public", fmt.Sprintf("%q is no host name", h.Public), "write a name in small letters that secrets/https.pem has, such as u1.code.example")
		case f.Public[h.Carrier] != "":
			v.addFault("hosts."+name+".public", "its carrier is behind a proxy", "take this out, or public."+h.Carrier)
		}
		reached[h.Carrier] = true
	}
	for _, carrier := range province.Carriers {
		if len(reached) > 0 && !reached[carrier] {
			v.addFault("public", carrier+" has no public address, so pages could not change to it", "give one to each carrier, or to none")
		}
	}
}
