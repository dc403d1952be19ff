package visits

import (
	"cmp"
	"context"
	"maps"
	"math"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/internal/places/core"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// The purposes that a person can consent to.
const (
	Venues   = "venues"
	Position = "position"
)

// Consent is the current state of consent for one document.
type Consent struct {
	Agreed   []string `json:"agreed"`
	Revision int64    `json:"revision"` // the time of the last withdrawal or erasure

	since map[string]int64 // by purpose: the time from which visits count
}

// ConsentOf returns a document's consent. A consent counts only if it saw every withdrawal, so in a partition withdrawal
// wins.
func ConsentOf(held store.Held, p factpb.Person) Consent { return consentUntil(held, p, math.MaxInt64) }

// HadWithdrawn returns a predicate: whether a withdrawal before the given time hides a person's part in a meeting. A stay
// may outlast a withdrawal and the next consent, so a meeting needs a visit that this consent covers.
func HadWithdrawn(held store.Held, p factpb.Person, before int64) func(*factpb.Found) bool {
	c := consentUntil(held, p, before)
	if c.Revision == 0 {
		return func(*factpb.Found) bool { return false }
	}
	own := Of(held, p)
	return func(f *factpb.Found) bool {
		return !slices.ContainsFunc(own, func(v *factpb.Visit) bool {
			return c.Covers(v) && (v.Venue == "") == (f.Type == Position) && v.At <= f.At && f.At <= endOf(v)+nearTime
		})
	}
}

// consentUntil is ConsentOf, ignoring withdrawals at or after until.
func consentUntil(held store.Held, p factpb.Person, until int64) Consent {
	all, erased := held.Consents(p), held.Erased(p)
	c, withdrawn := Consent{Revision: erased, since: map[string]int64{}}, map[string]int64{Venues: erased, Position: erased}
	for _, f := range all {
		if !f.Agreed && f.At < until {
			withdrawn[f.Purpose], c.Revision = max(withdrawn[f.Purpose], f.At), max(c.Revision, f.At)
		}
	}
	for _, f := range all {
		if last := withdrawn[f.Purpose]; f.Agreed && f.After >= last {
			from := max(f.At-minute, last+1) // a phone's clock is not exact
			c.since[f.Purpose] = min(cmp.Or(c.since[f.Purpose], from), from)
		}
	}
	c.Agreed = slices.Sorted(maps.Keys(c.since))
	return c
}

// Covers reports whether the consent covers one of its person's visits.
func (c Consent) Covers(v *factpb.Visit) bool {
	purpose := Venues
	if v.Venue == "" {
		purpose = Position
	}
	since, agreed := c.since[purpose]
	return agreed && v.At >= since
}

func (h Handler) consentOf(ctx context.Context, p identity.Person) (c Consent, err error) {
	err = h.Read(ctx, func(held store.Held) error { c = ConsentOf(held, p); return nil })
	return c, err
}

// showConsent is GET /v1/visits/consent.
func (h Handler) showConsent(r *http.Request) (Consent, error) {
	p, err := h.Own(r, core.Who{Person: r.URL.Query().Get("person")})
	if err != nil {
		return Consent{}, err
	}
	return h.consentOf(r.Context(), p)
}

type consentInput struct {
	core.Who
	Purpose  string `json:"purpose"`
	Agreed   *bool  `json:"agreed"`
	Revision int64  `json:"revision"`
}

var errChanged = problem.New("consent_changed", "a consent was withdrawn since this revision; nothing was done", "read the consent again, and agree with its revision")

// consent is POST /v1/visits/consent.
func (h Handler) consent(r *http.Request, in *consentInput) (out core.Written, err error) {
	p, err := h.Own(r, in.Who)
	if err != nil {
		return out, err
	}
	if in.Agreed == nil || in.Purpose != Venues && in.Purpose != Position {
		return out, core.Invalid("purpose is not venues or position, or agreed is missing", "send both")
	}
	if !*in.Agreed {
		return h.withdraw(r, p, in.Purpose)
	}
	if err := h.InOutbreak(r.Context()); err != nil {
		return out, err
	}
	switch c, err := h.consentOf(r.Context(), p); {
	case err != nil:
		return out, err
	case slices.Contains(c.Agreed, in.Purpose):
		return h.Commit(r)
	case in.Revision != c.Revision:
		return out, errChanged
	default:
		return h.Commit(r, c.next(p, in.Purpose, true, h.Now()))
	}
}

// next returns the fact for a consent or a withdrawal that follows the state c.
func (c Consent) next(p factpb.Person, purpose string, agreed bool, now int64) []byte {
	return factpb.Append(nil, &factpb.Consent{Person: p, Purpose: purpose, Agreed: agreed, After: c.Revision, At: max(now, c.Revision+1)})
}

var errPartlyWithdrawn = problem.New(problem.Unknown, "it is withdrawn for this document; no display says which others are joined to it", "send the same request again")

// withdraw withdraws consent for the person and their linked documents. It always writes: the other carrier may hold a
// consent.
func (h Handler) withdraw(r *http.Request, p factpb.Person, purpose string) (out core.Written, err error) {
	ctx, cancel := context.WithTimeout(r.Context(), 3*time.Second) // a hung display must not block this document's withdrawal
	defer cancel()
	documents := []factpb.Person{p}
	lookupErr := h.Ask(ctx, placespb.MethodDocuments, p[:], &documents)
	var facts [][]byte
	for _, document := range documents {
		c, err := h.consentOf(r.Context(), document)
		if err != nil {
			return out, err
		}
		facts = append(facts, c.next(document, purpose, false, h.Now()))
	}
	if out, err = h.Commit(r, facts...); err == nil && lookupErr != nil {
		err = errPartlyWithdrawn
	}
	return out, err
}
