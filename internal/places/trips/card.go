package trips

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/divisions"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// termsLife is how long the rules and risk areas from display are cached.
const termsLife = 5 * time.Second

type cachedTerms struct {
	placespb.Terms
	at time.Duration
}

func (h *Handler) termsNow(ctx context.Context) (placespb.Terms, error) {
	t := h.terms.Load()
	if now := h.Clock.Elapsed(); t == nil || now-t.at > termsLife {
		t = &cachedTerms{at: now}
		if err := h.Ask(ctx, placespb.MethodTerms, nil, &t.Terms); err != nil {
			return t.Terms, err
		}
		h.terms.Store(t)
	}
	return t.Terms, nil
}

// Of lists the trips of a document, the oldest first.
func Of(held store.Held, p factpb.Person) (all []placespb.Trip) {
	erased, disowned := held.Erased(p), map[string]bool{}
	for day, body := range held.Group(daykeys.Trips.Of(p)) {
		switch f := body.(type) {
		case *factpb.Disowned:
			disowned[day.String()+f.City] = true
		case *factpb.Stay:
			if day.Start() > erased {
				all = append(all, placespb.Trip{Day: day.String(), City: f.City, Kind: f.Type, Source: f.Source, Detail: f.Detail})
			}
		}
	}
	for i, t := range all {
		all[i].Disputed = disowned[t.Day+t.City]
	}
	slices.SortFunc(all, func(a, b placespb.Trip) int {
		return slices.Compare([]string{a.Day, a.City, a.Kind, a.Source, a.Detail}, []string{b.Day, b.City, b.Kind, b.Source, b.Detail})
	})
	return slices.Compact(all)
}

type card struct {
	Days    int       `json:"days"`
	At      time.Time `json:"at"`
	Cities  []city    `json:"cities"`
	Sources []Source  `json:"sources"`
	// WithheldBefore is the first day shown, if the access token may not see all days.
	WithheldBefore string `json:"withheld_before,omitempty"`
	// NoVisits tells a phone to send no visits, because only diseases other than COVID-19 have an outbreak.
	NoVisits bool `json:"no_visits,omitzero"`
}

type city struct {
	divisions.Division
	Risk     string          `json:"risk,omitempty"` // empty if the rules show no stars
	Disputed bool            `json:"disputed"`       // all of its trips are disputed
	Trips    []placespb.Trip `json:"trips"`
}

func (c *card) add(t placespb.Trip, terms placespb.Terms) {
	i := slices.IndexFunc(c.Cities, func(c city) bool { return c.Code == t.City })
	if i < 0 {
		named, _ := divisions.CityOf(t.City)
		i, c.Cities = len(c.Cities), append(c.Cities, city{Division: named, Disputed: true})
	}
	one := &c.Cities[i]
	if one.Trips, one.Disputed = append(one.Trips, t), one.Disputed && t.Disputed; !terms.NoStars {
		one.Risk = terms.Risks.Of(t.City)
	}
}

// show is GET /v1/trips.
func (h *Handler) show(r *http.Request) (*card, error) {
	documents, from, err := h.CardOf(r, core.Who{Person: r.URL.Query().Get("person")})
	if err != nil {
		return nil, err
	}
	terms, err := h.termsNow(r.Context())
	if err != nil {
		return nil, err
	}
	out, today := &card{Days: cmp.Or(terms.Days, daykeys.Life), At: core.Time(h.Now())}, h.Today()
	return out, h.ReadInOutbreak(r.Context(), func(held store.Held) error {
		first := today - daykeys.Day(out.Days) + 1
		if from > first {
			out.WithheldBefore = from.String()
		}
		for _, p := range documents {
			for _, t := range Of(held.Days(max(first, from), today), p) {
				out.add(t, terms)
			}
		}
		out.Sources, out.NoVisits = Sources(held, first, today), !h.KeepsVisits(held)
		return nil
	})
}

type disputeInput struct {
	core.Who
	City    string `json:"city"`
	Through string `json:"through"` // the last disputed day
}

var errNoTrip = problem.New(problem.NotFound, "the card has no such city up to that day", "take city and day from GET /v1/trips")

// dispute is POST /v1/trips/disputes.
func (h *Handler) dispute(r *http.Request, in *disputeInput) (core.Written, error) {
	documents, from, err := h.CardOf(r, in.Who)
	if err != nil {
		return core.Written{}, err
	}
	named, _ := divisions.City(in.City)
	last, ok := daykeys.ParseDay(cmp.Or(in.Through, h.Today().String()))
	if !ok {
		return core.Written{}, errDay
	}
	var records []store.Record
	err = h.Read(r.Context(), func(held store.Held) error {
		for _, p := range documents {
			for _, t := range Of(held.Days(from, last), p) {
				if day, _ := daykeys.ParseDay(t.Day); t.City == named.Code {
					records = append(records, recordOf(day, &factpb.Disowned{Person: p, City: t.City}))
				}
			}
		}
		return nil
	})
	if err != nil || len(records) == 0 {
		return core.Written{}, cmp.Or[error](err, errNoTrip)
	}
	return h.Keep(r, records...)
}
