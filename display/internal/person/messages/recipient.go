package messages

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// recipient is where a person's messages go.
type recipient struct {
	phone      string
	maskedName string
	ofGuardian bool // the telephone is a guardian's
	synthetic  bool
	err        error // why the telephone could not be read
}

// subject begins a sentence about the person. A family may share one telephone.
func (r recipient) subject() string {
	if r.ofGuardian {
		return "您的家人" + r.maskedName
	}
	return cmp.Or(r.maskedName, "您")
}

// swabsLimit bounds the wait for nucleic, so that people with a known telephone are not held up.
const swabsLimit = 10 * time.Second

// recipientsOf returns the recipient of each message. The last resort is a telephone that was given with a
// swab. Nucleic is not asked again once it has had none.
func (s *Service) recipientsOf(snap *office.Snapshot, page []*message) []recipient {
	all := make([]recipient, len(page))
	withoutPhone := map[identity.Person][]*recipient{}
	for i, m := range page {
		to, err := s.recipientOf(snap, m)
		to.err = err
		if all[i] = to; err == nil && to.phone == "" && m.State == waiting {
			withoutPhone[m.Person] = append(withoutPhone[m.Person], &all[i])
		}
	}
	ctx, cancel := context.WithTimeout(snap.Context, swabsLimit)
	defer cancel()
	swabs, err := s.Swabbed.Recent(ctx, slices.Collect(maps.Keys(withoutPhone)))
	for _, swab := range swabs {
		for _, to := range withoutPhone[swab.Person] {
			to.phone, to.ofGuardian = cmp.Or(to.phone, swab.Given.Phone), false
			to.maskedName = cmp.Or(to.maskedName, vault.Citizen{Name: swab.Given.Name}.Masked())
			to.synthetic = to.synthetic || synthetic.IsLabel(swab.Barcode) || isSyntheticNumber(swab.Given.Document.Number)
		}
	}
	for _, recipients := range withoutPhone {
		for _, to := range recipients {
			if to.phone == "" {
				to.err = err
			}
		}
	}
	return all
}

// recipientOf finds the person's own telephone, or else their guardian's.
func (s *Service) recipientOf(snap *office.Snapshot, m *message) (recipient, error) {
	to, err := s.contactOf(snap, m.Person, m.Office)
	if err != nil || to.phone != "" {
		return to, err
	}
	if guardian := identity.Person(snap.StateOf(m.Person).Guardian); !guardian.IsZero() {
		var guardianContact recipient
		guardianContact, err = s.contactOf(snap, guardian, "")
		to.phone, to.ofGuardian = guardianContact.phone, true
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
		if hasSyntheticHome || isSyntheticNumber(details.Number) {
			to.synthetic = true
		}
	}
	return to, nil
}

// isSyntheticNumber checks only residents' numbers: other numbers may begin with the same digits by chance.
func isSyntheticNumber(number string) bool {
	const residentNumberLength = 18
	return len(number) == residentNumberLength && synthetic.IsDivision(number)
}
