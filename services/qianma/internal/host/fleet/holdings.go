package fleet

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// Holding describes the keys and files that a host has received.
type Holding struct {
	province.Host
	Answers  bool
	Keys     *province.Fingerprints // nil if not reported, as by earlier releases
	Manifest province.Manifest      // nil if not reported
}

// Ask fetches the key fingerprints and the manifest of a reachable host.
func Ask(ctx context.Context, h province.Host, c *control.Client) Holding {
	holding := Holding{Host: h, Answers: true}
	if c.Keys(ctx, &holding.Keys) != nil {
		holding.Keys = nil
	}
	if c.Manifest(ctx, &holding.Manifest) != nil {
		holding.Manifest = nil
	}
	return holding
}

// Current fetches every host's Holding, and validates the data directory with CheckDirectory. Call it before copying or
// changing keys or settings. It returns nil for a single-machine province.
func Current(ctx context.Context, l province.Layout) ([]Holding, error) {
	hosts, err := l.Hosts()
	if err != nil || hosts == nil {
		return nil, err
	}
	return AskAll(ctx, l, hosts)
}

// AskAll is like Current, but for the given hosts, which the directory need not list.
func AskAll(ctx context.Context, l province.Layout, hosts []province.Host) ([]Holding, error) {
	asking, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	all := make([]Holding, len(hosts))
	var wg sync.WaitGroup
	for i, h := range hosts {
		all[i].Host = h
		wg.Go(func() {
			c, err := Client(l, h)
			if err != nil {
				return // not an error: a renewal must work without the operator's certificate
			}
			if _, err := c.Host(asking); err == nil {
				all[i] = Ask(asking, h, c)
			}
		})
	}
	wg.Wait()
	return all, CheckDirectory(ctx, l, all)
}

// CheckDirectory fails if the data directory is older than the running province, or belongs to another province. A directory
// with changes that are not applied yet is accepted.
func CheckDirectory(ctx context.Context, l province.Layout, hosts []Holding) error {
	own, err := l.Fingerprints()
	if err != nil {
		return err
	}
	for _, h := range hosts {
		if h.Keys == nil {
			continue
		}
		if err := own.Covers(h.Host, *h.Keys); err != nil {
			return err
		}
	}
	// Some hosts may have another CA: those that missed a CA rotation, and those of a restored province. They are
	// reinstalled, and then validate the delivered keys themselves.
	if l.Restoring() || slices.ContainsFunc(hosts, func(h Holding) bool { return h.Answers }) {
		return ctx.Err()
	}
	return refuseForeignCA(ctx, l, hosts)
}

// refuseForeignCA fails if a supervisor presents a certificate that no CA of this directory has signed.
func refuseForeignCA(ctx context.Context, l province.Layout, hosts []Holding) error {
	foreign := make([]string, len(hosts))
	var wg sync.WaitGroup
	for i, h := range hosts {
		wg.Go(func() {
			if cert := certificateOf(ctx, h.Host); cert != nil && !signedByOwnCA(l, cert) {
				foreign[i] = h.Name
			}
		})
	}
	wg.Wait()
	if foreign = slices.DeleteFunc(foreign, func(name string) bool { return name == "" }); len(foreign) == 0 {
		return ctx.Err()
	}
	return problem.New(problem.Conflict, "a province runs on "+province.And(foreign)+", under an authority that "+string(l)+" does not have: it is another data directory, or an older copy",
		"name the directory that the province is run from with --data; if it is lost, qianma restore a backup into a new one; for a new province, stop the hosts and empty their folders")
}

// handshakeTimeout limits certificateOf.
const handshakeTimeout = 3 * time.Second

// certificateOf returns the certificate of the supervisor at a host's address, or nil. It aborts the handshake, so
// no request reaches the unverified peer.
func certificateOf(ctx context.Context, h province.Host) (cert *x509.Certificate) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	d := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, VerifyConnection: func(cs tls.ConnectionState) error {
		if pki.PeerName(cs) != "" {
			cert = cs.PeerCertificates[0]
		}
		return errors.ErrUnsupported
	}}}
	_, _ = d.DialContext(ctx, "tcp", h.Control) // always fails
	return cert
}

// signedByOwnCA reports whether a CA of the directory has signed cert. It ignores expiry.
func signedByOwnCA(l province.Layout, cert *x509.Certificate) bool {
	rest, _ := os.ReadFile(l.OperatorFiles().CA) // a new directory has none
	for {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			return false
		}
		if ca, err := x509.ParseCertificate(block.Bytes); err == nil && cert.CheckSignatureFrom(ca) == nil {
			return true
		}
	}
}
