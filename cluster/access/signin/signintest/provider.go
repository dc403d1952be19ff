// Package signintest is a small identity provider on loopback, for tests: every visitor is signed
// in at once as the identity that was set.
package signintest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Identity is who signs in.
type Identity struct {
	Subject string
	ACR     string
	AMR     []string
	More    map[string]any // other claims
	Info    map[string]any // claims that only the UserInfo endpoint has
	Forged  bool           // the identity is signed with a key that the provider does not show
}

// Provider is the provider.
type Provider struct {
	*httptest.Server
	public ed25519.PublicKey
	key    ed25519.PrivateKey

	mu    sync.Mutex
	who   Identity
	codes map[string]url.Values // parameters of each request, by code
}

// Start starts a provider that ends with the test.
func Start(t testing.TB) *Provider {
	t.Helper()
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p := &Provider{public: public, key: key, codes: map[string]url.Values{}}
	m := http.NewServeMux()
	m.HandleFunc("GET /.well-known/openid-configuration", p.discover)
	m.HandleFunc("GET /keys", p.keys)
	m.HandleFunc("GET /authorize", p.authorize)
	m.HandleFunc("POST /token", p.token)
	m.HandleFunc("GET /userinfo", p.userInfo)
	p.Server = httptest.NewServer(m)
	t.Cleanup(p.Close)
	return p
}

// Is sets who signs in next.
func (p *Provider) Is(who Identity) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.who = who
}

// Visit signs in at an address, and returns where the provider sends the browser.
func (p *Provider) Visit(t testing.TB, address string) string {
	t.Helper()
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	res, err := client.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	_ = res.Body.Close()
	return res.Header.Get("Location")
}

func answer(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v)
}

func (p *Provider) discover(w http.ResponseWriter, _ *http.Request) {
	answer(w, map[string]any{
		"issuer": p.URL, "authorization_endpoint": p.URL + "/authorize", "token_endpoint": p.URL + "/token", "jwks_uri": p.URL + "/keys",
		"userinfo_endpoint": p.URL + "/userinfo", "id_token_signing_alg_values_supported": []string{"EdDSA"},
	})
}

func (p *Provider) keys(w http.ResponseWriter, _ *http.Request) {
	answer(w, map[string]any{"keys": []map[string]string{{
		"kty": "OKP", "crv": "Ed25519", "alg": "EdDSA", "use": "sig", "kid": "1", "x": base64.RawURLEncoding.EncodeToString(p.public),
	}}})
}

func (p *Provider) userInfo(w http.ResponseWriter, _ *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	claims := map[string]any{"sub": p.who.Subject}
	maps.Copy(claims, p.who.Info)
	answer(w, claims)
}

func (p *Provider) authorize(w http.ResponseWriter, r *http.Request) {
	asked, code := r.URL.Query(), rand.Text()
	p.mu.Lock()
	p.codes[code] = asked
	p.mu.Unlock()
	http.Redirect(w, r, asked.Get("redirect_uri")+"?"+url.Values{"code": {code}, "state": {asked.Get("state")}}.Encode(), http.StatusFound)
}

// token checks a code as RFC 7636 has it, and takes it once.
func (p *Provider) token(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	asked, who := p.codes[r.FormValue("code")], p.who
	delete(p.codes, r.FormValue("code"))
	p.mu.Unlock()
	sum := sha256.Sum256([]byte(r.FormValue("code_verifier")))
	if asked == nil || asked.Get("code_challenge") != base64.RawURLEncoding.EncodeToString(sum[:]) || asked.Get("redirect_uri") != r.FormValue("redirect_uri") {
		w.WriteHeader(http.StatusBadRequest)
		answer(w, map[string]string{"error": "invalid_grant"})
		return
	}
	claims := jwt.MapClaims{
		"iss": p.URL, "aud": asked.Get("client_id"), "sub": who.Subject, "nonce": asked.Get("nonce"),
		"iat": time.Now().Unix(), "exp": time.Now().Add(time.Minute).Unix(), "acr": who.ACR, "amr": who.AMR,
	}
	maps.Copy(claims, who.More)
	t, key := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims), p.key
	t.Header["kid"] = "1"
	if who.Forged {
		_, key, _ = ed25519.GenerateKey(rand.Reader)
	}
	id, err := t.SignedString(key)
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	answer(w, map[string]any{"access_token": "x", "token_type": "Bearer", "id_token": id})
}
