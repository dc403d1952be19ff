package office

import (
	"slices"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

var errSyntheticDivision = problem.New(rest.CodeDivisionUnknown, "divisions 5298xx are reserved for the invented people of drills; nothing was done",
	"name a real office and county; in a drill, name the person by a resident number that begins with 5298")

// CheckSynthetic refuses to put a real person under a synthetic office or county, where lists, tasks
// and public counts would omit the person. doc is the document that the request named, if any.
func (s *Snapshot) CheckSynthetic(p identity.Person, doc *identity.Document, divisions ...string) *problem.Problem {
	if !slices.ContainsFunc(divisions, synthetic.IsDivision) {
		return nil
	}
	isReal := func(linked identity.Person) bool { return !s.IsSynthetic(linked, nil) }
	if !s.IsSynthetic(p, doc) || slices.ContainsFunc(s.Documents(p)[1:], isReal) {
		return errSyntheticDivision
	}
	return nil
}

// checkSyntheticSource refuses any decision of a synthetic office about the real person that the input names.
func (req *Request) checkSyntheticSource(office string) *problem.Problem {
	if req.who == nil || !synthetic.IsDivision(office) {
		return nil
	}
	person, _, bad := req.Office.Identify(req.who)
	if bad != nil {
		return nil // the handler reports this, unless the person is optional
	}
	return req.CheckSynthetic(person, req.who.Document, office)
}

// IsSynthetic reports whether a person is provably invented: the pseudonym or the resident number is
// in the reserved range. If doc is nil, the stored number is used.
func (s *Snapshot) IsSynthetic(p identity.Person, doc *identity.Document) bool {
	if synthetic.IsPerson(p) {
		return true
	}
	if doc == nil {
		v, err := s.ViewOf(p)
		if err != nil {
			s.Tx.Fail(err)
			return false
		}
		kind, _, _, _ := rules.DocumentOf(v, displaypb.Person(p))
		doc = &identity.Document{Kind: identity.Kind(kind), Number: s.Office.Holder(v, displaypb.Person(p)).Number}
	}
	normalised, _, err := doc.Normalize()
	return err == nil && normalised.Kind == identity.Resident && synthetic.IsDivision(normalised.Number)
}
