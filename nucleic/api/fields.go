package api

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
)

// poolText is a pool in JSON: "10", 10 or "household".
type poolText string

// UnmarshalJSON takes a string or a whole number.
func (p *poolText) UnmarshalJSON(raw []byte) error {
	if len(raw) >= 2 && raw[0] == '"' {
		s, err := strconv.Unquote(string(raw))
		*p = poolText(s)
		return err
	}
	if _, err := strconv.ParseUint(string(raw), 10, 32); err != nil {
		return errors.New("a pool is a string or a whole number")
	}
	*p = poolText(raw)
	return nil
}

// parse returns the pool, or an invalid value for the rules to reject.
func (p poolText) parse() nucleicpb.Pool {
	pool, ok := nucleicpb.ParsePool(string(p))
	if !ok {
		return -1
	}
	return pool
}

// personRef identifies a person in a row, by pseudonym or by document.
type personRef struct {
	Person   string             `json:"person"`
	Document *identity.Document `json:"document"`

	normalized identity.Document // set by resolvePerson; empty for a pseudonym
}

// resolvePerson resolves w to a pseudonym. The flags describe anomalies in the document.
func (a *API) resolvePerson(w *personRef) (p identity.Person, flags identity.Flags, bad *problem.Problem) {
	switch {
	case w.Person == "" && w.Document == nil:
		return p, 0, explain(personMissing)
	case w.Person != "" && w.Document != nil:
		return p, 0, explain(personTwice)
	case w.Document == nil:
		p, err := identity.ParsePerson(w.Person)
		if err != nil {
			return p, 0, withCode(err, "invalid_person")
		}
		return p, 0, nil
	}
	doc, flags, err := w.Document.Normalize()
	if err != nil {
		return p, 0, withCode(err, invalidDocument)
	}
	w.normalized = doc
	return a.hasher.Person(doc), flags, nil
}

// resolveSwabPerson is like resolvePerson, for the person of a new swab. It rejects a document of the wrong kind, which
// would file the swab under a pseudonym that no gate or phone looks up.
func (a *API) resolveSwabPerson(w *personRef) (identity.Person, identity.Flags, *problem.Problem) {
	person, flags, bad := a.resolvePerson(w)
	if flags.Has(identity.OtherKind) {
		bad = explain(otherKind)
	}
	return person, flags, bad
}

// withCode returns a shared package's error as a problem with this subsystem's code.
func withCode(err error, code problem.Code) *problem.Problem {
	p := *problem.From(err)
	p.Code = code
	return &p
}

// millis converts a row's time to Unix milliseconds. The zero time means "not given", and becomes 0.
func millis(t web.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// millisOr returns t in Unix milliseconds, or now if t was not given.
func millisOr(t web.Time, now int64) int64 {
	if t.IsZero() {
		return now
	}
	return t.UnixMilli()
}

// formatMillis formats a time for a response. It returns nil if the time was not given.
func formatMillis(ms int64) *string {
	if ms == 0 {
		return nil
	}
	s := time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.999Z07:00")
	return &s
}

// readOptional reads a JSON body that may be absent.
func readOptional(r *http.Request, v any) error {
	raw, err := web.Body(r)
	if err != nil || len(raw) == 0 {
		return err
	}
	return web.ReadJSON(r, v)
}

// readWrite reads the options and the JSON body of a write request.
func readWrite(r *http.Request, v any) (web.Options, error) {
	o, err := web.WriteOptions(r)
	if err != nil {
		return o, err
	}
	return o, web.ReadJSON(r, v)
}
