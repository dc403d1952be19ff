package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"
)

// browserCurves are the key exchanges that Chrome offers.
var browserCurves = []tls.CurveID{tls.X25519MLKEM768, tls.X25519, tls.CurveP256, tls.CurveP384}

// browser opens a new connection for each request, unless it keeps one. Without sessions, every handshake is full.
func browser(t testing.TB, trust *tls.Config, version uint16, sessions tls.ClientSessionCache, keeps bool) *http.Client {
	trust = trust.Clone()
	trust.CurvePreferences, trust.MaxVersion, trust.ClientSessionCache = browserCurves, version, sessions
	trust.ServerName = "localhost" // as under the shared name: a session is offered to any proxy
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: !keeps, ForceAttemptHTTP2: true}}
	t.Cleanup(client.CloseIdleConnections)
	return client
}

func open(t testing.TB, client *http.Client, p *proxy) *tls.ConnectionState {
	res, body := send(t, client, "GET", "https://"+p.address+"/v1/code", http.Header{})
	if res.StatusCode != http.StatusOK {
		t.Errorf("%d %s", res.StatusCode, body)
		return new(tls.ConnectionState)
	}
	return res.TLS
}

func (p *proxy) write(t testing.TB, name string, content []byte) {
	path := filepath.Join(p.dir, "qianma", name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

func (p *proxy) restart(t testing.TB) {
	p.stop()
	if err := p.start(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// Goal: a browser gets the cheap key exchange whatever the machine's OpenSSL prefers, and its session outlasts a
// restart and one rotation of the ticket keys, but not two. A restarted nginx knows as little as another proxy.
func TestASessionOutlastsARestartAndOneRotation(t *testing.T) {
	p, _ := startMockProxy(t, nil)
	p.write(t, "tickets/keys.conf", []byte("ssl_session_ticket_key qianma/tickets/current.key;\nssl_session_ticket_key qianma/tickets/previous.key;\n"))
	useKeys := func(current, previous byte) {
		p.write(t, "tickets/current.key", slices.Repeat([]byte{current}, 80))
		p.write(t, "tickets/previous.key", slices.Repeat([]byte{previous}, 80))
		p.restart(t)
	}
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		client := browser(t, trustIn(p), version, tls.NewLRUClientSessionCache(1), false)
		for i, step := range []struct {
			current, previous byte
			resumes           bool
		}{{1, 1, false}, {1, 1, true}, {2, 1, true}, {4, 3, false}} {
			useKeys(step.current, step.previous)
			if got := open(t, client, p); got.DidResume != step.resumes || got.CurveID != tls.X25519 {
				t.Errorf("%s, step %d: resumed: %v, with %v", tls.VersionName(version), i, got.DidResume, got.CurveID)
			}
		}
	}
}

func (p *proxy) useRSA(t testing.TB) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{DNSNames: []string{"localhost"}, IPAddresses: []net.IP{{127, 0, 0, 1}}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	p.certificate = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	p.write(t, certificateFile, []byte(p.certificate))
	p.write(t, keyFile, pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}))
	p.restart(t)
}

// BenchmarkOpening reports the CPU time of nginx's worker for one proxied request over HTTP/2, with its connection.
func BenchmarkOpening(b *testing.B) {
	for _, certificate := range []string{"ECDSA", "RSA"} {
		p, _ := startMockProxy(b, nil)
		if certificate == "RSA" {
			p.useRSA(b)
		}
		worker, err := p.worker(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		for _, version := range []uint16{tls.VersionTLS13, tls.VersionTLS12} {
			for _, kind := range []string{"full", "resumed", "kept"} {
				b.Run(certificate+"/"+tls.VersionName(version)+"/"+kind, func(b *testing.B) {
					measureOpenings(b, p, worker, version, kind)
				})
			}
		}
	}
}

// measureOpenings uses several browsers at once, since a proxy is sized for the time when it is busy.
func measureOpenings(b *testing.B, p *proxy, worker int, version uint16, kind string) {
	const browsers = 16
	var clients []*http.Client
	for range browsers {
		var sessions tls.ClientSessionCache
		if kind == "resumed" {
			sessions = tls.NewLRUClientSessionCache(1)
		}
		client := browser(b, trustIn(p), version, sessions, kind == "kept")
		open(b, client, p)
		clients = append(clients, client)
	}
	each := (b.N + browsers - 1) / browsers
	before, errBefore := cpuTime(worker)
	var all sync.WaitGroup
	for _, client := range clients {
		all.Go(func() {
			for range each {
				if resumed := open(b, client, p).DidResume; resumed != (kind == "resumed") {
					b.Errorf("resumed: %v", resumed)
				}
			}
		})
	}
	all.Wait()
	after, errAfter := cpuTime(worker)
	if err := errors.Join(errBefore, errAfter); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric((after-before)*1e6/float64(each*browsers), "proxy-µs/op")
}
