package access

// ByRule reports whether the caller's decisions rest on a published rule alone: access is enforced,
// and the caller is a rule service, whose pass proves no second person.
func (v *Visit) ByRule() bool {
	return v.Caller != nil && v.Enforced() && v.Caller.Roles.Has(RuleService)
}
