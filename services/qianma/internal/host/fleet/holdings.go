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

// Holding is what a host says that it was delivered.
type Holding struct {
	province.Host
	Answers  bool
	Keys     *province.Fingerprints // nil: it does not say, as a supervisor of an earlier release
	Manifest province.Manifest      // likewise
}

// Ask has a host that answers say what it was delivered.
func Ask(ctx context.Context, h province.Host, c *control.Client) Holding {
	has := Holding{Host: h, Answers: true}
	if c.Keys(ctx, &has.Keys) != nil {
		has.Keys = nil
	}
	if c.Manifest(ctx, &has.Manifest) != nil {
		has.Manifest = nil
	}
	return has
}

// Current asks all hosts of a data directory what they hold, and has Judge compare it. Whoever
// copies or changes keys or settings calls it first. A province of one machine has no hosts.
func Current(ctx context.Context, l province.Layout) ([]Holding, error) {
	hosts, err := l.Hosts()
	if err != nil || hosts == nil {
		return nil, err
	}
	asking, cancel := context.WithTimeout(ctx, lookMax)
	defer cancel()
	all := make([]Holding, len(hosts))
	var wg sync.WaitGroup
	for i, h := range hosts {
		all[i].Host = h
		wg.Go(func() {
			c, err := Client(l, h)
			if err != nil {
				return // a renewal has to go on without the operator's certificate
			}
			if _, err := c.Host(asking); err == nil {
				all[i] = Ask(asking, h, c)
			}
		})
	}
	wg.Wait()
	return all, Judge(ctx, l, all)
}

// Judge refuses a data directory that is older than the running province, or of another one.
// One that is ahead of the hosts, until the next apply, passes.
func Judge(ctx context.Context, l province.Layout, hosts []Holding) error {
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
	// A host that missed a change of the authority is installed again, and so are those of a
	// restored province. Each then judges the keys of its delivery itself.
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
			if cert := certificateOf(ctx, h.Host); cert != nil && !issued(l, cert) {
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

// peekMax bounds how long a host that has not answered may take to show its certificate.
const peekMax = 3 * time.Second

// certificateOf is what a supervisor at a host's address shows; nil: there is none. The
// handshake ends there, so nothing is sent to somebody unproved.
func certificateOf(ctx context.Context, h province.Host) (cert *x509.Certificate) {
	ctx, cancel := context.WithTimeout(ctx, peekMax)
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

// issued reports whether an authority of the directory signed a certificate, which may have ended.
func issued(l province.Layout, cert *x509.Certificate) bool {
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
