package api

import (
	"net/http"

	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// opening is POST /v1/tubes.
type opening struct {
	Tube     string   `json:"tube"`
	Pool     poolText `json:"pool"`
	Site     string   `json:"site"`
	OpenedAt web.Time `json:"opened_at"`
	Operator string   `json:"operator"`
	From     []string `json:"from"` // other tubes; always rejected, with an explanation
}

// openTube puts a tube into use.
func (a *API) openTube(w http.ResponseWriter, r *http.Request) error {
	var in opening
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	s := newSubmission(r)
	if bad := s.authorizeBooth(in.Site, "", &in.Operator); bad != nil {
		return bad
	}
	now := a.now()
	f := nucleicpb.Fact{Kind: nucleicpb.KindTubeOpened}
	m := &f.TubeOpened
	*m = nucleicpb.TubeOpened{
		Tube: []byte(in.Tube), Pool: in.Pool.parse(), Site: []byte(in.Site), OpenedAt: millisOr(in.OpenedAt, now),
		Operator: []byte(in.Operator), DoorAt: now,
	}
	if len(in.From) > 0 {
		return explain(rules.PoolOfPools)
	}
	if bad := check(&f); bad != nil {
		return bad
	}
	rows := []row{a.rowOf(m.Tube, m)}
	a.placeSwabs(s, rows)
	return a.submitOne(w, r, o, rows[0])
}

// sealing is POST /v1/tubes/{tube}/seal; all of it may be left out.
type sealing struct {
	SealedAt web.Time `json:"sealed_at"`
	Operator string   `json:"operator"`
	Count    uint32   `json:"count"`
}

// sealTube closes a tube. If a count is given, it must equal the number of people in the tube.
func (a *API) sealTube(w http.ResponseWriter, r *http.Request) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	var in sealing
	if err := readOptional(r, &in); err != nil {
		return err
	}
	if err := web.Visit(r).Named(&in.Operator); err != nil {
		return err
	}
	now := a.now()
	f := nucleicpb.Fact{Kind: nucleicpb.KindTubeSealed}
	m := &f.TubeSealed
	*m = nucleicpb.TubeSealed{
		Tube: []byte(r.PathValue("tube")), SealedAt: millisOr(in.SealedAt, now), Operator: []byte(in.Operator), Count: in.Count, DoorAt: now,
	}
	if bad := check(&f); bad != nil {
		return bad
	}
	err = a.read(r, func(q *query) error {
		m.Tube = q.codeAtBooth(m.Tube)
		return asError(q.mayHandle(m.Tube))
	})
	if err != nil {
		return err
	}
	return a.submitOne(w, r, o, a.rowOf(m.Tube, m))
}
