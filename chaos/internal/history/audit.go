package history

import (
	"fmt"
	"slices"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/access"
)

// Audited is a Province that exposes its audit log.
type Audited interface {
	// Entries returns the entries made since the last call.
	Entries() []access.Note
}

// compareAudit checks that when staff change a person's code, the audit log has that action under one of the person's
// documents. Rule sets name no person, and swabs and negative results are their own record.
func (c *client) compareAudit(before, after map[oracle.Person]personState) error {
	log, audited := c.province.(Audited)
	if !audited {
		return nil
	}
	entries, by := log.Entries(), callers[c.step.By]
	isStaff := by.Name != "" && by.Roles[0] != "citizen" && by.Roles[0] != "operator"
	isOwnRecord := c.step.Verb == "swab" || c.step.Args["outcome"] == "negative"
	if !isStaff || isOwnRecord {
		return nil
	}
	for _, p := range people {
		found := slices.ContainsFunc(entries, func(n access.Note) bool {
			return n.Let && n.Caller != nil && n.Caller.Principal == by.Name && c.belongsTo(n.Person, before[p], after[p])
		})
		if !found && !equal(before[p].Code, after[p].Code) {
			return fmt.Errorf("%s goes from %v to %v, and the audit log has no entry of theirs", p, before[p].Code, after[p].Code)
		}
	}
	return nil
}
