package code

import (
	"math"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/source"
	"qianma/internal/domain/moment"
	pb "qianma/middle-store/middlestorepb"
)

// retryPause is the Retry-After for a client while vaccination records are unreachable.
const retryPause = 5 * time.Second

// Vaccinations is what the middle store has of a person's doses.
type Vaccinations struct {
	Person   string  `json:"person"`
	Count    uint32  `json:"count"`
	LastDay  *string `json:"last_day"`
	Conflict bool    `json:"conflict"`
	Doses    []Dose  `json:"doses"`
	Data     struct {
		AsOf     *string                  `json:"as_of"`
		Carriers map[string]AnswerCarrier `json:"carriers"`
		Source   string                   `json:"source"`
		Stale    bool                     `json:"stale"`
	} `json:"data"`
}

// Dose is one injection.
type Dose struct {
	Dose     uint32 `json:"dose"`
	Day      string `json:"day"`
	Product  string `json:"product"`
	Batch    string `json:"batch"`
	Site     string `json:"site"`
	Conflict bool   `json:"conflict"`
}

// DoseOf converts a dose to its form in responses. It names no site for a dose from before the time from.
func DoseOf(x pb.Dose, from int64) Dose {
	if moment.Day(x.Day).Start() < from {
		x.Site = ""
	}
	return Dose{x.Dose, day(x.Day), x.Product, x.Batch, x.Site, x.Conflict}
}

// showVaccinations is GET /v1/vaccinations. It reads the middle store, so it works while the vaccine
// subsystem is down.
func (h *Handler) showVaccinations(w http.ResponseWriter, r *http.Request) error {
	q, err := h.readQuery(r)
	if err != nil {
		return err
	}
	got := h.Source.Get(r.Context(), pb.PersonID(q.person), q.seen.marks)
	if isUnreachable(got) {
		return errDosesUnreachable()
	}
	// The evaluation adds to c.Person the doses of linked documents, and those from other provinces.
	c := Evaluation{Who: q.person, Rules: h.RuleSets.Active(h.Now()), source: got, Person: got.Person}
	if err := c.state.Peek(h.Proposer, h.ShardOf(q.person), displaypb.Person(q.person)); err != nil {
		return core.Unread(err)
	}
	if len(c.state.Joins) > 0 {
		c.documents = h.findJoined(r.Context(), &c, q.person, q.seen.marks)
	}
	if c.Unread != nil {
		return core.Unread(c.Unread)
	}
	if slices.ContainsFunc(c.joined, isUnreachable) {
		return errDosesUnreachable()
	}
	h.findContributed(&c, h.Now())
	d := &c.Person.Doses
	out := Vaccinations{Person: q.person.String(), Count: d.Count, Conflict: d.Conflict, Doses: []Dose{}}
	if d.Count > 0 {
		last := day(d.LastDay)
		out.LastDay = &last
	}
	from, err := h.HistoryFrom(r.Context(), web.Visit(r).Caller, q.person)
	if err != nil { // the caller's right to history is unknown, so show the doses without their sites
		from = math.MaxInt64
	}
	for _, x := range d.Doses {
		x.Site = core.SiteShown(web.Visit(r), x.Site)
		out.Doses = append(out.Doses, DoseOf(x, from))
	}
	h.setDataAge(&out, &got)
	for _, linked := range c.joined {
		var age Vaccinations
		if h.setDataAge(&age, &linked); age.Data.Stale && !out.Data.Stale {
			out.Data = age.Data
		}
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func isUnreachable(a source.Answer) bool { return a.Kind == source.None }

func errDosesUnreachable() error {
	return problem.New(problem.Unavailable, "vaccination records cannot be reached now", "try again in a minute; the code itself does not depend on them").After(retryPause)
}

// setDataAge fills out.Data with the source of the records, and their age at each carrier.
func (h *Handler) setDataAge(out *Vaccinations, got *source.Answer) {
	now := h.Now()
	rs := h.RuleSets.Active(now)
	out.Data.Source, out.Data.Stale, out.Data.Carriers = got.Kind.String(), got.Behind, map[string]AnswerCarrier{}
	oldest, heard := now, false
	for _, f := range got.Batch.Freshness {
		if f.Subsystem != "vaccine" {
			continue
		}
		heard = true
		at := min(f.AsOf, now)
		oldest = min(oldest, at)
		carrier := AnswerCarrier{AsOf: rest.OptionalTime(at)}
		if at != 0 {
			age := float64(now-at) / 1000
			carrier.Age = &age
		}
		out.Data.Carriers[f.Carrier] = carrier
		out.Data.Stale = out.Data.Stale || !rs.Fresh(now, at)
	}
	if !heard {
		oldest, out.Data.Stale = 0, true
	}
	out.Data.AsOf = rest.OptionalTime(oldest)
}
