package api

import (
	"context"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// IsGuardian reports whether a caller is a person's guardian by consent. Nucleic asks before it books for a ward.
func (a *API) IsGuardian(c *access.Caller, p identity.Person) (bool, error) {
	if a.core.AnyShard(a.core.IsUnknown) {
		return false, problem.New(problem.Unavailable, "this display is catching up, and does not know every consent yet", "ask another display")
	}
	m, err := a.core.Delegation(c, p)
	return m.Role == "guardian", err
}

// HistoryFrom calls core.Core.HistoryFrom. Nucleic and vaccine ask before they name a site to a citizen.
func (a *API) HistoryFrom(ctx context.Context, c *access.Caller, p identity.Person) (int64, error) {
	return a.core.HistoryFrom(ctx, c, p)
}
