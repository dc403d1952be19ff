package core

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/display/vault"
)

var spaceContact = keyspace.Declare('L', "contact details from lists", keyspace.PersonInKey)

// Each office has its own word of a person's name and telephone, so that no office overwrites
// another's:
//
//	'L' person, office -> time, and the newest ContactListed
func contactKey(p displaypb.Person, office string) []byte {
	return slices.Concat([]byte{spaceContact}, p[:], []byte(territory.Office(office)))
}

// FoldContact keeps the newest contact of each office.
func FoldContact(c kinds.Change, f *displaypb.ContactListed) {
	key, next := contactKey(f.Person, f.Source), append(binary.BigEndian.AppendUint64(nil, uint64(f.At)), c.Fact...)
	if held, _ := c.Tx.Get(key); bytes.Compare(next, held) > 0 {
		c.Tx.Set(key, next)
	}
}

// ListedContact returns the newest contact details from an office's lists. An empty office means any office.
func (c *Config) ListedContact(r machine.Reader, p displaypb.Person, office string) (vault.Citizen, error) {
	var newest *displaypb.ContactListed
	r.Scan(contactKey(p, office), append(contactKey(p, office), 0xff), func(_, value []byte) bool {
		body, _ := displaypb.Decode(value[8:])
		f, ok := body.(*displaypb.ContactListed)
		if !ok {
			return true
		}
		ofOffice := office == "" || territory.Office(f.Source) == territory.Office(office)
		if ofOffice && (newest == nil || f.At > newest.At) {
			newest = f
		}
		return true
	})
	if newest == nil {
		return vault.Citizen{}, nil
	}
	return c.Unseal(p, newest.KeyID, newest.Sealed)
}

// EachContact calls fn with what the lists of each office say of a person.
func EachContact(r machine.Reader, p displaypb.Person, fn func(*displaypb.ContactListed)) {
	r.Scan(contactKey(p, ""), append(contactKey(p, ""), 0xff), func(_, value []byte) bool {
		body, _ := displaypb.Decode(value[8:])
		if f, ok := body.(*displaypb.ContactListed); ok {
			fn(f)
		}
		return true
	})
}

// Contact is a person's name, telephone and document number. Each is taken from the lists of an
// office, else from the person's application, else from any list.
func (c *Config) Contact(r machine.Reader, p displaypb.Person, office string) (out vault.Citizen, err error) {
	fill := func(said vault.Citizen, failed error) {
		out.Name, out.Phone, out.Number = cmp.Or(out.Name, said.Name), cmp.Or(out.Phone, said.Phone), cmp.Or(out.Number, said.Number)
		err = cmp.Or(err, failed)
	}
	if office != "" {
		fill(c.ListedContact(r, p, office))
	}
	if _, keyID, sealed, ok := rules.DocumentOf(r, p); ok {
		fill(c.Unseal(p, keyID, sealed))
	}
	if out.Name == "" || out.Phone == "" {
		fill(c.ListedContact(r, p, ""))
	}
	return out, err
}

// Unseal opens what was sealed for a person.
func (c *Config) Unseal(p displaypb.Person, keyID string, sealed []byte) (vault.Citizen, error) {
	said, err := c.Vault.Open(p, keyID, sealed)
	if err != nil && len(sealed) > 0 { // an erasure may have taken it
		return said, problem.Wrap(err, problem.Internal, "this process cannot decrypt the record", "try again at another process; if it stays, tell operations: the province's secrets differ")
	}
	return said, nil
}
