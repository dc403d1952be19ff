package netcheck

import (
	"io"
	"net"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/province"
)

func TestSixPortsCrossBetweenTheCarriers(t *testing.T) {
	var top topology.Topology
	to := province.Host{Name: "m1", Carrier: "mobile"}
	for _, s := range catalog.With(catalog.Defaults()...) {
		p := topology.Process{Name: province.ProcessName("mobile", s.Name, 1), Subsystem: s.Name, Listen: "127.0.0.2"}
		province.Listen(&p, "127.0.0.1", 7100+s.Port)
		top.Processes, to.Processes = append(top.Processes, p), append(to.Processes, p.Name)
	}
	var ports []string
	for _, target := range Between(&top, province.Host{Carrier: "unicom", Processes: []string{"unicom-backbone-1"}}, to) {
		ports = append(ports, strings.TrimPrefix(target.Addr, "127.0.0.1:"))
	}
	if slices.Sort(ports); strings.Join(ports, " ") != "7111 7121 7131 7135 7141 7152" {
		t.Error(ports)
	}
}

// truncating loses whatever follows the first 1,400 bytes of a connection.
type truncating struct{ net.Listener }

type truncated struct {
	net.Conn
	start io.Reader
}

func (c truncated) Read(p []byte) (int, error) { return c.start.Read(p) }

func (l truncating) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return truncated{c, io.LimitReader(c, 1400)}, err
}

func TestReachNamesWhatFails(t *testing.T) {
	listen := func() net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		return l
	}
	process := httptest.NewTLSServer(nil)
	defer process.Close()
	if err := exchange(t.Context(), process.Listener.Addr().String(), largeBytes); err != nil {
		t.Errorf("a TLS server does not answer: %v", err)
	}
	open, narrow, closed := listen(), listen(), listen()
	go Serve(open)
	go Serve(truncating{narrow})
	closed.Close()
	for want, l := range map[string]net.Listener{"reaches all": open, "full-sized packets are lost": narrow, "cannot reach m1": closed} {
		found := Reach(t.Context(), []Target{{Host: "m1", Addr: l.Addr().String(), Large: true}})
		if len(found) != 1 || !strings.Contains(found[0].What, want) {
			t.Errorf("%+v, want %q", found, want)
		}
	}
}
