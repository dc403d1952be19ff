package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access/signin"
	"qianma/cluster/pki"
	"qianma/cluster/topology"
	"qianma/cluster/web"
)

// openWeb prepares the public port, for HTTP and HTTPS. Serve opens it.
func (b *Base) openWeb(files pki.Files, metrics *prometheus.Registry) (err error) {
	c := web.Config{
		Addr: b.Config.HTTP, Name: b.Config.Name, Version: Build(), Logger: b.Log, Clock: b.Clock, Metrics: metrics, Guard: b.access.Guard,
		Hosts: slices.Concat(b.Config.Names, b.Topology.PublicNames()), OpenLater: true,
	}
	if _, err := os.Stat(filepath.Join(b.Config.Dir, topology.FrozenFile)); err == nil {
		c.Frozen = true
	}
	if name := signin.Host(filepath.Join(b.Config.Secrets, signin.File)); name != "" {
		c.Hosts = append(c.Hosts, name)
	}
	if c.Proxies, err = web.ParseProxies(b.Config.Proxies); err != nil {
		return err
	}
	var own *pki.Files
	if !b.Config.Insecure {
		if own, err = b.ownCertificate(files); err != nil {
			return err
		}
		if own != nil {
			cert, err := pki.Read(own.Cert)
			if err != nil {
				return err
			}
			c.Hosts = append(c.Hosts, cert.DNSNames...)
		}
		if c.TLS, err = pki.Public(files, own); err != nil {
			return err
		}
	}
	if c.Operations = b.Config.Operations; c.Operations == "" {
		c.Operations = web.Socket(b.Config.Dir)
	}
	if b.Web, err = web.New(c); err == nil && own != nil {
		b.Web.Ends(pki.HTTPSCert, func() (time.Time, error) { return pki.Expiry(*own) })
	}
	return err
}

// ownCertificate returns the operator's certificate for browsers, or nil if there is none.
func (b *Base) ownCertificate(files pki.Files) (*pki.Files, error) {
	if b.Config.Secrets == "" {
		return nil, nil
	}
	files.Cert, files.Key = filepath.Join(b.Config.Secrets, pki.HTTPSCert), filepath.Join(b.Config.Secrets, pki.HTTPSKey)
	if _, err := os.Stat(files.Cert); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return &files, nil
}
