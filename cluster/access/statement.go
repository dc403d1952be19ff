package access

import (
	"crypto/ed25519"
	"encoding/base64"
	"slices"

	"qianma/cluster/problem"
)

// statementPrefix keeps a statement from passing for a pass or a record: those begin with text.
const statementPrefix = "\x00qianma statement\x00"

// SignStatement signs a text in the name of this carrier.
func (k *Keys) SignStatement(text []byte) ([]byte, error) {
	own := k.own.Load()
	if own == nil {
		return nil, problem.New(problem.Unavailable, "the key of "+k.carrier+" is not here", "ask another process")
	}
	return ed25519.Sign(own.key, append([]byte(statementPrefix), text...)), nil
}

// Stated reports whether a carrier signed a text, with one of these keys that is not distrusted.
func Stated(keys []Issuer, carrier string, text, signature []byte) bool {
	return slices.ContainsFunc(keys, func(i Issuer) bool {
		public, err := base64.RawURLEncoding.DecodeString(i.Public)
		return err == nil && len(public) == ed25519.PublicKeySize && i.Carrier == carrier && !i.Distrusted &&
			ed25519.Verify(public, append([]byte(statementPrefix), text...), signature)
	})
}
