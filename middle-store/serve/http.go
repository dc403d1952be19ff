package serve

import (
	"net/http"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/middle-store/middlestorepb"
)

// question is the body of POST /v1/lookup.
type question struct {
	Persons []identity.Person `json:"persons"`
	Tubes   uint32            `json:"tubes"`
	Seen    string            `json:"seen"` // the value of seen in an earlier response
	StaleOK bool              `json:"stale_ok"`
}

type answer struct {
	Persons   []shownPerson    `json:"persons"`
	Freshness []shownFreshness `json:"freshness"`
	Seen      string           `json:"seen"` // send it with the next request, so that no later answer is older
	Behind    bool             `json:"behind"`
	ServedBy  string           `json:"served_by"`
}

type shownPerson struct {
	Person    identity.Person `json:"person"`
	Status    string          `json:"status"`
	Tubes     []shownTube     `json:"tubes"`
	MoreTubes bool            `json:"more_tubes"`
	DecidedBy string          `json:"decided_by,omitempty"` // the barcode of the tube that decides Status
	Doses     *shownDoses     `json:"doses,omitempty"`
}

type shownTube struct {
	Tube       string `json:"tube"`
	Pool       string `json:"pool"`
	SampledAt  string `json:"sampled_at"`
	ReceivedAt string `json:"received_at,omitempty"`
	TestedAt   string `json:"tested_at,omitempty"`
	ReportedAt string `json:"reported_at,omitempty"`
	Outcome    string `json:"outcome"`
	Revision   uint32 `json:"revision,omitempty"`
}

type shownDoses struct {
	Count    uint32      `json:"count"`
	LastDay  string      `json:"last_day"`
	Conflict bool        `json:"conflict"`
	Doses    []shownDose `json:"doses"`
}

type shownDose struct {
	Dose     uint32 `json:"dose"`
	Day      string `json:"day"`
	Product  string `json:"product"`
	Batch    string `json:"batch"`
	Site     string `json:"site"`
	Conflict bool   `json:"conflict"`
}

type shownFreshness struct {
	Carrier   string `json:"carrier"`
	Subsystem string `json:"subsystem"`
	AsOf      string `json:"as_of,omitempty"` // absent: not known
	Newest    string `json:"newest,omitempty"`
	Behind    uint64 `json:"behind"`
}

// lookUp is POST /v1/lookup.
func (s *Server) lookUp(w http.ResponseWriter, r *http.Request) error {
	var in question
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if len(in.Persons) == 0 {
		return problem.New(problem.Invalid, "there are no persons to look up", "send at least one")
	}
	for _, p := range in.Persons {
		if bad := web.Visit(r).Person(p); bad != nil {
			return bad
		}
	}
	return s.show(w, in)
}

// showPerson is GET /v1/persons/{person}.
func (s *Server) showPerson(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.PathValue("person"))
	if err != nil {
		return err
	}
	if bad := web.Visit(r).Person(person); bad != nil {
		return bad
	}
	return s.show(w, question{Persons: []identity.Person{person}, Tubes: middlestorepb.MaxTubes, Seen: r.URL.Query().Get("seen")})
}

func (s *Server) show(w http.ResponseWriter, in question) error {
	req := middlestorepb.LookupRequest{Tubes: in.Tubes, StaleOK: in.StaleOK}
	for _, p := range in.Persons {
		req.Persons = append(req.Persons, middlestorepb.PersonID(p))
	}
	var err error
	if req.Seen, err = middlestorepb.ParseMarks(in.Seen); err != nil {
		return problem.Wrap(err, problem.Invalid, "seen is not what an earlier answer gave", "send it back as it was, or leave it out")
	}
	raw, err := s.Answer(&req, nil)
	if err != nil {
		return overHTTP(err)
	}
	var got middlestorepb.LookupResponse
	if err := got.Decode(raw); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, render(in.Persons, &got))
}

// overHTTP maps CodeBehind, which only this subsystem uses, to a standard code with an HTTP status.
func overHTTP(err error) error {
	if p := problem.From(err); p.Code == middlestorepb.CodeBehind {
		return problem.New(problem.Unavailable, p.Message, p.Fix).After(p.RetryAfter)
	}
	return err
}

func render(persons []identity.Person, got *middlestorepb.LookupResponse) answer {
	out := answer{Persons: []shownPerson{}, Freshness: []shownFreshness{}, Seen: got.Marks.Seen().String(), Behind: got.Behind, ServedBy: got.ServedBy}
	for i := range got.Persons {
		out.Persons = append(out.Persons, renderPerson(persons[i], &got.Persons[i]))
	}
	for _, f := range got.Freshness {
		out.Freshness = append(out.Freshness, shownFreshness{f.Carrier, f.Subsystem, formatTime(f.AsOf), formatTime(f.Newest), f.Behind})
	}
	return out
}

func renderPerson(id identity.Person, p *middlestorepb.Person) shownPerson {
	out := shownPerson{Person: id, Status: p.Status.String(), Tubes: []shownTube{}, MoreTubes: p.MoreTubes}
	for i := range p.Tubes {
		t := &p.Tubes[i]
		out.Tubes = append(out.Tubes, shownTube{
			Tube: t.Tube, Pool: middlestorepb.PoolName(t.Pool), SampledAt: formatTime(t.SampledAt), ReceivedAt: formatTime(t.ReceivedAt),
			TestedAt: formatTime(t.TestedAt), ReportedAt: formatTime(t.ReportedAt), Outcome: t.OutcomeName(), Revision: t.Revision,
		})
	}
	if p.DecidedBy > 0 && int(p.DecidedBy) <= len(p.Tubes) {
		out.DecidedBy = p.Tubes[p.DecidedBy-1].Tube
	}
	if p.HasDoses {
		out.Doses = &shownDoses{Count: p.Doses.Count, LastDay: day(p.Doses.LastDay), Conflict: p.Doses.Conflict, Doses: []shownDose{}}
		for _, d := range p.Doses.Doses {
			out.Doses.Doses = append(out.Doses.Doses, shownDose{d.Dose, day(d.Day), d.Product, d.Batch, d.Site, d.Conflict})
		}
	}
	return out
}

func formatTime(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano)
}

func day(days int32) string {
	return time.Unix(int64(days)*24*60*60, 0).UTC().Format(time.DateOnly)
}
