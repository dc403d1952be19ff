package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"qianma/loadtest/baseline"
	"qianma/loadtest/client"
	"qianma/loadtest/cost"
	"qianma/loadtest/province"
)

// The signing server is the least that an opening can cost: net/http over TLS, one Ed25519
// signature for each request, and an answer of the size of a code.
const (
	serveSignerArg  = "serve-signer"
	signedBytes     = 100
	certificateFile = "https.pem"
	keyFile         = "https.key"
)

// serveSigner prints its address and serves until its standard input is closed.
func serveSigner(certificates string) error {
	_, key, errKey := ed25519.GenerateKey(nil)
	l, errListen := net.Listen("tcp", "127.0.0.1:0")
	if err := errors.Join(errKey, errListen); err != nil {
		return err
	}
	sign := func(w http.ResponseWriter, _ *http.Request) {
		body := make([]byte, baseline.Bytes)
		copy(body, ed25519.Sign(key, body[:signedBytes]))
		_, _ = w.Write(body)
	}
	go http.ServeTLS(l, http.HandlerFunc(sign), filepath.Join(certificates, certificateFile), filepath.Join(certificates, keyFile))
	fmt.Printf("https://%s\n", l.Addr())
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

// writeCertificate writes a self-signed certificate for this machine and its key, and returns the certificate.
func writeCertificate(dir string) (string, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "localhost"},
		DNSNames: []string{"localhost"}, IPAddresses: []net.IP{{127, 0, 0, 1}},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
	}
	der, errCert := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, errKey := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(errCert, errKey, os.MkdirAll(dir, 0o700)); err != nil {
		return "", err
	}
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	return string(certificate), errors.Join(
		os.WriteFile(filepath.Join(dir, certificateFile), certificate, 0o600),
		os.WriteFile(filepath.Join(dir, keyFile), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600))
}

// signerCPU is what a request costs the signing server, in µs. It is asked at the rate of the
// openings that it is compared with, since a request costs less the fewer wake-ups it takes.
func (r *stepRun) signerCPU(ctx context.Context, rate float64) (us float64, err error) {
	dir := filepath.Join(r.dir, "signer")
	defer os.RemoveAll(dir)
	certificate, err := writeCertificate(dir)
	if err != nil {
		return 0, err
	}
	return baseline.WithServer(ctx, []string{serveSignerArg, dir}, func(url string, pid int) (float64, error) {
		trust := province.Endpoints{Data: dir, Authority: certificate}
		loop, err := client.Open(client.Config{PerNode: baseline.Connections, TLS: trust.TLS()})
		if err != nil {
			return 0, err
		}
		defer loop.Close()
		server, err := loop.Group([]string{url})
		if err != nil {
			return 0, err
		}
		if err := offer(ctx, loop, server, baseline.Connections, 0); err != nil { // the handshakes
			return 0, err
		}
		meter, err := cost.Begin(cost.With(nil, cost.Process{Role: "signer", PID: pid}))
		if err != nil {
			return 0, err
		}
		requests := int(rate * r.probe.Seconds())
		err = errors.Join(offer(ctx, loop, server, requests, r.probe/time.Duration(requests)), meter.Sample())
		return 1e6 * totalCPU(meter) / float64(requests), err
	})
}

// offer sends requests at an interval, and waits for their answers.
func offer(ctx context.Context, loop *client.Loop, server *client.Group, requests int, interval time.Duration) error {
	var sent, answered int
	var failure error
	ended := func(c *client.Call) {
		if answered++; c.Status != http.StatusOK {
			failure = errors.Join(fmt.Errorf("a request ended with status %d", c.Status), c.Err)
		}
	}
	for due := loop.Now(); answered < requests; {
		for ; sent < requests && due <= loop.Now(); sent, due = sent+1, due+interval {
			loop.Start(server, &client.Call{Path: []byte("/"), Browser: true})
		}
		polled := loop.Poll(time.Millisecond, ended)
		if err := errors.Join(polled, failure, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func totalCPU(meter *cost.Meter) (seconds float64) {
	for _, u := range meter.Usage() {
		seconds += u.CPU
	}
	return seconds
}
