package province

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"

	"qianma/internal/netfault/wire"
)

// WireName is the name of the process that forwards packets between the carriers' network namespaces, if the kernel
// cannot inject packet faults itself.
const WireName = "wire"

// Wire is the path of the configuration of the namespaces and the forwarding process.
func (l Layout) Wire() string { return l.join("wire.json") }

// Wire returns that configuration, or nil without --links namespaces.
func (h *Home) Wire() *wire.Config { return h.wire }

// planNamespaces derives the namespaces from a port block, so that reserving the block also reserves them.
func (h *Home) planNamespaces(first int) {
	if h.Plan.Links != Namespaces {
		return
	}
	h.wire = planWire(string(h.Layout), first)
}

func planWire(owner string, first int) *wire.Config {
	control := net.JoinHostPort("127.0.0.1", strconv.Itoa(first+blockSize-1))
	return wire.Plan((first-portFirst)/blockSize, [2]string{Carriers[0], Carriers[1]}, owner, control)
}

// unused reports whether a port block is free. Ports in a namespace cannot be probed from here, so with --links
// namespaces it checks that the namespaces have no processes.
func (h *Home) unused(first int) bool {
	if h.Plan.Links == Namespaces {
		return !planWire("", first).Busy(context.Background())
	}
	for _, carrier := range Carriers {
		if h.NetNS(carrier) == "" && firstTaken(h.host(carrier), first, first+blockSize) != 0 {
			return false
		}
	}
	return h.Plan.Links != Proxied || firstTaken("127.0.0.1", first, first+blockSize) == 0 // the link proxy listens on loopback
}

// createNamespaces creates the namespaces, or reuses existing namespaces.
func (h *Home) createNamespaces() error {
	if h.wire == nil {
		return nil
	}
	if old, err := wire.Load(h.Layout.Wire()); err == nil && old.HTTP == h.wire.HTTP {
		h.wire.Kind = old.Kind
	}
	if err := h.wire.Make(context.Background()); err != nil {
		return err
	}
	return replaceJSON(h.Layout.Wire(), h.wire)
}

// host returns the address on which a carrier's processes listen.
func (h *Home) host(carrier string) string {
	if h.wire != nil {
		return h.wire.Addr(carrier)
	}
	if given := h.Plan.Host[carrier]; given != "" {
		return given
	}
	return "127.0.0.1"
}

// NetNS returns the network namespace of a carrier's processes, or "" for this process's namespace.
func (h *Home) NetNS(carrier string) string {
	if h.wire != nil {
		return h.wire.NetNS(carrier)
	}
	return h.Plan.NetNS[carrier]
}

// Dismantle removes a province's network namespaces, unless processes still run in them.
func Dismantle(l Layout) error {
	c, err := wire.Load(l.Wire())
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	ctx := context.Background()
	if err != nil || c.Busy(ctx) {
		return err
	}
	return c.Remove(ctx)
}
