package vehicles

import (
	"cmp"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
)

// author is the member of staff who sends a request.
type author struct {
	Operator string `json:"operator"`
	Source   string `json:"source"`
}

// isOffice tells an office's request from the person's. Without a pass, an office names its operator.
func (a author) isOffice(req *office.Request, p identity.Person) bool {
	return core.ByOfficer(req.Visit, p) && (req.Visit.Caller != nil || a.Operator != "")
}

// sign is the name of an author who is over a county.
func (a author) sign(req *office.Request, county string) (string, error) {
	if bad := req.Visit.Over(county); bad != nil {
		return "", bad
	}
	err := req.Visit.Named(&a.Operator)
	return a.Operator, err
}

// open is the pass of a request's path, and the beginning of an act on it.
func (h handler) open(req *office.Request, act string) (p pass, f *displaypb.VehicleDecided, err error) {
	id, _ := displaypb.ParseID(req.HTTP.PathValue("pass")) // no pass has the zero id
	if err = h.ReadNewest(req.Context, shard, func(v machine.View) { p = passOf(v, id) }); err != nil || p.VehicleApplied == nil {
		return p, nil, cmp.Or[error](err, h.Explain(codeUnknown))
	}
	return p, &displaypb.VehicleDecided{Pass: id, Crew: p.Crew, Until: p.Until, At: max(req.At, p.At), Act: act}, nil
}

type crewInput struct {
	rest.Who
	author
}

// byCrew handles a member's agreement or withdrawal. The deciding county enters it for one without a phone.
func (h handler) byCrew(act string) web.HandlerFunc {
	return office.Write(h.Office, func(req *office.Request, in *crewInput) error {
		person, _, bad := h.Identify(&in.Who)
		if bad == nil {
			bad = h.ActFor(req.Visit, person)
		}
		if bad != nil {
			return bad
		}
		p, f, err := h.open(req, act)
		if err == nil && in.isOffice(req, person) {
			f.Operator, err = in.sign(req, p.Office)
		}
		if err != nil {
			return err
		}
		for _, document := range req.Documents(person) {
			place := p.member(document)
			if place == 0 {
				continue
			}
			// Linked documents may fill several places in the crew, and each place needs its own agreement.
			alreadyAgreed := act == agreed && p.find(agreed, f.Member) != nil
			if f.Member == 0 || alreadyAgreed {
				f.Member = place
			}
		}
		return req.SubmitOne(h.RowIn(shard, f))
	})
}

// byOffice begins an act of the deciding county.
func (h handler) byOffice(req *office.Request, in *author, act string) (*displaypb.VehicleDecided, error) {
	if bad := req.Source(&in.Source); bad != nil {
		return nil, bad
	}
	p, f, err := h.open(req, act)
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
	f, err := h.byOffice(req, in, approved)
	if err != nil {
		return err
	}
	if caller := req.Visit.Caller; caller != nil {
		held := h.Begin(req.Context)
		own := slices.ContainsFunc(h.Interests(held, caller), func(p identity.Person) bool { return slices.Contains(f.Crew, displaypb.ID(p)) })
		own = own || h.signedIn(held, caller.Principal, f)
		if err := held.Close(); err != nil || own {
			return cmp.Or[error](err, h.Explain(codeOwn))
		}
	}
	return h.submit(req, f)
}

// signedIn reports whether an agreement may have come from a device that an issuer's slip signed in.
func (h handler) signedIn(held *core.Tx, issuer string, f *displaypb.VehicleDecided) bool {
	for _, act := range passOf(held.Shard(shard), f.Pass).acts {
		if act.Act != agreed || act.Member == 0 || act.Operator != "" {
			continue
		}
		for _, document := range held.Documents(identity.Person(f.Crew[act.Member-1])) {
			is, err := h.SignedInBy(held, issuer, document, act.At)
			held.Fail(err)
			if is {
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
	f, err := h.byOffice(req, &in.author, revoked)
	if err != nil {
		return err
	}
	if !rest.IsStatement(in.Reason) {
		return rest.Invalid("the reason is empty or too long", "say in a sentence why; the whole crew reads it")
	}
	f.KeyID, f.Sealed = h.Vault.SealBytes(sealName(f.Pass), []byte(in.Reason))
	return h.submit(req, f)
}
