package token

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"strings"
	"time"
)

// PrefixStamped begins the text that a phone shows offline: a stamp, which changes every StampStep, and then the token.
// The stamp is not signed. Only the issuing province knows the secret that checks it.
const PrefixStamped = "QM3:"

// StampStep is how long a phone shows one stamp.
const StampStep = 30 * time.Second

// The lengths of a stamp's parts, in upper-case hexadecimal digits.
const (
	locatorLength = 32
	proofLength   = 8
)

// Saved is what a phone keeps to show a code without a network, under the names of the API.
type Saved struct {
	Token   string `json:"offline_token"`
	Locator string `json:"offline_locator"`
	Secret  string `json:"offline_secret"`
}

// At returns the text of the QR code at a time.
func (s Saved) At(now time.Time) string {
	return PrefixStamped + s.Locator + proofAt(s.Secret, now) + s.Token
}

// proofAt returns the proof for the step that contains at. It needs no HMAC, because a truncated digest allows no
// length extension. A phone thus computes only one block of SHA-256.
func proofAt(secret string, at time.Time) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s:%d", secret, at.Unix()/int64(StampStep/time.Second)))
	return fmt.Sprintf("%X", sum[:proofLength/2])
}

// Stamp is what a phone puts before its offline token.
type Stamp struct {
	Locator string // the holder's pseudonym, encrypted for this token alone
	proof   string
}

// CutStamp splits a scanned text. A text without a well-formed stamp is returned whole, with the zero Stamp.
func CutStamp(text string) (s Stamp, token string) {
	const length = locatorLength + proofLength
	rest, ok := strings.CutPrefix(text, PrefixStamped)
	if !ok || len(rest) < length || strings.Trim(rest[:length], "0123456789ABCDEF") != "" {
		return Stamp{}, text
	}
	return Stamp{rest[:locatorLength], rest[locatorLength:length]}, rest[length:]
}

// IsFresh reports whether the secret made the stamp in the present step or one beside it. A copy thus
// counts for a minute at most, as an online token does, and the phone's clock may be 30 seconds off.
func (s Stamp) IsFresh(secret string, now time.Time) bool {
	for _, offset := range []time.Duration{0, -StampStep, StampStep} {
		if subtle.ConstantTimeCompare([]byte(s.proof), []byte(proofAt(secret, now.Add(offset)))) == 1 {
			return true
		}
	}
	return false
}
