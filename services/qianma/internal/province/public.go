package province

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"qianma/cluster/atomicfile"
	"qianma/cluster/topology"
	"qianma/internal/proxyconf"
)

// Public is the directory of files for machines outside the province: endpoints.json with the public addresses, and
// each carrier's nginx includes.
func (l Layout) Public() string { return l.join("public") }

// savePublic recreates the Public directory, or removes it if the province has no public addresses.
func savePublic(l Layout, t *topology.Topology, plan Plan) error {
	if err := os.RemoveAll(l.Public()); err != nil || !t.HasPublic() {
		return err
	}
	if err := os.MkdirAll(l.Public(), 0o755); err != nil {
		return err
	}
	outside := &Province{Name: t.Province, ID: l.provinceID()}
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
		files := proxyconf.Proxy{Topology: t, Carrier: carrier, SharedNames: plan.Names, CodesOnly: codesOnly, Settings: plan.Proxy}.Files()
		if files == nil {
			continue
		}
		dir := filepath.Join(l.Public(), carrier)
		err = errors.Join(err, os.Mkdir(dir, 0o755))
		files["ca.pem"] = l.authority()
		for name, text := range files {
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
