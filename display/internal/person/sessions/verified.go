package sessions

import (
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// signInVerified is POST /v1/sessions/verified. A real-name service calls it after verifying that a document belongs to
// its user. That counts as a sign-in at the identity provider.
func (h *Handler) signInVerified(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		citizens.Reported
		Secret string `json:"secret"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	person, _, bad := h.Identify(&rest.Who{Document: in.Document})
	if bad != nil {
		return bad
	}
	if bad := in.Validate(); bad != nil {
		return bad
	}
	visit := web.Visit(r)
	if bad := visit.CountSignIn(); bad != nil {
		return bad
	}
	facts, err := h.reportedFacts(r.Context(), person, in.Reported)
	if err != nil {
		return err
	}
	if in.Secret == "" {
		visit.Did(auditVerified, person)
		if len(facts) > 0 {
			if _, err := h.commit(r.Context(), facts[0], facts[1:]...); err != nil {
				return err
			}
		}
		return h.writeProof(w, person)
	}
	d, err := deviceOf(person, in.Secret)
	if err != nil {
		return err
	}
	visit.Did(auditVerified, person) // before the commit, whose outcome may stay unknown
	now := h.Now()
	session := &displaypb.SessionOpened{Person: displaypb.Person(person), Device: d.id, Proof: byProvider, At: now, Until: now + sessionLife.Milliseconds()}
	if _, err := h.commit(r.Context(), session, facts...); err != nil {
		return err
	}
	return h.writePass(w, d.caller(person), d, person, code.SealHolder(h.Vault, person, in.Document))
}

const auditVerified = "signed in by a real-name service"

// writeProof answers with a pass like the identity provider's, with which a device opens its own session.
func (h *Handler) writeProof(w http.ResponseWriter, person identity.Person) error {
	citizen := access.Caller{Principal: "citizen-" + access.NewID(), Roles: access.RolesOf(access.Citizen), Persons: []string{person.String()}}
	pass, err := h.issue(citizen, proofLife)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return web.WriteJSON(w, http.StatusOK, struct {
		Person string `json:"person"`
		Pass   string `json:"pass"`
		Until  string `json:"until"`
	}{person.String(), pass, rest.FormatTime(h.Now() + proofLife.Milliseconds())})
}
