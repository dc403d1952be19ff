package access

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"encoding/base32"
	"math/big"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// A browser's key is ECDSA P-256, which every WebCrypto has. It enrols the key's SHA-256 instead of
// an Ed25519 key and sends the key itself with each proof, so records keep one form.

// BrowserProof asks for the next pass with a key that a browser holds.
type BrowserProof struct {
	Grant     string
	At        time.Time
	Key       []byte // the uncompressed point
	Signature []byte // signature of ProofOf: r and s, 32 bytes each
	Binding   string // from Bind; "": the key was enrolled
}

// RenewBrowser issues a pass to the browser that a grant is bound to.
func (g *Grants) RenewBrowser(p BrowserProof, now time.Time) (string, error) {
	digest := sha256.Sum256(p.Key)
	return g.renew(p.Grant, p.At, now, func(enrolled []byte) bool {
		if p.Binding != "" {
			enrolled = g.boundKey(p.Binding, p.Grant)
		}
		return bytes.Equal(enrolled, digest[:]) && p.signed()
	})
}

func (p *BrowserProof) signed() bool {
	key, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), p.Key)
	if err != nil || len(p.Signature) != 64 {
		return false
	}
	sum := sha256.Sum256(ProofOf(p.Grant, p.At))
	return ecdsa.Verify(key, sum[:], new(big.Int).SetBytes(p.Signature[:32]), new(big.Int).SetBytes(p.Signature[32:]))
}

const bindingType = "qianma-binding+jwt"

// binding ties a browser's key to the grant of a person who signed in at the provider. The
// browser keeps it, so a sign-in adds no record. It is of no use without the key, and ends
// with the grant.
type binding struct {
	jwt.RegisteredClaims
	Key []byte `json:"key"` // its SHA-256
}

// Bind signs that the key with this SHA-256 may renew the passes of a grant.
func (g *Grants) Bind(grant string, keyDigest []byte) (string, error) {
	return g.keys.sign(bindingType, binding{jwt.RegisteredClaims{ID: grant}, keyDigest})
}

// BindAt is Bind with the time of the sign-in, from which a shift is counted.
func (g *Grants) BindAt(grant string, keyDigest []byte, signedIn time.Time) (string, error) {
	return g.keys.sign(bindingType, binding{jwt.RegisteredClaims{ID: grant, IssuedAt: jwt.NewNumericDate(signedIn)}, keyDigest})
}

// boundKey returns the SHA-256 that a binding names for the grant, or nil if the binding is
// invalid.
func (g *Grants) boundKey(raw, grant string) []byte {
	var b binding
	if by, why := g.keys.open(raw, bindingType, &b); why != fine || by.Distrusted || b.ID != grant {
		return nil
	}
	return b.Key
}

// codeOf returns the one-time code of a secret. The grant's id follows from the secret, so the
// secret is all that a person has to type. The pages' signin.js does the same.
func codeOf(secret string) string {
	sum := sha256.Sum256([]byte("qianma grant\n" + secret))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10])) + "-" + secret
}

// ShortCode is the part of a one-time code that a person types: four groups of four.
func ShortCode(code string) string {
	if !codeForm.MatchString(code) || codeOf(code[17:]) != code {
		return code
	}
	s := strings.ToUpper(code[17:])
	return s[:4] + "-" + s[4:8] + "-" + s[8:12] + "-" + s[12:]
}

// normalizeTyped drops separators, and reads the digits that no code has as the letters they look like.
var normalizeTyped = strings.NewReplacer(" ", "", "-", "", "0", "o", "1", "i", "8", "b")

// FullCode expands a typed ShortCode to the whole one-time code. Any other text is returned as it
// is.
func FullCode(text string) string {
	if secret := normalizeTyped.Replace(strings.ToLower(text)); len(secret) == 16 {
		return codeOf(secret)
	}
	return text
}
