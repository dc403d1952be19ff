package disclosure

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"strings"

	"qianma/cluster/access"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Purpose is a reason to see full details. Only this package defines purposes.
type Purpose interface {
	// holdsFor reports whether the purpose is the caller's.
	holdsFor(*access.Visit) bool
	auditText(details vault.Citizen) string
}

// Own is the purpose of the person themselves, and of a guardian or community worker with their consent.
// Whoever issues a sign-in code can also use it, so a session from one code gets only details that it has
// sent itself. The zero Own holds for nobody.
type Own struct {
	isPerson bool   // the caller is the person, or acts for the person
	from     int64  // when the caller's limited rights began (Unix ms); 0 if they are not limited
	caller   string // from SenderOf
	sentIt   bool   // the caller has sent the details
}

// SenderOf returns the vault.Citizen.Sender for details that the caller sends. It is a digest, because a
// principal can name a guardian, who may be erased later.
func SenderOf(v *access.Visit) string {
	if v.Caller == nil {
		return senderNamed("")
	}
	return senderNamed(v.Caller.Principal)
}

func senderNamed(principal string) string {
	digest := sha256.Sum256([]byte(principal))
	return base64.RawURLEncoding.EncodeToString(digest[:9])
}

// OwnOf returns the caller's purpose for p's details. It holds only for p and for p's delegates.
func OwnOf(ctx context.Context, c *core.Core, v *access.Visit, p identity.Person) (Own, error) {
	if v.Caller == nil {
		return Own{}, nil
	}
	from, err := c.DetailsFrom(ctx, v.Caller, p)
	return Own{isPerson: err == nil, from: from, caller: SenderOf(v)}, err
}

// AsRequest marks the details of an arrival or a request for help with their sender. See core.Config.LocalContact.
func AsRequest(ctx context.Context, c *core.Core, v *access.Visit, p identity.Person, details vault.Citizen) (vault.Citizen, error) {
	own, err := OwnOf(ctx, c, v, p)
	details.Sender, details.SenderLimited = SenderOf(v), !own.holdsFor(v)
	return details, err
}

// RequestsOfGuardian returns the placeholder requests that decide which details of a bound guardian a ward's task shows
// to an officer. There is one for each of the guardian's phones that shows the ward. A further placeholder has no sender,
// and reveals only details that an office has entered.
func RequestsOfGuardian(c *core.Core, tx *core.Tx, guardian, ward identity.Person) []vault.Citizen {
	requests := []vault.Citizen{{SenderLimited: true}}
	for _, d := range c.SharedDevices(tx, guardian, ward) {
		requests = append(requests, vault.Citizen{Sender: senderNamed(d.Principal), SenderLimited: !d.IsVerified})
	}
	return requests
}

// ForSent returns the purpose for details that a person can send: those of an application, an arrival, an appeal or a
// request for help. Details that were stored without their sender count as the caller's if they are newer than the
// caller's session. sentAt is in Unix ms.
func (o Own) ForSent(sentAt int64, details vault.Citizen) Own {
	if filer, _, _ := strings.Cut(details.By, " "); filer != "" {
		details.Sender = senderNamed(filer)
	}
	if details.Sender != "" {
		o.sentIt = details.Sender == o.caller
	} else {
		o.sentIt = details.Origin == "" && sentAt > o.from
	}
	return o
}

// From returns the time, in Unix ms, from which the caller may see the person's history.
func (o Own) From() int64 { return o.from }

func (o Own) holdsFor(*access.Visit) bool { return o.isPerson && (o.from == 0 || o.sentIt) }

func (Own) auditText(vault.Citizen) string { return "own details opened" }

// ClaimedTask is the purpose of the officer who has claimed an open task, and has to call its person.
type ClaimedTask struct {
	Officer    string // the caller's name, from access.Visit.Operator
	Division   string // the division that is responsible for the task now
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
	Division string // the division that is responsible for the request now
	Closed   bool
}

func (r OpenRequest) holdsFor(v *access.Visit) bool {
	return v.Caller != nil && !r.Closed && v.Covers(r.Division)
}

func (OpenRequest) auditText(vault.Citizen) string { return "contact opened: their request" }

// Sender is the purpose of an officer who reads the details that their office, or an office below, has sent.
type Sender struct {
	Office string // the office that sent the details
}

func (s Sender) holdsFor(v *access.Visit) bool {
	return v.Caller != nil && v.Caller.Roles.Has(access.Officer) && v.Covers(s.Office)
}

func (s Sender) auditText(vault.Citizen) string { return "contact opened: as sent by " + s.Office }

// Registrar is the purpose of an officer who reads what their own office has entered about its residents. It does not
// hold for an office above, which could otherwise read every register.
type Registrar struct{ Sender }

func (r Registrar) holdsFor(v *access.Visit) bool {
	return r.Sender.holdsFor(v) && access.Above(r.Office, v.Home())
}

// RequestPurpose returns the purpose for reading an appeal or a request for help that was sent at a time.
type RequestPurpose func(request OpenRequest, sentAt int64, details vault.Citizen) Purpose

// ForRequest returns the caller's RequestPurpose for p's requests: an office's, or else the person's own.
func ForRequest(ctx context.Context, c *core.Core, v *access.Visit, p identity.Person) (RequestPurpose, error) {
	if core.ByOfficer(v, p) {
		return func(request OpenRequest, _ int64, _ vault.Citizen) Purpose { return request }, nil
	}
	own, err := OwnOf(ctx, c, v, p)
	return own.ForRequest, err
}

// ForRequest is the person's RequestPurpose.
func (o Own) ForRequest(_ OpenRequest, sentAt int64, details vault.Citizen) Purpose {
	return o.ForSent(sentAt, details)
}
