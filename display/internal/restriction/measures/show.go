package measures

import (
	"bytes"
	"cmp"
	"net/http"

	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// measureRow is a row of GET /v1/measures.
type measureRow struct {
	Person string `json:"person"`
	office.Masked
	Disease  string     `json:"disease"`
	Cause    string     `json:"cause"`
	Level    string     `json:"level,omitempty"` // empty if the person is exempt
	From     kinds.Time `json:"from"`
	Until    kinds.Time `json:"until"`
	Division string     `json:"division"`
	Tube     string     `json:"tube,omitempty"`
}

// show is GET /v1/measures. It lists the measures in a division, from the background job's last census.
func (s *Service) show(w http.ResponseWriter, r *http.Request) error {
	v, q := web.Visit(r), r.URL.Query()
	division := cmp.Or(q.Get("division"), s.Division)
	if v.Caller != nil && rules.IsDivision(v.Home()) {
		division = cmp.Or(q.Get("division"), v.Home())
	}
	if !rules.IsDivision(division) {
		return rest.Explain(rules.CodeDivision)
	}
	if bad := v.Over(division); bad != nil {
		return bad
	}
	found, complete := s.currentCensus()
	if !complete {
		return errCensusIncomplete
	}
	if declared, known := s.board.Known(); known && q.Get("disease") != "" && declared.Diseases.Find(q.Get("disease")) == nil {
		return s.Explain(outbreaks.CodeDiseaseUnknown)
	}
	after, err := identity.ParsePerson(q.Get("after"))
	if err != nil && q.Get("after") != "" {
		return rest.Invalid("after is not the next of an earlier answer", "begin without after, and then send each next as it came")
	}
	out := struct {
		Measures []measureRow `json:"measures"`
		AsOf     kinds.Time   `json:"as_of"`
		Next     string       `json:"next,omitempty"`
	}{Measures: []measureRow{}, AsOf: kinds.Time(found.asOf)}
	snap := s.Open(r.Context())
	defer snap.Close()
	var people []identity.Person
	for i := 0; i < len(found.entries) && out.Next == ""; i++ {
		e := &found.entries[i]
		switch o := e.Other; {
		case bytes.Compare(e.person[:], after[:]) <= 0: // on an earlier page
		case o.Cause == "": // not a measure
		case cmp.Or(q.Get("disease"), o.Disease) != o.Disease: // of another disease
		case !colour.Within(o.Home, division) && !colour.Within(o.Office, division): // in another division
		case len(people) >= rest.PageRows && e.person != people[len(people)-1]:
			out.Next = people[len(people)-1].String()
		default:
			row := measureRow{e.person.String(), snap.MaskedOf(e.person), o.Disease, o.Cause, "", kinds.Time(e.Since), kinds.Time(e.Until), o.Home, o.Tube}
			if e.Level != 0 {
				row.Level = e.Level.String()
			}
			people = append(people, e.person)
			out.Measures = append(out.Measures, row)
		}
	}
	if bad := v.People(people); bad != nil {
		return bad
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// Result is the JSON form of a test for another disease, in a person's record and data export.
type Result struct {
	Disease    string     `json:"disease"`
	Test       string     `json:"test,omitempty"` // none: the swab waits for its results
	Tube       string     `json:"tube"`
	Pool       string     `json:"tube_pool"`
	Outcome    string     `json:"outcome"`
	Value      string     `json:"value,omitempty"`
	SampledAt  kinds.Time `json:"sampled_at"`
	ReportedAt kinds.Time `json:"reported_at,omitzero"`
}

// ResultOf converts an assay to its JSON form.
func ResultOf(a *pb.Assay) Result {
	return Result{a.Disease, a.Test, a.Tube, pb.PoolName(a.Pool), a.OutcomeName(), a.Value, kinds.Time(a.SampledAt), kinds.Time(a.ReportedAt)}
}
