package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"qianma/loadtest/province"
)

// TestMain lets the test binary be the signing server, as prove itself is.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == serveSignerArg {
		main()
		return
	}
	m.Run()
}

func TestTheSigningServerIsMetered(t *testing.T) {
	r := &stepRun{proof: &proof{scale: scale{probe: 500 * time.Millisecond}}, dir: t.TempDir()}
	if us, err := r.signerCPU(t.Context(), 4000); err != nil || us <= 0 {
		t.Errorf("%v µs a request, %v", us, err)
	}
}

// mockCarrier returns a data directory and a process of each subsystem. A process answers with its
// name, the path and the body, and with the status that the query gives for its name. At /resumed it
// says whether the TLS session was resumed, and closes the connection. before, if not nil, sees each request first.
func mockCarrier(t testing.TB, before func(process string, r *http.Request)) (data string, processes map[string][]string) {
	data, processes = t.TempDir(), map[string][]string{}
	dir := filepath.Join(data, "ca")
	authority, errWrite := writeCertificate(dir)
	pair, errLoad := tls.LoadX509KeyPair(filepath.Join(dir, certificateFile), filepath.Join(dir, keyFile))
	if err := errors.Join(errWrite, errLoad, os.WriteFile(filepath.Join(dir, "ca.pem"), []byte(authority), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"nucleic", "display", province.CodeServer} {
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if before != nil {
				before(name, r)
			}
			if r.URL.Path == "/resumed" {
				w.Header().Set("Connection", "close")
				fmt.Fprint(w, r.TLS.DidResume)
				return
			}
			if status, err := strconv.Atoi(r.URL.Query().Get(name)); err == nil {
				w.WriteHeader(status)
			}
			fmt.Fprintf(w, "%s %s %s", name, r.URL.Path, body)
		}))
		s.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
		s.StartTLS()
		t.Cleanup(s.Close)
		processes[name] = []string{s.URL}
	}
	return data, processes
}

func TestTheShippedProxyRoutesRequests(t *testing.T) {
	p, client := startMockProxy(t, nil)
	post := func(path string) string {
		res, err := client.Post("https://"+p.address+path, "application/json", strings.NewReader("{}"))
		if err != nil {
			return err.Error()
		}
		defer res.Body.Close()
		answer, _ := io.ReadAll(res.Body)
		return string(answer)
	}
	for path, want := range map[string]string{
		"/v1/verify":                   "codeserver /v1/verify {}",
		"/v1/verify?codeserver=429":    "codeserver /v1/verify {}",
		"/v1/verify?codeserver=503":    "display /v1/verify {}",
		"/v1/sessions/verified":        "display /v1/sessions/verified {}",
		"/unicom-nucleic-1/v1/results": "nucleic /v1/results {}",
	} {
		got := post(path)
		for try := 1; got != want && try < 5; try++ { // on a stalled machine nginx times out
			got = post(path)
		}
		if got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
	resumed := 0
	for range 20 {
		if post("/unicom-nucleic-1/resumed") == "true" {
			resumed++
		}
	}
	if resumed < 15 {
		t.Errorf("%d of 20 connections to a process resumed a TLS session, want nearly all", resumed)
	}
}
