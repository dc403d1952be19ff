package visits

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/golang/geo/s2"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/geo"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

const (
	minute = int64(time.Minute / time.Millisecond)
	hour   = 60 * minute

	maxWards    = 8
	maxPerDay   = 200
	maxAccuracy = 200 // metres
	cellLevel   = 18  // 38 m at Guiyang: the precision of a stored position
	groupLevel  = 13  // 1.2 km: the unit that a search decrypts
)

// Handler answers the routes. It is safe for concurrent use.
type Handler struct{ *core.Core }

// Routes returns the HTTP routes of venues, consents and visits.
func (h Handler) Routes() []web.Route {
	officer := access.Only(access.Officer).Within(access.ScopeDivision)
	return append(core.Batch(h.Core, "/v1/venues", officer, h.register), []web.Route{
		{Pattern: "GET /v1/venues", Class: web.Optional, Access: officer, Handler: core.Get(h.showVenues)},
		{Pattern: "POST /v1/venues/end", Class: web.Normal, Access: officer, Handler: core.Post(h.end)},
		{Pattern: "POST /v1/posters/check", Class: web.Optional, Access: access.Anyone, Handler: core.Post(h.check)},
		{Pattern: "GET /v1/visits/consent", Class: web.Normal, Access: core.ForPerson, Handler: core.Get(h.showConsent)},
		{Pattern: "POST /v1/visits/consent", Class: web.Normal, Access: core.ForPerson, Handler: core.Post(h.consent)},
		{Pattern: "POST /v1/visits", Class: web.Optional, Access: core.ForPerson, Handler: core.Post(h.visit)},
	}...)
}

type visitInput struct {
	core.Who
	With     []string  `json:"with"` // wards who came along
	At       web.Time  `json:"at"`
	Poster   string    `json:"poster"`
	Position *position `json:"position"`
}

type position struct {
	geo.Position
	Accuracy float64 `json:"accuracy"`
}

var (
	errTime      = problem.New("time_out_of_range", "the visit is older than a day, or lies ahead; it was not kept", "send visits within a day, by the province's clock")
	errBefore    = problem.New(errTime.Code, "no outbreak of COVID-19 was in force at the time of the visit; it was not kept", "send none from before the declaration")
	errNoCovid   = problem.New("visit_needs_covid", "visits serve searches for COVID-19 alone, and no outbreak of it is in force; it was not kept", "keep it in the phone's diary")
	errPosition  = problem.New("position_unusable", "the position is outside the province, names no datum, or is not known to 200 m; it was not kept", "send lat, lon, datum and accuracy, or scan a poster")
	errDiary     = problem.New("diary_only", "visits to such a place stay on the phone; it was not kept", "send none for this poster")
	errNotAgreed = problem.New("not_agreed", "nobody of this visit has agreed to its being kept; it was not", "nothing has to be done: the code is shown all the same")
	errTooMany   = problem.New("too_many_visits", "a person has 200 visits of this day; this one was not kept", "keep it in the phone's diary")
)

type visitResponse struct {
	core.Written
	People int `json:"recorded"`
}

// visit is POST /v1/visits. It skips family members who have not consented, or have too many visits.
func (h Handler) visit(r *http.Request, in *visitInput) (out visitResponse, err error) {
	people, err := h.peopleOf(r, in)
	if err != nil {
		return out, err
	}
	var records []store.Record
	whyNone := errNotAgreed
	err = h.ReadInOutbreak(r.Context(), func(held store.Held) error {
		v, err := h.visitOf(held, in)
		if err != nil {
			return err
		}
		day := daykeys.DayOf(v.At)
		for _, v.Person = range people {
			if !ConsentOf(held, v.Person).Covers(&v) {
				continue
			}
			if len(Of(held.Days(day, day), v.Person)) >= maxPerDay {
				whyNone = errTooMany
				continue
			}
			records = append(records, RecordOf(v))
		}
		return nil
	})
	if out.People = len(records); err != nil || out.People == 0 {
		return out, cmp.Or[error](err, whyNone)
	}
	out.Written, err = h.Keep(r, records...)
	return out, err
}

func (h Handler) peopleOf(r *http.Request, in *visitInput) (people []factpb.Person, err error) {
	if len(in.With) > maxWards {
		return nil, core.Invalid("with names more than eight people", "send a second visit")
	}
	named := []core.Who{in.Who}
	for _, ward := range in.With {
		named = append(named, core.Who{Person: ward})
	}
	for _, who := range named {
		p, err := h.Own(r, who)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(people, factpb.Person(p)) {
			people = append(people, p)
		}
	}
	return people, nil
}

func (h Handler) visitOf(held store.Held, in *visitInput) (v factpb.Visit, err error) {
	now := h.Now()
	if v.At, v.Received = now, now; !in.At.IsZero() {
		v.At = in.At.UnixMilli()
	}
	if v.At < now-24*hour || v.At > now+5*minute {
		return v, errTime
	}
	o := held.Outbreaks()
	switch v.At = min(v.At, now); {
	case !h.KeepsVisits(held):
		return v, errNoCovid
	case v.At < max(o.CovidFrom, o.From):
		return v, errBefore
	case (in.Poster == "") == (in.Position == nil):
		return v, core.Invalid("one of poster and position is needed", "send either")
	case in.Position != nil:
		at, err := in.Position.Point()
		if err != nil || !at.MayLieIn(h.Division) || in.Position.Accuracy <= 0 || in.Position.Accuracy > maxAccuracy {
			return v, errPosition
		}
		v.Cell = CellOf(at)
		return v, nil
	}
	venue, err := h.venueOf(held, in.Poster, v.At)
	if err != nil {
		return v, err
	}
	if v.Venue, v.Type, v.Minutes = venue.County+venue.Code, venue.Type, venue.Minutes; isPrivate(venue) {
		return v, errDiary
	}
	return v, nil
}

// CellOf rounds a position.
func CellOf(p geo.Point) uint64 { return uint64(s2.CellIDFromLatLng(p.LatLng()).Parent(cellLevel)) }

// RecordOf files a visit under its place and hour, and indexes it by its person.
func RecordOf(v factpb.Visit) store.Record {
	b := bucket{hour: v.At / hour, venue: v.Venue}
	if v.Venue == "" {
		b.cell = s2.CellID(v.Cell).Parent(groupLevel)
	}
	name := fmt.Sprintf("%x %d %d", v.Person, v.At, v.Cell)
	return store.Record{Day: daykeys.DayOf(v.At), Group: b.group(), Name: name, Index: daykeys.Visits.Of(v.Person), Body: &v}
}

// Of lists all stored visits of a document, including those that a withdrawal hides from searches.
func Of(held store.Held, p factpb.Person) []*factpb.Visit {
	erased := held.Erased(p)
	return slices.DeleteFunc(store.Indexed[*factpb.Visit](held, daykeys.Visits.Of(p)), func(v *factpb.Visit) bool { return v.At <= erased })
}
