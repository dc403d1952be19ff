package access

import (
	"crypto/ed25519"
	"crypto/subtle"
	"encoding/base64"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// codeLifetime is how long a one-time code is valid after its grant came into force.
const codeLifetime = 24 * time.Hour

// errCode is the one error for all invalid codes. It does not reveal the reason.
var errCode = problem.New(problem.PassMissing, "the one-time code does not count: it is wrong, older than a day, used or revoked", "ask an operator for another grant")

// Enrol signs that a device's key belongs to the grant of a one-time code.
func (g *Grants) Enrol(code string, key []byte, now time.Time) (line, id string, err error) {
	if len(key) != ed25519.PublicKeySize {
		return "", "", problem.New(problem.Invalid, "the key is not an Ed25519 public key", "send its 32 bytes in base64")
	}
	id, secret, _ := strings.Cut(code, "-")
	g.mu.RLock()
	defer g.mu.RUnlock()
	e := g.byID[id]
	r := e.terms()
	if r == nil || subtle.ConstantTimeCompare([]byte(digest(secret)), []byte(r.Code)) != 1 {
		return "", "", g.refuseOnceSettled(errCode)
	}
	switch state := g.state(e, now); {
	case state == Waiting:
		return "", "", problem.New(problem.Conflict, "the grant waits for a second operator", "use the code again after: qianma access confirm "+id)
	case state != Granted || !now.Before(r.at().Add(codeLifetime)):
		return "", "", errCode
	}
	line, err = g.sign(record{Kind: enrolled, Grant: id, Key: key}, r.Subject, now, r.ExpiresAt.Time)
	return line, id, err
}

// refuseOnceSettled returns the given refusal of a possibly mistyped value, or "unavailable" if the process
// has just started and may lack records.
func (g *Grants) refuseOnceSettled(refusal error) error {
	if g.Sync != nil && !g.Sync.Settled() {
		return refusals[unjudged]
	}
	return refusal
}

// proofMaxAge is how old a device's signature may be.
const proofMaxAge = 2 * time.Minute

// ProofOf returns the text that a device signs to get a pass, with the time in whole seconds of
// UTC.
func ProofOf(grant string, at time.Time) []byte {
	return proofText(grant, at.UTC().Format(time.RFC3339))
}

func proofText(grant, at string) []byte { return []byte("qianma pass\n" + grant + "\n" + at) }

// DeviceProof asks for the next pass with an enrolled Ed25519 key.
type DeviceProof struct {
	Grant     string
	At        time.Time
	AtText    string // At as the request spells it; may be empty
	Signature []byte // of ProofOf, or of the same text with AtText as its time
}

func (p *DeviceProof) signedBy(key []byte) bool {
	if p.AtText != "" && ed25519.Verify(key, proofText(p.Grant, p.AtText), p.Signature) {
		return true
	}
	return ed25519.Verify(key, ProofOf(p.Grant, p.At), p.Signature)
}

var errSignature = problem.New(problem.PassForged, "the signature does not match the key that was enrolled for this grant",
	`sign "qianma pass", the grant and the value of at, joined by line feeds, with the enrolled key`)

// Renew is RenewDevice for a signature of ProofOf.
func (g *Grants) Renew(id string, at time.Time, signature []byte, now time.Time) (string, error) {
	return g.RenewDevice(DeviceProof{Grant: id, At: at, Signature: signature}, now)
}

// RenewDevice issues a pass to the device that a grant is bound to.
func (g *Grants) RenewDevice(p DeviceProof, now time.Time) (string, error) {
	badSignature := false
	pass, err := g.renew(p.Grant, p.At, now, func(key []byte) bool {
		if key == nil {
			return false
		}
		badSignature = !p.signedBy(key)
		return !badSignature
	})
	if badSignature {
		return "", g.refuseOnceSettled(errSignature)
	}
	return pass, err
}

// renew issues a pass if the grant is in force and the proof is valid for the enrolled key (nil:
// none). A device that hears "revoked" gives up, so it is not told so for a record that may yet
// arrive.
func (g *Grants) renew(id string, at, now time.Time, proves func(enrolled []byte) bool) (string, error) {
	if off := now.Sub(at).Abs(); off > proofMaxAge {
		return "", refusals[early]
	}
	var key []byte
	g.mu.RLock()
	e := g.byID[id]
	if e != nil {
		key = g.deviceKey(e)
	}
	g.mu.RUnlock()
	switch {
	case proves(key):
		return g.Pass(id, now)
	case e == nil:
		return "", g.refuseOnceComplete(refusals[revoked])
	}
	return "", g.refuseOnceSettled(refusals[revoked])
}

// Pass issues a pass for a grant that is in force.
func (g *Grants) Pass(id string, now time.Time) (string, error) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	switch e := g.byID[id]; {
	case e.terms() == nil:
		return "", g.refuseOnceComplete(refusals[revoked])
	case g.inForce(e, now):
		return g.issue(e.grant.caller(), now, e.grant.ExpiresAt.Sub(now))
	case g.state(e, now) == Excluded:
		return "", refusals[excluded]
	}
	return "", refusals[revoked]
}

func (r *record) caller() Caller {
	return Caller{Principal: r.Subject, Roles: r.roles(), Division: r.Division, Unit: r.Unit, Persons: r.Persons, Grant: r.Grant}
}

// issue signs a pass that no earlier revocation of its principal ends.
func (g *Grants) issue(c Caller, now time.Time, life time.Duration) (string, error) {
	return g.keys.Issue(g.province, c, g.afterRevocation(c.Principal, now), life)
}

// KeyText is a public key as requests carry it.
func KeyText(key ed25519.PublicKey) string { return base64.StdEncoding.EncodeToString(key) }
