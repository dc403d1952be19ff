// Package proxyconf generates the files that a carrier's nginx includes from the shipped qianma.conf: the
// addresses of the processes, further listeners, the classes of requests, and limits that fit the number of processes.
//
// Package urgency declares the classes. This package decides only how many requests of each class are admitted.
package proxyconf

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"qianma/cluster/topology"
)

// Proxy describes one carrier's proxy.
type Proxy struct {
	Topology    *topology.Topology
	Carrier     string
	SharedNames []string // host names that both carriers serve
	CodesOnly   []string // processes that must get no request of the office
	Settings    Settings
}

// upstreamOptions keeps a worker's connections to an upstream open: each new connection costs the
// process a TLS handshake, and a burst must not bring hundreds of them.
//
// The zone makes the remaining handshakes cheap. Without a zone, nginx resumes a TLS 1.2 session
// only once, and every second connection needs a full handshake.
const upstreamOptions = "zone qianma_upstreams 8m; keepalive 512; keepalive_requests 1000000;"

// phonePaths matches the API paths that a codes-only display may receive. All other paths go to the displays that
// serve everything.
const phonePaths = `^/v1/(opening|code|code\.png|codes/batch|verify|keys|vaccinations|persons/resolve|doors|(citizens|declarations|sessions|access)(/.*)?)$`

// Files returns the included files by name, or nil if the carrier has no proxy. Each process gets the path of
// its public URL. Other paths go to the carrier's displays, with the other carrier's displays as backups.
func (p Proxy) Files() map[string]string {
	var up, loc strings.Builder
	t, name := p.Topology, ""
	for _, process := range t.Select(p.Carrier, "") {
		u, err := url.Parse(process.Public)
		if err != nil || u.Path == "" {
			continue
		}
		name = u.Hostname()
		timeout := ""
		if process.Subsystem == "codeserver" { // it has no long requests
			timeout = " proxy_read_timeout 5s;"
		}
		fmt.Fprintf(&up, "upstream qianma-%s { server %s; %s }\n", process.Name, process.HTTP, upstreamOptions)
		fmt.Fprintf(&loc, "location %s/ { proxy_pass https://qianma-%s/;%s }\n", u.Path, process.Name, timeout)
	}
	if name == "" {
		return nil
	}
	displays := t.Select("", "display")
	up.WriteString(upstream("displays", p.Carrier, displays))
	up.WriteString(upstream("codes", p.Carrier, t.Select("", p.codeSubsystem())))
	up.WriteString(upstream("pages", p.Carrier, slices.Concat(t.Select("", "codeserver"), displays)))
	office := slices.DeleteFunc(slices.Clone(displays), func(d topology.Process) bool { return slices.Contains(p.CodesOnly, d.Name) })
	if len(office) < len(displays) {
		up.WriteString(upstream(p.Carrier+"-office", p.Carrier, office))
		fmt.Fprintf(&loc, "location ~ %s { proxy_pass https://qianma-displays; }\n", phonePaths)
		fmt.Fprintf(&loc, "location /v1/ { proxy_pass https://qianma-%s-office; }\n", p.Carrier)
	}
	for _, shared := range p.SharedNames {
		if !slices.Contains(t.PublicNames(), shared) {
			name += " " + shared
		}
	}
	const head = "# Written by qianma apply.\n"
	return map[string]string{
		"upstreams.conf": head + up.String() + p.trustedOrigins(),
		"locations.conf": fmt.Sprintf("%sserver_name %s;\n%slocation / { proxy_pass https://qianma-displays; }\n", head, name, loc.String()),
		"classes.conf":   head + classes(),
		"admission.conf": head + p.admission(),
	}
}

// codeSubsystem returns the subsystem that the proxy asks first for codes.
func (p Proxy) codeSubsystem() string {
	if len(p.Topology.Select(p.Carrier, "codeserver")) > 0 {
		return "codeserver"
	}
	return "display"
}

// trustedOrigins defines $qianma_origin: the request's origin if that is one of the province's, on any port.
func (p Proxy) trustedOrigins() string {
	text := "map $http_origin $qianma_origin {\n"
	for _, name := range slices.Concat(p.Topology.PublicNames(), p.SharedNames) {
		if strings.Contains(name, ":") {
			name = "[" + name + "]"
		}
		pattern := strings.Replace(regexp.QuoteMeta(name), `\*`, `[a-z0-9-]+`, 1)
		text += fmt.Sprintf("    \"~*^https://%s(:[0-9]+)?$\" $http_origin;\n", pattern)
	}
	return text + "}\n"
}

func hasCarrier(processes []topology.Process, carrier string) bool {
	return slices.ContainsFunc(processes, func(p topology.Process) bool { return p.Carrier == carrier })
}

// maxFails is how many requests to a server must fail within 3 s before nginx stops using the server for 3 s. A timeout
// counts as a failure, and the code servers' slow answers coincide, because they read the same middle stores. With
// nginx's default of 1, a hiccup would send every phone to the other carrier. Under load, a dead server fails ten requests at once.
const maxFails = 10

// upstream returns an nginx upstream block in which the other carrier's processes are backups. With
// least_conn, a silent process cannot collect all the requests that a limit admits.
func upstream(name, carrier string, processes []topology.Process) string {
	text := "upstream qianma-" + name + " {\n    least_conn;\n"
	own := hasCarrier(processes, carrier)
	for _, p := range processes {
		fails, backup := maxFails, ""
		if p.Carrier != carrier && own {
			backup = " backup"
			if name == "displays" { // never mark the last resort as failed, or nginx could be left without any server
				fails = 0
			}
		}
		text += fmt.Sprintf("    server %s fail_timeout=3s max_fails=%d%s;\n", p.HTTP, fails, backup)
	}
	return text + "    " + upstreamOptions + "\n}\n"
}
