package access

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

var noon = time.Date(2022, 9, 5, 12, 0, 0, 0, time.UTC)

// house is the keys of two carriers, and a guard of the first.
type house struct {
	testing.TB
	dir    string
	clock  *clocktest.Manual
	keys   map[string]*Keys
	grants *Grants
	guard  *Guard
}

func open(t testing.TB, mode Mode) *house {
	h := &house{TB: t, dir: t.TempDir(), clock: clocktest.NewManual(noon), keys: map[string]*Keys{}}
	for _, carrier := range []string{"unicom", "mobile"} {
		if made, err := EnsureIssuer(h.dir, carrier, noon); err != nil || !made {
			t.Fatalf("made %v, %v", made, err)
		}
		if made, err := EnsureIssuer(h.dir, carrier, noon); err != nil || made {
			t.Fatalf("a second key was made: %v, %v", made, err)
		}
	}
	for _, carrier := range []string{"unicom", "mobile"} {
		k, err := OpenKeys(h.dir, carrier)
		if err != nil {
			t.Fatal(err)
		}
		h.keys[carrier] = k
	}
	h.grants = NewGrants(h.keys["unicom"], "guizhou")
	var err error
	if h.guard, err = NewGuard(Config{Province: "guizhou", Mode: mode, Keys: h.keys["unicom"], Grants: h.grants, Clock: h.clock}); err != nil {
		t.Fatal(err)
	}
	return h
}

func (h *house) issue(carrier string, c Caller) string {
	h.Helper()
	text, err := h.keys[carrier].Issue("guizhou", c, h.clock.Now(), 0)
	if err != nil {
		h.Fatal(err)
	}
	return text
}

func (h *house) take(line string, err error) {
	h.Helper()
	if err == nil {
		_, err = h.grants.Take(line)
	}
	if err != nil {
		h.Fatal(err)
	}
}

// code is what a route for booths answers a header with.
func (h *house) code(authorization ...string) problem.Code {
	var v Visit
	d := &Door{guard: h.guard, pattern: "POST /v1/registrations", rule: Only(Booth)}
	if bad := d.Admit(&v, authorization); bad != nil {
		return bad.Code
	}
	return ""
}

var booth = Caller{Principal: "gy-001", Roles: RolesOf(Booth), Unit: "gy-001"}

func TestEachFaultOfAPassHasItsCode(t *testing.T) {
	h := open(t, Enforce)
	good := h.issue("mobile", booth)
	other, err := h.keys["unicom"].Issue("yunnan", booth, noon, 0)
	if err != nil {
		t.Fatal(err)
	}
	part := strings.Split(good, ".")
	changed := part[0] + "." + base64.RawURLEncoding.EncodeToString([]byte(strings.Replace(text(t, part[1]), "gy-001", "gy-002", 1))) + "." + part[2]
	posing, err := h.keys["unicom"].sign(passType, claims{RegisteredClaims: jwt.RegisteredClaims{
		Issuer: "guizhou/mobile", Subject: "x", Audience: jwt.ClaimStrings{"guizhou"},
		IssuedAt: jwt.NewNumericDate(noon), NotBefore: jwt.NewNumericDate(noon), ExpiresAt: jwt.NewNumericDate(noon.Add(time.Hour)),
	}, Roles: []string{"booth"}})
	if err != nil {
		t.Fatal(err)
	}
	none := jwt.NewWithClaims(jwt.SigningMethodNone, jwt.MapClaims{"sub": "x"})
	unsigned, err := none.SignedString(jwt.UnsafeAllowNoneSignatureType)
	if err != nil {
		t.Fatal(err)
	}
	stranger := open(t, Enforce).issue("unicom", booth)
	record, _, _, err := h.grants.Grant(Wish{Principal: "x", Roles: []string{"booth"}}, nil, noon)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name   string
		header []string
		want   problem.Code
	}{
		{"good", []string{"Bearer " + good}, ""},
		{"good, other case", []string{"bearer " + good}, ""},
		{"none", nil, problem.PassMissing},
		{"another scheme", []string{"Basic " + good}, problem.PassMalformed},
		{"two", []string{"Bearer " + good, "Bearer " + good}, problem.PassMalformed},
		{"truncated", []string{"Bearer " + good[:len(good)-9]}, problem.PassMalformed},
		{"one part less", []string{"Bearer " + part[0] + "." + part[1]}, problem.PassMalformed},
		{"changed", []string{"Bearer " + changed}, problem.PassForged},
		{"unsigned", []string{"Bearer " + unsigned}, problem.PassForged},
		{"a grant, not a pass", []string{"Bearer " + record}, problem.PassMalformed},
		{"another province", []string{"Bearer " + other}, problem.PassForeign},
		{"another province's key", []string{"Bearer " + stranger}, problem.PassIssuer},
		{"another carrier's name", []string{"Bearer " + posing}, problem.PassIssuer},
		{"another role", []string{"Bearer " + h.issue("unicom", Caller{Principal: "l", Roles: RolesOf(Lab)})}, problem.RoleForbidden},
	} {
		for range 2 { // the second time it is remembered
			if got := h.code(c.header...); got != c.want {
				t.Errorf("%s: %q, want %q", c.name, got, c.want)
			}
		}
	}
	h.clock.Set(noon.Add(-time.Hour))
	if got := h.code("Bearer " + good); got != problem.PassEarly {
		t.Errorf("an hour early: %q", got)
	}
	h.clock.Set(noon.Add(24 * time.Hour))
	if got := h.code("Bearer " + good); got != problem.PassExpired {
		t.Errorf("a day later: %q", got)
	}
	for _, r := range refusals[1:] {
		if r == nil || r.Fix == "" || r != refusals[unjudged] && r.Status() != 401 && r.Status() != 403 && r.Status() != 429 {
			t.Errorf("%v is no refusal of a caller", r)
		}
	}
}

func text(t *testing.T, part string) string {
	raw, err := base64.RawURLEncoding.DecodeString(part)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

func TestAnUnsetModeEnforces(t *testing.T) {
	if mode, err := ParseMode(""); mode != Enforce || err != nil {
		t.Errorf("a configuration without access: %q, %v", mode, err)
	}
	if mode := open(t, "").guard.Mode(); mode != Enforce {
		t.Errorf("a guard without a mode: %q", mode)
	}
}

func TestObserveLetsInAndCounts(t *testing.T) {
	h := open(t, Observe)
	d := h.guard.Door("POST /v1/registrations", Only(Booth))
	strict := h.guard.Door("POST /v1/access/grants", Only(Operator).Strict())
	for range 3 {
		if bad := d.Admit(new(Visit), nil); bad != nil {
			t.Fatal(bad)
		}
	}
	if bad := strict.Admit(new(Visit), nil); !problem.Is(bad, problem.PassMissing) {
		t.Errorf("a strict route let in: %v", bad)
	}
	for _, r := range h.guard.Refused() {
		if r.Route == "POST /v1/registrations" && (r.Code != problem.PassMissing || r.Count != 3 || !r.Last.Equal(noon)) {
			t.Errorf("%+v", r)
		}
	}
	if n := len(h.guard.Refused()); n != 2 {
		t.Errorf("%d kinds of refusal", n)
	}
}

func TestRevocationEndsWhatWasGivenBefore(t *testing.T) {
	h := open(t, Enforce)
	line, id, code, err := h.grants.Grant(Wish{Principal: "gy-001", Roles: []string{"booth"}, Unit: "gy-001"}, nil, noon)
	if err != nil {
		t.Fatal(err)
	}
	public, private, _ := ed25519.GenerateKey(nil)
	if _, _, err := h.grants.Enrol(code, public, noon); err == nil {
		t.Error("a code of an unknown grant counts")
	}
	h.take(line, nil)
	if _, _, err := h.grants.Enrol(id+"-abc", public, noon); err == nil {
		t.Error("a wrong code counts")
	}
	if _, _, err := h.grants.Enrol(code, public, noon.Add(25*time.Hour)); err == nil {
		t.Error("a code counts after a day")
	}
	line, _, err = h.grants.Enrol(code, public, noon)
	h.take(line, err)
	if _, _, err := h.grants.Enrol(code, public, noon); err == nil {
		t.Error("a code counts twice")
	}
	pass, err := h.grants.Renew(id, noon, ed25519.Sign(private, ProofOf(id, noon)), noon)
	if err != nil || h.code("Bearer "+pass) != "" {
		t.Fatalf("%v, %q", err, h.code("Bearer "+pass))
	}
	if _, err := h.grants.Renew(id, noon, ed25519.Sign(private, ProofOf("other", noon)), noon); !problem.Is(err, problem.PassForged) {
		t.Errorf("a proof for another grant: %v", err)
	}
	local := noon.Add(123456 * time.Microsecond).In(time.FixedZone("", 8*3600))
	proof := DeviceProof{Grant: id, At: local, AtText: local.Format(time.RFC3339Nano)}
	proof.Signature = ed25519.Sign(private, []byte("qianma pass\n"+id+"\n"+proof.AtText))
	if _, err := h.grants.RenewDevice(proof, noon); err != nil {
		t.Errorf("a time with a fraction and a zone: %v", err)
	}
	h.take(h.grants.Revoke(id, "lost", nil, noon))
	if got := h.code("Bearer " + pass); got != problem.PassRevoked {
		t.Errorf("a pass seen before the revocation: %q", got)
	}
	if _, err := h.grants.Renew(id, noon, ed25519.Sign(private, ProofOf(id, noon)), noon); err == nil {
		t.Error("a revoked grant is renewed")
	}
	// By principal: what was given until then ends, what is given later counts.
	old := h.issue("mobile", Caller{Principal: "zhang", Roles: RolesOf(Booth)})
	h.take(h.grants.Revoke("zhang", "", nil, noon))
	h.clock.Set(noon.Add(time.Minute))
	if a, b := h.code("Bearer "+old), h.code("Bearer "+h.issue("mobile", Caller{Principal: "zhang", Roles: RolesOf(Booth)})); a != problem.PassRevoked || b != "" {
		t.Errorf("old %q, new %q", a, b)
	}
}

func TestRotationKeepsPassesAndDistrustEndsThem(t *testing.T) {
	h := open(t, Enforce)
	old := h.issue("mobile", booth)
	refresh := func(distrust bool) string {
		if err := RotateIssuer(h.dir, "mobile", h.clock.Now(), distrust); err != nil {
			t.Fatal(err)
		}
		for _, k := range h.keys {
			k.stamps = [2]time.Time{} // the file may be of the same moment
			if _, err := k.Refresh(); err != nil {
				t.Fatal(err)
			}
		}
		h.guard.clearCache()
		return h.issue("mobile", booth)
	}
	if young := refresh(false); h.code("Bearer "+old) != "" || h.code("Bearer "+young) != "" {
		t.Error("a rotation ended passes")
	}
	if young := refresh(true); h.code("Bearer "+old) != problem.PassIssuer || h.code("Bearer "+young) != "" {
		t.Error("a distrusted key counts, or the new one does not")
	}
}

func TestScopes(t *testing.T) {
	h := open(t, Enforce)
	visit := func(c Caller, rule Rule) *Visit {
		v := new(Visit)
		if bad := h.guard.Door("x", rule).Admit(v, []string{"Bearer " + h.issue("unicom", c)}); bad != nil {
			t.Fatal(bad)
		}
		return v
	}
	county := visit(Caller{Principal: "zhang", Roles: RolesOf(Officer), Division: "520100"}, Only(Officer))
	for scope, ok := range map[string]bool{"520103": true, "520100": true, "520300": false, "province": false, "": false} {
		if got := county.Reach(scope) == nil; got != ok {
			t.Errorf("Guiyang decides on %q: %v", scope, got)
		}
	}
	if all := visit(Caller{Principal: "li", Roles: RolesOf(Officer), Division: "520000"}, Only(Officer)); all.Reach("province") != nil || all.Reach("530100") == nil {
		t.Error("the province's officer does not reach the province, or reaches another")
	}
	site := visit(booth, Only(Booth))
	if site.Place("gy-001", "520103") != nil || site.Place("gy-002", "") == nil {
		t.Error("a booth registers for another site, or not for its own")
	}
	if name, bad := site.Operator("@nurse"); name != "nurse" || bad != nil {
		t.Errorf("%q %v", name, bad)
	}
	for claim, ok := range map[string]bool{"": true, "zhang": true, "@zhang": true, "li": false} {
		if name, bad := county.Operator(claim); (bad == nil) != ok || ok && name != "@zhang" {
			t.Errorf("%q becomes %q, %v", claim, name, bad)
		}
	}
	child := identity.Person{1}
	own := visit(Caller{Principal: "wang", Roles: RolesOf(Citizen), Persons: []string{child.String()}}, Only(Officer, Citizen))
	if own.Person(child) != nil || own.Person(identity.Person{2}) == nil {
		t.Error("a citizen sees others, or not the own child")
	}
	for range LooksPerMinute {
		if bad := county.Person(identity.Person{2}); bad != nil {
			t.Fatal(bad)
		}
	}
	if bad := county.Person(identity.Person{2}); bad == nil || bad.RetryAfter <= 0 {
		t.Errorf("there is no end of looks: %v", bad)
	}
}

type address string

func (a address) Address() string { return string(a) }

// TestManyPassesAtOneAddress are bounded together, and those of another address are not.
func TestManyPassesAtOneAddress(t *testing.T) {
	door := open(t, Enforce).guard.Door("GET /v1/x", Only(Officer))
	look := func(pass int, from address) error {
		v := &Visit{Caller: &Caller{Principal: fmt.Sprint("officer-", pass), Roles: RolesOf(Officer)}, From: from, door: door}
		if bad := v.Person(identity.Person{1}); bad != nil {
			if bad.Code != problem.RateExceeded || bad.RetryAfter <= 0 {
				t.Fatalf("%+v", bad)
			}
			return bad
		}
		return nil
	}
	for i := range LooksPerAddress {
		if err := look(i%100, "10.0.0.1"); err != nil {
			t.Fatalf("look %d: %v", i, err)
		}
	}
	if look(100, "10.0.0.1") == nil {
		t.Error("there is no end of looks from one address")
	}
	if err := look(100, "10.0.0.2"); err != nil {
		t.Errorf("from another address: %v", err)
	}
	if err := look(100, ""); err != nil {
		t.Errorf("from a proxy that does not say for whom: %v", err)
	}
}

func TestAdministratorsExcludeOneAnother(t *testing.T) {
	h := open(t, Enforce)
	if _, err := h.keys["unicom"].Issue("guizhou", Caller{Principal: "x", Roles: RolesOf(Operator, SRE)}, noon, 0); err == nil {
		t.Error("one pass for two administrators")
	}
	by := &Caller{Principal: "boss", Roles: RolesOf(Operator), Division: "5201"}
	for name, w := range map[string]Wish{
		"two administrators":  {Principal: "x", Roles: []string{"auditor", "sre"}, Division: "520100"},
		"every person":        {Principal: "x", Roles: []string{"citizen"}, Persons: []string{"*"}, Division: "520100"},
		"beyond the own land": {Principal: "x", Roles: []string{"booth"}, Division: "520300"},
		"everywhere":          {Principal: "x", Roles: []string{"booth"}},
		"oneself":             {Principal: "boss", Roles: []string{"officer"}, Division: "520100"},
		"a name with blanks":  {Principal: "x y", Roles: []string{"booth"}, Division: "520100"},
	} {
		if _, _, _, err := h.grants.Grant(w, by, noon); err == nil {
			t.Errorf("granted: %s", name)
		}
	}
}

// BenchmarkKnownPass is what a pass that was seen before adds to a request.
func BenchmarkKnownPass(b *testing.B) {
	h := open(b, Enforce)
	h.guard.cfg.Clock = clock.Real
	pass, err := h.keys["unicom"].Issue("guizhou", booth, time.Now(), 0)
	if err != nil {
		b.Fatal(err)
	}
	d, header := h.guard.Door("x", Only(Booth)), []string{"Bearer " + pass}
	b.ReportAllocs()
	var v Visit
	for b.Loop() {
		v = Visit{}
		if bad := d.Admit(&v, header); bad != nil {
			b.Fatal(bad)
		}
	}
}
