package proxyconf

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Requests of one class that may be in flight, for each core of a process.
const (
	// canWaitPerCore keeps a core busy, but builds no queue that the process would spend CPU on shedding.
	canWaitPerCore = 24
	urgentPerCore  = 96
	// uploadsPerCore is larger than it takes to keep a core busy, because an upload mostly waits for raft.
	uploadsPerCore = 48
)

// With storesWithRounds or more middle stores, a code server collects up to lookupsPerBatch lookups for each
// store before it sends them. Those requests are in flight, but use no core.
const (
	storesWithRounds = 3
	lookupsPerBatch  = 32
)

// maxLimit is the highest value that nginx's limit_conn accepts.
const maxLimit = 65535

// listenOptions match the options of the listener in qianma.conf.
const listenOptions = "ssl http2 reuseport backlog=128"

// admission returns the further listeners, and the limits of the zones that qianma.conf declares.
func (p Proxy) admission() string {
	var b strings.Builder
	for _, listener := range p.listeners() {
		fmt.Fprintf(&b, "listen %s %s;\n", listener, listenOptions)
	}
	for _, network := range p.Settings.WAF {
		fmt.Fprintf(&b, "set_real_ip_from %s;\n", network)
	}
	if len(p.Settings.WAF) > 0 {
		fmt.Fprintf(&b, "real_ip_header %s;\nreal_ip_recursive on;\n", cmp.Or(p.Settings.WAFHeader, "X-Forwarded-For"))
	}

	cores := cmp.Or(p.Settings.ServerCores, defaultServerCores)
	batched := 0
	if stores := len(p.Topology.Select(p.Carrier, "middlestore")); stores >= storesWithRounds {
		batched = stores * lookupsPerBatch
	}
	canWait, urgent := cores*canWaitPerCore+batched, cores*urgentPerCore+batched
	servers := max(1, len(p.Topology.Select(p.Carrier, p.codeSubsystem())))
	limit := func(zone string, requests int) {
		fmt.Fprintf(&b, "limit_conn qianma_%s %d;\n", zone, min(requests, maxLimit))
	}
	limit("can_wait", servers*canWait)
	limit("urgent", servers*urgent)
	limit("process_can_wait", canWait)
	limit("process_urgent", urgent)
	limit("uploads", cores*uploadsPerCore)
	return b.String()
}

func (p Proxy) listeners() (all []string) {
	if p.Settings.IPv6 {
		all = append(all, fmt.Sprintf("[::]:%d", httpsPort))
	}
	for _, entry := range p.Settings.Reserved[p.Carrier] {
		all = append(all, p.Settings.listeners(entry)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
