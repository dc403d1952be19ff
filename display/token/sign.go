package token

import (
	"fmt"
	"time"
)

// Sign issues the token of the claims under the signer's key.
func Sign(s Signer, c Claims) (string, error) {
	if len(c.Issuer) > maxIssuer {
		return "", fmt.Errorf("token: issuer of %d bytes, at most %d", len(c.Issuer), maxIssuer)
	}
	var payload, protected, scratch [160]byte
	pay := appendPayload(payload[:0], &c)
	pro := appendProtected(protected[:0], s.Algorithm(), s.KeyID())
	sig, err := s.Sign(appendToSign(scratch[:0], pro, pay))
	if err != nil {
		return "", fmt.Errorf("token: sign: %w", err)
	}
	var envelope, text [maxText]byte
	env := appendEnvelope(envelope[:0], pro, pay, sig)
	prefix := Prefix
	if c.Holder.Known {
		prefix = PrefixHolder
	}
	return string(appendBase45(append(text[:0], prefix...), env)), nil
}

// Open decodes a token and verifies its signature, but does not check its expiry. The error is a *Refusal.
func Open(set *KeySet, text string) (Claims, error) {
	env, err := parse(text)
	if err != nil {
		return Claims{}, err
	}
	key, ok := set.find(env.kid)
	if !ok || key.Verifier.Algorithm() != env.algorithm {
		return env.claims, refuse(UnknownKey, "it was signed with a key that is not in the key set")
	}
	var scratch [256]byte
	if key.Verifier.Verify(appendToSign(scratch[:0], env.protected, env.payload), env.signature) != nil {
		return env.claims, refuse(BadSignature, "its signature does not match its content")
	}
	if at := time.Unix(env.claims.Issued, 0); at.Before(key.NotBefore) || !at.Before(key.NotAfter) {
		return env.claims, refuse(UnknownKey, "it was issued at a time when its key did not count")
	}
	if key.Carrier != env.claims.Issuer {
		return env.claims, refuse(UnknownKey, "its key belongs to another issuer")
	}
	return env.claims, nil
}

// Leeway is how far a gate's clock may trail the issuer's before a fresh token
// looks as if it came from the future. Expiry gets no leeway: a gate whose
// clock is late must not extend anything.
const Leeway = 30 * time.Second

// Verify calls Open, and checks that the token is valid at now. The claims are returned with the Refusal where
// they could be read, so that a gate can show what it refuses.
func Verify(set *KeySet, text string, now time.Time) (Claims, error) {
	c, err := Open(set, text)
	switch {
	case err != nil:
		return c, err
	case now.Unix() >= c.Expires:
		return c, refuse(Expired, "it no longer counts; ask for the code to be refreshed")
	case time.Unix(c.Issued, 0).After(now.Add(Leeway)):
		return c, refuse(NotYetValid, "it was issued in the future of this device's clock")
	}
	return c, nil
}
