package codeserver

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

const roomForAll = 64 << 20

// resident returns a person whose pseudonym looks like a hash, and that person's phone.
func resident(n int) (identity.Person, phone) {
	who := identity.Person(displaypb.IDOf(binary.BigEndian.AppendUint32(nil, uint32(n))))
	return who, phone{who, fmt.Sprintf("%026d", n)}
}

func (s *server) wantStatus(when string, status int, r *http.Request) {
	s.province.t.Helper()
	if w := s.serve(r); w.Code != status {
		s.province.t.Errorf("%s: status %d, want %d: %s", when, w.Code, status, w.Body)
	}
}

func TestASessionThatEndsDuringAFillIsRefused(t *testing.T) {
	p := newProvince(t)
	s := p.newServer(roomForAll)
	who, device := resident(1)
	session := p.commit(device.session(who, "provider", p.now()))
	s.onView = func() { // the filler's view still has the session
		if isTheirShard := s.views-1 == machine.ShardOfKey(who[:], testShards); isTheirShard {
			s.onView = nil
			p.commit(&displaypb.SessionEnded{Person: displaypb.Person(who), Session: session, At: p.now()})
		}
	}
	for s.views = 0; s.onView != nil; {
		_, err := s.fillStep(t.Context())
		must(t, err)
	}
	s.wantStatus("during the fill", http.StatusUnauthorized, device.opening(who, ""))
	s.fill()
	s.wantStatus("after the fill", http.StatusUnauthorized, device.opening(who, ""))
}

// The watcher hears of a fact before views show it. A filler that read the person in between would keep the session.
func TestTheFillerWaitsForAFoldThatHasDroppedAPerson(t *testing.T) {
	p := newProvince(t)
	s := p.newServer(roomForAll)
	who, device := resident(1)
	session := p.commit(device.session(who, "provider", p.now()))
	s.fill()

	dropped, mayCommit := make(chan struct{}), make(chan struct{})
	s.afterFold = func() { close(dropped); <-mayCommit }
	s.onAwait = sync.OnceFunc(func() { close(mayCommit) })
	var folding sync.WaitGroup
	folding.Go(func() {
		p.commit(&displaypb.SessionEnded{Person: displaypb.Person(who), Session: session, At: p.now()})
	})
	<-dropped
	s.fill()
	s.onAwait()
	folding.Wait()
	s.wantStatus("after the fold", http.StatusUnauthorized, device.opening(who, ""))
}

func TestAFailedReadKeepsNothingAndIsRepeated(t *testing.T) {
	p := newProvince(t)
	s := p.newServer(roomForAll)
	signedIn, device := resident(1)
	signedOut, lost := resident(2)
	for _, when := range []string{"the first pass", "a change"} {
		p.clock.Advance(time.Second)
		session := p.commit(device.session(signedIn, "provider", p.now()), lost.session(signedOut, "provider", p.now()))
		p.commit(&displaypb.SessionEnded{Person: displaypb.Person(signedOut), Session: session, At: p.now()})
		s.isDiskFailing = true
		if err := s.fillStep.Finish(t.Context()); err == nil || s.cache.sessions.Stats().Sessions > 0 {
			t.Errorf("%s: %v, %+v", when, err, s.cache.sessions.Stats())
		}
		s.isDiskFailing = false
		s.fill()
		hits := s.cache.sessions.Stats().Hits
		s.wantStatus(when, http.StatusOK, device.opening(signedIn, ""))
		s.wantStatus(when, http.StatusUnauthorized, lost.opening(signedOut, ""))
		if s.cache.sessions.Stats().Hits != hits+1 {
			t.Errorf("%s: the person was not read again", when)
		}
	}
}

func TestSessionsThatDoNotFitAreReadFromTheMirror(t *testing.T) {
	const people, bound = 1200, 20_000
	p := newProvince(t)
	small, large := p.newServer(bound), p.newServer(roomForAll)
	for n := range people {
		who, device := resident(n)
		p.commit(device.session(who, "provider", p.now()))
	}
	small.fill()
	large.fill()
	if got := large.cache.sessions.Stats(); got.Sessions != people || got.IsFull || !got.IsFilled {
		t.Errorf("with room: %+v", got)
	}
	for n := 0; n < people; n += 10 {
		who, device := resident(n)
		small.wantStatus("with a full table", http.StatusOK, device.opening(who, "&offline=none"))
	}
	if got := small.cache.sessions.Stats(); got.Bytes > bound || !got.IsFull || !got.IsFilled || got.Hits == 0 || got.Misses == 0 {
		t.Errorf("without room: %+v", got)
	}
}

// A list's approval is no fact about the people on the list, so it drops nobody from the table.
func TestAnApprovedListMovesARegisteredPersonAtOnce(t *testing.T) {
	p := newProvince(t)
	s := p.newServer(roomForAll)
	p.callRoundAndArea()
	who, device := resident(1)
	entry := p.application(who, "520102", p.now()-dayMS)
	entry.KeyID, entry.Sealed, _ = p.secrets.Vault.Seal(who, vault.Citizen{Origin: vault.RegisterOrigin}) // strings always encode
	list := p.commit(&displaypb.ListOpened{Source: "520103", Reference: "list", Cause: displaypb.CloseContact, Operator: "a", At: p.now()})
	restriction := &displaypb.Restricted{
		Person: displaypb.Person(who), Level: displaypb.Red, Cause: displaypb.CloseContact, Source: "520103", Reference: "list", Scope: "province",
		From: p.now(), Until: p.now() + dayMS, At: p.now(),
	}
	row := &displaypb.Proposed{Person: displaypb.Person(who), List: list, At: p.now(), Division: "520103001", Restriction: displaypb.Append(nil, restriction)}
	p.commit(entry, row, device.session(who, "provider", p.now()))
	s.fill()
	isNearArea := func() bool {
		return strings.Contains(s.serve(device.opening(who, "")).Body.String(), `"areas_in":"520103"`)
	}

	before := isNearArea()
	p.commit(&displaypb.ListApproved{List: list, Rows: 1, Approver: "b", At: p.now()})
	if after, hits := isNearArea(), s.cache.sessions.Stats().Hits; before || !after || hits != 2 {
		t.Errorf("near the area before the approval: %v, and after it: %v; %d openings from the table", before, after, hits)
	}
}

// town makes random facts about a few people.
type town struct {
	*province
	random       *rand.Rand
	people       []identity.Person
	round        displaypb.ID
	sessions     []named
	applications []named
}

// named is a fact about a person.
type named struct {
	person displaypb.Person
	id     displaypb.ID
}

func oneOf[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func phoneOf(who identity.Person) phone { return phone{who, strings.Repeat("s", 26)} }

// head is the owner of the phone that a person may also be signed in on.
func (w *town) head() identity.Person { return w.people[0] }

func (w *town) act() {
	w.clock.Advance(time.Second)
	who, now := oneOf(w.random, w.people...), w.now()
	p := displaypb.Person(who)
	switch w.random.IntN(14) {
	case 0, 1, 2, 3:
		f := phoneOf(oneOf(w.random, who, who, w.head())).session(who, oneOf(w.random, "provider", "slip", "guardian"), now)
		if f.Proof == "slip" { // only the first session of a sign-in code counts
			f.Slip, f.At = displaypb.ID{1 + byte(w.random.IntN(2))}, now-w.random.Int64N(hourMS)
		}
		f.Until = now + oneOf(w.random, hourMS, 2*dayMS, 365*dayMS, 365*dayMS)
		w.sessions = append(w.sessions, named{p, w.commit(f)})
	case 4:
		if len(w.sessions) > 0 {
			s := oneOf(w.random, w.sessions...)
			w.commit(&displaypb.SessionEnded{Person: s.person, Session: s.id, At: now})
		}
	case 5, 6, 7:
		const unlistedCounty, city = "520199", "520100"
		f := w.application(who, oneOf(w.random, "520103001", "520103002", "520103", "520102", unlistedCounty, city), now-oneOf(w.random, 0, 30*dayMS))
		if w.random.IntN(3) == 0 {
			f.KeyID, f.Sealed, _ = w.secrets.Vault.Seal(who, vault.Citizen{Name: "张三", Origin: vault.RegisterOrigin}) // strings always encode
		}
		if w.random.IntN(4) == 0 {
			f.Guardian = displaypb.Person(oneOf(w.random, w.people...))
		}
		w.applications = append(w.applications, named{p, w.commit(f)})
	case 8:
		if len(w.applications) > 0 {
			a := oneOf(w.random, w.applications...)
			w.commit(&displaypb.Corrected{Person: a.person, Target: a.id, Operator: "a", At: now})
		}
	case 9:
		w.commit(&displaypb.RoundExcused{Person: p, Round: w.round, Reason: "away", Source: "520103", Operator: "a", Approver: "b", At: now, Until: now + 9*dayMS})
	case 10:
		w.commit(&displaypb.Restricted{Person: p, Level: displaypb.Red, Cause: displaypb.CloseContact, Source: "520103", Scope: "province", From: now, Until: now + hourMS, At: now})
	case 11: // an erasure reaches the first shard before the others
		w.commitIn(oneOf(w.random, 0, 0, 1), retention.Erasure{Person: p, Until: now}.Fact())
	case 12:
		w.clock.Advance(oneOf(w.random, time.Minute, 2*time.Hour, 20*time.Hour))
	case 13:
		if w.random.IntN(4) == 0 {
			first, second := displaypb.Person(w.people[1]), displaypb.Person(w.people[2])
			joined := displaypb.Append(nil, &displaypb.Joined{Person: first, Other: second, Operator: "a", Approver: "b", At: now})
			for shard := range testShards {
				w.commitIn(shard, joined)
			}
		}
	}
}

var ofTheRequest = regexp.MustCompile(`"(request_id|token)":"[^"]*"`)

// Goal: the table changes no answer, whatever happens before, during or between the filler's steps.
// Method: two code servers fold the same random facts. One has no room for sessions, and reads rows.
func TestTheTableOfSessionsChangesNoAnswer(t *testing.T) {
	shown := map[string]int{`"areas_in"`: 0, `"standing":"due"`: 0, `"standing":"excused"`: 0, `"standing":"moved_in"`: 0, `"colour":"red"`: 0}
	for seed := range uint64(8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w := &town{province: newProvince(t), random: rand.New(rand.NewPCG(seed, 1))}
			// The first two people share a prefix, and the third is in the other shard.
			w.people = []identity.Person{{0, 1, 0, 0, 1}, {0, 1, 0, 0, 2}, {0, 2, 0, 0, 3}, {0xff, 0xff, 0xff, 0xff, 4}, {0, 1, 0, 1, 5}}
			withTable, withoutTable := w.newServer(roomForAll), w.newServer(0)
			w.round = w.callRoundAndArea()
			compare := func(step int, r *http.Request) {
				hits := withTable.cache.sessions.Stats().Hits
				got, want := withTable.serve(r), withoutTable.serve(r)
				body := ofTheRequest.ReplaceAllString(got.Body.String(), "")
				if got.Code != want.Code || body != ofTheRequest.ReplaceAllString(want.Body.String(), "") {
					t.Fatalf("step %d, with the table:\n%s\nwithout:\n%s", step, got.Body, want.Body)
				}
				for member := range shown {
					if withTable.cache.sessions.Stats().Hits > hits && strings.Contains(body, member) {
						shown[member]++
					}
				}
			}
			for step := range 120 {
				w.act()
				if step%40 == 39 {
					withTable.cache.sessions.Clear() // as at a start
				}
				withTable.onView = func() {
					if w.random.IntN(3) == 0 {
						w.act()
					}
				}
				for range w.random.IntN(3) {
					_, err := withTable.fillStep(context.Background())
					must(t, err)
				}
				withTable.onView = nil
				for _, who := range w.people {
					compare(step, phoneOf(who).opening(who, "&offline=none"))
					compare(step, phoneOf(w.head()).opening(who, "&offline=none"))
				}
			}
		})
	}
	for member, n := range shown {
		if n == 0 {
			t.Errorf("no opening from the table had %s", member)
		}
	}
}
