package visits

import (
	"crypto/hmac"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// A poster is its terms as JSON in base64, a dot, and their keyed hash. A phone decodes the terms itself, and so sends no
// request about a private place.
const (
	posterKind = identity.Kind("poster")
	maxPoster  = 2048
)

var errPoster = problem.New("poster_invalid", "the poster is not this province's, or has ended; no visit was kept", "ask the venue for its current poster")

var errShared = problem.New(errPoster.Code, "two venues were registered under this poster's code; no visit was kept", "have the county end the poster, and give each venue a code of its own")

func (h Handler) poster(t posterTerms) string {
	raw, _ := json.Marshal(t) // it cannot fail on these types
	body := base64.RawURLEncoding.EncodeToString(raw)
	return body + "." + h.Hash(posterKind, body)
}

// venueOf returns a poster's current terms, if it was valid at the given time. A poster that the other carrier issued during
// a partition counts with the terms printed on it.
func (h Handler) venueOf(held store.Held, poster string, at int64) (*factpb.Venue, error) {
	body, proof, _ := strings.Cut(poster, ".")
	if len(poster) > maxPoster || !hmac.Equal([]byte(proof), []byte(h.Hash(posterKind, body))) {
		return nil, errPoster
	}
	var t posterTerms
	if raw, err := base64.RawURLEncoding.DecodeString(body); err != nil || json.Unmarshal(raw, &t) != nil {
		return nil, errPoster
	}
	history := held.Venue(t.Division + t.Venue)
	v := currentPoster(history, t.fact())
	if hadEnded(history, v, at) {
		return nil, errPoster
	}
	if isShared(history, at) {
		return nil, errShared
	}
	return v, nil
}

type posterInput struct {
	Poster string `json:"poster"`
}

// check is POST /v1/posters/check. It identifies no person, and stores nothing.
func (h Handler) check(r *http.Request, in *posterInput) (out posterTerms, err error) {
	err = h.ReadInOutbreak(r.Context(), func(held store.Held) error {
		v, err := h.venueOf(held, in.Poster, h.Now())
		if err == nil {
			out = termsOf(v)
		}
		return err
	})
	return out, err
}
