// Package locator lets the servers, and nobody else, find the holder of an offline token.
//
// A token's subject is a hash, which can confirm a guess but names nobody. The locator narrows the guesses: it is the
// first 20 bits of the pseudonym, which about 36 of 38 million people share. It is encrypted with a pad that
// derives from the province's secret and the subject, so two tokens of one person still look unrelated.
//
// Released verifiers refuse any further claim, and recompute the subject. The locator is therefore stated by moving two
// times back, by up to 1,024 seconds each: the token ends a little sooner, and its data is said to be a little
// older. Every claim stays true. A wrong locator finds nobody, because the subject decides.
package locator

import (
	"encoding/binary"
	"time"

	"qianma/display/token"
	"qianma/internal/domain/identity"
)

const (
	bitsPerClaim = 10
	span         = 1 << bitsPerClaim // seconds
	unusedBits   = 32 - 2*bitsPerClaim
)

// padKind is the kind of no real document, so a pad is nobody's pseudonym.
const padKind = "token locator"

func prefixOf(p identity.Person) uint32 { return binary.BigEndian.Uint32(p[:]) >> unusedBits }

func pad(secret *identity.Hasher, c *token.Claims) uint32 {
	return prefixOf(secret.Person(identity.Document{Kind: padKind, Number: string(c.Subject[:])}))
}

// latestEnd is a second short of the full life, which marks a token without a locator.
func latestEnd(c *token.Claims) int64 { return c.Issued + int64(token.Offline.Life()/time.Second) - 1 }

// Embed puts p's locator into the claims of an offline token. A token without data gets none.
func Embed(secret *identity.Hasher, c *token.Claims, p identity.Person) {
	if c.AsOf < span {
		return
	}
	encrypted := int64(prefixOf(p) ^ pad(secret, c))
	c.Expires = latestEnd(c) - encrypted/span
	c.AsOf -= (c.AsOf - encrypted%span) % span
}

// Range returns the pseudonyms, from first to last inclusive, among which the token's holder is.
// ok is false for a token without a locator.
func Range(secret *identity.Hasher, c *token.Claims) (first, last identity.Person, ok bool) {
	shortenedBy := latestEnd(c) - c.Expires
	if shortenedBy < 0 || shortenedBy >= span {
		return first, last, false
	}
	prefix := uint32(shortenedBy*span+c.AsOf%span) ^ pad(secret, c)
	for i := range last {
		last[i] = 0xff
	}
	binary.BigEndian.PutUint32(first[:], prefix<<unusedBits)
	binary.BigEndian.PutUint32(last[:], prefix<<unusedBits|(1<<unusedBits-1))
	return first, last, true
}
