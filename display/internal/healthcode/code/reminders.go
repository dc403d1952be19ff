package code

import (
	"slices"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/identity"
)

// viewer is the caller who requests a code.
type viewer struct {
	caller   *access.Caller // nil if anonymous
	enforced bool           // the access mode is enforce
}

func viewerOf(v *access.Visit) viewer { return viewer{v.Caller, v.Enforced()} }

// remindersFor returns the person's reminders that a viewer may see, and sets c.hasReminders. They say where
// the person was or will be, so they have the access rules of their own routes, and staff see none.
func (h *Handler) remindersFor(v viewer, c *Evaluation) (notices, bookings []reminder.Reminder) {
	for document := range c.States() {
		notices = append(notices, h.unerased(&h.Notices, document, c.Input.Now)...)
	}
	bookings = h.unerased(&h.Bookings, c.Who, c.Input.Now)
	c.hasReminders = len(notices)+len(bookings) > 0
	if !c.hasReminders {
		return nil, nil
	}
	isCitizen := v.caller != nil && v.caller.Roles.Has(access.Citizen)
	isPortal := isCitizen && slices.Contains(v.caller.Persons, access.EveryPerson)
	switch {
	case isCitizen && !isPortal && h.isSelfOrGuardian(v.caller, c.Who):
		return notices, bookings
	case isPortal || !v.enforced:
		return nil, bookings
	}
	return nil, nil
}

// unerased returns a document's reminders, unless it was erased after they were copied.
func (h *Handler) unerased(copied *reminder.Copy, document identity.Person, now int64) []reminder.Reminder {
	found, readAt := copied.Of(document, now)
	if len(found) > 0 && h.Erased(displaypb.Person(document)) >= readAt {
		return nil
	}
	return found
}

func (h *Handler) isSelfOrGuardian(caller *access.Caller, p identity.Person) bool {
	if slices.Contains(caller.Persons, p.String()) {
		return true
	}
	mandate, err := h.Delegation(caller, p)
	return err == nil && mandate.Role == "guardian"
}
