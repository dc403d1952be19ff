package disclosure

import (
	"context"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/vault"
)

// Purpose is a reason to see full details. Only this package defines purposes.
type Purpose interface {
	// holdsFor reports whether the purpose is the caller's.
	holdsFor(*access.Visit) bool
	auditText(details vault.Citizen) string
}

// Own is the purpose of the person themselves, and of a guardian or community worker with their consent.
// Whoever issues a sign-in code can also use it, so a session from one code gets only details that are newer
// than the session. The zero Own holds for nobody.
type Own struct {
	isPerson bool  // the caller is the person, or acts for the person
	from     int64 // details up to this time stay masked (Unix ms); 0 masks none
	storedAt int64
}

// OwnOf returns the caller's purpose for p's details. It holds for nobody but p and those who act for p.
func OwnOf(ctx context.Context, c *core.Core, v *access.Visit, p identity.Person) (Own, error) {
	if v.Caller == nil {
		return Own{}, nil
	}
	from, err := c.DetailsFrom(ctx, v.Caller, p)
	return Own{isPerson: err == nil, from: from}, err
}

// StoredAt narrows the purpose to details that were stored at a time, in Unix ms. Without it, details count as
// older than every session.
func (o Own) StoredAt(at int64) Own {
	o.storedAt = at
	return o
}

func (o Own) holdsFor(*access.Visit) bool { return o.isPerson && (o.from == 0 || o.storedAt > o.from) }

func (Own) auditText(vault.Citizen) string { return "own details opened" }

// ClaimedTask is the purpose of the officer who has claimed an open task, and has to call its person.
type ClaimedTask struct {
	Officer    string // the caller's name, from access.Visit.Operator
	Division   string // that has the task now
	Acts       *rules.Task
	OfGuardian bool // the details are those of the person's guardian
}

func (t ClaimedTask) holdsFor(v *access.Visit) bool {
	claimedByCaller := t.Acts.State == rules.TaskClaimed && t.Acts.Operator == t.Officer
	return claimedByCaller && v.Covers(t.Division)
}

func (t ClaimedTask) auditText(details vault.Citizen) string {
	switch {
	case t.OfGuardian:
		return "telephone opened for a ward's task"
	case details.Number != "":
		return "identity opened: task " + t.Acts.About.String()
	}
	return "contact opened: task " + t.Acts.About.String()
}

// OpenRequest is the purpose of the office that has to answer an appeal or a request for help. It covers only
// what was sent with the request.
type OpenRequest struct {
	Division string // that has the request now
	Closed   bool
}

func (r OpenRequest) holdsFor(v *access.Visit) bool {
	return v.Caller != nil && !r.Closed && v.Covers(r.Division)
}

func (OpenRequest) auditText(vault.Citizen) string { return "contact opened: their request" }

// Sender is the purpose of an officer who reads the details that their office, or an office below, has sent.
type Sender struct {
	Office string // that sent the details
}

func (s Sender) holdsFor(v *access.Visit) bool {
	return v.Caller != nil && v.Caller.Roles.Has(access.Officer) && v.Covers(s.Office)
}

func (s Sender) auditText(vault.Citizen) string { return "contact opened: as sent by " + s.Office }

// RequestPurpose returns the purpose for reading an appeal or a request for help that was sent at a time.
type RequestPurpose func(request OpenRequest, sentAt int64) Purpose

// ForRequest returns the caller's RequestPurpose for p's requests: an office's, or else the person's own.
func ForRequest(ctx context.Context, c *core.Core, v *access.Visit, p identity.Person) (RequestPurpose, error) {
	if core.ByOfficer(v, p) {
		return func(request OpenRequest, _ int64) Purpose { return request }, nil
	}
	own, err := OwnOf(ctx, c, v, p)
	return own.ForRequest, err
}

// ForRequest is the person's RequestPurpose.
func (o Own) ForRequest(_ OpenRequest, sentAt int64) Purpose { return o.StoredAt(sentAt) }
