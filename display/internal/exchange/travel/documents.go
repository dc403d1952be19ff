package travel

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Alias returns the id under which a province is told of something, such as a test. It is a keyed hash that
// differs for each province, so provinces can neither reverse their ids nor compare them with each other.
func Alias(h *identity.Hasher, province, of string) displaypb.ID {
	return displaypb.ID(h.Person(identity.Document{Kind: "exchange", Country: province, Number: of}))
}

// Documents returns the stored copies of a person's document that can be decrypted. The copies from arrivals
// come first, because only they have a passport's country.
func Documents(r machine.Reader, v *vault.Vault, p displaypb.Person, now int64) (all []identity.Document) {
	for _, a := range Arrivals(Entries(r, p), now) {
		if doc, err := a.Document(v); err == nil {
			all = append(all, doc)
		}
	}
	if kind, key, sealed, ok := rules.DocumentOf(r, p); ok {
		if details, err := v.Open(p, key, sealed); err == nil {
			all = append(all, identity.Document{Kind: identity.Kind(kind), Number: details.Number})
		}
	}
	return all
}
