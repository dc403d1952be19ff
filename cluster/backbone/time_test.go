package backbone_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"qianma/cluster/backbone"
	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/feed/feedtest"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/cluster/topology/topologytest"
)

// clocks are processes of a carrier that tell the time, and nothing else.
func (p *province) clocks(carrier string, n int) {
	p.t.Helper()
	for i, addr := range topologytest.Addrs(p.t, n) {
		name := fmt.Sprintf("%s-nucleic-%d", carrier, i+1)
		p.topo.Processes = slices.DeleteFunc(p.topo.Processes, func(o topology.Process) bool { return o.Name == name })
		p.topo.Processes = append(p.topo.Processes, topology.Process{Name: name, Carrier: carrier, Subsystem: "nucleic", Ordinal: i + 1, Node: addr})
		files, err := p.auth.Issue(p.t.TempDir(), name, "127.0.0.1")
		if err != nil {
			p.t.Fatal(err)
		}
		config, err := pki.Server(files)
		if err != nil {
			p.t.Fatal(err)
		}
		m, err := mux.Listen(addr, config)
		if err != nil {
			p.t.Fatal(err)
		}
		s, now := rpc.NewServer(rpc.ServerConfig{}), clock.NewCommon(clock.Real)
		s.Handle(clock.Method, func(context.Context, []byte) ([]byte, error) { return now.Answer(), nil })
		served := make(chan error, 1)
		go func() { served <- s.Serve(m.RPC()) }()
		p.t.Cleanup(func() {
			s.Close()
			m.Close()
			<-served
		})
	}
}

// TestAWrongClockTurnsNobodyAway: the clock of a backbone's machine is two years
// ahead, when every certificate is over. Its carrier's processes know better.
func TestAWrongClockTurnsNobodyAway(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1)
	p.clocks("unicom", 2)
	ahead := clocktest.NewManual(time.Now().Add(2 * 365 * 24 * time.Hour))
	p.tuned = func(c *backbone.Config) { c.Clock = ahead }
	p.start("unicom-backbone-1")
	j := p.connect("unicom")
	feedtest.Eventually(t, "processes are let in", j.Connected)
}
