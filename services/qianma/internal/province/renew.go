package province

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"

	"qianma/cluster/clock"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/display/token"
)

// Keeper renews a data directory's CA, certificates and token keys. Processes reload these files by themselves.
// Several Keepers may use one directory concurrently.
type Keeper struct {
	Layout
	Insecure bool        // the province has no CA
	Clock    clock.Clock // the province's clock; nil means the machine's clock
	All      bool        // renew even what is not due
}

// OpenKeeper returns the Keeper and topology of an existing province, which need not be running.
func OpenKeeper(data string) (Keeper, *topology.Topology, error) {
	notFound := func(err error) (Keeper, *topology.Topology, error) {
		return Keeper{}, nil, problem.Wrap(err, problem.NotFound, "there is no province in "+data,
			"name its directory with --data: certificates are issued where the key of the authority lies")
	}
	if err := Layout(data).RefuseClosed(); err != nil {
		return Keeper{}, nil, err
	}
	l, err := At(data)
	if err != nil {
		return notFound(err)
	}
	t, err := topology.Load(l.Topology())
	if err != nil {
		return notFound(err)
	}
	if _, err := os.Stat(l.Plan()); err != nil {
		return notFound(err)
	}
	plan, err := loadPlan(l, Wish{})
	return Keeper{Layout: l, Insecure: plan.Insecure}, t, err
}

// Renew renews the certificates and keys that are due, and returns a message for each. It continues after a failure.
func (k Keeper) Renew(t *topology.Topology) (done []string, err error) {
	done, err = k.Shared()
	if k.Insecure {
		return done, err
	}
	for _, p := range t.Processes {
		if _, statErr := os.Stat(k.Layout.Process(p)); errors.Is(statErr, os.ErrNotExist) {
			continue // the process never ran here, or Prepare will recreate its deleted directory
		}
		_, why, renewErr := k.Process(p)
		if why != "" && renewErr == nil {
			done = append(done, p.Name+" has a new certificate")
		}
		err = errors.Join(err, renewErr)
	}
	for _, renew := range []func() ([]string, error){k.renewControlCertificates, k.renewExternalServers} {
		more, renewErr := renew()
		done, err = append(done, more...), errors.Join(err, renewErr)
	}
	return done, err
}

// Shared creates or renews the CA and the token keys.
func (k Keeper) Shared() (done []string, err error) {
	err = k.Locked(func() error {
		done, err = k.renewSharedLocked()
		return err
	})
	return done, err
}

func (k Keeper) renewSharedLocked() (done []string, err error) {
	for _, carrier := range Carriers {
		did, err := token.Renew(k.Secrets(), carrier, k.clock().Now())
		if err != nil {
			return done, fmt.Errorf("the token key of %s: %w", carrier, err)
		}
		if did != "" {
			done = append(done, did)
		}
	}
	more, err := k.ensureIssuers()
	done = append(done, more...)
	if err != nil {
		return done, fmt.Errorf("the issuers of passes: %w", err)
	}
	if k.Insecure {
		return done, nil
	}
	a, err := k.authority()
	if err != nil {
		return done, err
	}
	did, err := a.Tend()
	done = append(done, did...)
	return done, errors.Join(err, k.writeMonitoringFiles())
}

// Process renews a process's certificate if it is due. why is the reason, or "" if the certificate was kept.
func (k Keeper) Process(p topology.Process) (f pki.Files, why string, err error) {
	host, _, err := net.SplitHostPort(p.HTTP)
	if err != nil {
		return pki.Files{}, "", err
	}
	// Proxied links always dial a loopback address, so the certificate includes it.
	dir, hosts := filepath.Join(k.Layout.Process(p), "tls"), []string{host, "127.0.0.1", "localhost"}
	if topology.Inside(p.Listen, p.HTTP) != p.HTTP {
		hosts = append(hosts, p.Listen)
		if cert, err := pki.Read(filepath.Join(dir, p.Name+".pem")); err == nil && cert.VerifyHostname(p.Listen) != nil {
			k.All = true
		}
	}
	return k.certify(dir, p.Name, hosts...)
}

// certify issues a certificate into dir, unless the existing certificate is valid for hosts[0] and not close to
// expiry.
func (k Keeper) certify(dir, name string, hosts ...string) (f pki.Files, why string, err error) {
	return k.issue((*pki.Authority).Issue, dir, name, hosts)
}

// certifyServer is like certify, for an external NATS or etcd server. It replaces certificates of release 0.1, which
// could be mistaken for a process's certificate.
func (k Keeper) certifyServer(s ExternalServer) (f pki.Files, why string, err error) {
	if cert, err := pki.Read(s.Files(k.Layout).Cert); err == nil && pki.ProcessOf(cert) != "" {
		k.All = true
	}
	return k.issue((*pki.Authority).IssueServer, s.Dir, s.Name, s.Hosts)
}

func (k Keeper) issue(issue func(*pki.Authority, string, string, ...string) (pki.Files, error), dir, name string, hosts []string) (f pki.Files, why string, err error) {
	err = k.Locked(func() error {
		a, err := k.authority()
		if err != nil {
			return err
		}
		f = pki.Files{CA: a.Bundle(), Cert: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+".key"), Clock: k.clock()}
		if why = pki.Due(f, hosts[0]); why == "" && k.All {
			why = "all are renewed"
		}
		if why != "" {
			_, err = issue(a, dir, name, hosts...)
		}
		return err
	})
	if err != nil {
		err = fmt.Errorf("the certificate of %s: %w", name, err)
	}
	return f, why, err
}

func (k Keeper) clock() clock.Clock {
	if k.Clock == nil {
		return clock.Real
	}
	return k.Clock
}

// authority loads or creates the CA. The CA is not cached, because another process may replace it.
func (k Keeper) authority() (*pki.Authority, error) {
	a, err := pki.LoadAuthority(k.CA())
	if errors.Is(err, os.ErrNotExist) {
		a, err = pki.NewAuthority(k.CA())
	}
	if err != nil {
		return nil, err
	}
	a.Clock = k.clock()
	return a, nil
}

// Locked calls change while holding the file lock that serialises all changes to keys.
func (k Keeper) Locked(change func() error) error {
	for _, dir := range []string{k.CA(), k.Secrets()} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(filepath.Join(k.Secrets(), ".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	return change()
}
