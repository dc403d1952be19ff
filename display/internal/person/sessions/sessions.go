package sessions

import (
	"context"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// Issuer signs a pass (an access token) for c with the given lifetime.
type Issuer func(c access.Caller, life time.Duration) (string, error)

// Handler serves the package's routes.
type Handler struct {
	*office.Office
	*Devices
	codes *code.Handler
}

func New(o *office.Office, codes *code.Handler, devices *Devices) *Handler {
	return &Handler{o, devices, codes}
}

// Part returns the package's routes. Routes that need an access token need it even in observe mode,
// because a session outlives a change of mode.
func (h *Handler) Part() core.Part {
	own := access.Only(access.Officer, access.Citizen).Within(access.ScopePerson).Strict()
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "POST /v1/sessions", Class: web.Normal, Access: access.Anyone, Handler: h.signIn},
			{Pattern: "POST /v1/sessions/verified", Class: web.Normal, Access: access.Only(access.RealName).Strict(), Handler: h.signInVerified},
			{Pattern: "GET /v1/sessions", Class: web.Normal, Access: own, Handler: h.list},
			{Pattern: "POST /v1/sessions/endings", Class: web.Normal, Access: own, Handler: h.signOut},
			{Pattern: "GET /plain", Class: web.Normal, Access: access.Anyone, Handler: h.showPlain},
			{Pattern: "POST /plain/sign-in", Class: web.Normal, Access: access.Anyone, Handler: h.signInPlain},
			{Pattern: "POST /plain/sign-out", Class: web.Normal, Access: access.Anyone, Handler: h.signOutPlain},
		},
		Routes: []web.Route{
			{Pattern: "POST /v1/slips", Class: web.Normal, Access: access.Only(access.Booth, access.Officer).Within(access.ScopePerson).Strict(), Handler: office.Write(h.Office, h.issueSlip)},
		},
	}
}

var (
	errSecret = rest.Invalid("the secret is not 22 to 64 characters long", "send at least 128 random bits as text, and keep them on the device")
	errEnded  = problem.New(problem.PassRevoked, "this device is not signed in for this person: its session was ended, is over, or never began",
		"sign in again with a sign-in code from a testing site or an office, or at the identity provider")
	errBehind = problem.New(problem.Unavailable, "this display is catching up, and does not know all slips and sessions yet", "ask another display, or again later")
	errProof  = problem.New("slip_needed", "nothing proves that this device may show this person's code",
		"show the person's document at a testing site or an office, and send the sign-in code that it issues")
)

var errCredential = problem.New(problem.PassMissing, "the device's credential cannot be read",
	"send the header Authorization: Device OWNER.SECRET, with the owner and the secret of POST /v1/sessions")

// device is a phone or browser. It belongs to the first person who signed in on it, and all its
// sessions count only while that owner's does.
type device struct {
	owner identity.Person
	id    displaypb.ID
}

const minSecret, maxSecret = 22, 64

// deviceOf returns the device with the given owner and secret. Its id is a hash of both, so the secret is
// useless with another owner.
func deviceOf(owner identity.Person, secret string) (device, error) {
	if len(secret) < minSecret || len(secret) > maxSecret {
		return device{}, errSecret
	}
	return device{owner, displaypb.IDOf([]byte("qianma device\n" + owner.String() + secret))}, nil
}

// caller returns the identity in the device's passes for p. The principal is "OWNER.DEVICE".
func (d device) caller(p identity.Person) access.Caller {
	c := access.Caller{Principal: d.owner.String() + "." + d.id.String(), Roles: access.RolesOf(access.Citizen), Persons: []string{p.String()}}
	if p != d.owner {
		c.Persons = append(c.Persons, d.owner.String())
	}
	return c
}

// deviceIn returns the device to which the caller's pass was issued. ok is false if the pass did not come
// from a session.
func deviceIn(c *access.Caller) (d device, ok bool) {
	ownerText, deviceText, _ := strings.Cut(c.Principal, ".")
	owner, ownerErr := identity.ParsePerson(ownerText)
	id, idErr := displaypb.ParseID(deviceText)
	return device{owner, id}, idErr == nil && ownerErr == nil
}

// replicaWait is how long a response waits for replication. The phone's next request may go to the other carrier.
const replicaWait = time.Second

// commit commits a fact, and reports whether the other carrier has it. A rejection is returned as an
// error; a duplicate counts as success. extra are facts about the same person, which join the commit, and whose
// rejection is ignored.
func (h *Handler) commit(ctx context.Context, f displaypb.Body, extra ...displaypb.Body) (replicated bool, err error) {
	options := web.Options{Ack: machine.Committed}
	if h.Linked() {
		options = web.Options{Ack: machine.Replicated, Wait: replicaWait}
	}
	rows := []intake.Row{h.RowOf(f).Row}
	for _, other := range extra {
		rows = append(rows, h.RowOf(other).Row)
	}
	receipts, outcomes, err := h.Intake.Many(ctx, options, rows)
	if err != nil {
		return false, err
	}
	if outcomes[0].Status == machine.Rejected {
		return false, h.Explain(outcomes[0].Code)
	}
	return receipts[0].Level == machine.Replicated, nil
}
