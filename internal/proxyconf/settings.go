package proxyconf

import (
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
)

// Settings is the section proxy of province.yaml. The zero value is valid.
type Settings struct {
	// ServerCores is how many cores each code server and nucleic process can use. It sizes the limits.
	ServerCores int `yaml:"server_cores" json:"server_cores,omitempty"`
	// Reserved lists, by carrier, where the carrier's own name reaches its proxies: a local address, a port
	// or both. Each entry is a listener whose queue the crowd at the shared name cannot fill.
	Reserved map[string][]string `yaml:"reserved" json:"reserved,omitempty"`
	// IPv6 makes the proxies listen on IPv6 too.
	IPv6 bool `yaml:"ipv6" json:"ipv6,omitempty"`
	// WAF lists the addresses or networks in front of the proxies that may state a client's address.
	WAF []string `yaml:"waf" json:"waf,omitempty"`
	// WAFHeader is the header in which they state it. The default is X-Forwarded-For.
	WAFHeader string `yaml:"waf_header" json:"waf_header,omitempty"`
}

const (
	defaultServerCores = 4
	maxServerCores     = 512
	httpsPort          = 443
)

// Fault is a mistake in one field of Settings.
type Fault struct{ Field, What, Fix string }

var headerName = regexp.MustCompile(`^[A-Za-z0-9-]*$`)

// Validate returns all mistakes.
func (s Settings) Validate(carriers []string) (faults []Fault) {
	if s.ServerCores < 0 || s.ServerCores > maxServerCores {
		faults = append(faults, Fault{"server_cores", fmt.Sprintf("%d cores are not possible", s.ServerCores), fmt.Sprintf("write 1 to %d", maxServerCores)})
	}
	for _, carrier := range slices.Sorted(maps.Keys(s.Reserved)) {
		field := "reserved." + carrier
		if !slices.Contains(carriers, carrier) {
			faults = append(faults, Fault{field, "there is no carrier " + carrier, "use the names under public"})
		}
		for _, entry := range s.Reserved[carrier] {
			if len(s.listeners(entry)) == 0 {
				faults = append(faults, Fault{field, fmt.Sprintf("%q is neither an address nor a second port", entry), "write 10.188.1.6, 10.188.1.6:8443 or 8443"})
			}
		}
	}
	for _, entry := range s.WAF {
		if !isNetwork(entry) {
			faults = append(faults, Fault{"waf", fmt.Sprintf("%q is not the address or network of a WAF", entry), "write 10.188.9.5 or 10.188.9.0/24"})
		}
	}
	if !headerName.MatchString(s.WAFHeader) {
		faults = append(faults, Fault{"waf_header", fmt.Sprintf("%q is not the name of a header", s.WAFHeader), "write the name alone: X-Real-IP"})
	}
	return faults
}

// isNetwork reports whether text is an address, or a network other than the whole internet.
func isNetwork(text string) bool {
	if address, err := netip.ParseAddr(text); err == nil {
		return address.Zone() == ""
	}
	network, err := netip.ParsePrefix(text)
	return err == nil && network.Bits() > 0
}

// listeners returns the arguments of nginx's listen for an entry of Reserved, or nil if the entry is invalid.
func (s Settings) listeners(entry string) []string {
	if port, err := strconv.ParseUint(entry, 10, 16); err == nil {
		if port == 0 || port == httpsPort {
			return nil
		}
		if s.IPv6 {
			return []string{fmt.Sprint(port), fmt.Sprintf("[::]:%d", port)}
		}
		return []string{fmt.Sprint(port)}
	}
	at, _ := netip.ParseAddrPort(entry) // an invalid entry has port 0
	if address, err := netip.ParseAddr(entry); err == nil {
		at = netip.AddrPortFrom(address, httpsPort)
	}
	if at.Port() == 0 || at.Addr().IsUnspecified() || at.Addr().Zone() != "" {
		return nil
	}
	return []string{at.String()}
}
