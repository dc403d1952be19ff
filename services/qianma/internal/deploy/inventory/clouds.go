package inventory

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"qianma/services/qianma/internal/province"
)

// checkListen validates the private addresses. The two carriers may use the same private network.
func (v *validator) checkListen(f *File) {
	owners := map[string]string{}
	for _, name := range f.Order {
		h, field := f.Hosts[name], "hosts."+name+".listen"
		ip, _ := netip.ParseAddr(h.Listen)
		key := h.Carrier + " " + ip.String()
		switch {
		case h.Listen == "", ip.IsUnspecified():
		case !isUnicastIP(h.Listen):
			v.addFault(field, fmt.Sprintf("%q is not an IP address to listen on", h.Listen), "write the address of the host's network interface, without a port")
		case owners[key] != "":
			v.addFault(field, owners[key]+" listens on "+h.Listen+" too", "write 0.0.0.0 if the hosts of "+h.Carrier+" share no private network")
		default:
			owners[key] = name
		}
	}
}

const carrierNameMax = 24

func (v *validator) checkCarrierNames(f *File) {
	for carrier, name := range f.CarrierNames {
		field := "carrier_names." + carrier
		switch {
		case !slices.Contains(province.Carriers, carrier):
			v.addFault(field, fmt.Sprintf("there is no carrier %q", carrier), "write "+strings.Join(province.Carriers, " or "))
		case strings.TrimSpace(name) == "", utf8.RuneCountInString(name) > carrierNameMax, strings.ContainsFunc(name, unicode.IsControl):
			v.addFault(field, fmt.Sprintf("%q cannot be shown as a name", name), fmt.Sprintf("write 1 to %d characters on one line", carrierNameMax))
		}
	}
}

func (v *validator) checkProxySSH(f *File) {
	seen := map[string]bool{}
	for carrier, logins := range f.ProxySSH {
		field := "proxy_ssh." + carrier
		if f.Public[carrier] == "" {
			v.addFault(field, carrier+" has no public address", "add public."+carrier)
		}
		for _, l := range logins {
			_, machine, _ := strings.Cut(l, "@")
			if machine == "" || !login.MatchString(l) || withPort.MatchString(l) {
				v.addFault(field, fmt.Sprintf("nobody can log in as %q", l), "write user@address; a port goes into ssh_port")
			} else if seen[machine] {
				v.addFault("proxy_ssh", machine+" stands twice", "give each carrier its own proxies")
			}
			seen[machine] = true
		}
	}
}
