package access

import (
	"crypto/rand"
	"encoding/base32"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// Caller is the identity that a pass asserts.
type Caller struct {
	Principal string // the stable name of a person or a device
	Roles     Roles
	Division  string   // prefix of a GB/T 2260 code; "": all of the province
	Unit      string   // the site or lab; "": any
	Persons   []string // pseudonyms of a citizen and the wards
	own       []identity.Person
	every     bool   // EveryPerson is among them
	Carrier   string // the carrier whose key signed the pass
	Grant     string // id of the grant that the pass was issued for
	Issued    time.Time
	Ends      time.Time
	guard     *Guard // the guard that verified the pass; nil: none did
}

// JWT types of the tokens that issuers sign, so that none can be mistaken for another.
const (
	passType   = "at+jwt" // RFC 9068
	recordType = "qianma-access+jwt"
)

// claims are the JWT claims of a pass. They use the names of RFC 7519 and 9068 where these exist.
type claims struct {
	jwt.RegisteredClaims
	Roles    []string `json:"roles"`
	Division string   `json:"division,omitempty"`
	Unit     string   `json:"unit,omitempty"`
	Persons  []string `json:"persons,omitempty"`
}

// skew is by how much the clocks of two processes may differ.
const skew = 30 * time.Second

// maxPass bounds a pass: a request's headers have 4 KiB where they are cheap to read.
const maxPass = 2 << 10

// NewID is an id of a grant: 16 letters and digits.
func NewID() string {
	var b [10]byte
	_, _ = rand.Read(b[:]) // never fails
	return strings.ToLower(base32.StdEncoding.EncodeToString(b[:]))
}

// Issue signs a pass that begins now and lasts for as long as its roles allow; with a
// shorter life for that long.
func (k *Keys) Issue(province string, c Caller, now time.Time, life time.Duration) (string, error) {
	if !c.Roles.Compatible() || c.Roles == 0 || c.Principal == "" {
		return "", problem.New(problem.Invalid, "a pass needs a principal and roles that go together", "operator, sre and auditor exclude one another")
	}
	if longest := c.Roles.Life(); life <= 0 || life > longest {
		life = longest
	}
	return k.sign(passType, claims{
		RegisteredClaims: jwt.RegisteredClaims{
			Issuer: province + "/" + k.carrier, Subject: c.Principal, Audience: jwt.ClaimStrings{province}, ID: c.Grant,
			IssuedAt: jwt.NewNumericDate(now), NotBefore: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(now.Add(life)),
		},
		Roles: c.Roles.Names(), Division: c.Division, Unit: c.Unit, Persons: c.Persons,
	})
}

func (k *Keys) sign(kind string, what jwt.Claims) (string, error) {
	own := k.own.Load()
	if own == nil {
		return "", problem.New(problem.Unavailable, "this process has no issuer's key", "ask another process of the province")
	}
	t := jwt.NewWithClaims(jwt.SigningMethodEdDSA, what)
	t.Header["kid"], t.Header["typ"] = own.id, kind
	return t.SignedString(own.key)
}

var parser = jwt.NewParser(jwt.WithValidMethods([]string{"EdDSA"}), jwt.WithoutClaimsValidation(), jwt.WithStrictDecoding())

var errIssuer = errors.New("no such issuer")

// open checks who signed a token, and of what kind it is.
func (k *Keys) open(raw, kind string, into jwt.Claims) (*Issuer, fault) {
	if len(raw) > maxPass && kind == passType {
		return nil, malformed
	}
	var by *Issuer
	_, err := parser.ParseWithClaims(raw, into, func(t *jwt.Token) (any, error) {
		id, _ := t.Header["kid"].(string)
		if t.Header["typ"] != kind {
			return nil, jwt.ErrTokenMalformed
		}
		if by = (*k.known.Load())[id]; by == nil {
			return nil, errIssuer
		}
		return by.key, nil
	})
	switch {
	case err == nil:
		return by, fine
	case errors.Is(err, errIssuer):
		return nil, unknownIssuer
	case errors.Is(err, jwt.ErrTokenSignatureInvalid):
		return nil, forged
	}
	return nil, malformed
}

// read verifies a pass and returns its caller. It does not check the current time.
func (k *Keys) read(raw, province string) (*Caller, fault) {
	var c claims
	by, why := k.open(raw, passType, &c)
	if why != fine {
		return nil, why
	}
	roles, ok := ParseRoles(c.Roles)
	if c.ExpiresAt == nil || c.IssuedAt == nil || c.NotBefore == nil || c.Subject == "" || !ok || !roles.Compatible() {
		return nil, malformed
	}
	from, carrier, _ := strings.Cut(c.Issuer, "/")
	switch {
	case from != province || len(c.Audience) != 1 || c.Audience[0] != province:
		return nil, foreign
	case carrier != by.Carrier:
		return nil, wrongCarrier
	case by.Distrusted || by.Retired != nil && c.IssuedAt.After(by.Retired.Add(skew)):
		return nil, unknownIssuer
	case c.ExpiresAt.Sub(c.NotBefore.Time) > roles.Life():
		return nil, malformed
	}
	own, ok := persons(c.Persons)
	if !ok {
		return nil, malformed
	}
	return &Caller{
		own: own, every: slices.Contains(c.Persons, EveryPerson),
		Principal: strings.Clone(c.Subject), Roles: roles, Division: territory(c.Division), Unit: c.Unit, Persons: c.Persons, Carrier: carrier,
		Grant: c.ID, Issued: c.NotBefore.Time, Ends: c.ExpiresAt.Time,
	}, fine
}

// persons reads the pseudonyms of a pass.
func persons(names []string) (out []identity.Person, ok bool) {
	for _, name := range names {
		if name == EveryPerson {
			continue
		}
		p, err := identity.ParsePerson(name)
		if err != nil {
			return nil, false
		}
		out = append(out, p)
	}
	return out, true
}

// Knows reports whether the key that a pass or record names is in the list. It also returns true
// for a token that names no key.
func (k *Keys) Knows(raw string) bool {
	token, _, err := parser.ParseUnverified(raw, new(claims))
	if err != nil {
		return true
	}
	id, _ := token.Header["kid"].(string)
	_, known := (*k.known.Load())[id]
	return known || id == ""
}

// Signed reports whether a pass is of the key that signs here.
func (k *Keys) Signed(raw string) bool {
	by, why := k.open(raw, passType, new(claims))
	own := k.own.Load()
	return why == fine && own != nil && by.ID == own.id
}

// PassEnds is when a pass ends, as it says itself; nothing of it is checked.
func PassEnds(raw string) (time.Time, error) {
	var c claims
	if _, _, err := parser.ParseUnverified(raw, &c); err != nil {
		return time.Time{}, err
	}
	if c.ExpiresAt == nil {
		return time.Time{}, jwt.ErrTokenMalformed
	}
	return c.ExpiresAt.Time, nil
}

// PassOffice is the office that a pass says it is of, without checking it; "": none below the province.
func PassOffice(raw string) string {
	var c claims
	if _, _, err := parser.ParseUnverified(raw, &c); err != nil || len(territory(c.Division)) <= 2 {
		return ""
	}
	return (&Visit{Caller: &Caller{Division: territory(c.Division)}}).Home()
}
