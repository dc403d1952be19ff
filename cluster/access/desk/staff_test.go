package desk

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/access/signin"
)

// staffBrowser is a browser of somebody who has a grant.
type staffBrowser struct {
	*room
	grant, code   string
	key           *ecdsa.PrivateKey
	point, digest []byte
}

func (r *room) noError(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *room) setStaffPolicy(policy string) {
	file := filepath.Join(r.TempDir(), signin.File)
	r.noError(os.WriteFile(file, []byte(`{"issuer": "https://id.example", "client": "qianma", "staff": `+policy+`}`), 0o600))
	r.Provider = signin.New(file, r.Clock)
}

func (r *room) browserOf(principal, role string) staffBrowser {
	line, grant, code, err := r.Grants.Grant(access.Wish{Principal: principal, Roles: []string{role}}, nil, r.Clock.Now())
	r.noError(err)
	_, err = r.Grants.Take(line)
	r.noError(err)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	r.noError(err)
	point, err := key.PublicKey.Bytes()
	r.noError(err)
	digest := sha256.Sum256(point)
	return staffBrowser{r, grant, code, key, point, digest[:]}
}

func (b staffBrowser) getsPass(path string, body map[string]any) bool {
	raw, err := json.Marshal(body)
	b.noError(err)
	request := httptest.NewRequest("POST", path, bytes.NewReader(raw))
	request.Header.Set("Content-Type", "application/json")
	response := b.send(request)
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusUnauthorized {
		b.Fatalf("%s: %s", path, response.Status)
	}
	return response.StatusCode == http.StatusOK
}

func (b staffBrowser) enrols() bool {
	return b.getsPass("/v1/access/enrolments", map[string]any{"code": b.code, "key": b.digest})
}

func (b staffBrowser) renews(binding string) bool {
	now := b.Clock.Now().UTC().Truncate(time.Second)
	sum := sha256.Sum256(access.ProofOf(b.grant, now))
	r, s, err := ecdsa.Sign(rand.Reader, b.key, sum[:])
	b.noError(err)
	signature := append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...)
	return b.getsPass("/v1/access/passes", map[string]any{"grant": b.grant, "at": now, "signature": signature, "key": b.point, "binding": binding})
}

func TestRequiredProviderRefusesEnrolledKeysOfStaff(t *testing.T) {
	const required = `{"require_provider": true, "emergency_operators": ["wu"]}`
	for _, c := range []struct {
		policy, principal, role string
		admitted                bool
	}{
		{`{"shift_hours": 8}`, "li", "officer", true},
		{required, "li", "officer", false},
		{required, "li", "operator", false},
		{required, "wu", "operator", true},
		{required, "wu", "officer", false},
		{required, "door-1", "gate", true},
		{`{"requires_provider": true}`, "li", "officer", false},
		{`{"require_provider": true,}`, "li", "officer", false},
		{`{"require_provider": true,}`, "door-1", "gate", true},
	} {
		r := open(t)
		earlier := r.browserOf(c.principal, c.role)
		if !earlier.enrols() {
			t.Fatalf("%+v: refused without a policy", c)
		}
		r.setStaffPolicy(c.policy)
		if renews, enrols := earlier.renews(""), r.browserOf(c.principal, c.role).enrols(); renews != c.admitted || enrols != c.admitted {
			t.Errorf("%+v: renews %t, enrols %t", c, renews, enrols)
		}
	}
}

func TestNoPassOutlastsTheShift(t *testing.T) {
	r := open(t)
	b := r.browserOf("li", "officer")
	undated, err := r.Grants.Bind(b.grant, b.digest) // as release 0.4 issued it
	r.noError(err)
	if !b.renews(undated) {
		t.Error("a sign-in has ended without a policy")
	}
	r.setStaffPolicy(`{"require_provider": true, "shift_hours": 8}`)
	if b.renews(undated) {
		t.Error("a sign-in of unknown age is renewed")
	}
	for age, want := range map[time.Duration]bool{0: true, 6 * time.Hour: true, 7*time.Hour + time.Minute: false, 24 * time.Hour: false} {
		binding, err := r.Grants.BindAt(b.grant, b.digest, r.Clock.Now().Add(-age))
		r.noError(err)
		if got := b.renews(binding); got != want {
			t.Errorf("signed in %s ago: renews %t", age, got)
		}
	}
}

func TestOnlyAddressesOfStaffAreRecorded(t *testing.T) {
	for role, want := range map[access.Role]string{access.Officer: "192.0.2.1", access.Citizen: "", access.Gate: ""} {
		r := open(t)
		pass, err := r.Keys.Issue(r.Province, access.Caller{Principal: "li", Roles: access.RolesOf(role)}, r.Clock.Now(), 0)
		r.noError(err)
		refused := httptest.NewRequest("GET", "/v1/access/grants", nil)
		refused.Header.Set("Authorization", "Bearer "+pass)
		r.send(refused)
		if len(r.notes) != 1 || r.notes[0].Address != want {
			t.Errorf("%s: recorded %+v, want the address %q", role, r.notes, want)
		}
	}
}
