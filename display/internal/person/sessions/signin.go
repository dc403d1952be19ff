package sessions

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// The values of SessionOpened.Proof, which say how the person's identity was established.
const (
	bySlip     = "slip"     // a sign-in code
	byProvider = "provider" // the identity provider or a real-name service
	byGuardian = "guardian" // a child's document that is derived from the number of the device's owner
)

// signInInput is a request to open a session.
type signInInput struct {
	rest.Who
	Slip   string `json:"slip"`
	Owner  string `json:"owner"` // the device's owner; defaults to the person who signs in
	Secret string `json:"secret"`
}

// signIn is POST /v1/sessions.
func (h *Handler) signIn(w http.ResponseWriter, r *http.Request) error {
	var in signInInput
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	d, p, err := h.open(r, &in)
	if err != nil {
		return err
	}
	permitted, err := h.permit(h.newest(r.Context()), d, p)
	if err != nil {
		return err
	}
	document := in.Document
	if document == nil {
		document = h.storedDocument(r.Context(), p)
	}
	return h.writePass(w, permitted, d, p, code.SealHolder(h.Vault, p, document))
}

// storedDocument returns the document of somebody who signs in by a link or at the provider. It may be empty.
func (h *Handler) storedDocument(ctx context.Context, p identity.Person) *identity.Document {
	// A passport's country is not stored, and is no part of a holder. UTO is the code of specimens.
	document := &identity.Document{Country: "UTO"}
	_ = h.newest(ctx)(h.ShardOf(p), func(r machine.Reader) { // a failed read gives no holder
		kind, _, _, _ := rules.DocumentOf(r, displaypb.Person(p))
		document.Kind, document.Number = identity.Kind(kind), h.Holder(r, displaypb.Person(p)).Number
	})
	return document
}

// open opens a session, and returns its device and person. It stores nothing for a retry, or if the
// request has no proof but the device may already show the person's code.
func (h *Handler) open(r *http.Request, in *signInInput) (d device, p identity.Person, err error) {
	p, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return d, p, bad
	}
	read := h.newest(r.Context())
	if d, err = h.deviceFor(read, in, p); err != nil {
		return d, p, err
	}
	isChild := h.isChildDocument(d.owner, in.Document)
	if isChild {
		if isChild, err = h.isSoleGuardian(read, d.owner, p); err != nil {
			return d, p, err
		}
	}
	now, v := h.Now(), web.Visit(r)
	f := &displaypb.SessionOpened{Person: displaypb.Person(p), Device: d.id, Platform: platformOf(r.UserAgent()), At: now, Until: now + sessionLife.Milliseconds()}
	switch {
	case strings.TrimSpace(in.Slip) != "":
		f.Proof, f.Slip = bySlip, slipDigest(p, in.Slip)
	case h.provenByProvider(v.Caller, p):
		f.Proof = byProvider
	case isChild:
		f.Proof = byGuardian
	default: // a ward, or somebody who is signed in here
		if _, err = h.permit(read, d, p); errors.Is(err, errEnded) {
			err = errProof
		}
		return d, p, err
	}
	// Validate before committing, so that guessed slips never reach the raft log.
	if isNew, err := h.precheck(read, v, f); err != nil || !isNew {
		return d, p, err
	}
	if _, err := h.commit(r.Context(), f, h.documentFacts(p, in.Document)...); err != nil {
		return d, p, err
	}
	caller := d.caller(p)
	v.Caller = &caller // proved just now
	v.Did("signed in by "+f.Proof, p)
	return d, p, nil
}

// deviceFor returns the device on which p signs in. If somebody else owns the device, that owner must be signed
// in: otherwise p's slip would be spent on a session that cannot be used.
func (h *Handler) deviceFor(read shardReader, in *signInInput, p identity.Person) (d device, err error) {
	owner := p
	if in.Owner != "" {
		if owner, err = identity.ParsePerson(in.Owner); err != nil {
			return d, err
		}
	}
	d, err = deviceOf(owner, in.Secret)
	if err != nil || p == owner {
		return d, err
	}
	return d, h.checkSignedIn(read, d, owner)
}

// precheck validates a session without committing it. isNew is false for a retry.
func (h *Handler) precheck(read shardReader, v *access.Visit, f *displaypb.SessionOpened) (isNew bool, err error) {
	p := identity.Person(f.Person)
	status, refusal := machine.Accepted, ""
	behind := h.IsUnknown(h.ShardOf(p))
	err = read(h.ShardOf(p), func(r machine.Reader) {
		status, refusal = validateOpening(r, f, f.At)
		// The state machine cannot check revocations, because replicas learn of them at different times.
		slip := slipOf(r, f.Person, f.Slip)
		if status == machine.Accepted && slip != nil && v.RevokedSince(slip.Issuer, time.UnixMilli(slip.At)) {
			status, refusal = machine.Rejected, codeSlip
		}
	})
	switch {
	case err != nil || status == machine.Duplicate:
		return false, err
	case behind && (status == machine.Rejected || f.Proof == byGuardian): // the slip, or another guardian, may be yet to come
		return false, errBehind
	case status == machine.Rejected:
		return false, h.Explain(refusal)
	}
	return true, nil
}

// provenByProvider reports whether the identity provider has just authenticated the person. A token from a grant or
// a session does not count, because the new session would outlive the token's revocation.
func (h *Handler) provenByProvider(c *access.Caller, p identity.Person) bool {
	if c == nil {
		return false
	}
	if _, ofSession := deviceIn(c); ofSession || c.Grant != "" {
		return false
	}
	isPerson := c.Roles.Has(access.Citizen) && slices.Contains(c.Persons, p.String())
	return isPerson && h.Clock.Now().Sub(c.Issued) < proofLife
}

// isChildDocument reports whether d is a child's document that consists of the owner's resident number and one
// further character.
func (h *Handler) isChildDocument(owner identity.Person, d *identity.Document) bool {
	if d == nil || d.Kind != identity.GuardianChild {
		return false
	}
	child, _, err := d.Normalize()
	if err != nil {
		return false
	}
	guardian, _, bad := h.Identify(&rest.Who{Document: &identity.Document{Kind: identity.Resident, Number: child.Number[:len(child.Number)-1]}})
	return bad == nil && guardian == owner
}

// platformOf reduces a User-Agent to the platform's name, which is enough to tell a person's devices apart.
func platformOf(agent string) string {
	for _, name := range []string{"iPhone", "iPad", "HarmonyOS", "Android", "Windows", "Macintosh"} {
		if strings.Contains(agent, name) {
			return name
		}
	}
	return ""
}
