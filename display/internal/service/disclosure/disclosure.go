// Package disclosure decides whether a response may have a person's full name, telephone or document number.
//
// A handler passes every such detail through [Response.Disclose], with its [Purpose]. There are three purposes:
//
//   - [Own]: the person themselves, or somebody who acts for them.
//   - [ClaimedTask] and [OpenRequest]: the office in charge of an open task.
//   - [Sender] and [Registrar]: an office reading what it sent itself.
//
// The checks hold in both access modes. TestNoRouteExposesAResident, in chaos/internal/privacytest, finds a
// handler that goes around this package.
package disclosure

import (
	"regexp"

	"qianma/cluster/access"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Withheld stands for a text that the caller may not read.
const Withheld = "[withheld]"

// Response discloses details to the caller of one request. It is not safe for concurrent use.
type Response struct {
	visit   *access.Visit
	audited map[auditEntry]bool
}

type auditEntry struct {
	person identity.Person
	text   string
}

// To returns the Response for a request.
func To(v *access.Visit) *Response { return &Response{visit: v, audited: map[auditEntry]bool{}} }

// Disclose returns a person's details in full if the purpose holds for the caller, and masked otherwise. It writes
// an audit entry for full details, once for each person and purpose.
func (r *Response) Disclose(why Purpose, person identity.Person, details vault.Citizen) vault.Citizen {
	masked := mask(details)
	if !r.Permits(why) {
		if _, isOwn := why.(Own); isOwn && masked.Note != "" { // a name or an address in a text cannot be masked
			masked.Note = Withheld
		}
		return masked
	}
	if masked == details {
		return details
	}
	if entry := (auditEntry{person, why.auditText(details)}); !r.audited[entry] {
		r.audited[entry] = true
		r.visit.Did(entry.text, person)
	}
	return details
}

// Permits reports whether Disclose returns full details for a purpose.
func (r *Response) Permits(why Purpose) bool { return why.holdsFor(r.visit) }

// telephoneInText finds a mobile number, also in groups, and a landline with or without its area code.
var telephoneInText = regexp.MustCompile(`1\d\d[ -]\d{4}[ -]\d{4}|[0-9０-９]{7,}`)

// mask leaves enough of a name and a number to compare them with a card, and no telephone.
func mask(details vault.Citizen) vault.Citizen {
	details.Name, details.Number, details.Phone = details.Masked(), identity.MaskNumber(details.Number), ""
	if details.Note != "" {
		details.Note = telephoneInText.ReplaceAllStringFunc(identity.MaskText(details.Note), identity.MaskNumber)
	}
	return details
}
