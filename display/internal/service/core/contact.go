package core

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/display/vault"
)

var spaceContact = keyspace.Declare('L', "contact details from lists", keyspace.PersonInKey)

// NoOffice is the source of the contact details that a real-name service reports. It is the nation's code, so
// that no office of the province reads them as its own.
const NoOffice = "100000"

// contactTimeSize is the size of the time that precedes the fact in a value, in bytes.
const contactTimeSize = 8

// contactKey returns the key of a person's name and telephone as one office has listed them. Each office
// has its own key, so that no office overwrites another's details:
//
//	'L' person, office -> time, and the newest ContactListed
func contactKey(p displaypb.Person, office string) []byte {
	return slices.Concat([]byte{spaceContact}, p[:], []byte(territory.Office(office)))
}

// FoldContact keeps the newest contact of each office.
func FoldContact(c kinds.Change, f *displaypb.ContactListed) {
	key, next := contactKey(f.Person, f.Source), append(binary.BigEndian.AppendUint64(nil, uint64(f.At)), c.Fact...)
	if current, _ := c.Tx.Get(key); bytes.Compare(next, current) > 0 {
		c.Tx.Set(key, next)
	}
}

// ListedContact returns the newest contact details from an office's lists. An empty office means any office.
func (c *Config) ListedContact(r machine.Reader, p displaypb.Person, office string) (vault.Citizen, error) {
	var newest *displaypb.ContactListed
	r.Scan(contactKey(p, office), append(contactKey(p, office), 0xff), func(_, value []byte) bool {
		body, _ := displaypb.Decode(value[contactTimeSize:])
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

// SentBy returns the contact details that an office has sent with its own lists.
func (c *Config) SentBy(r machine.Reader, p displaypb.Person, office string) (vault.Citizen, error) {
	if !rules.IsDivision(office) || office == NoOffice {
		return vault.Citizen{}, nil
	}
	return c.ListedContact(r, p, office)
}

// EachContact calls fn with a person's newest contact details from each office.
func EachContact(r machine.Reader, p displaypb.Person, fn func(*displaypb.ContactListed)) {
	r.Scan(contactKey(p, ""), append(contactKey(p, ""), 0xff), func(_, value []byte) bool {
		body, _ := displaypb.Decode(value[contactTimeSize:])
		if f, ok := body.(*displaypb.ContactListed); ok {
			fn(f)
		}
		return true
	})
}

// Contact returns a person's name, telephone and document number. Each comes from the given office's lists,
// else from the person's application, else from any list.
func (c *Config) Contact(r machine.Reader, p displaypb.Person, office string) (out vault.Citizen, err error) {
	fill := func(details vault.Citizen, readErr error) {
		out.Name, out.Phone, out.Number = cmp.Or(out.Name, details.Name), cmp.Or(out.Phone, details.Phone), cmp.Or(out.Number, details.Number)
		err = cmp.Or(err, readErr)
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
	if out.Phone == "" {
		out.Phone = c.reportedPhone(r, p)
	}
	return out, err
}

// reportedPhone returns the newest telephone in an application from a register or real-name service, unless the
// person has applied since. One county's register does not take over the telephone from another's.
func (c *Config) reportedPhone(r machine.Reader, p displaypb.Person) (phone string) {
	rules.EachApplication(r, p, func(f *displaypb.CitizenApplied, _ displaypb.ID) {
		details, _ := c.Unseal(p, f.KeyID, f.Sealed) // Contact reports an unreadable application
		if details.Phone != "" || details.Origin == "" {
			phone = details.Phone
		}
	})
	return phone
}

// LocalContact is Contact without what offices elsewhere, and real-name services, have sent beside the application.
func (c *Config) LocalContact(r machine.Reader, p displaypb.Person, division string) (out vault.Citizen, err error) {
	if _, keyID, sealed, ok := rules.DocumentOf(r, p); ok {
		out, err = c.Unseal(p, keyID, sealed)
	}
	EachContact(r, p, func(f *displaypb.ContactListed) {
		if colour.Meet(f.Source, division) {
			listed, readErr := c.Unseal(p, f.KeyID, f.Sealed)
			out.Name, out.Phone, err = cmp.Or(out.Name, listed.Name), cmp.Or(out.Phone, listed.Phone), cmp.Or(err, readErr)
		}
	})
	return out, err
}

// Unseal decrypts a person's details. Empty input is not an error.
func (c *Config) Unseal(p displaypb.Person, keyID string, sealed []byte) (vault.Citizen, error) {
	details, err := c.Vault.Open(p, keyID, sealed)
	if err != nil && len(sealed) > 0 { // an erasure may have removed the ciphertext
		return details, problem.Wrap(err, problem.Internal, "this process cannot decrypt the record", "try again at another process; if it stays, tell operations: the province's secrets differ")
	}
	return details, nil
}
