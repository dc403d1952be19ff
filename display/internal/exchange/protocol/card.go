package protocol

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/netip"
	"net/url"
	"slices"

	"filippo.io/age"

	"qianma/display/colour"
	"qianma/display/token"
)

// Limits of a card.
const (
	MaxCard = 32 << 10 // bytes
	MaxKeys = 4
	MaxURLs = 8
)

// Card holds a province's addresses and public keys. Nothing on it is secret.
type Card struct {
	Version     int             `json:"version"`
	Province    string          `json:"province"`
	Name        colour.Text     `json:"name"`
	Telephone   string          `json:"telephone"`
	URLs        []string        `json:"urls"` // empty if the province exchanges only files
	Keys        []PublicKey     `json:"keys"`
	TokenKeys   json.RawMessage `json:"token_keys,omitempty"`  // as GET /v1/keys has them
	Authorities string          `json:"authorities,omitempty"` // root certificates for URLs in addition to the system's, in PEM
}

// PublicKey holds the keys that verify a province's signatures, and encrypt messages to the province.
type PublicKey struct {
	Sign    ed25519.PublicKey `json:"sign"`
	Encrypt string            `json:"encrypt"`
}

func (k PublicKey) id() []byte {
	sum := sha256.Sum256(k.Sign)
	return sum[:8]
}

// Key returns the signing key with the given id, or nil.
func (c *Card) Key(id []byte) ed25519.PublicKey {
	for _, k := range c.Keys {
		if bytes.Equal(k.id(), id) {
			return k.Sign
		}
	}
	return nil
}

// SharesKey reports whether two cards have a signing key in common.
func (c *Card) SharesKey(other *Card) bool {
	return slices.ContainsFunc(other.Keys, func(k PublicKey) bool { return c.Key(k.id()) != nil })
}

// Fingerprint returns the SHA-256 of a card's file. Operators compare it before they trust the card.
func Fingerprint(card []byte) string {
	sum := sha256.Sum256(card)
	return hex.EncodeToString(sum[:])
}

// ParseCard decodes and validates a card.
func ParseCard(raw []byte) (c Card, err error) {
	switch {
	case len(raw) > MaxCard || json.Unmarshal(raw, &c) != nil || c.Version != Version:
		return c, errors.New("it is no card of version 1 in at most 32 KiB of JSON")
	case !IsProvince(c.Province):
		return c, errors.New("its province is not two digits and 0000")
	case c.Name.ZH == "" || c.Name.EN == "" || !IsText(c.Name.ZH, c.Name.EN):
		return c, errors.New("it needs a name of at most 200 bytes in zh and in en")
	case c.Telephone == "" || !isTelephone(c.Telephone):
		return c, errors.New("it needs a telephone of at most 32 bytes")
	case len(c.URLs) > MaxURLs || slices.ContainsFunc(c.URLs, isBadURL):
		return c, errors.New("it may have eight URLs, of HTTPS or of a loopback address, without user or query")
	case len(c.Keys) == 0 || len(c.Keys) > MaxKeys || slices.ContainsFunc(c.Keys, isBadKey):
		return c, errors.New("it needs one to four keys, each of Ed25519 and of age's X25519")
	}
	c.TokenKeys = nilIfEmpty(c.TokenKeys)
	return c, CheckRenewal(c.TokenKeys, c.Authorities)
}

// nilIfEmpty returns nil for null and {}, which many encoders write for an absent member.
func nilIfEmpty(member json.RawMessage) json.RawMessage {
	var members map[string]json.RawMessage
	if json.Unmarshal(member, &members) == nil && len(members) == 0 {
		return nil
	}
	return member
}

// CheckRenewal checks the parts of a card that a message can replace.
func CheckRenewal(tokenKeys []byte, authorities string) error {
	if len(tokenKeys)+len(authorities) > MaxCard {
		return errors.New("its token keys and authorities have over 32 KiB")
	}
	if _, err := token.ParseKeySet(tokenKeys); len(tokenKeys) > 0 && err != nil {
		return errors.New("its token keys cannot be read")
	}
	if authorities != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(authorities)) {
		return errors.New("its authorities are no certificates in PEM")
	}
	return nil
}

func isBadKey(k PublicKey) bool {
	_, err := age.ParseX25519Recipient(k.Encrypt) //lint:ignore SA1019 the protocol's keys are X25519
	return err != nil || len(k.Sign) != ed25519.PublicKeySize
}

func isBadURL(s string) bool {
	u, err := url.Parse(s)
	if err != nil || !IsText(s) {
		return true
	}
	hasExtras := u.User != nil || u.RawQuery+u.Fragment != ""
	if u.Hostname() == "" || hasExtras {
		return true
	}
	if u.Scheme == "http" {
		address, _ := netip.ParseAddr(u.Hostname())
		return !address.IsLoopback()
	}
	return u.Scheme != "https"
}
