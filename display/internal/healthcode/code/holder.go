package code

import (
	"encoding/base64"
	"strings"

	"qianma/display/token"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// An offline token can carry a mark of its holder's document, with which a gate without a network checks
// that token and card belong together. A request for a code has only the pseudonym. So the phone stores the
// document number in encrypted form, and sends it as the parameter holder. The encryption is bound to the
// pseudonym, so the phone cannot substitute another document.

// SealHolder encrypts p's document for the parameter holder. It returns "" on failure.
func SealHolder(v *vault.Vault, p identity.Person, d *identity.Document) string {
	known, _, err := d.Normalize()
	if err != nil || v == nil {
		return ""
	}
	key, sealed, err := v.Seal(p, vault.Citizen{Number: string(known.Kind) + ":" + known.Number})
	if err != nil {
		return ""
	}
	return key + "." + base64.RawURLEncoding.EncodeToString(sealed)
}

// openHolder decrypts q.holder, and returns the document's mark for a token that is issued at the given
// Unix second. It returns the zero Holder if the value is invalid, belongs to another person, or needs a
// key that no longer exists.
func (h *Handler) openHolder(q *query, issued int64) token.Holder {
	key, text, ok := strings.Cut(q.holder, ".")
	if !ok || h.Vault == nil {
		return token.Holder{}
	}
	sealed, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return token.Holder{}
	}
	c, err := h.Vault.Open(q.person, key, sealed)
	if err != nil || c.Number == "" {
		return token.Holder{}
	}
	return token.HolderOf(c.Number, issued)
}
