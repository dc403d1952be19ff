package web

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/access"
)

// TestOperationsHaveASocket: whoever may open it sees how the process is, without a pass
// and without a slot among the requests of the public, and nothing else.
func TestOperationsHaveASocket(t *testing.T) {
	dir, err := os.MkdirTemp("", "ops") // t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	at := Socket(dir)
	if err := os.WriteFile(at, nil, 0o600); err != nil { // what a process that was killed leaves
		t.Fatal(err)
	}
	s, _ := guardedWith(t, Config{Operations: at})
	s.Permit(map[string]access.Rule{"GET /v1/status": access.Only(access.SRE), "GET /v1/code": access.Anyone})
	s.HandleClass(Operations, "GET /v1/status", func(w http.ResponseWriter, _ *http.Request) error { return WriteJSON(w, 200, "well") })
	s.Handle("GET /v1/code", func(w http.ResponseWriter, _ *http.Request) error { return WriteJSON(w, 200, "green") })
	url, public := serve(t, s)
	socket := &http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", at)
	}}}
	defer socket.CloseIdleConnections()
	ask := func(c *http.Client, url string) (int, string) {
		res, err := c.Get(url)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		raw, _ := io.ReadAll(res.Body)
		return res.StatusCode, string(raw)
	}
	for path, want := range map[string][2]int{ // at the socket, and at the public port
		"/livez": {200, 200}, "/readyz": {200, 200}, "/metrics": {200, 401}, "/v1/status": {200, 401}, "/debug/pprof/cmdline": {200, 401}, "/v1/code": {404, 200},
	} {
		if got, text := ask(socket, "http://process"+path); got != want[0] {
			t.Errorf("%s at the socket: %d %s", path, got, text)
		}
		if got, text := ask(public, url+path); got != want[1] {
			t.Errorf("%s at the public port: %d %s", path, got, text)
		}
	}
	if info, err := os.Stat(at); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("others may open the socket: %v, %v", info, err)
	}
	if long := Socket(filepath.Join(dir, strings.Repeat("x", 100))); long != "" {
		t.Errorf("a path that no socket has: %s", long)
	}
}
