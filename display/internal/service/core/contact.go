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
	stored, err := c.ListedContact(r, p, office)
	return c.sentByOffice(stored, office), err
}

// sentByOffice returns the name and telephone that an office has sent, of those that are stored under its code. Stored data
// can have a real-name service's report under the province's code, so the province has sent only what Relisted has marked.
func (c *Config) sentByOffice(stored vault.Citizen, office string) (sent vault.Citizen) {
	if stored.NameListed || !c.isProvince(office) {
		sent.Name = stored.Name
	}
	if stored.PhoneListed || !c.isProvince(office) {
		sent.Phone = stored.Phone
	}
	return sent
}

// Relisted returns an office's stored contact details, updated with a list row's name and phone. An empty cell changes
// nothing.
func (c *Config) Relisted(stored vault.Citizen, office, name, phone string) vault.Citizen {
	if name != "" {
		stored.Name, stored.NameListed = name, c.isProvince(office)
	}
	if phone != "" {
		stored.Phone, stored.PhoneListed = phone, c.isProvince(office)
	}
	return stored
}

func (c *Config) isProvince(office string) bool {
	return territory.Office(office) == territory.Office(c.Division)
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

// LocalContact returns the name and telephone that a division's office may see for an arrival or a request for help.
// They come from the newest application that names a home in the division and that one of the requests may reveal, or else
// from the offices' lists. Giving somebody a home in the division therefore opens nothing from elsewhere.
func (c *Config) LocalContact(r machine.Reader, p displaypb.Person, division string, requests []vault.Citizen) (out vault.Citizen, err error) {
	rules.EachApplication(r, p, func(f *displaypb.CitizenApplied, _ displaypb.ID) {
		if !IsLocalTo(f.Division, division) {
			return
		}
		application, readErr := c.Unseal(p, f.KeyID, f.Sealed)
		if readErr != nil || slices.ContainsFunc(requests, func(request vault.Citizen) bool { return request.MayReveal(application) }) {
			out, err = application, readErr
		}
	})
	EachContact(r, p, func(f *displaypb.ContactListed) {
		if IsLocalTo(f.Source, division) {
			stored, readErr := c.Unseal(p, f.KeyID, f.Sealed)
			sent := c.sentByOffice(stored, f.Source)
			out.Name, out.Phone, err = cmp.Or(out.Name, sent.Name), cmp.Or(out.Phone, sent.Phone), cmp.Or(err, readErr)
		}
	})
	return out, err
}

// IsLocalTo reports whether a home or an office lies in a division, or in the county of which the division is a part.
func IsLocalTo(place, division string) bool { return colour.Within(place, County(division)) }

// Unseal decrypts a person's details. Empty input is not an error.
func (c *Config) Unseal(p displaypb.Person, keyID string, sealed []byte) (vault.Citizen, error) {
	details, err := c.Vault.Open(p, keyID, sealed)
	if err != nil && len(sealed) > 0 { // an erasure may have removed the ciphertext
		return details, problem.Wrap(err, problem.Internal, "this process cannot decrypt the record", "try again at another process; if it stays, tell operations: the province's secrets differ")
	}
	return details, nil
}
