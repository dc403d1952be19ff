package province

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"qianma/cluster/pki"
)

// ExternalServer is a NATS or etcd server that Qianma does not run, but that has a certificate from the province's CA.
// The certificate is renewed in the directory where it was first written.
type ExternalServer struct {
	Name  string   `json:"name"`
	Dir   string   `json:"dir"`
	Hosts []string `json:"hosts"`
}

// externalServersFile is the file, beside the CA, that lists the external servers.
func (l Layout) externalServersFile() string { return filepath.Join(l.CA(), "issued.json") }

// ExternalServers returns the external servers that were issued a certificate.
func (l Layout) ExternalServers() ([]ExternalServer, error) {
	raw, err := os.ReadFile(l.externalServersFile())
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var all []ExternalServer
	return all, json.Unmarshal(raw, &all)
}

// Files returns the paths of the server's certificate, key and CA.
func (s ExternalServer) Files(l Layout) pki.Files {
	return pki.Files{CA: filepath.Join(l.CA(), "ca.pem"), Cert: filepath.Join(s.Dir, s.Name+".pem"), Key: filepath.Join(s.Dir, s.Name+".key")}
}

// Admit issues a certificate to an external server, and records the server for renewals.
func (k Keeper) Admit(s ExternalServer) (pki.Files, error) {
	var f pki.Files
	return f, k.Locked(func() error {
		all, err := k.ExternalServers()
		if err != nil {
			return err
		}
		a, err := k.authority()
		if err != nil {
			return err
		}
		if f, err = a.IssueServer(s.Dir, s.Name, s.Hosts...); err != nil {
			return err
		}
		all = slices.DeleteFunc(all, func(o ExternalServer) bool { return o.Name == s.Name && o.Dir == s.Dir })
		return replaceJSON(k.externalServersFile(), append(all, s))
	})
}

// renewExternalServers renews the certificates of the external servers whose files are still in place.
func (k Keeper) renewExternalServers() (done []string, err error) {
	all, err := k.ExternalServers()
	for _, s := range all {
		if _, statErr := os.Stat(s.Files(k.Layout).Cert); statErr != nil {
			continue // the certificate was moved to another machine, or is no longer used
		}
		_, why, certErr := k.certifyServer(s)
		if why != "" && certErr == nil {
			done = append(done, s.Name+" has a new certificate: tell the server to read it, if it does not by itself")
		}
		err = errors.Join(err, certErr)
	}
	return done, err
}
