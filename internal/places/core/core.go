// Package core has the code that the parts of places share: reading, committing, and identifying a request's person.
//
// No receipt stores a digest of a request, because a visit could be guessed by testing it against the digest. A person's own
// requests leave no entry in the audit log.
package core

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/intake"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// Core is safe for concurrent use.
type Core struct {
	Division string // of the province
	Intake   *intake.Intake
	Keys     *daykeys.Ring
	Hasher   *identity.Hasher
	Clock    clock.Clock
	// Display calls a method of placespb.
	Display    func(ctx context.Context, method string, request []byte) ([]byte, error)
	IsGuardian func(context.Context, *access.Caller, identity.Person) (bool, error)
	// Sync waits until this process has caught up with the other carrier, and reports whether it has.
	Sync func(context.Context) bool
	// Holders asks every key holder, including this process, for its days. An unreachable holder's answer is empty.
	Holders func(context.Context) map[string][]byte
}

// Now is in Unix milliseconds.
func (c *Core) Now() int64 { return c.Clock.Now().UnixMilli() }

// Today is the day in China.
func (c *Core) Today() daykeys.Day { return daykeys.DayOf(c.Now()) }

// Time converts Unix milliseconds to a time in China, for responses.
func Time(at int64) time.Time { return time.UnixMilli(at).In(moment.Zone) }

// Hash returns a hash of text, keyed by the province's secret. Each use must have its own kind.
func (c *Core) Hash(kind identity.Kind, text string) string {
	return c.Hasher.Person(identity.Document{Kind: kind, Number: text}).String()[len("p_"):]
}

// Invalid returns the error for an invalid request.
func Invalid(message, fix string) *problem.Problem { return problem.New(problem.Invalid, message, fix) }

// IsText reports whether s is a single line of at most maxRunes characters.
func IsText(s string, maxRunes int) bool {
	return utf8.RuneCountInString(s) <= maxRunes && !strings.ContainsFunc(s, unicode.IsControl)
}

// Errors of a process that cannot serve requests yet.
var (
	ErrNoKey  = problem.New(problem.Unavailable, "this process lacks the key of a day; nothing was done", "ask another, or again in a moment")
	ErrBehind = problem.New(problem.Unavailable, "this process is catching up; nothing was done", "ask another, or again in a moment")
)

// Ready returns ErrNoKey if this process lacks today's key, and otherwise nil.
func (c *Core) Ready() error {
	if c.Keys.For(c.Today()) == nil {
		return ErrNoKey
	}
	return nil
}

// Read calls fn with a view that includes every write acknowledged before the call.
func (c *Core) Read(ctx context.Context, fn func(store.Held) error) error {
	if err := c.Ready(); err != nil {
		return err
	}
	v, stale, err := c.Intake.View(ctx, store.Shard)
	if err != nil {
		return err
	}
	if err = ErrBehind; !stale {
		err = fn(store.Held{Rows: v, Keys: c.Keys.Live()})
	}
	return cmp.Or(v.Close(), err)
}

// Ask calls an RPC method of display, and decodes its JSON response into answer.
func (c *Core) Ask(ctx context.Context, method string, request []byte, answer any) error {
	raw, err := c.Display(ctx, method, request)
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "no display can say what this depends on; nothing was done", "ask the other carrier, or again in a moment")
	}
	return json.Unmarshal(raw, answer)
}

// Office returns the office that a request claims, or else the office of its access token.
func (c *Core) Office(v *access.Visit, claimed string) (string, error) {
	office, bad := v.Office(claimed)
	if bad != nil {
		return "", bad
	}
	if office == "" || office == "province" {
		office = c.Division
	}
	if !access.IsDivision(office) || !access.Above(c.Division, office) {
		return "", Invalid("the office is no division of the province", "name it by its code, as 520103")
	}
	return office, nil
}

// Who identifies a person in a request, by pseudonym or by document.
type Who struct {
	Person   string             `json:"person"`
	Document *identity.Document `json:"document"`
}

// Identify returns the pseudonym of the person whom w identifies.
func (c *Core) Identify(w Who) (identity.Person, error) {
	if (w.Person == "") == (w.Document == nil) {
		return identity.Person{}, Invalid("one of person and document is needed", "send either; a telephone names nobody")
	}
	if w.Document == nil {
		return identity.ParsePerson(w.Person)
	}
	doc, _, err := w.Document.Normalize()
	return c.Hasher.Person(doc), err
}

// ForPerson is the rule of routes that use Own.
var ForPerson = access.Only(access.Citizen).Within(access.ScopePerson).Strict()

var errNotTheirs = problem.New(problem.ScopeForbidden, "this is for the person or their guardian alone; nothing was done", "send the person's own access token, or their guardian's")

// Own is Identify, but only for the person or their guardian. It rejects an access token that covers every person.
func (c *Core) Own(r *http.Request, w Who) (identity.Person, error) {
	p, err := c.Identify(w)
	caller := web.Visit(r).Caller
	switch {
	case err != nil:
		return p, err
	case caller == nil || slices.Contains(caller.Persons, access.EveryPerson):
		return p, errNotTheirs
	case slices.Contains(caller.Persons, p.String()):
		return p, nil
	}
	if isGuardian, err := c.IsGuardian(r.Context(), caller, p); err != nil {
		return p, problem.Wrap(err, problem.Unavailable, "guardians cannot be looked up at the moment; nothing was done", "ask the other carrier, or again later")
	} else if !isGuardian {
		return p, errNotTheirs
	}
	return p, nil
}

// OwnDocuments is Own, but returns the pseudonyms of all documents linked to the person's.
func (c *Core) OwnDocuments(r *http.Request, w Who) (all []factpb.Person, err error) {
	p, err := c.Own(r, w)
	if err == nil {
		err = c.Ask(r.Context(), placespb.MethodDocuments, p[:], &all)
	}
	return all, err
}

// CardOf is OwnDocuments, and also returns the first day whose trips the access token may see.
func (c *Core) CardOf(r *http.Request, w Who) (documents []factpb.Person, from daykeys.Day, err error) {
	p, err := c.Own(r, w)
	if err != nil {
		return nil, 0, err
	}
	caller := web.Visit(r).Caller
	reader, _ := json.Marshal(placespb.Reader{Of: p, Principal: caller.Principal, Persons: caller.Persons}) // it cannot fail on these types
	var card placespb.Card
	if err = c.Ask(r.Context(), placespb.MethodCard, reader, &card); card.From != "" {
		from, _ = daykeys.ParseDay(card.From)
	}
	return card.Documents, from, err
}

// Get is the handler of a read.
func Get[T any](answer func(*http.Request) (T, error)) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		out, err := answer(r)
		if err != nil {
			return err
		}
		w.Header().Set("Cache-Control", "no-store")
		return web.WriteJSON(w, http.StatusOK, out)
	}
}

// Post is the handler of a request with a body.
func Post[In, Out any](answer func(*http.Request, *In) (Out, error)) web.HandlerFunc {
	return Get(func(r *http.Request) (out Out, err error) {
		var in In
		if err := web.ReadJSON(r, &in); err != nil {
			return out, err
		}
		return answer(r, &in)
	})
}
