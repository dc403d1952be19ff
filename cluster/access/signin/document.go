package signin

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

var errDocument = problem.New(problem.Unauthenticated, "the identity provider names a document that is not valid", "have your document corrected there, or ask a testing site for a sign-in code")

// addDocument makes the holder of the document in a claim the first of who.Persons. The claim is a
// resident ID number, or an object with kind, number and country.
func (p *Provider) addDocument(who *Person, claim any) error {
	document := identity.Document{Kind: identity.Resident}
	switch claim := claim.(type) {
	case nil: // staff, or a citizen whose name is not verified
		return nil
	case string:
		document.Number = claim
	default:
		raw, err := json.Marshal(claim)
		if err != nil || json.Unmarshal(raw, &document) != nil {
			return p.configError("the claim that the field document names is neither text nor a document", "have the provider send the number as text")
		}
	}
	if document.Number == "" {
		return nil
	}
	asSent := strings.ToUpper(document.Number) // an old number of 15 digits is not part of its normal form
	document, _, err := document.Normalize()
	if err != nil {
		return errDocument
	}
	hasher, err := identity.LoadHasher(filepath.Join(filepath.Dir(p.path), "person.key"))
	if err != nil {
		return p.configError("the field document is set, and this process cannot read person.key", "sign in at the address of the pages")
	}
	person := hasher.Person(document).String()
	wards := slices.DeleteFunc(who.Persons, func(other string) bool { return other == person })
	who.Persons, who.Document = append([]string{person}, wards...), &document
	principal := strings.ToUpper(who.Principal) // it is written to the audit log
	if strings.Contains(principal, document.Number) || strings.Contains(principal, asSent) {
		who.Principal = person
	}
	return nil
}
