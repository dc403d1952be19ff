// Package netcheck tests the connections that a province needs: whether each port can be reached, and
// whether full-sized packets arrive. It connects only to addresses of the province's own hosts, and
// sends no data of the province.
package netcheck

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// Target is a port that some machine has to reach.
type Target struct {
	Host    string `json:"host"`
	Process string `json:"process,omitempty"` // empty for the supervisor
	Addr    string `json:"addr"`
	Large   bool   `json:"large,omitempty"` // also send full-sized packets; the port must begin with TLS
}

// Between returns the ports of one host that another host needs.
func Between(t *topology.Topology, from, to province.Host) (targets []Target) {
	hasBackbone := slices.ContainsFunc(from.Processes, func(name string) bool { return province.SubsystemOf(name) == catalog.Backbone })
	sameCarrier := from.Carrier == to.Carrier
	for _, name := range to.Processes {
		p, _ := t.Find(name)
		addrs := []string{p.Node}
		switch {
		case sameCarrier && hasBackbone && from.Name != to.Name:
			addrs = append(addrs, p.NATS, p.Cluster, p.Etcd, p.EtcdPeer)
		case sameCarrier:
			addrs = append(addrs, p.NATS, p.Etcd)
		case hasBackbone:
			addrs = append(addrs, p.Leaf)
		}
		for _, addr := range slices.DeleteFunc(addrs, func(a string) bool { return a == "" }) {
			target := Target{Host: to.Name, Process: name, Addr: addr, Large: addr == p.Node}
			if sameCarrier {
				target.Addr = topology.Inside(p.Listen, addr)
			}
			targets = append(targets, target)
		}
	}
	return targets
}

// FromControl returns the ports of a host that the control machine needs.
func FromControl(t *topology.Topology, to province.Host) []Target {
	targets := []Target{{Host: to.Name, Addr: to.Control, Large: true}}
	for _, name := range to.Processes {
		p, _ := t.Find(name)
		for _, addr := range []string{p.HTTP, p.Node} {
			if addr != "" {
				targets = append(targets, Target{Host: to.Name, Process: name, Addr: addr})
			}
		}
	}
	return targets
}

// OnlyReady keeps the targets whose processes are ready. A closed port of any other process says nothing about the network.
func OnlyReady(targets []Target, states []control.Process) []Target {
	return slices.DeleteFunc(targets, func(t Target) bool {
		return !slices.ContainsFunc(states, func(p control.Process) bool { return p.Name == t.Process && p.State == control.Ready })
	})
}

const (
	timeout      = 5 * time.Second
	largeBytes   = 12_000 // more than a jumbo frame
	smallBytes   = 4
	recordHeader = "\x16\x03\x01" // of a TLS handshake; two bytes of length follow
)

// Reach tests all targets at once, and returns a finding for each host with a fault.
func Reach(ctx context.Context, targets []Target) []control.Finding {
	var mu sync.Mutex
	var wg sync.WaitGroup
	blocked, dropsLarge := map[string][]string{}, map[string]bool{}
	for _, t := range targets {
		wg.Go(func() {
			open := exchange(ctx, t.Addr, 0) == nil
			largeFails := open && t.Large && exchange(ctx, t.Addr, largeBytes) != nil
			onlyLargeFails := largeFails && exchange(ctx, t.Addr, smallBytes) == nil
			mu.Lock()
			defer mu.Unlock()
			if !open {
				blocked[t.Host] = append(blocked[t.Host], t.Addr)
			} else if onlyLargeFails {
				dropsLarge[t.Host] = true
			}
		})
	}
	wg.Wait()
	var found []control.Finding
	for _, host := range slices.Sorted(maps.Keys(blocked)) {
		slices.Sort(blocked[host])
		found = append(found, control.Finding{Check: "network", Level: control.Bad,
			What: "cannot reach " + host + " at " + strings.Join(blocked[host], ", "), Fix: "check the route, and allow these TCP ports in the firewall"})
	}
	for _, host := range slices.Sorted(maps.Keys(dropsLarge)) {
		found = append(found, control.Finding{Check: "network", Level: control.Bad,
			What: "small packets reach " + host + ", but full-sized packets are lost", Fix: "lower the hosts' MTU, or clamp the TCP MSS on the link"})
	}
	if len(found) == 0 && len(targets) > 0 {
		found = append(found, control.Finding{Check: "network", Level: control.Fine, What: fmt.Sprintf("reaches all %d ports that were tried", len(targets))})
	}
	return found
}

// exchange connects and, unless size is 0, sends a TLS record of zeros. Any TLS server reads the whole
// record before it answers with an alert, so the test needs no support from a running process.
func exchange(ctx context.Context, addr string, size uint16) error {
	c, err := (&net.Dialer{Timeout: timeout}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	defer c.Close()
	if size == 0 {
		return nil
	}
	_ = c.SetDeadline(time.Now().Add(timeout))
	record := append(binary.BigEndian.AppendUint16([]byte(recordHeader), size), make([]byte, size)...)
	if _, err := c.Write(record); err != nil {
		return err
	}
	_, err = c.Read(make([]byte, 1))
	return err
}

// Serve answers Reach in place of a process that is not installed yet, until the listener is closed.
func Serve(l net.Listener) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		wg.Go(func() { answer(c) })
	}
}

func answer(c net.Conn) {
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(timeout))
	header := make([]byte, len(recordHeader)+2)
	if _, err := io.ReadFull(c, header); err != nil || !strings.HasPrefix(string(header), recordHeader) {
		return
	}
	if _, err := io.CopyN(io.Discard, c, int64(binary.BigEndian.Uint16(header[len(recordHeader):]))); err == nil {
		_, _ = c.Write([]byte{0})
	}
}
