package core

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Holder returns a person's stored name and document number, or the zero value if they are unknown.
func (c *Core) Holder(r machine.Reader, p displaypb.Person) vault.Citizen {
	_, keyID, sealed, ok := rules.DocumentOf(r, p)
	if !ok || c.Vault == nil {
		return vault.Citizen{}
	}
	holder, _ := c.Vault.Open(p, keyID, sealed) // empty if the key has not arrived
	return holder
}

// Masked returns a person's name and document number, partly hidden but sufficient to compare with a card.
func (c *Core) Masked(r machine.Reader, p displaypb.Person) (name, number string) {
	holder := c.Holder(r, p)
	if holder.Name == "" {
		fromList, _ := c.ListedContact(r, p, "") // empty if the key has not arrived
		holder.Name = fromList.Name
	}
	return holder.Masked(), identity.MaskNumber(holder.Number)
}

// Doubtful reports whether a person's stored document number is invalid. The masked number would not show that.
func (c *Core) Doubtful(r machine.Reader, p displaypb.Person) bool {
	kind, _, _, _ := rules.DocumentOf(r, p)
	_, flags, err := (&identity.Document{Kind: identity.Kind(kind), Number: c.Holder(r, p).Number}).Normalize()
	return err == nil && flags.Doubt() != ""
}
