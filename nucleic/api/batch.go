package api

import (
	"bytes"
	"cmp"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
)

// batch reads rows, turns each into a command, and submits them.
func (a *API) batch(w http.ResponseWriter, r *http.Request, kind nucleicpb.Kind, fromJSON func(s *submission, raw []byte) (row, error), marks ...marker) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	s := newSubmission(r)
	rows, err := a.rows(s, kind, fromJSON)
	if err != nil {
		return err
	}
	return a.submit(w, r, o, rows, append(marks, a.holdPositives(s, o))...)
}

// factBytes is roughly the minimum size of a fact in a batch.
const factBytes = 64

// jsonRowBytes is roughly the minimum size of a JSON row.
const jsonRowBytes = 160

// rows reads a body of JSON, NDJSON or binary facts. An unreadable row is rejected individually; a body that
// cannot be split into rows is refused as a whole.
func (a *API) rows(s *submission, kind nucleicpb.Kind, fromJSON func(s *submission, raw []byte) (row, error)) (rows []row, err error) {
	r := s.request
	if web.MediaType(r) == web.Facts {
		f, now := new(nucleicpb.Fact), a.now()
		rows = make([]row, 0, min(max(r.ContentLength, 0)/factBytes, MaxRows))
		err = web.EachFact(r, MaxRows, func(_ int, raw []byte) error {
			s.row = len(rows)
			rows = append(rows, a.fromFact(s, f, kind, now, raw))
			return nil
		})
	} else {
		rows = make([]row, 0, min(max(r.ContentLength, 0)/jsonRowBytes, MaxRows))
		err = web.EachRow(r, MaxRows, func(_ int, raw []byte) error {
			s.row = len(rows)
			rows = append(rows, readRow(s, kind, fromJSON, raw))
			return nil
		})
	}
	if err = cmp.Or(err, s.err); err != nil {
		return nil, err
	}
	if kind == nucleicpb.KindRegistered {
		a.placeSwabs(s, rows)
		return rows, nil
	}
	if err = a.placeReports(s, rows); err == nil && s.untimed {
		a.dateWithdrawals(s, rows)
	}
	return rows, err
}

func readRow(s *submission, kind nucleicpb.Kind, fromJSON func(s *submission, raw []byte) (row, error), raw []byte) row {
	one, err := fromJSON(s, raw)
	if err != nil {
		one = row{Problem: problem.From(err)}
	}
	if one.Problem != nil && (kind == nucleicpb.KindResulted || kind == nucleicpb.KindFound) {
		s.salvage(kind, raw)
	}
	return one
}

// authorizeFact is authorize for a fact that a client sent in binary form.
func (s *submission) authorizeFact(f *nucleicpb.Fact) *problem.Problem {
	authorize, unit, division, operator := (*submission).authorizeBooth, f.Registered.Site, f.Registered.Division, &f.Registered.Operator
	if m := f.Result(); m != nil {
		authorize, unit, division, operator = (*submission).authorize, m.Lab, nil, &m.Operator
	}
	if s.visit == nil || s.visit.Caller == nil {
		*operator = bytes.TrimLeft(*operator, access.Proven)
		return nil
	}
	last := &s.authorized
	sameUnit := bytes.Equal(unit, last.unit) && bytes.Equal(division, last.division)
	if last.ok && sameUnit && bytes.Equal(*operator, last.claimed) {
		*operator = last.operator
		return nil
	}
	name := string(*operator)
	bad := authorize(s, string(unit), string(division), &name)
	*last = authorization{ok: bad == nil, unit: unit, division: division, claimed: *operator, operator: []byte(name)}
	*operator = last.operator
	return bad
}

// authorization caches authorizeFact's last check. A tube's facts are consecutive, and share it.
type authorization struct {
	ok                      bool
	unit, division, claimed []byte // as the request's body has them
	operator                []byte // as it is stored
}

// maskTexts masks the ID numbers in a binary fact, as web.Decode does in JSON.
func maskTexts(f *nucleicpb.Fact) {
	result := f.Result()
	if f.Kind == nucleicpb.KindFound {
		result = &f.Found.Result
	}
	if m := &f.Registered; result == nil {
		m.Operator, m.Device = identity.MaskBytes(m.Operator), identity.MaskBytes(m.Device)
		return
	}
	result.Operator, result.Method = identity.MaskBytes(result.Operator), identity.MaskBytes(result.Method)
}

// fromFact turns a client's binary fact into a row. It does not trust the client's bytes: it re-encodes the fact
// canonically and sets its arrival time.
func (a *API) fromFact(s *submission, f *nucleicpb.Fact, kind nucleicpb.Kind, now int64, raw []byte) row {
	switch got, err := f.Decode(raw); {
	case err != nil:
		return row{Problem: explain("malformed")}
	case got != kind && (got != nucleicpb.KindAmended || kind != nucleicpb.KindResulted):
		return row{Problem: explain(wrongKind)}
	}
	if maskTexts(f); f.Kind == nucleicpb.KindFound {
		return findingsAPI{a}.foundRow(s, f, false, new(provenance))
	}
	if bad := check(f); bad != nil {
		if m := f.Result(); m != nil {
			s.reports = append(s.reports, report{row: s.row, result: *m, refused: true})
		}
		return row{Problem: bad}
	}
	if bad := s.authorizeFact(f); bad != nil {
		return row{Problem: bad}
	}
	if kind == nucleicpb.KindRegistered {
		f.Registered.DoorAt, f.Registered.Again, f.Registered.Listed, f.Registered.Recalls = now, 0, 0, nil // only the rules may set Again
		if len(f.Registered.Division) == 0 {
			f.Registered.Division = []byte(s.division(""))
		}
		return a.rowIn(s, f.Registered.Tube, &f.Registered)
	}
	m := f.Result()
	m.DoorAt, m.Again, m.Alone = now, 0, 0
	return a.resultRow(s, m, false, new(provenance))
}
