package province

import (
	"fmt"
	"net"
	"slices"
	"strconv"

	"qianma/cluster/topology"
	"qianma/internal/netfault/link"
)

// LinksName is the name of the proxy process that --links proxied puts between all other processes.
const LinksName = "links"

// Links is the path of the proxy's configuration.
func (l Layout) Links() string { return l.join("links.json") }

// Links returns the proxy's configuration, or nil if processes connect directly.
func (h *Home) Links() *link.Config { return h.links }

// writeLinks writes the proxy's configuration, if links are proxied.
func (h *Home) writeLinks() error {
	if h.Plan.Links != Proxied {
		return nil
	}
	h.links = planLinks(h.Topology)
	return replaceJSON(h.Layout.Links(), h.links)
}

// planLinks gives every listener a proxy port. These ports follow the processes' own ports.
func planLinks(t *topology.Topology) *link.Config {
	next := blockOf(t)
	for _, p := range t.Processes {
		next += len(Addresses(p))
	}
	addr := func() string {
		next++
		return net.JoinHostPort("127.0.0.1", strconv.Itoa(next-1))
	}
	c := &link.Config{HTTP: addr(), Callers: map[string]string{}, Ends: map[string]link.End{}}
	for _, p := range t.Processes {
		c.Callers[callerIP(t, p)] = p.Name
		c.Ends[p.Name] = link.End{Carrier: p.Carrier, Subsystem: p.Subsystem}
		for _, l := range listeners(p) {
			c.Links = append(c.Links, link.Link{To: p.Name, Kind: l.kind, Target: l.addr, Listen: addr(), From: defaultCaller(t, p, l.kind)})
		}
	}
	return c
}

// defaultCaller returns the caller to assume if the source address identifies none. Leaf listeners are dialled by
// the other carrier's backbone. NATS and etcd are dialled only within a carrier, so its first backbone represents
// the caller.
func defaultCaller(t *topology.Topology, p topology.Process, kind string) string {
	carrier := p.Carrier
	if kind == "leaf" {
		carrier = slices.Concat(t.Others(p.Carrier), []string{p.Carrier})[0]
	}
	return t.Select(carrier, "backbone")[0].Name
}

type listener struct{ kind, addr string }

// listeners returns the listeners that are proxied. The public API and the traffic among one carrier's backbones are
// not proxied.
func listeners(p topology.Process) []listener {
	all := []listener{{"node", p.Node}, {"nats", p.NATS}, {"leaf", p.Leaf}, {"etcd", p.Etcd}}
	return slices.DeleteFunc(all, func(l listener) bool { return l.addr == "" })
}

// callerIP returns the source address from which a process dials. Every address in 127.0.0.0/8 is local.
func callerIP(t *topology.Topology, p topology.Process) string {
	return fmt.Sprintf("127.7.%d.%d", slices.Index(t.Carriers, p.Carrier)+1, slices.Index(Subsystems, p.Subsystem)*10+p.Ordinal)
}

// dialAddress returns the address at which other processes reach a listener of p.
func (h *Home) dialAddress(p topology.Process, kind string) string {
	if h.links != nil {
		for _, l := range h.links.Links {
			if l.To == p.Name && l.Kind == kind {
				return l.Listen
			}
		}
	}
	for _, l := range listeners(p) {
		if l.kind == kind {
			return l.addr
		}
	}
	return ""
}

// via maps every other process to the proxy address of its node listener or, for a backbone, its leaf listener.
func (h *Home) via(self topology.Process) map[string]string {
	if h.links == nil {
		return nil
	}
	m := map[string]string{}
	for _, l := range h.links.Links {
		if (l.Kind == "node" || l.Kind == "leaf") && l.To != self.Name {
			m[l.To] = l.Listen
		}
	}
	return m
}
