package consent

import (
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// bindingOf returns the binding that a consent to a guardian needs.
func bindingOf(f *displaypb.Consented) *displaypb.GuardianBound {
	g, _ := identity.ParsePerson(f.Holder) // on an error g is zero, which the state machine rejects
	return &displaypb.GuardianBound{Person: f.Person, Guardian: displaypb.Person(g), At: f.At, Operator: f.By[:min(len(f.By), rules.MaxText)]}
}

// commit commits an auxiliary row, which has no outcome in the response. A rejection is returned as an error.
func (h *Handler) commit(req *office.Request, row office.Row) error {
	receipt, err := h.Intake.One(req.Context, web.Options{}, row.Row)
	if err == nil && receipt.Rows[0].Status == machine.Rejected {
		return h.Explain(receipt.Rows[0].Code)
	}
	return err
}

// propose submits an officer's entry of a guardian's consent for approval, with the binding if that is
// missing. An officer's access token does not list the officer's own documents, so only an approver can
// stop officers from making themselves guardians.
func (h *Handler) propose(req *office.Request, in *parties, f *displaypb.Consented, bound bool) error {
	rows, binding := []office.Row{h.RowIn(shard, f)}, bindingOf(f)
	if !bound {
		rows = append(rows, h.RowOf(binding))
	}
	req.Offices = []string{req.Visit.Home()}
	return req.Propose(rows, req.DocumentFact(identity.Person(f.Person), in.Document), req.DocumentFact(identity.Person(binding.Guardian), in.Guardian.Document))
}

func summarize(f *displaypb.Consented) kinds.Summary {
	return kinds.Summary{Kind: "guardian_consent", Person: identity.Person(f.Person).String(), Other: f.Holder, Evidence: f.Evidence, Until: kinds.Time(f.Until)}
}

// Recheck is the office.Check that a proposed consent would still take effect.
func Recheck(snap *office.Snapshot, facts []displaypb.Body) error {
	for _, fact := range facts {
		f, ok := fact.(*displaypb.Consented)
		if !ok {
			continue
		}
		local, grantee, p := &replica{core: snap.Office.Core}, holderOf(f), identity.Person(f.Person)
		var newest *displaypb.Consented
		err := snap.Office.ReadNewest(snap.Context, shard, func(v machine.View) { newest = grantee.newestAmong(v, local.documents(p)) })
		bound := len(facts) > 1 || slices.Contains(snap.StateOf(p).Guardians, bindingOf(f).Guardian) // a second fact is the proposed binding
		switch {
		case err != nil || local.err != nil:
			return cmp.Or(err, local.err)
		case newest != nil && newest.At >= f.At && *newest != *f:
			return office.Outdated("the consent to this guardian was ended or given anew")
		case !isActive(f, snap.At):
			return office.Outdated("the days of the consent have passed")
		case !bound:
			return office.Outdated("the guardian's binding was corrected")
		}
	}
	return nil
}

// EndUnbound ends a consent that has lost its binding, before a new binding could bring it back.
func (h *Handler) EndUnbound(req *office.Request, ward, guardianID identity.Person) error {
	if slices.Contains(req.StateOf(ward).Guardians, displaypb.Person(guardianID)) {
		return nil
	}
	var previous *displaypb.Consented
	err := h.ReadNewest(req.Context, shard, func(v machine.View) {
		previous = holder{guardian, guardianID.String()}.newest(v, displaypb.Person(ward))
	})
	if err := cmp.Or(err, req.Err()); err != nil || !isActive(previous, req.At) {
		return err
	}
	return h.commit(req, h.RowIn(shard, endingOf(previous)))
}
