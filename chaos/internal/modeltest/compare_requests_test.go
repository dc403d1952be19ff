//go:build system && !race

package modeltest

import (
	"context"
	"encoding/gob"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime/debug"
	"slices"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"qianma/chaos/internal/compare"
	"qianma/chaos/internal/history"
	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/web"
	display "qianma/display/api"
	vaccine "qianma/vaccine/api"
	vaccinerules "qianma/vaccine/rules"
)

// The script chaos/compare copies this file into the older tree, where it runs TestRecordAnswers.

var recording = flag.String("recording", "", "the file with the requests and answers of the older build")

// vocabulary has values that no history uses and no schema suggests.
const vocabulary = `{"division": "520103", "product": "BBIBP-CorV", "batch": "202108B2715", "plate": "贵A12345", "phone": "13800138000",
 "outcomes": ["negative", "positive"], "province": "120000", "from": "120103", "to": "520103", "cause": "contact",
 "secret": "a-secret-of-some-phone-0123456789",
 "diseases": ["influenza", {"id": "influenza", "name": {"zh": "流感", "en": "Influenza"},
  "tests": [{"id": "a-rna", "name": {"zh": "甲型流感核酸", "en": "influenza A RNA"}, "codes": ["85477-8"], "words": ["甲型流感核酸"], "positive": "infection", "negative_proves": true}],
  "measures": {"contact": {"name": {"zh": "密切接触者", "en": "close contact"}, "level": "orange", "hours": 72},
   "positive": {"level": "red", "hours": 120}, "retest": {"level": "orange", "hours": 120}}}]}`

// TestRecordAnswers records the sequences of examples. For each seed it then records a history of the model,
// stories of reused labels, and requests to every route, from its examples and from its schema.
func TestRecordAnswers(t *testing.T) {
	withRepeatable(t, func(t *testing.T, keys *secrets) {
		file := must(os.Create(*recording))
		out := gob.NewEncoder(file)
		first := newRepeatable(t, keys)
		api := must(compare.LoadAPI(first, "nucleic", "vaccine", "display"))
		first.Close()
		empty := newRepeatable(t, keys) // a replay starts from a province that has served no request
		sequences := &compare.Recorder{Province: empty, API: api}
		explorer := compare.NewExplorer(sequences, 0, vocabulary)
		explorer.SendSequences()
		empty.Close()
		if explorer.Err != nil {
			t.Fatal(explorer.Err)
		}
		check(out.Encode(sequences.Events))
		for seed := *from; seed < *from+*seeds; seed++ {
			p := newRepeatable(t, keys)
			recorder := &compare.Recorder{Province: p, API: api}
			err := recordSeed(recorder, seed)
			p.Close()
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			check(out.Encode(recorder.Events))
		}
		check(file.Close())
	})
}

func recordSeed(recorder *compare.Recorder, seed uint64) error {
	draw := history.Draw
	if seed%7 == 0 {
		draw = history.DrawYears
	}
	if failure := history.Play(recorder, 0, draw(seed, *steps)); failure != nil {
		return failure
	}
	if err := errors.Join(recorder.Cut(false), recorder.Settle()); err != nil {
		return err
	}
	explorer := compare.NewExplorer(recorder, seed, vocabulary)
	sendLabelStories(explorer, recorder.Now(), 4*seed, 4)
	const rounds, tries = 2, 8 // a later round finds what an earlier round has made
	for range rounds {
		for _, operation := range recorder.API.Operations {
			for _, try := range []func(compare.Operation) compare.Answer{explorer.TryExample, explorer.Try} {
				for range tries {
					if try(operation).Accepted() {
						break
					}
				}
			}
		}
	}
	return explorer.Err
}

// sendLabelStories sends stories of the last nine days, each about a label that was used several times.
func sendLabelStories(explorer *compare.Explorer, now time.Time, first, count uint64) {
	defer func(was time.Time) { labelEpoch = was }(labelEpoch)
	labelEpoch = now.AddDate(0, 0, -9)
	for seed := first; seed < first+count; seed++ {
		tube := fmt.Sprint("REUSED-", seed)
		for _, row := range newLabelStory(seed).rows {
			if row.by == "approver" { // the explorer approves at once
				continue
			}
			by := compare.Caller("booth")
			if row.path == "/v1/results" {
				by = compare.Caller("lab")
			}
			by.Principal, by.Unit = "at-"+row.by, row.by
			body := maps.Clone(row.body)
			body["tube"] = tube
			explorer.Send(by, "nucleic", http.MethodPost, row.path, body)
		}
		explorer.Send(compare.Caller("officer"), "nucleic", http.MethodGet, "/v1/tubes/"+tube, nil)
		for n := range labelPeople {
			explorer.Send(compare.Caller("officer"), "display", http.MethodGet, "/v1/code?person="+labelPerson(n), nil)
		}
	}
}

// TestSameRequestsGiveSameAnswers replays a recording against this tree.
func TestSameRequestsGiveSameAnswers(t *testing.T) {
	withRepeatable(t, func(t *testing.T, keys *secrets) {
		file := must(os.Open(*recording))
		defer file.Close()
		// A rule set's faults are listed in no fixed order.
		report := compare.NewReport(compare.Requests, ".request_id", "/v1/rule-sets body.message", "/v1/rule-sets/what-if body.message")
		for in := gob.NewDecoder(file); ; {
			var events []compare.Event
			err := in.Decode(&events)
			if errors.Is(err, io.EOF) {
				break
			}
			check(err)
			p := newRepeatable(t, keys)
			if err := compare.Replay(p, events, report); err != nil {
				t.Error(err)
			}
			p.Close()
		}
		conclude(t, compare.Requests, report)
	})
}

// withRepeatable runs a test with keys that are the same in every build.
func withRepeatable(t *testing.T, test func(*testing.T, *secrets)) {
	if *recording == "" {
		t.Skip("make compare runs it")
	}
	cryptotest.SetGlobalRandom(t, 0)
	keys := newSecrets(t)
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	synctest.Test(t, func(t *testing.T) { test(t, keys) })
}

// repeatable is a province in memory whose random ids depend only on the number of the request.
// Both carriers share one vaccine subsystem.
type repeatable struct {
	*memory
	t        *testing.T
	requests uint64
	vaccine  *web.Server
}

func newRepeatable(t *testing.T, keys *secrets) *repeatable {
	p := &repeatable{memory: newMemory(keys), t: t}
	doses := machinetest.NewProposer(1, func(shard int) machine.Machine {
		m := vaccinerules.New(shard)
		m.(machine.Versioned).UseRules(m.(machine.Versioned).RulesNewest())
		return m
	})
	doses.Now = func() int64 { return p.Now().UnixNano() }
	p.vaccine = p.newServer("unicom-vaccine-1")
	vaccine.New(vaccine.Config{Proposer: doses, Hasher: p.hasher, Clock: p.clock}).Register(p.vaccine)
	return p
}

func (p *repeatable) Serve(carrier int, subsystem string, r *http.Request) (*http.Response, error) {
	p.requests++
	cryptotest.SetGlobalRandom(p.t, p.requests)
	if r.Method == http.MethodPost && slices.Contains(signInRoutes, r.URL.Path) {
		return p.signIn(p.carriers[carrier], r), nil
	}
	servers := p.carriers[carrier].servers
	servers["vaccine"] = p.vaccine
	defer delete(servers, "vaccine") // or a restart would close it
	return p.memory.Serve(carrier, subsystem, r)
}

var signInRoutes = []string{"/v1/sessions", "/v1/sessions/passes", "/v1/sessions/verified"}

// signIn serves a request from a second display over the carrier's log, because the model's display issues no access tokens.
func (p *repeatable) signIn(c *carrier, r *http.Request) *http.Response {
	name := history.Carriers[c.index]
	server := p.newServer(name + "-display-2")
	defer func() { check(server.Close(context.Background())) }()
	display.New(display.Config{
		Name: name + "-display-2", Carrier: name, Division: history.Division, Proposer: c.display, Source: c.source,
		Hasher: p.hasher, Vault: p.vault, Keys: p.tokens[c.index], Cache: display.NewCache(0, 0), Clock: p.clock,
		IssuePass: func(by access.Caller, life time.Duration) (string, error) {
			return p.issuers[c.index].Issue(provinceName, by, p.Now(), life)
		},
	}).Register(server)
	cryptotest.SetGlobalRandom(p.t, p.requests)
	r.Host, r.RemoteAddr = "localhost", "127.0.0.1:1"
	w := httptest.NewRecorder()
	server.ServeHTTP(w, r)
	return w.Result()
}

func (p *repeatable) newServer(name string) *web.Server {
	guard := must(access.NewGuard(access.Config{Province: provinceName, Mode: access.Enforce, Keys: p.issuers[0], Clock: p.clock}))
	return must(web.New(web.Config{Addr: "127.0.0.1:0", Name: name, Guard: guard, Clock: stoppedClock{}}))
}

// stoppedClock stays at the epoch. This file also compiles in the last release, which lacks the package clocktest.
// Elapsed is above zero, as clock.Clock requires.
type stoppedClock struct{}

func (stoppedClock) Now() time.Time                       { return epoch }
func (stoppedClock) Elapsed() time.Duration               { return time.Nanosecond }
func (stoppedClock) After(time.Duration) <-chan time.Time { return nil }

func (p *repeatable) Close() {
	check(p.vaccine.Close(context.Background()))
	p.memory.Close()
}
