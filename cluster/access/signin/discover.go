package signin

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/internal/domain/textfile"
)

// discoveredProvider is a provider that has answered.
type discoveredProvider struct {
	Config
	file, authority []byte // as they were then
	client          *http.Client
	found           *oidc.Provider
	flow            *oauth2.Config
}

// answerMax is how long the provider may take.
const answerMax = 5 * time.Second

// open reads the files, and asks the provider about itself when they have changed. Callers
// that come meanwhile share that request, and leave when their own context ends.
func (p *Provider) open(ctx context.Context) (*discoveredProvider, error) {
	k, err := p.load()
	if err != nil {
		return nil, err
	}
	if old := p.known.Load(); old != nil && bytes.Equal(old.file, k.file) && bytes.Equal(old.authority, k.authority) {
		return old, nil
	}
	select {
	case r := <-p.discovery.DoChan(string(k.file)+string(k.authority), func() (any, error) { return k, p.discover(k) }):
		return r.Val.(*discoveredProvider), r.Err
	case <-ctx.Done():
		return nil, errAway
	}
}

func (p *Provider) load() (k *discoveredProvider, err error) {
	k = new(discoveredProvider)
	if k.file, err = textfile.Read(p.path); errors.Is(err, fs.ErrNotExist) {
		return nil, errNone
	} else if problem.Is(err, problem.Malformed) {
		return nil, p.configError(strings.TrimPrefix(problem.From(err).Message, p.path+": "), problem.From(err).Fix)
	} else if err != nil {
		return nil, p.configError("the file cannot be read", "let the user that runs the process read it")
	}
	err = json.Unmarshal(k.file, &k.Config)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
		return nil, p.configError("the field "+wrong.Field+" is a JSON "+wrong.Value, "see the table of fields in docs/reference/keys.md")
	}
	_, staffErr := parseStaffPolicy(k.file)
	switch {
	case err != nil: // its text may quote the secret
		return nil, p.configError("the file is not a JSON object", "look for a missing or extra comma or quote")
	case errors.Is(staffErr, errSettingOutsideStaff):
		return nil, p.configError(staffErr.Error(), `check the spelling of "staff", and its braces`)
	case staffErr != nil:
		return nil, p.configError("the field staff has an unknown setting", "see the table of settings in docs/reference/keys.md")
	case !isConfidentialURL(k.Issuer):
		return nil, p.configError("the field issuer is missing, or does not begin with https://", "copy it from the provider's /.well-known/openid-configuration")
	case k.Client == "":
		return nil, p.configError("the field client is missing", "write the province's client id at the provider")
	case k.maxAgeStaff() < 0:
		return nil, p.configError("the field max_age is negative", "write a number of seconds")
	case k.Authority == "":
		return k, nil
	case !beside(k.Authority):
		return nil, p.configError("the field authority is not the name of a file beside it", "put the authority's PEM file among the secrets, and write its name alone")
	}
	if k.authority, err = os.ReadFile(filepath.Join(filepath.Dir(p.path), k.Authority)); err != nil {
		return nil, p.configError("the authority "+k.Authority+" cannot be read", "put that file among the secrets")
	}
	return k, nil
}

// Check reports a mistake in a provider's file, if there is such a file. It does not contact the
// provider.
func Check(path string) error {
	if _, err := New(path, clock.Real).load(); err != errNone {
		return err
	}
	return nil
}

func beside(name string) bool { return filepath.IsLocal(name) && filepath.Base(name) == name }

func (p *Provider) discover(k *discoveredProvider) (err error) {
	strict := json.NewDecoder(bytes.NewReader(k.file))
	strict.DisallowUnknownFields()
	if err := strict.Decode(new(Config)); err != nil {
		p.log(File+" has a field that is ignored", err)
	}
	k.client = &http.Client{Timeout: answerMax}
	if k.Authority != "" {
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(k.authority) {
			return p.configError("the authority "+k.Authority+" holds no certificate", "save it as PEM")
		}
		// Sign-ins are rare, and a changed file leaves no connection behind.
		k.client.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	}
	if k.found, err = oidc.NewProvider(oidc.ClientContext(context.Background(), k.client), k.Issuer); err != nil {
		return p.discoveryError(err)
	}
	k.flow = &oauth2.Config{ClientID: k.Client, ClientSecret: k.Secret, Endpoint: k.found.Endpoint(), Scopes: append([]string{oidc.ScopeOpenID}, k.Scopes...)}
	p.known.Store(k)
	return nil
}
