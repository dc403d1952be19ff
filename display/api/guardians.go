package api

import (
	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// IsGuardian reports whether a caller has a guardian's consent of a person. Nucleic asks before it books for a ward.
func (a *API) IsGuardian(c *access.Caller, p identity.Person) (bool, error) {
	if a.core.AnyShard(a.core.IsUnknown) {
		return false, problem.New(problem.Unavailable, "this display is catching up, and does not know every consent yet", "ask another display")
	}
	m, err := a.core.Delegation(c, p)
	return m.Role == "guardian", err
}
