package vehicles

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// author is the member of staff who sends a request.
type author struct {
	Operator string `json:"operator"`
	Source   string `json:"source"`
}

// isOffice reports whether an office, and not the person, sent the request. A request without an access token
// counts as an office's if it names an operator.
func (a author) isOffice(req *office.Request, p identity.Person) bool {
	return core.ByOfficer(req.Visit, p) && (req.Visit.Caller != nil || a.Operator != "")
}

// sign checks that the caller has authority over the county, and returns the operator's name.
func (a author) sign(req *office.Request, county string) (string, error) {
	if bad := req.Visit.Over(county); bad != nil {
		return "", bad
	}
	err := req.Visit.Named(&a.Operator)
	return a.Operator, err
}

// beginAct returns the pass in the request's path, and a fact for the act. The caller fills in who acts.
func (h handler) beginAct(req *office.Request, act string) (p pass, f *displaypb.VehicleDecided, err error) {
	id, _ := displaypb.ParseID(req.HTTP.PathValue("pass")) // no pass has the zero id
	if err = h.ReadNewest(req.Context, shard, func(v machine.View) { p = passOf(v, id) }); err != nil {
		return p, nil, err
	}
	if p.VehicleApplied == nil {
		return p, nil, h.Explain(codeUnknown)
	}
	return p, &displaypb.VehicleDecided{Pass: id, Crew: p.Crew, Until: p.Until, At: max(req.At, p.At), Act: act}, nil
}

type crewInput struct {
	rest.Who
	author
}

// crewActHandler handles a crew member's agreement or withdrawal. The deciding county enters it for a member without a
// phone.
func (h handler) crewActHandler(act string) web.HandlerFunc {
	return office.Write(h.Office, func(req *office.Request, in *crewInput) error {
		person, _, bad := h.Identify(&in.Who)
		if bad == nil {
			bad = h.ActFor(req.Visit, person)
		}
		if bad != nil {
			return bad
		}
		p, f, err := h.beginAct(req, act)
		if err == nil && in.isOffice(req, person) {
			f.Operator, err = in.sign(req, p.Office)
		}
		if err != nil {
			return err
		}
		f.Member = p.actingMember(req.Documents(person), act)
		return req.SubmitOne(h.RowIn(shard, f))
	})
}

// actingMember returns the crew position for which the owner of the documents acts, or 0 if they are not in the
// crew. Linked documents may fill several positions, and each position needs its own agreement.
func (p pass) actingMember(documents []identity.Person, act string) (member uint32) {
	for _, document := range documents {
		position := p.member(document)
		if position == 0 {
			continue
		}
		alreadyAgreed := act == agreed && p.findAct(agreed, member) != nil
		if member == 0 || alreadyAgreed {
			member = position
		}
	}
	return member
}

// beginOfficeAct begins an act of the deciding county.
func (h handler) beginOfficeAct(req *office.Request, in *author, act string) (*displaypb.VehicleDecided, error) {
	if bad := req.Source(&in.Source); bad != nil {
		return nil, bad
	}
	p, f, err := h.beginAct(req, act)
	if err == nil {
		f.Operator, err = in.sign(req, p.Office)
	}
	return f, err
}

// submit commits an office's act, and writes it into the audit log without its crew.
func (h handler) submit(req *office.Request, f *displaypb.VehicleDecided) error {
	row := h.RowIn(shard, f)
	row.Confirm = func(r *machine.Receipt) error {
		if r.Rows[0].Status == machine.Accepted {
			req.Visit.Wrote(f.Act + " vehicle pass " + f.Pass.String())
		}
		return nil
	}
	return req.SubmitOne(row)
}

// approve is POST /v1/vehicles/{pass}/approval.
func (h handler) approve(req *office.Request, in *author) error {
	f, err := h.beginOfficeAct(req, in, approved)
	if err != nil {
		return err
	}
	if caller := req.Visit.Caller; caller != nil {
		tx := h.Begin(req.Context)
		hasInterest := slices.ContainsFunc(h.Interests(tx, caller), func(p identity.Person) bool { return slices.Contains(f.Crew, displaypb.ID(p)) })
		hasInterest = hasInterest || h.mayHaveAgreedAsCrew(tx, caller.Principal, f)
		if err := tx.Close(); err != nil {
			return err
		}
		if hasInterest {
			return h.Explain(codeOwn)
		}
	}
	return h.submit(req, f)
}

// mayHaveAgreedAsCrew reports whether a crew member may have agreed on a device that was signed in with a code from
// issuer. The issuer could then have made the agreement, and must not also approve the pass.
func (h handler) mayHaveAgreedAsCrew(tx *core.Tx, issuer string, f *displaypb.VehicleDecided) bool {
	for _, act := range passOf(tx.Shard(shard), f.Pass).acts {
		if act.Act != agreed || act.Member == 0 || act.Operator != "" {
			continue
		}
		for _, document := range tx.Documents(identity.Person(f.Crew[act.Member-1])) {
			issued, err := h.SignedInBy(tx, issuer, document, act.At)
			tx.Fail(err)
			if issued {
				return true
			}
		}
	}
	return false
}

type revocation struct {
	author
	Reason string `json:"reason"`
}

// revoke is POST /v1/vehicles/{pass}/revocation. It also refuses an application.
func (h handler) revoke(req *office.Request, in *revocation) error {
	f, err := h.beginOfficeAct(req, &in.author, revoked)
	if err != nil {
		return err
	}
	if !rest.IsStatement(in.Reason) {
		return rest.Invalid("the reason is empty or too long", "say in a sentence why; the whole crew reads it")
	}
	f.KeyID, f.Sealed = h.Vault.SealBytes(sealName(f.Pass), []byte(in.Reason))
	return h.submit(req, f)
}
