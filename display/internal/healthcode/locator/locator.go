// Package locator lets the servers, and nobody else, find the holder of a token that a phone shows right now.
//
// A phone gets two values with its offline token. The locator is the holder's pseudonym, encrypted with a pad. The secret
// makes the token's stamps (token.Saved). Pad and secret derive from the province's key and the token's subject, so
// servers store nothing, and two tokens of one person look unrelated. A wrong locator finds nobody, because the
// subject decides.
//
// An online token has no stamp, because gates that verify it themselves would refuse every code. The end of its subject
// is instead the pseudonym's first four bytes, encrypted with a pad that derives from the rest of the subject.
package locator

import (
	"crypto/subtle"
	"encoding/hex"
	"time"

	"qianma/display/token"
	"qianma/internal/domain/identity"
)

// Pads and secrets are hashed like documents. No real document has these kinds, so they never equal a pseudonym.
const (
	padKind    = "stamp pad"
	secretKind = "stamp secret"
	prefixKind = "prefix pad"
)

// Digits is 16 bytes in upper-case hexadecimal, which a QR code packs as densely as a token.
type Digits [32]byte

func digitsOf(raw [16]byte) (d Digits) {
	const upperHex = "0123456789ABCDEF"
	for i, b := range raw {
		d[2*i], d[2*i+1] = upperHex[b>>4], upperHex[b&15]
	}
	return d
}

func derive(key *identity.Hasher, kind identity.Kind, c *token.Claims) [16]byte {
	return key.Person(identity.Document{Kind: kind, Number: string(c.Subject[:])})
}

// Issue returns the locator and the secret for p's offline token.
func Issue(key *identity.Hasher, c *token.Claims, p identity.Person) (locator, secret Digits) {
	encrypted := derive(key, padKind, c)
	subtle.XORBytes(encrypted[:], encrypted[:], p[:])
	return digitsOf(encrypted), digitsOf(derive(key, secretKind, c))
}

// Holder returns the holder of offline token c. It finds nobody for a token without a fresh stamp, which may be a
// screenshot.
func Holder(key *identity.Hasher, c *token.Claims, stamp token.Stamp, now time.Time) (p identity.Person, found bool) {
	secret := digitsOf(derive(key, secretKind, c))
	encrypted, err := hex.DecodeString(stamp.Locator)
	if err != nil || !stamp.IsFresh(string(secret[:]), now) {
		return p, false
	}
	pad := derive(key, padKind, c)
	subtle.XORBytes(p[:], encrypted, pad[:])
	return p, c.Belongs(p)
}

// Prefix is the start of a pseudonym. Among 38 million people, one in a hundred shares their prefix with another.
type Prefix [token.SubjectSize - token.OnlineDigestSize]byte

// crypt encrypts or decrypts a prefix for an online token.
func crypt(key *identity.Hasher, c *token.Claims, in Prefix) (out Prefix) {
	pad := key.Person(identity.Document{Kind: prefixKind, Number: string(c.Subject[:token.OnlineDigestSize])})
	subtle.XORBytes(out[:], in[:], pad[:])
	return out
}

// Embed puts p's prefix into the subject of an online token.
func Embed(key *identity.Hasher, c *token.Claims, p identity.Person) {
	encrypted := crypt(key, c, Prefix(p[:]))
	copy(c.Subject[token.OnlineDigestSize:], encrypted[:])
}

// Range returns the inclusive range of pseudonyms that contains an online token's holder.
func Range(key *identity.Hasher, c *token.Claims) (first, last identity.Person) {
	prefix := crypt(key, c, Prefix(c.Subject[token.OnlineDigestSize:]))
	for i := range last {
		last[i] = 0xff
	}
	copy(first[:], prefix[:])
	copy(last[:], prefix[:])
	return first, last
}
