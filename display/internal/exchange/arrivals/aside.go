package arrivals

import (
	"cmp"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// entriesOf returns the travel entries of all of a person's linked documents. A failed read is recorded in s.
func entriesOf(s *office.Snapshot, p identity.Person) (all []stored.Entry) {
	for _, state := range s.Tx.Person(p) {
		all = travel.AppendEntries(all, state)
	}
	return all
}

// addResponsibleOffice appends to req.Offices the office that decides about a traveller: the county of the
// destination, or else the person's home county, or else the province.
func (h handler) addResponsibleOffice(req *office.Request, p identity.Person, to string) (err error) {
	if !core.NamesCounty(to) {
		to, err = req.CountyOf(p, nil)
	}
	req.Offices = append(req.Offices, cmp.Or(core.County(to), kinds.Province))
	return err
}

type asideInput struct {
	rest.Who
	ID       string `json:"id"`
	Evidence string `json:"evidence"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
	Source   string `json:"source"`
}

// setAside is POST /v1/set-asides.
func (h handler) setAside(req *office.Request, in *asideInput) error {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	person, _, bad := h.Identify(&in.Who)
	if bad = cmp.Or(bad, req.Source(&in.Source)); bad != nil {
		return bad
	}
	entries := entriesOf(req.Snapshot, person)
	known, err := travel.Read(h.book, entries, req.At)
	f := newSetAside(known, in.ID)
	if err != nil || f == nil {
		return cmp.Or[error](err, errUnknown)
	}
	// The home county comes before the destination. An arrival needs no approver, so it must not be able to move
	// the decision to another county.
	county, err := req.CountyOf(person, nil)
	county = cmp.Or(county, travel.Destination(entries, f.Province, h.Division, req.At))
	if err = cmp.Or(err, h.addResponsibleOffice(req, person, county)); err != nil {
		return err
	}
	f.Evidence, f.Operator, f.Approver, f.Source, f.At = in.Evidence, in.Operator, in.Approver, cmp.Or(in.Source, h.Division), req.At
	return req.SubmitOne(h.RowOf(f))
}

// newSetAside returns an unsigned SetAside that describes the received measure or test with the given id, for the
// approver to see. It returns nil if there is no such record.
func newSetAside(received travel.Known, id string) *displaypb.SetAside {
	for _, m := range received.Measures {
		if m.Ref.String() == id {
			return &displaypb.SetAside{Person: m.Person, Item: m.Ref, Province: m.Province, What: m.Cause, From: m.From, Until: m.Until}
		}
	}
	for _, t := range received.Tests {
		if t.Ref.String() == id { // set aside until the test is too old for any arrival's statements
			return &displaypb.SetAside{Person: t.Person, Item: t.Ref, Province: t.Province, What: protocol.Outcomes[t.Outcome], From: t.SampledAt, Until: t.SampledAt + 2*protocol.Term}
		}
	}
	return nil
}
