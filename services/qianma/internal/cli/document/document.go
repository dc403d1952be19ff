// Package document defines the flag --kind, which gives the kind of a person's document.
package document

import (
	"qianma/internal/domain/identity"
	"qianma/services/client"
)

// KindFlag is --kind.
type KindFlag struct {
	Kind string `help:"Kind of the document: ${enum}. With auto, a number of 18 characters tells its kind, as in files and on the pages." enum:"auto,resident,hk_macau_permit,taiwan_permit,residence_permit,foreign_permanent,passport,birth_certificate,guardian_child" default:"auto"`
}

// Document returns the document with the given number. The kind is part of the pseudonym, so a permit's number that is
// mistaken for a resident's would identify somebody else.
func (f KindFlag) Document(number, country string) client.Document {
	d := client.Document{Kind: f.Kind, Number: number, Country: country}
	if f.Kind != "auto" && f.Kind != "" {
		return d
	}
	d.Kind = string(identity.Resident)
	for _, kind := range []identity.Kind{identity.ResidencePermit, identity.ForeignPermanent} {
		if _, _, err := (identity.Document{Kind: kind, Number: number}).Normalize(); err == nil {
			d.Kind = string(kind)
		}
	}
	return d
}
