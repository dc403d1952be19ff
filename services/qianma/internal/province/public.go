package province

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/cluster/topology"
)

// Public is the folder of what machines outside the province are given: endpoints.json with
// the public addresses, and for each carrier behind a proxy what its nginx includes.
func (l Layout) Public() string { return l.join("public") }

// savePublic writes that folder anew. A province without public addresses has none.
// Both carriers' proxies also answer to sharedNames.
func savePublic(l Layout, t *topology.Topology, sharedNames []string) error {
	if err := os.RemoveAll(l.Public()); err != nil || !t.HasPublic() {
		return err
	}
	if err := os.MkdirAll(l.Public(), 0o755); err != nil {
		return err
	}
	outside := &Province{Name: t.Province}
	for _, p := range t.Processes {
		if p.Public != "" {
			outside.add(p.Carrier, p.Subsystem, p.Public)
		}
	}
	hosts, err := l.Hosts()
	if err != nil {
		return err
	}
	codesOnly := codesOnlyProcesses(hosts)
	err = replaceJSON(Layout(l.Public()).Endpoints(), outside)
	for _, carrier := range t.Carriers {
		upstreams, locations := nginxIncludes(t, carrier, codesOnly, sharedNames)
		if locations == "" {
			continue
		}
		dir := filepath.Join(l.Public(), carrier)
		err = errors.Join(err, os.Mkdir(dir, 0o755))
		for name, text := range map[string]string{"upstreams.conf": upstreams, "locations.conf": locations, "ca.pem": l.authority()} {
			err = errors.Join(err, atomicfile.Replace(filepath.Join(dir, name), []byte(text), 0o644))
		}
	}
	return err
}

// codesOnlyProcesses returns the processes of the hosts whose display does not serve the office.
func codesOnlyProcesses(hosts []Host) []string {
	var codesOnly []string
	for _, h := range hosts {
		if len(h.Serves) > 0 && !slices.Contains(h.Serves, "office") {
			codesOnly = append(codesOnly, h.Processes...)
		}
	}
	return codesOnly
}

// keepalive keeps a worker's connections to an upstream open: each new connection costs the
// process a TLS handshake, and a burst must not bring hundreds of them.
const keepalive = "keepalive 512; keepalive_requests 1000000;"

// phonePaths are those below /v1/ that a display for codes alone is sent. One that is left out
// goes to the others, which serve everything.
const phonePaths = `^/v1/(opening|code|code\.png|codes/batch|verify|keys|vaccinations|persons/resolve|doors|(citizens|declarations|sessions|access)(/.*)?)$`

// nginxIncludes gives each process of a carrier the path of its public address, and all
// other paths to the displays: the carrier's own, or the other's when none of them answers.
// The office's paths go to no process of codesOnly. Both texts are empty where the carrier is not behind a proxy.
func nginxIncludes(t *topology.Topology, carrier string, codesOnly, sharedNames []string) (upstreams, locations string) {
	var up, loc strings.Builder
	name := ""
	for _, p := range t.Select(carrier, "") {
		u, err := url.Parse(p.Public)
		if err != nil || u.Path == "" {
			continue
		}
		name = u.Hostname()
		fmt.Fprintf(&up, "upstream qianma-%s { server %s; %s }\n", p.Name, p.HTTP, keepalive)
		fmt.Fprintf(&loc, "location %s/ { proxy_pass https://qianma-%s/; }\n", u.Path, p.Name)
	}
	if name == "" {
		return "", ""
	}
	all := t.Select("", "display")
	up.WriteString(shippedUpstreams(carrier, all, t.Select("", "codeserver")))
	office := slices.DeleteFunc(slices.Clone(all), func(p topology.Process) bool { return slices.Contains(codesOnly, p.Name) })
	if len(office) < len(all) {
		up.WriteString(upstream(carrier+"-office", carrier, office))
		fmt.Fprintf(&loc, "location ~ %s { proxy_pass https://qianma-displays; }\n", phonePaths)
		fmt.Fprintf(&loc, "location /v1/ { proxy_pass https://qianma-%s-office; }\n", carrier)
	}
	for _, shared := range sharedNames {
		if !slices.Contains(t.PublicNames(), shared) {
			name += " " + shared
		}
	}
	const head = "# Written by qianma apply. Copy it again after hosts have changed.\n"
	return head + up.String(), fmt.Sprintf("%sserver_name %s;\n%slocation / { proxy_pass https://qianma-displays; }\n", head, name, loc.String())
}

// shippedUpstreams are the upstreams that qianma.conf names.
func shippedUpstreams(carrier string, displays, codeServers []topology.Process) string {
	codes := codeServers
	if !hasCarrier(codeServers, carrier) {
		codes = displays
	}
	return upstream("displays", carrier, displays) + upstream("codes", carrier, codes) +
		upstream("pages", carrier, slices.Concat(codeServers, displays))
}

func hasCarrier(processes []topology.Process, carrier string) bool {
	return slices.ContainsFunc(processes, func(p topology.Process) bool { return p.Carrier == carrier })
}

// upstream has the processes of a carrier, and the others for when none of them answers.
func upstream(name, carrier string, processes []topology.Process) string {
	text := "upstream qianma-" + name + " {\n"
	own := hasCarrier(processes, carrier)
	for _, p := range processes {
		backup := ""
		if p.Carrier != carrier && own {
			backup = " backup"
			if name == "displays" { // the last resort: else one timeout each would leave nginx nobody to ask
				backup = " max_fails=0 backup"
			}
		}
		text += fmt.Sprintf("    server %s fail_timeout=3s%s;\n", p.HTTP, backup)
	}
	return text + "    " + keepalive + "\n}\n"
}
