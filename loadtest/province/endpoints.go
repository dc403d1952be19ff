package province

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/internal/domain/identity"
)

// Endpoints lists a province's addresses, from data/endpoints.json or a hand-written file of the same form.
type Endpoints struct {
	Province string                         `json:"province"`
	Data     string                         `json:"data"`
	Carriers map[string]map[string][]string `json:"carriers"` // carrier -> subsystem -> base addresses

	// Authority holds certificates in PEM that are trusted besides the machine's and the data directory's.
	Authority string `json:"authority,omitempty"`
}

// CodeServer is the subsystem of the code servers. A province may have none.
const CodeServer = "codeserver"

// CodeSubsystem is the subsystem that phones ask first, given a carrier's endpoints.
func CodeSubsystem(carrier map[string][]string) string {
	if len(carrier[CodeServer]) > 0 {
		return CodeServer
	}
	return "display"
}

// Passes returns the access tokens in the province's data directory, if that directory is on this machine.
func (e *Endpoints) Passes() *access.Passes { return &access.Passes{Data: e.Data} }

// TLS returns a configuration that trusts the machine's CAs and the province's CA.
func (e *Endpoints) TLS() *tls.Config {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	own, _ := os.ReadFile(filepath.Join(e.Data, "ca", "ca.pem")) // a province elsewhere has none here
	roots.AppendCertsFromPEM(own)
	roots.AppendCertsFromPEM([]byte(e.Authority))
	// A browser's key exchanges. By default, Go also makes a P-384 key for every connection, which costs more than all the rest.
	curves := []tls.CurveID{tls.X25519MLKEM768, tls.X25519, tls.CurveP256}
	return &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12, CurvePreferences: curves}
}

// LoadEndpoints reads the file, or endpoints.json in a data directory.
func LoadEndpoints(path string) (*Endpoints, error) {
	if st, err := os.Stat(path); err == nil && st.IsDir() {
		path = filepath.Join(path, "endpoints.json")
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("no province to load: %w (start one with: qianma up)", err)
	}
	e := new(Endpoints)
	if err := json.Unmarshal(raw, e); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if e.Data == "" {
		e.Data = filepath.Dir(path)
		if filepath.Base(e.Data) == "public" { // DATA/public/endpoints.json, of qianma apply
			e.Data = filepath.Dir(e.Data)
		}
	}
	if len(e.Carriers) == 0 {
		return nil, fmt.Errorf("%s names no carrier", path)
	}
	return e, nil
}

// Hasher returns the province's pseudonym hasher, if its key can be read.
func (e *Endpoints) Hasher() (*identity.Hasher, error) {
	return identity.LoadHasher(filepath.Join(e.Data, "secrets", "person.key"))
}

// Pick returns the carriers in a stable order: those asked for, or all with
// unicom first.
func (e *Endpoints) Pick(want []string) ([]string, error) {
	all := slices.Sorted(maps.Keys(e.Carriers))
	slices.Reverse(all) // unicom before mobile, as everywhere in Qianma
	if len(want) == 0 {
		return all, nil
	}
	for _, c := range want {
		if !slices.Contains(all, c) {
			return nil, &NoCarrier{c, all}
		}
	}
	return want, nil
}

// NoCarrier is the error for a requested carrier that the province does not have.
type NoCarrier struct {
	Name string
	All  []string
}

func (e *NoCarrier) Error() string {
	return fmt.Sprintf("--carriers is %s: it must be of %s, which are this province's", e.Name, strings.Join(e.All, ","))
}
