package apply

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// supervise stands in for the supervisor of u1, which has its folder installed, and returns its parcel.
func supervise(t *testing.T, l province.Layout, listener net.Listener) province.Layout {
	t.Helper()
	host, folder := province.Layout(t.TempDir()), filepath.Join(l.HostFolder("u1"), "parcel")
	files := l.SupervisorFiles("u1")
	cert, noCert := tls.LoadX509KeyPair(files.Cert, files.Key)
	digest, noDigest := province.Digest(folder)
	var parcel bytes.Buffer
	if err := errors.Join(noCert, noDigest, province.Send(&parcel, folder), province.Receive(string(host), digest, &parcel)); err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /host", func(w http.ResponseWriter, _ *http.Request) {
		digest, err := province.Digest(host.Parcel())
		if err := errors.Join(err, json.NewEncoder(w).Encode(control.Host{Time: time.Now(), Parcel: digest})); err != nil {
			t.Error(err)
		}
	})
	mux.HandleFunc("PUT /parcels/{digest}", func(_ http.ResponseWriter, r *http.Request) {
		if err := province.Receive(string(host), r.PathValue("digest"), r.Body); err != nil {
			t.Error(err)
		}
	})
	go func() {
		_ = http.Serve(tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{cert}}), mux)
	}() // ends with the listener
	return province.Layout(host.Parcel())
}

// Goal: new keys reach a host that answers without an apply, a silent host is named and finds them
// in its folder, and no change of settings goes along with them.
func TestIssuersAreDeliveredAlone(t *testing.T) {
	var listener net.Listener
	for port := 20000; listener == nil; port++ { // the file takes none of the ports that the system hands out
		var err error
		if listener, err = net.Listen("tcp", fmt.Sprint("127.9.9.1:", port)); err != nil && !errors.Is(err, syscall.EADDRINUSE) {
			t.Fatal(err)
		}
	}
	defer listener.Close()
	dir, port := t.TempDir(), fmt.Sprintln("port:", listener.Addr().(*net.TCPAddr).Port)
	l := province.Layout(filepath.Join(dir, "data"))
	write := func(more string) {
		if _, err := applied(t, Command{Folders: true}, dir, port+more); err != nil {
			t.Fatal(err)
		}
	}
	distrust := func() string {
		if err := access.RotateIssuer(l.Secrets(), "unicom", time.Now(), true); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(DeliverIssuers(t.Context(), string(l)))
	}
	has := func(parcel province.Layout, name string) bool {
		want, _ := os.ReadFile(filepath.Join(l.Secrets(), name))
		got, err := os.ReadFile(filepath.Join(parcel.Secrets(), name))
		return err == nil && bytes.Equal(got, want)
	}
	write("")
	u1, m1 := supervise(t, l, listener), province.Layout(filepath.Join(l.HostFolder("m1"), "parcel"))
	if said := distrust(); strings.Contains(said, "u1:") || !strings.Contains(said, "m1:") {
		t.Errorf("m1 alone is silent: %s", said)
	}
	if !has(u1, access.IssuersFile) || !has(u1, access.IssuerFile("unicom")) || !has(m1, access.IssuersFile) || has(m1, access.IssuerFile("unicom")) {
		t.Error("each host is to have the new list, and the key of its own carrier alone")
	}

	write("grants: one-operator")
	said := distrust()
	if plan, err := u1.ReadPlan(); err != nil || plan.Grants != access.TwoOperators || !strings.Contains(said, "u1: its folder has other changes") {
		t.Errorf("grants are %q, %v: %s", plan.Grants, err, said)
	}
}
