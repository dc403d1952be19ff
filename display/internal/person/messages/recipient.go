package messages

import (
	"cmp"
	"strings"

	"qianma/cluster/identity"
	"qianma/cluster/synthetic"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/rules"
)

// recipient is where a person's messages go.
type recipient struct {
	phone      string
	maskedName string
	ofGuardian bool // the telephone is a guardian's
	synthetic  bool
}

// subject begins a sentence about the person. A family may share one telephone.
func (r recipient) subject() string {
	if r.ofGuardian {
		return "您的家人" + r.maskedName
	}
	return cmp.Or(r.maskedName, "您")
}

// recipientOf finds the person's own telephone, or else their guardian's.
func (s *Service) recipientOf(snap *office.Snapshot, m *message) (recipient, error) {
	to, err := s.contactOf(snap, m.Person, m.Office)
	if err != nil || to.phone != "" {
		return to, err
	}
	if guardian := identity.Person(snap.StateOf(m.Person).Guardian); !guardian.IsZero() {
		var theirs recipient
		theirs, err = s.contactOf(snap, guardian, "")
		to.phone, to.ofGuardian = theirs.phone, true
	}
	return to, err
}

// contactOf reads what lists and applications say under any of a person's documents.
func (s *Service) contactOf(snap *office.Snapshot, p identity.Person, listedBy string) (recipient, error) {
	to := recipient{synthetic: synthetic.IsPerson(p) || synthetic.IsDivision(listedBy)}
	for _, document := range snap.Documents(p) {
		view, err := snap.ViewOf(document)
		if err != nil {
			return to, err
		}
		details, err := s.Contact(view, displaypb.Person(document), listedBy)
		if err != nil {
			return to, err
		}
		firstPhone, _, _ := strings.Cut(details.Phone, " / ")
		to.phone, to.maskedName = cmp.Or(to.phone, firstPhone), cmp.Or(to.maskedName, details.Masked())
		application, _, applied := rules.Citizen(view, displaypb.Person(document))
		hasSyntheticHome := applied && synthetic.IsDivision(application.Division)
		hasSyntheticNumber := len(details.Number) == residentNumberLength && synthetic.IsDivision(details.Number)
		if hasSyntheticHome || hasSyntheticNumber {
			to.synthetic = true
		}
	}
	return to, nil
}

// A resident's number begins with a division. Other documents' numbers may begin with the same digits by chance.
const residentNumberLength = 18
