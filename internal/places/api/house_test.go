package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/store"
)

const day = 24 * time.Hour

// province is two carriers, which hear of each other at meet, and a display that knows some cases.
type province struct {
	testing.TB
	clock     *clocktest.Manual
	keys      *access.Keys
	cases     map[identity.Person]placespb.Case
	terms     placespb.Terms
	outbreaks placespb.Outbreaks
	dead      bool   // display is
	from      string // of every card
	cut       bool
	a, b      *carrier
}

type carrier struct {
	*province
	api      *API
	proposer *machinetest.Proposer
	server   *web.Server
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func somebody(n int) identity.Person {
	return identity.Person{1, byte(n), byte(n >> 8), byte(n >> 16), 15: 7}
}

func phone(n int) access.Caller {
	return access.Caller{Principal: "phone", Roles: access.RolesOf(access.Citizen), Persons: []string{somebody(n).String()}}
}

func staff(name, division string, roles ...access.Role) access.Caller {
	return access.Caller{Principal: name, Division: division, Roles: access.RolesOf(roles...)}
}

var officer, approver = staff("wang", "520103", access.Officer, access.Approver), staff("li", "520103", access.Approver)

const ward, passport = 900, 901 // of person 1

func newProvince(t testing.TB, mode access.Mode) *province {
	p, secrets := &province{TB: t, clock: clocktest.NewManual(time.Date(2022, 9, 5, 12, 0, 0, 0, moment.Zone)), cases: map[identity.Person]placespb.Case{}}, t.TempDir()
	must(access.EnsureIssuer(secrets, "unicom", p.clock.Now()))
	p.keys = must(access.OpenKeys(secrets, "unicom"))
	p.a, p.b = p.carrier("unicom", mode, &p.b), p.carrier("mobile", mode, &p.a)
	p.later(0)
	return p
}

func (p *province) carrier(name string, mode access.Mode, other **carrier) *carrier {
	c := &carrier{province: p, proposer: machinetest.NewProposer(1, func(int) machine.Machine { return store.Rules{} })}
	c.proposer.Origin, c.proposer.Now = fact.Origin{Carrier: name, Subsystem: "places", Incarnation: 1}, func() int64 { return p.clock.Now().UnixNano() }
	c.api = New(&core.Core{
		Division: "520000", Intake: &intake.Intake{Proposer: c.proposer, Wait: time.Minute}, Hasher: must(identity.NewHasher(bytes.Repeat([]byte{7}, 32))), Clock: p.clock,
		Display: p.display, Sync: func(context.Context) bool { return !p.cut },
		Holders: func(ctx context.Context) map[string][]byte {
			if p.cut {
				return map[string][]byte{"other": nil}
			}
			return map[string][]byte{"other": must((*other).api.Days(ctx, nil))}
		},
		IsGuardian: func(_ context.Context, c *access.Caller, who identity.Person) (bool, error) {
			return who == somebody(ward) && c.Persons[0] == somebody(1).String(), nil
		},
		Keys: must(daykeys.Open(daykeys.Config{Dir: p.TempDir(), Clock: p.clock, Host: func() string { return name }, Peers: func(ctx context.Context, message []byte) [][]byte {
			if p.cut {
				return nil
			}
			return [][]byte{must((*other).api.Keys.Hear(ctx, message))}
		}})),
	})
	guard := must(access.NewGuard(access.Config{Province: "guizhou", Mode: mode, Keys: p.keys, Clock: p.clock}))
	c.server = must(web.New(web.Config{Addr: "127.0.0.1:0", Guard: guard, Hosts: []string{"example.com"}, Clock: p.clock}))
	c.api.Register(c.server)
	p.Cleanup(func() { _ = c.server.Close(context.Background()) })
	return c
}

func (p *province) display(ctx context.Context, method string, request []byte) ([]byte, error) {
	switch {
	case p.dead:
		return nil, errors.New("no answer")
	case method == placespb.MethodOutbreaks:
		return json.Marshal(p.outbreaks)
	case method == placespb.MethodTerms:
		return json.Marshal(p.terms)
	case method == placespb.MethodCard:
		reader, card := placespb.Reader{}, placespb.Card{From: p.from}
		must(0, json.Unmarshal(request, &reader))
		must(0, json.Unmarshal(must(p.display(ctx, placespb.MethodDocuments, reader.Of[:])), &card.Documents))
		return json.Marshal(card)
	case method == placespb.MethodCase:
		return json.Marshal(p.cases[identity.Person(request)])
	case identity.Person(request) == somebody(1):
		return json.Marshal([]placespb.Person{somebody(1), somebody(passport)})
	}
	return json.Marshal([]placespb.Person{placespb.Person(request)})
}

func (p *province) later(d time.Duration) {
	p.clock.Advance(d)
	must(0, errors.Join(p.a.api.Keys.Provide(p.Context(), 0), p.b.api.Keys.Provide(p.Context(), 0)))
}

func (p *province) meet() {
	p.cut = false
	must(p.a.api.Keys.Tend(p.Context()))
	must(0, errors.Join(p.a.proposer.Ingest(0, p.b.proposer.Blocks(0)), p.b.proposer.Ingest(0, p.a.proposer.Blocks(0))))
	if key := p.a.proposer.State(0).Diff(p.b.proposer.State(0)); key != "" {
		p.Fatalf("the carriers differ at %x", key)
	}
}

// told fails unless the answer has a text. A body makes it a POST.
func (c *carrier) told(who access.Caller, path, want, body string, args ...any) string {
	c.Helper()
	r, w := httptest.NewRequest(http.MethodPost, path, strings.NewReader(fmt.Sprintf(body, args...))), httptest.NewRecorder()
	if body == "" {
		r.Method = http.MethodGet
	}
	if who.Roles != 0 {
		r.Header.Set("Authorization", "Bearer "+must(c.keys.Issue("guizhou", who, c.clock.Now(), 0)))
	}
	if c.server.ServeHTTP(w, r); !strings.Contains(w.Body.String(), want) {
		c.Fatalf("%s: %d %s; want %s", path, w.Code, w.Body, want)
	}
	return w.Body.String()
}

func values(answer, field string) (all []string) {
	for _, m := range regexp.MustCompile(`"`+field+`":"?([^",}]+)`).FindAllStringSubmatch(answer, -1) {
		all = append(all, m[1])
	}
	return all
}

const venueRow = `{"rows":[{"venue":%q,"name":%[1]q,"kind":%q,"until":"2022-09-30"}]}`

func (c *carrier) poster(name, kind string) string {
	c.told(officer, "/v1/venues/batch", `"accepted":1`, venueRow, name, kind)
	return values(c.told(officer, "/v1/venues?q="+url.QueryEscape(name), "poster", ""), "poster")[0]
}

func (c *carrier) agrees(n int, purpose string, agreed bool) {
	revision := values(c.told(phone(n), "/v1/visits/consent?person="+somebody(n).String(), "revision", ""), "revision")[0]
	c.told(phone(n), "/v1/visits/consent", "level", `{"person":%q,"purpose":%q,"agreed":%t,"revision":%s}`, somebody(n), purpose, agreed, revision)
}

func (c *carrier) scans(poster string, people ...int) {
	for _, n := range people {
		c.agrees(n, "venues", true)
		c.told(phone(n), "/v1/visits", `"recorded":1`, `{"person":%q,"poster":%q}`, somebody(n), poster)
	}
}

// asks has somebody test positive, and returns the path of a search near them.
func (c *carrier) asks(n int) string {
	c.later(time.Second)
	c.cases[somebody(n)] = placespb.Case{SampledAt: c.api.Now(), ReportedAt: c.api.Now(), Counties: []string{"520103"}}
	return "/v1/searches/" + values(c.told(officer, "/v1/searches", "waiting", `{"person":%q}`, somebody(n)), "search")[0]
}

func (c *carrier) finds(search string, people ...int) {
	c.Helper()
	var want []string
	for _, n := range people {
		want = append(want, somebody(n).String())
	}
	slices.Sort(want)
	c.told(approver, search+"/approval", `"done"`, "{}")
	if got := values(c.told(officer, search+"/list", "rows", "{}"), "person"); !slices.Equal(got, slices.Compact(want)) {
		c.Fatalf("found %v, want %v", got, want)
	}
}

func (c *carrier) exports(n int, want string) {
	c.Helper()
	if got := string(must(c.api.Export(c.Context(), new(somebody(n))[:]))); !strings.Contains(got, want) {
		c.Fatalf("the copy is %s; want %s", got, want)
	}
}
