//go:build !race

package modeltest

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
)

// phoneServer is a second code server of a carrier. It checks the table of sessions against the rows of its mirror.
//
// The model knows no sessions or risk areas, so these facts go to this server alone. Everybody has a phone, whose
// sessions begin and end at random, also while the table is being filled. A risk area in Yunyan makes homes visible.
// The history adds erasures, moves, restrictions, sweeps and restarts.
type phoneServer struct {
	*codeServer

	mu        sync.Mutex
	random    *rand.Rand
	all       []*phone
	areaUntil time.Time

	isFilling    atomic.Bool // the filler's next view has not been opened yet
	sessionScans atomic.Int64
}

type phone struct {
	person  identity.Person
	session displaypb.ID // zero: none is open
	hasNews bool         // a fact about the person has arrived since the last opening
}

func newPhoneServer(c *carrier) *phoneServer {
	return &phoneServer{codeServer: &codeServer{group: c.p.newGroup(c.index, "display"), carrier: c}, random: rand.New(rand.NewPCG(uint64(c.index), 1))}
}

const (
	phoneSecret = "the secret of a phone in the model"
	riskCounty  = "520103"
)

// openingsFromTable counts the openings of all histories that were served without reading a session from the mirror.
var openingsFromTable atomic.Int64

// AwaitFolds gives the code server a table of sessions. It need not wait, because a fold here holds the lock of views.
func (s *phoneServer) AwaitFolds() { s.isFilling.Store(true) }

// View implements machine.Proposer. Some of the filler's views still show a session that has ended.
func (s *phoneServer) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := s.group.View(ctx, shard, linearizable)
	if s.isFilling.Swap(false) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.all) > 0 && s.random.IntN(4) == 0 {
			s.endSession(s.all[s.random.IntN(len(s.all))])
		}
	}
	return watchedView{v, &s.sessionScans}, err
}

// watchedView counts the scans of display's table of session rows.
type watchedView struct {
	machine.View
	sessionScans *atomic.Int64
}

func (v watchedView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if bytes.HasPrefix(start, []byte("i")) {
		v.sessionScans.Add(1)
	}
	v.View.Scan(start, end, fn)
}

// follow is codeServer.follow, and notes whom the facts are about.
func (s *phoneServer) follow() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.codeServer.follow() {
		check(b.Facts(func(_ uint64, encoded []byte) bool {
			if erasure, ok := retention.DecodeErasure(encoded); ok {
				s.phoneOf(erasure.Person).hasNews = true
			} else if f, err := displaypb.Decode(encoded); err == nil {
				s.phoneOf(identity.Person(displaypb.PersonOf(f))).hasNews = true
			}
			return true
		}))
	}
}

// foldOwn folds a fact that no display has, and returns its id.
func (s *phoneServer) foldOwn(f displaypb.Body) displaypb.ID {
	encoded, who := displaypb.Append(nil, f), displaypb.PersonOf(f)
	shard := machine.ShardOfKey(who[:], shards)
	origin := fact.Origin{Carrier: "phones", Subsystem: "display", Shard: uint16(shard), Incarnation: 1}
	check(s.Ingest(shard, []fact.Block{{Origin: origin, First: 1, Count: 1, Body: fact.AppendFact(nil, encoded)}}))
	return displaypb.FactID(encoded)
}

func (s *phoneServer) openSession(p *phone) {
	now, device := s.carrier.wall.Now(), displaypb.IDOf([]byte("qianma device\n"+p.person.String()+phoneSecret))
	p.session = s.foldOwn(&displaypb.SessionOpened{
		Person: displaypb.Person(p.person), Device: device, Proof: "provider", At: now.UnixMilli(), Until: now.AddDate(0, 0, 1+s.random.IntN(365)).UnixMilli(),
	})
}

func (s *phoneServer) endSession(p *phone) {
	if p.session != (displaypb.ID{}) {
		s.foldOwn(&displaypb.SessionEnded{Person: displaypb.Person(p.person), Session: p.session, At: s.carrier.wall.Now().UnixMilli()})
		p.session = displaypb.ID{}
	}
}

func (s *phoneServer) renewArea() {
	if now := s.carrier.wall.Now(); !now.Before(s.areaUntil) {
		s.areaUntil = now.AddDate(0, 0, 80)
		s.foldOwn(&displaypb.AreaDeclared{
			Division: riskCounty, Words: now.String(), Grade: "high", From: now.UnixMilli(), Until: s.areaUntil.UnixMilli(), Source: riskCounty, At: now.UnixMilli(),
		})
	}
}

func (s *phoneServer) phoneOf(person identity.Person) *phone {
	if i := slices.IndexFunc(s.all, func(p *phone) bool { return p.person == person }); i >= 0 {
		return s.all[i]
	}
	s.all = append(s.all, &phone{person: person, hasNews: true})
	return s.all[len(s.all)-1]
}

// compareOpening follows a request for a code with an opening on the person's phone: after each fact about the person,
// and now and then. The server must answer as it does to requests that read rows.
func (s *phoneServer) compareOpening(byToken *http.Request, display *httptest.ResponseRecorder) error {
	if byToken.URL.Path != "/v1/code" || display.Code != http.StatusOK {
		return nil
	}
	s.p.mu.Lock()
	s.follow()
	s.p.mu.Unlock()
	person := must(identity.ParsePerson(byToken.URL.Query().Get("person")))
	s.mu.Lock()
	p := s.phoneOf(person)
	isDue := p.hasNews || s.random.IntN(8) == 0
	p.hasNews = false
	if isDue && s.random.IntN(16) == 0 {
		s.endSession(p)
	}
	hasEnded := p.session == displaypb.ID{}
	s.mu.Unlock()
	if !isDue {
		return nil
	}

	opening := "/v1/opening?offline=none&person=" + person.String()
	renewal := s.serve(http.MethodPost, "/v1/sessions/passes", "", fmt.Sprintf(`{"owner":%q,"person":%[1]q,"secret":%q}`, person, phoneSecret))
	want := renewal
	if renewal.Code == http.StatusOK {
		want = s.serve(http.MethodGet, opening, byToken.Header.Get("Authorization"), "")
	}
	scans := s.sessionScans.Load()
	got := s.serve(http.MethodGet, opening, "Device "+person.String()+"."+phoneSecret, "")
	isServed := got.Code == http.StatusOK
	differs := got.Code != want.Code || isServed && withoutTimes(got.Body.String()) != withoutTimes(want.Body.String())
	if differs || isServed && hasEnded {
		return fmt.Errorf("a phone is answered\n%s\nand the rows say\n%s", got.Body, want.Body)
	}
	if isServed && s.sessionScans.Load() == scans {
		openingsFromTable.Add(1)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if renewal.Code == http.StatusUnauthorized { // the session has ended, expired or been erased
		s.endSession(p)
		s.openSession(p)
	}
	s.renewArea()
	return nil
}

func (s *phoneServer) serve(method, target, authorization, body string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, target, strings.NewReader(body)), httptest.NewRecorder()
	r.Host, r.RemoteAddr = "localhost", "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	if authorization != "" {
		r.Header.Set("Authorization", authorization)
	}
	s.server.ServeHTTP(w, r)
	return w
}
