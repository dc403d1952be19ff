package plain

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync/atomic"
	"testing"
)

// heldHandshakes is a server whose handshakes stop in the middle of their computation, and then fail.
type heldHandshakes struct {
	*Server
	address  string
	computed atomic.Int32
	resume   context.CancelFunc
}

func holdHandshakes(t *testing.T) *heldHandshakes {
	held, resume := context.WithCancel(t.Context())
	h := &heldHandshakes{resume: resume}
	s := start(t, &http.Server{TLSConfig: &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		h.computed.Add(1)
		<-held.Done()
		return nil, errors.New("no certificate")
	}}})
	h.Server, h.address = s.Server, s.lis.Addr().String()
	return h
}

// send opens a connection, and sends some bytes.
func (h *heldHandshakes) send(t *testing.T, data []byte) net.Conn {
	c, err := net.Dial("tcp", h.address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if _, err := c.Write(data); err != nil {
		t.Fatal(err)
	}
	return c
}

// count returns how many open connections meet a condition.
func (h *heldHandshakes) count(meets func(*conn) bool) (n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for c := range h.open {
		if meets(c) {
			n++
		}
	}
	return n
}

func clientHello(t *testing.T) []byte {
	client, server := net.Pipe()
	defer server.Close()
	go func() { _ = tls.Client(client, &tls.Config{ServerName: "example.com"}).Handshake() }()
	hello := make([]byte, 16<<10)
	n, err := server.Read(hello)
	if err != nil {
		t.Fatal(err)
	}
	return hello[:n]
}

func TestHandshakesOfClientsThatLeftAreNotComputed(t *testing.T) {
	h, hello := holdHandshakes(t), clientHello(t)
	turns := max(1, runtime.GOMAXPROCS(0)-1)
	for range turns {
		h.send(t, hello)
	}
	until(t, "all turns are taken", func() bool { return int(h.computed.Load()) == turns })

	const left = 20
	for range left {
		h.send(t, hello).Close()
	}
	until(t, "the clients have left", func() bool { return h.count(func(c *conn) bool { return hungUp(c.raw) }) == left })
	h.send(t, hello)
	h.resume()
	until(t, "the remaining client's handshake is computed", func() bool { return int(h.computed.Load()) > turns })
	until(t, "all handshakes have ended", func() bool { return h.count(func(*conn) bool { return true }) == 0 })
	if got := int(h.computed.Load()); got != turns+1 {
		t.Errorf("%d handshakes were computed, want %d", got, turns+1)
	}
}

func TestSlowClientsHoldNoTurn(t *testing.T) {
	h, hello := holdHandshakes(t), clientHello(t)
	h.resume()
	slow := runtime.GOMAXPROCS(0) + 1
	for range slow {
		h.send(t, hello[:len(hello)/2])
	}
	until(t, "the halves are read", func() bool { return h.count(func(c *conn) bool { return !waiting(c.raw) }) == slow })
	h.send(t, hello)
	until(t, "a whole hello is answered", func() bool { return h.computed.Load() == 1 })
}

func TestAnsweredHandshakesDoNotWaitBehindNewHandshakes(t *testing.T) {
	issuer := httptest.NewTLSServer(nil)
	defer issuer.Close()
	s := start(t, &http.Server{Handler: http.NotFoundHandler(), TLSConfig: &tls.Config{Certificates: issuer.TLS.Certificates}})
	transport := issuer.Client().Transport.(*http.Transport)
	// The client calls this between the server's answer and its own last message.
	transport.TLSClientConfig.VerifyConnection = func(tls.ConnectionState) error {
		for range cap(s.turns) {
			s.turns <- struct{}{}
			t.Cleanup(func() { <-s.turns })
		}
		return nil
	}
	var served atomic.Bool
	go func() {
		if response, err := issuer.Client().Get("https://" + s.lis.Addr().String()); err == nil {
			served.Store(response.Body.Close() == nil)
		}
	}()
	until(t, "the request is served while all turns are taken", served.Load)
}
