package province

import (
	"cmp"
	"os"
	"runtime"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/topology"
)

// procs returns GOMAXPROCS for each of the two dozen processes on one machine. With more, idle threads that look for
// work would cost more than the parallelism gains.
func procs() int { return max(1, runtime.NumCPU()/4) }

// Prepare creates a process's directory, certificate and configuration, and keeps those that are valid. A process
// whose directory was deleted starts empty, with the same name and CA.
func (h *Home) Prepare(p topology.Process) error {
	if err := h.RefuseClosed(); err != nil {
		return err
	}
	dir := h.Process(p)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := h.Seed().Move(p.Name, dir); err != nil {
		return err
	}
	files, err := h.certify(p)
	if err != nil {
		return err
	}
	return replaceJSON(h.Config(p), h.config(p, files))
}

// certify returns the process's certificate, and issues a new certificate if there is no valid one.
func (h *Home) certify(p topology.Process) (pki.Files, error) {
	if h.Plan.Insecure {
		return pki.Files{}, nil
	}
	files, _, err := h.keeper().Process(p)
	return files, err
}

// keeper returns the Keeper that renews this directory's certificates and keys.
func (h *Home) keeper() Keeper {
	return Keeper{Layout: h.Layout, Insecure: h.Plan.Insecure, Clock: h.Clock}
}

// Renew renews the certificates and keys that are due, and returns a message for each.
func (h *Home) Renew() ([]string, error) { return h.keeper().Renew(h.Topology) }

func (h *Home) config(p topology.Process, files pki.Files) config {
	s := catalog.Of(p.Subsystem)
	c := config{
		Name: p.Name, Carrier: p.Carrier, Subsystem: p.Subsystem,
		Dir: h.Process(p), Listen: topology.Bind(p.Listen, p.Node), HTTP: topology.Bind(p.Listen, p.HTTP),
		Topology: h.Layout.Topology(), Secrets: h.Secrets(),
		CA: files.CA, Cert: files.Cert, Key: files.Key, Insecure: h.Plan.Insecure,
		NATS: h.nats(p.Carrier), Etcd: h.etcd(p.Carrier),
		Names: h.Plan.Names, Via: h.via(p), MemoryMiB: cmp.Or(h.Plan.Memory[p.Subsystem], s.MemoryMiB), Procs: procs(),
		Drills: !h.Plan.NoDrills && p.Subsystem != "backbone", // NATS and etcd have no fault-injection points
	}
	c.Access, c.Grants, c.Proxies, c.Division = string(h.accessMode()), h.Plan.Grants, h.Plan.Proxies, h.Plan.Division
	if p.Subsystem != "backbone" { // a backbone serves no personal data
		c.HourlyLimits = h.Plan.HourlyLimits
	}
	if h.wire != nil { // this machine's address, as seen from the carriers' namespaces
		c.Proxies = append(slices.Clone(c.Proxies), h.wire.Gate)
	}
	if s.Traced {
		c.Traces, c.Ratio = h.Plan.Traces.To, h.Plan.Traces.Ratio
	}
	if h.links != nil {
		c.DialFrom = callerIP(h.Topology, p)
	}
	return c
}

// nats returns the URLs of a carrier's NATS servers.
func (h *Home) nats(carrier string) []string {
	if h.Plan.external() {
		return h.Plan.NATS[carrier]
	}
	scheme := "tls://"
	if h.Plan.Insecure {
		scheme = "nats://"
	}
	var out []string
	for _, b := range h.Topology.Select(carrier, "backbone") {
		out = append(out, scheme+topology.Inside(b.Listen, h.dialAddress(b, "nats")))
	}
	return out
}

// etcd returns the endpoints of a carrier's etcd.
func (h *Home) etcd(carrier string) []string {
	if h.Plan.external() {
		return h.Plan.Etcd[carrier]
	}
	scheme := "https://"
	if h.Plan.Insecure {
		scheme = "http://"
	}
	var out []string
	for _, b := range h.Topology.Select(carrier, "backbone") {
		out = append(out, scheme+topology.Inside(b.Listen, h.dialAddress(b, "etcd")))
	}
	return out
}
