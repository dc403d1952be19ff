package access

import (
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// StaffPolicy limits how staff sign in, and for how long. It does not apply to devices or citizens.
// The zero value limits nothing.
type StaffPolicy struct {
	// RequireProvider refuses one-time codes, and the keys that were enrolled with them.
	RequireProvider bool `json:"require_provider,omitempty"`
	// EmergencyOperators may use enrolled keys all the same, so that they can issue emergency
	// tokens while the identity provider is down.
	EmergencyOperators []string `json:"emergency_operators,omitempty"`
	// ShiftHours is the longest time for which a sign-in at the provider gives access.
	ShiftHours uint16 `json:"shift_hours,omitempty"`
	// IdleMinutes is the time without input after which the office's page signs out.
	IdleMinutes uint16 `json:"idle_minutes,omitempty"`
}

var (
	errProviderRequired = problem.New(problem.PassMissing, "staff of this province must sign in at the identity provider",
		"use the provider's button on the page, or: qianma access login").With("cause", "provider_required")
	errShiftEnded = problem.New(problem.PassExpired, "this sign-in has reached the length of a shift", "sign in at the identity provider again")
)

// CheckEnrolledKey reports whether the policy lets a grant's holder use a one-time code or an enrolled key.
func (g *Grants) CheckEnrolledKey(policy StaffPolicy, grant string) error {
	holder, isStaff := g.staffMember(grant)
	if !isStaff || !policy.RequireProvider {
		return nil
	}
	isHolder := func(name string) bool { return strings.EqualFold(name, holder.Principal) }
	if holder.Roles.Has(Operator) && slices.ContainsFunc(policy.EmergencyOperators, isHolder) {
		return nil
	}
	return errProviderRequired
}

// CheckShift refuses a renewal whose pass would outlast the shift that began with the binding's sign-in.
// A binding without a time counts as older than any shift.
func (g *Grants) CheckShift(policy StaffPolicy, grant, rawBinding string, now time.Time) error {
	holder, isStaff := g.staffMember(grant)
	if !isStaff || policy.ShiftHours == 0 {
		return nil
	}
	var b binding
	if _, why := g.keys.open(rawBinding, bindingType, &b); why != fine || b.IssuedAt == nil {
		return errShiftEnded
	}
	shiftEnd := b.IssuedAt.Add(time.Duration(policy.ShiftHours) * time.Hour)
	if now.Add(holder.Roles.Life()).After(shiftEnd) {
		return errShiftEnded
	}
	return nil
}

func (g *Grants) staffMember(grant string) (holder Caller, isStaff bool) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	if terms := g.byID[grant].terms(); terms != nil {
		holder = terms.caller()
	}
	return holder, holder.Roles&staffRoles != 0
}

// note records something about the request's caller. Only the addresses of staff are recorded.
func (v *Visit) note(n Note) {
	n.Caller, n.Route = v.Caller, v.door.pattern
	isStaff := v.Caller != nil && v.Caller.Roles&staffRoles != 0
	if isStaff && v.From != nil {
		n.Address = v.From.Address()
	}
	v.door.guard.note(n)
}
