package api

import (
	"cmp"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// correction is the body of POST /v1/corrections. It voids a registration if it names a person, and a result if it names
// a revision.
type correction struct {
	personRef
	Tube        string     `json:"tube"`
	Revision    uint32     `json:"revision"`
	SampledAt   web.Time   `json:"sampled_at"`
	Lab         string     `json:"lab"`
	Outcome     string     `json:"outcome"`
	TestedAt    web.Time   `json:"tested_at"`
	ReportedAt  web.Time   `json:"reported_at"`
	Status      string     `json:"status"`
	Rebind      *rebinding `json:"rebind"`
	CorrectedAt web.Time   `json:"corrected_at"`
	Operator    string     `json:"operator"`
	Reason      string     `json:"reason"`
}

// rebinding names the swab's real owner, and any other corrected fields. Omitted fields keep their values.
type rebinding struct {
	personRef
	contact
	Pool      *poolText `json:"pool"`
	SampledAt web.Time  `json:"sampled_at"`
}

// correct voids a registration or a result, and may give a swab to the person
// it belongs to. Nothing is erased.
func (a *API) correct(w http.ResponseWriter, r *http.Request) error {
	var in correction
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	s := newSubmission(r)
	if err := mayCorrect(s, &in); err != nil {
		return err
	}
	m, bad := a.correction(&in)
	if bad != nil {
		return bad
	}
	err = a.read(r, func(q *query) error {
		if m.Tube = q.codeOfCorrection(m); s.envelope.AsLab != 0 {
			return nil
		}
		return q.mayCorrect(m)
	})
	if err != nil {
		return err
	}
	bound, _ := m.Bound()
	if s.envelope.Number = in.masked(); in.Rebind != nil {
		s.envelope.OtherNumber = in.Rebind.masked()
		a.sealParticulars(s, m.Tube, bound.Person, particulars.New(in.Rebind.normalized, in.Rebind.Name, in.Rebind.Phone))
	}
	if s.err != nil {
		return s.err
	}
	one := a.rowIn(s, m.Tube, m)
	one.Doubt = identity.Flags(bound.Flags).Doubt()
	return a.submitOne(w, r, o, one)
}

// masked returns the masked document number for an approver, or nil if the person is named by pseudonym.
func (w *personRef) masked() []byte {
	if w.Document == nil {
		return nil
	}
	return []byte(identity.MaskNumber(w.normalized.Number))
}

// mayCorrect authorises a correction: a booth corrects registrations, a lab its own results, and an officer both.
func mayCorrect(s *submission, in *correction) error {
	v, role := s.visit, access.Booth
	if in.Person == "" && in.Document == nil {
		role = access.Lab
	}
	if bad := v.As(role, access.Officer); bad != nil {
		return bad
	}
	if role == access.Lab && v.Caller != nil && v.Caller.Roles.Has(access.Lab) {
		if enforced(v) {
			in.Lab = cmp.Or(in.Lab, v.Caller.Unit)
		}
		if bad := v.Place(in.Lab, ""); bad != nil {
			return bad
		}
		s.envelope.AsLab = 1
	}
	return v.Named(&in.Operator)
}

func (a *API) correction(in *correction) (*nucleicpb.Corrected, *problem.Problem) {
	now := a.now()
	f := nucleicpb.Fact{Kind: nucleicpb.KindCorrected}
	m := &f.Corrected
	*m = nucleicpb.Corrected{
		Tube: []byte(in.Tube), Revision: in.Revision, Lab: []byte(in.Lab), Outcome: outcomeOf(in.Outcome), TestedAt: millis(in.TestedAt),
		CorrectedAt: millisOr(in.CorrectedAt, now), Operator: []byte(in.Operator), Reason: []byte(identity.MaskText(in.Reason)), DoorAt: now,
	}
	status, known := nucleicpb.ParseStatus(in.Status)
	if !known {
		return nil, explain(rules.InvalidStatus)
	}
	m.Status, m.ReportedAt = status, millis(in.ReportedAt)
	if in.Person != "" || in.Document != nil {
		person, _, bad := a.resolvePerson(&in.personRef)
		if bad != nil {
			return nil, bad
		}
		m.Person, m.TestedAt = person[:], millis(in.SampledAt) // see findings.Rules.DecideVoid
	}
	if in.Rebind != nil {
		bound, bad := a.rebinding(in.Rebind)
		if bad != nil {
			return nil, bad
		}
		m.Rebind = bound
	}
	return m, check(&f)
}

// outcomeOf reads an outcome that may be left out.
func outcomeOf(s string) nucleicpb.Outcome {
	o, ok := nucleicpb.ParseOutcome(s)
	if s != "" && !ok {
		return nucleicpb.OutcomeConflict // no fact may carry it: the rules refuse it
	}
	return o
}

func (a *API) rebinding(in *rebinding) ([]byte, *problem.Problem) {
	person, flags, bad := a.resolveSwabPerson(&in.personRef)
	if bad != nil {
		return nil, bad
	}
	bound := nucleicpb.Registered{Person: person[:], SampledAt: millis(in.SampledAt), Flags: uint32(flags)}
	if in.Pool != nil {
		bound.Pool = in.Pool.parse()
	}
	return bound.Append([]byte{}), nil
}
