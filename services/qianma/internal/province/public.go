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

// Public is the directory of files for machines outside the province: endpoints.json with the public addresses, and
// each carrier's nginx includes.
func (l Layout) Public() string { return l.join("public") }

// savePublic recreates the Public directory, or removes it if the province has no public addresses. Both carriers'
// proxies also serve sharedNames.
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

// upstreamOptions keeps a worker's connections to an upstream open: each new connection costs the
// process a TLS handshake, and a burst must not bring hundreds of them.
//
// The zone makes the remaining handshakes cheap. Without a zone, nginx resumes a TLS 1.2 session
// only once, and every second connection needs a full handshake.
const upstreamOptions = "zone qianma_upstreams 8m; keepalive 512; keepalive_requests 1000000;"

// phonePaths matches the API paths that a codes-only display may receive. All other paths go to the displays that
// serve everything.
const phonePaths = `^/v1/(opening|code|code\.png|codes/batch|verify|keys|vaccinations|persons/resolve|doors|(citizens|declarations|sessions|access)(/.*)?)$`

// nginxIncludes returns a carrier's nginx configuration, or empty strings if the carrier has no proxy. Each process
// gets the path of its public URL. Other paths go to the carrier's displays, with the other carrier's displays as
// backups. Office paths never go to a process in codesOnly.
func nginxIncludes(t *topology.Topology, carrier string, codesOnly, sharedNames []string) (upstreams, locations string) {
	var up, loc strings.Builder
	name := ""
	for _, p := range t.Select(carrier, "") {
		u, err := url.Parse(p.Public)
		if err != nil || u.Path == "" {
			continue
		}
		name = u.Hostname()
		fmt.Fprintf(&up, "upstream qianma-%s { server %s; %s }\n", p.Name, p.HTTP, upstreamOptions)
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

// upstream returns an nginx upstream block in which the other carrier's processes are backups.
func upstream(name, carrier string, processes []topology.Process) string {
	text := "upstream qianma-" + name + " {\n"
	own := hasCarrier(processes, carrier)
	for _, p := range processes {
		backup := ""
		if p.Carrier != carrier && own {
			backup = " backup"
			if name == "displays" { // never mark the last resort as failed, or nginx could be left without any server
				backup = " max_fails=0 backup"
			}
		}
		text += fmt.Sprintf("    server %s fail_timeout=3s%s;\n", p.HTTP, backup)
	}
	return text + "    " + upstreamOptions + "\n}\n"
}
