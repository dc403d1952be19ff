package gates

import (
	"encoding/json"
	"errors"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/token"
	"qianma/internal/contract/urgency"
	"qianma/internal/domain/identity"
)

// verifyRequest is the body of POST /v1/verify.
type verifyRequest struct {
	Token string `json:"token"`
	// Person is optional. It asks for that person's current code, and whether the token belongs to them.
	Person string `json:"person"`
	// Document is an alternative to Person, for a verifier who has the person's card.
	Document *identity.Document `json:"document"`
	// Place is the division in which the check takes place.
	Place string `json:"place"`
}

// Verification is the response of POST /v1/verify. Claims is set for a valid token, and for a token that is
// refused only for its time or its holder.
type Verification struct {
	Valid   bool    `json:"valid"`
	Reason  string  `json:"reason,omitempty"`
	Message string  `json:"message,omitempty"`
	Belongs *bool   `json:"belongs,omitempty"`
	Claims  *claims `json:"claims,omitempty"`
	// Neighbour is set if a trusted other province issued the token.
	Neighbour *Neighbour `json:"neighbour,omitempty"`
	// Doubtful says that the document's number cannot be right: Present may be nobody's code.
	Doubtful bool `json:"doubtful,omitzero"`
	// Present is the current code of the person whom the request names. It may be newer than Claims.
	Present *code.Presence `json:"present,omitempty"`
	// Current is the current code of an offline token's holder. It is set for a gate, and only if it is certain.
	Current *code.Current `json:"current,omitempty"`
}

type claims struct {
	Kind            string  `json:"kind"`
	Issuer          string  `json:"issuer"`
	Colour          string  `json:"colour"`
	Level           string  `json:"level"`
	Stale           bool    `json:"stale"`
	UnderManagement bool    `json:"under_management"`
	NegativeWithin  *int    `json:"negative_within_h,omitempty"` // at the time of issue
	TestValidFor    *int    `json:"test_valid_for_h,omitempty"`  // from the time of issue
	IssuedAt        string  `json:"issued_at"`
	ExpiresAt       string  `json:"expires_at"`
	AsOf            *string `json:"as_of"`
	Age             int64   `json:"age_s"` // how long ago it was issued
}

// verify is POST /v1/verify. It stores nothing about the token.
func (h *handler) verify(w http.ResponseWriter, r *http.Request) error {
	if err := urgency.Admit(r, nil); err != nil {
		return err
	}
	var in verifyRequest
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	now := h.Clock.Now()
	var trusted token.Neighbours
	if r.URL.Query().Get("neighbours") == "true" { // a device that does not opt in would mistake their tokens for ours
		trusted = h.neighbours.Get(now.UnixMilli())
	}
	c, neighbour, err := trusted.Verify(h.Keys.At(now.Unix()).Set, in.Token, now)
	out := Verification{Valid: err == nil}
	var refusal *token.Refusal
	if errors.As(err, &refusal) {
		out.Reason, out.Message = string(refusal.Reason), "the token is refused: "+refusal.Message
	}
	// The claims of a forged token are never returned.
	if err == nil || refusal.Reason == token.Expired || refusal.Reason == token.NotYetValid {
		out.Claims = claimsOf(&c, now.Unix())
	}
	if in.Person != "" || in.Document != nil {
		p, err := h.personNamedIn(&in)
		if err != nil {
			return err
		}
		belongs := out.Claims != nil && c.Belongs(p)
		out.Belongs, out.Doubtful = &belongs, rest.Doubtful(in.Document)
		if out.Present, err = h.lookUp(r, p, in.Place); err != nil {
			return err
		}
		out.explainPresent(in.Token != "")
	}
	mayOpenGate := out.Valid && admitsPeople(web.Visit(r))
	if neighbour != nil {
		out.setNeighbour(neighbour, c.Colour)
		if mayOpenGate && out.Neighbour.Instruction != "pass" {
			out.refuseUnconfirmed(out.Message)
		}
	} else if mayOpenGate {
		stamp, _ := token.CutStamp(in.Token)
		if err := h.checkHolder(r, &c, stamp, &out); err != nil {
			return err
		}
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// explainPresent sets Message if a verifier could mistake the token's result for the person's current code.
func (v *Verification) explainPresent(hasToken bool) {
	if !hasToken { // Valid and Reason keep the values that existing clients expect
		v.Message = "no token was sent, so valid and belongs say nothing of the person: present is their code"
	} else if v.Valid && v.Present.Colour != v.Claims.Colour {
		v.Message = "the code was " + v.Claims.Colour + " when this was issued; now it is " + v.Present.Colour
	}
}

// lookUp returns the current code of p. Anybody may check a token, but a lookup needs the access token of a
// gate, or of somebody who may act for the person.
func (h *handler) lookUp(r *http.Request, p identity.Person, place string) (*code.Presence, error) {
	v := web.Visit(r)
	if bad := v.Proved(access.Gate, access.Officer, access.Citizen); bad != nil {
		return nil, bad
	}
	if place != "" && !rules.IsDivision(place) {
		return nil, rest.Explain(rules.CodeDivision)
	}
	if err := h.recordLookup(v, p, place); err != nil {
		return nil, err
	}
	out, err := h.Present(r.Context(), p, place)
	if err != nil {
		return nil, err
	}
	if isGate(v) && v.Enforced() {
		out.HideCause()
	}
	_ = h.ReadLocal(h.ShardOf(p), func(r machine.Reader) { out.Name, _ = h.Masked(r, displaypb.Person(p)) }) // the name is optional
	return out, nil
}

func isGate(v *access.Visit) bool {
	return v.Caller != nil && v.Caller.Roles.Has(access.Gate) && !v.Caller.Roles.Has(access.Officer)
}

// recordLookup records that the caller looks up p, or returns why the caller may not.
func (h *handler) recordLookup(v *access.Visit, p identity.Person, place string) error {
	if isGate(v) {
		return h.looks.Take(v, p, place)
	}
	if bad := h.ActFor(v, p); bad != nil {
		return bad
	}
	return nil
}

// personNamedIn returns the person whom the request names.
func (h *handler) personNamedIn(in *verifyRequest) (identity.Person, error) {
	if in.Document == nil {
		return identity.ParsePerson(in.Person)
	}
	p, _, bad := h.Identify(&rest.Who{Person: in.Person, Document: in.Document})
	if bad != nil {
		return p, bad
	}
	return p, nil
}

func claimsOf(c *token.Claims, now int64) *claims {
	out := &claims{
		Kind: c.Kind.String(), Issuer: c.Issuer, Colour: c.Colour.String(), Level: colour.Level(c.RiskLevel()).String(),
		Stale: c.Flags&token.Stale != 0, UnderManagement: c.Flags&token.Managed != 0,
		IssuedAt: rest.FormatTime(1000 * c.Issued), ExpiresAt: rest.FormatTime(1000 * c.Expires), AsOf: rest.OptionalTime(1000 * c.AsOf), Age: max(0, now-c.Issued),
	}
	if hours, stated := c.Flags.NegativeWithin(); stated {
		out.NegativeWithin = &hours
	}
	if hours, stated := c.TestValidFor(); stated {
		out.TestValidFor = &hours
	}
	return out
}

// keysAnswer is the response of GET /v1/keys.
type keysAnswer struct {
	Keys          json.RawMessage `json:"keys"`
	Trusted       json.RawMessage `json:"trusted,omitempty"`
	ValidityHours int             `json:"validity_hours"`
	Grace         colour.Grace    `json:"grace,omitzero"`
}

// showKeys is GET /v1/keys: what a gate needs to check tokens with no network.
func (h *handler) showKeys(w http.ResponseWriter, _ *http.Request) error {
	now := h.Now()
	published, err := h.neighbours.Get(now).Publish(h.Keys.At(now / 1000).Set)
	if err != nil {
		return err
	}
	var out keysAnswer
	if err := json.Unmarshal(published, &out); err != nil {
		return err
	}
	active := h.RuleSets.Active(now)
	out.ValidityHours = active.Validity.Hours
	if active.Grace.Applies(now) {
		out.Grace = active.Grace
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}
