package tasks

import (
	"cmp"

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

// guardiansOf returns a person's bound guardians, and then the guardian whose number is part of the document.
func guardiansOf(snap *office.Snapshot, p identity.Person, document identity.Document) (guardians []identity.Person) {
	for _, linked := range snap.Documents(p) {
		for _, guardian := range snap.StateOf(linked).Guardians {
			guardians = append(guardians, identity.Person(guardian))
		}
	}
	if document.Kind != identity.GuardianChild {
		return guardians
	}
	parent := identity.Document{Kind: identity.Resident, Number: document.Number[:len(document.Number)-1]}
	if parent, _, err := parent.Normalize(); err == nil {
		guardians = append(guardians, snap.Office.Hasher.Person(parent))
	}
	return guardians
}

// addGuardian adds the first guardian who has a telephone that the officer may see, and audits that under the guardian.
//
// An office can bind any guardian and create most kinds of task by itself, so those tasks must not reveal
// another county's residents. Only a lab can make a child positive. That child's parents may work far away, and
// the office gets their telephone if it has no other.
func (h *Handler) addGuardian(snap *office.Snapshot, v *access.Visit, task *Task, why disclosure.ClaimedTask, out *Contact, guardians []identity.Person) error {
	hasPhone := out.Phone != ""
	if hasPhone && !task.isAboutSwab() {
		return snap.Err()
	}
	why.OfGuardian = true
	mayCrossCounties := task.isAboutSwab() && !hasPhone
	for _, p := range guardians {
		home, err := snap.ResidenceAt(p, residence.Latest)
		if err != nil {
			return err
		}
		isLocal := servesCountyOf(v, home)
		if !isLocal && !mayCrossCounties {
			continue
		}
		details, err := h.storedContact(snap, task, p, "")
		if err != nil {
			return err
		}
		if task.isAboutSwab() && details.Phone == "" {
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
