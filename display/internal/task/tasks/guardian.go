package tasks

import (
	"cmp"
	"time"

	"qianma/cluster/access"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/swabbed"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

type guardian struct {
	Name  string `json:"name,omitempty"`
	Phone string `json:"phone"`
}

// relation links a ward to a guardian.
type relation struct {
	guardian identity.Person
	// isInDocument is set if the ward's document has the guardian's number. Otherwise the relation is a mere binding,
	// which an office can make to anybody.
	isInDocument bool
}

// guardiansOf returns a person's bound guardians, and then the guardian whose number is part of the document.
// For an adult, a bound guardian counts only if an approver has approved the consent.
func (h *Handler) guardiansOf(snap *office.Snapshot, p identity.Person, document identity.Document) (relations []relation, err error) {
	var parent identity.Person
	if document.Kind == identity.GuardianChild {
		card := identity.Document{Kind: identity.Resident, Number: document.Number[:len(document.Number)-1]}
		if card, _, err := card.Normalize(); err == nil {
			parent = h.Hasher.Person(card)
		}
	}
	for _, linked := range snap.Documents(p) {
		for _, bound := range snap.StateOf(linked).Guardians {
			guardian := identity.Person(bound)
			consent, err := h.Delegation(&access.Caller{Roles: access.RolesOf(access.Citizen), Persons: []string{guardian.String()}}, p)
			if err != nil {
				return nil, err
			}
			if isApproved := consent.Officer != ""; isApproved || !isAdult(document, snap.At) {
				relations = append(relations, relation{guardian: guardian})
			}
		}
	}
	if !parent.IsZero() {
		relations = append(relations, relation{parent, true})
	}
	return relations, nil
}

// isAdult reports whether a document shows that its holder is 18 at a time in Unix ms.
func isAdult(document identity.Document, at int64) bool {
	if document.Kind != identity.Resident || len(document.Number) < 14 {
		return false
	}
	return document.Number[6:14] <= time.UnixMilli(at).UTC().AddDate(-18, 0, 0).Format("20060102")
}

// addGuardian adds the first guardian who has a telephone that the officer may see, and audits that under the guardian.
//
// An office can bind any guardian, and can give anybody a home in its county. So a mere binding opens only what the
// task's county has entered itself, unless the guardian has the ward on their phone.
// Only a lab can make a child positive. That child's parents may work far away, and the
// office gets the telephone of the guardian whose number is in the child's document, if it has no other.
func (h *Handler) addGuardian(snap *office.Snapshot, v *access.Visit, task *Task, why disclosure.ClaimedTask, out *Contact, document identity.Document) error {
	hasPhone := out.Phone != ""
	if hasPhone && !task.isAboutSwab() {
		return snap.Err()
	}
	why.OfGuardian = true
	relations, err := h.guardiansOf(snap, identity.Person(why.Acts.Person), document)
	if err != nil {
		return err
	}
	requests, err := h.requestsOf(snap, task)
	if err != nil {
		return err
	}
	for _, related := range relations {
		p, mayReadSwabs := related.guardian, related.isInDocument && task.isAboutSwab()
		mayCrossCounties := mayReadSwabs && !hasPhone
		home, err := snap.ResidenceAt(p, residence.Latest)
		if err != nil {
			return err
		}
		isLocal := servesCountyOf(v, home)
		if !isLocal && !mayCrossCounties {
			continue
		}
		limit := requests
		if !related.isInDocument {
			limit = disclosure.RequestsOfGuardian(h.Core, snap.Tx, p, identity.Person(why.Acts.Person))
		}
		details, err := h.storedContact(snap, task, p, "", limit)
		if err != nil {
			return err
		}
		if mayReadSwabs && details.Phone == "" {
			swabs, err := h.Swabbed.Recent(snap.Context, []identity.Person{p})
			given := swabbed.Merge(swabs)
			details.Name, details.Phone = cmp.Or(details.Name, given.Name), given.Phone
			out.Incomplete = out.Incomplete || err != nil
		}
		if details.Phone == "" {
			continue
		}
		if !isLocal {
			details.Name = ""
		}
		details = disclosure.To(v).Disclose(why, p, details)
		out.Guardian = &guardian{Name: details.Name, Phone: details.Phone}
		out.Phone = cmp.Or(out.Phone, details.Phone)
		break
	}
	return snap.Err()
}

// servesCountyOf reports whether the caller's office is within or above the county of a home, which may be unknown.
func servesCountyOf(v *access.Visit, home string) bool {
	if v.Home() == kinds.Province {
		return true
	}
	return home != "" && office.Meets([]string{v.Home()}, core.County(home))
}
