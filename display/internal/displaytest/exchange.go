package displaytest

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/api"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/report/record"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

const EnteredTests = "/v1/entered-tests"

// ReportOf is a test of Guangdong, sampled a while ago.
func (g *Enforced) ReportOf(p identity.Person, outcome string, ago time.Duration) string {
	return Naming(p, fmt.Sprintf(`,"province":"440000","outcome":%q,"pool":1,"sampled_at":%[2]q,"reported_at":%[2]q,"evidence":"report 17"`, outcome, g.Clock.Now().Add(-ago).Format(time.RFC3339)))
}

// NamingEntered names a person's only test.
func (g *Enforced) NamingEntered(p identity.Person) string {
	g.T.Helper()
	var got struct{ Entries []record.Entry }
	if g.GetAs(Maker, "/v1/record?person="+p.String(), &got); len(got.Entries) != 1 || !got.Entries[0].Test.Entered {
		g.T.Fatalf("the record has %+v", got.Entries)
	}
	return Naming(p, fmt.Sprintf(`,"tube":%q,"evidence":"form 3"`, got.Entries[0].Test.Tube))
}

// Nation is provinces in one process, which enforce access and reach each other over HTTP. Each has
// two carriers, and pseudonyms of its own.
type Nation struct {
	T         *testing.T
	Provinces []*Province
	Cut       atomic.Bool // the link between the provinces is down
}

type Province struct {
	*Enforced // of the first carrier
	nation    *Nation
	Code      string
	Carriers  [2]*provinceCarrier
	Apart     atomic.Bool // the carriers are partitioned
	Card      string

	mu    sync.Mutex
	Asked []access.Note
}

type provinceCarrier struct {
	*Enforced
	Store  *ChangingStore
	URL    string
	lost   atomic.Bool
	shared map[int]int // how many of the other's blocks it holds, by shard
}

// ChangingStore is a middle store that tells its changes, and how far it holds each carrier's facts.
type ChangingStore struct {
	sync.Mutex
	Gate    *Enforced
	People  map[pb.PersonID]pb.Person
	Marks   [2]uint64
	changed []uint32
	CutAt   atomic.Int64 // since when it has not heard of one carrier; 0: it hears both
}

func (s *ChangingStore) Call(_ context.Context, _, method string, raw []byte) ([]byte, error) {
	s.Lock()
	defer s.Unlock()
	head := pb.LookupResponse{Marks: pb.Marks{{Origin: 1, Seq: s.Marks[0]}, {Origin: 2, Seq: s.Marks[1]}}, Freshness: freshAsOf(s.Gate.Clock.Now())}
	if at := s.CutAt.Load(); at != 0 {
		head.Freshness[0].AsOf = max(at, 0)
	}
	switch method {
	case pb.MethodChanges:
		var req pb.ChangesRequest
		err := req.Decode(raw)
		head.Epoch, head.Position = 1, uint64(len(s.changed))
		return (&pb.ChangesResponse{Head: head, Changed: s.changed[req.After:]}).Append(nil), err
	case pb.MethodLookup:
		var req pb.LookupRequest
		err := req.Decode(raw)
		for _, p := range req.Persons {
			one := s.People[p]
			one.Subjects = []uint32{binary.LittleEndian.Uint32(p[8:])}
			head.Persons = append(head.Persons, one)
		}
		return head.Append(nil), err
	}
	return nil, errors.New("not played")
}

func (s *ChangingStore) Put(carrier int, p identity.Person, x pb.Person) {
	s.Lock()
	defer s.Unlock()
	s.People[pb.PersonID(p)], s.changed = x, append(s.changed, binary.LittleEndian.Uint32(p[8:]))
	s.Marks[carrier]++
}

func (n *Nation) Found(code string) *Province {
	base := NewEnforced(n.T)
	province := &Province{nation: n, Code: code}
	base.Guard.Listen(func(note access.Note) {
		province.mu.Lock()
		defer province.mu.Unlock()
		if note.Caller != nil && strings.HasPrefix(note.Caller.Principal, "peer:") {
			province.Asked = append(province.Asked, note)
		}
	})
	for i, g := range []*Enforced{base, base.OtherCarrier()} {
		province.Carriers[i] = province.carrier(i, g)
	}
	province.Enforced, n.Provinces = province.Carriers[0].Enforced, append(n.Provinces, province)
	province.MakeCard("")
	return province
}

func (province *Province) carrier(i int, g *Enforced) *provinceCarrier {
	t := province.nation.T
	c := &provinceCarrier{Store: &ChangingStore{Gate: g, People: map[pb.PersonID]pb.Person{}}, shared: map[int]int{}}
	src, err := source.Open(source.Config{Caller: c.Store, Own: []string{"own"}, Clock: Patient{clock.Real}})
	hasher, bad := identity.NewHasher(bytes.Repeat([]byte{province.Code[0] ^ province.Code[1]<<4}, identity.KeySize))
	if err != nil || bad != nil {
		t.Fatal(err, bad)
	}
	g.Proposer.Replicate()
	c.Enforced = g.Peer(func(config *api.Config) {
		config.Division, config.Source, config.Hasher = province.Code, src, hasher
		config.Others = func(int) (time.Time, bool) {
			if province.Apart.Load() {
				return g.Clock.Now().Add(-time.Minute), true
			}
			return g.Clock.Now(), true
		}
		config.Exchange = api.Exchange{Leads: func() bool { return !c.lost.Load() }, Marks: func(shard int) map[fact.Origin]fact.Mark {
			marks := map[fact.Origin]fact.Mark{}
			for _, b := range append(g.Proposer.Blocks(shard), province.Carriers[1-i].Proposer.Blocks(shard)[:c.shared[shard]]...) {
				marks[b.Origin] = fact.Mark{Seq: b.Last()}
			}
			return marks
		}}
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.lost.Load() || province.nation.Cut.Load() {
			panic(http.ErrAbortHandler)
		}
		c.Server.ServeHTTP(w, r)
	}))
	c.URL = server.URL
	t.Cleanup(func() { c.API.Internals().Exchange.Close(); server.Close(); _ = src.Close() })
	return c
}

// TwoProvinces returns a nation of two provinces that trust each other.
func TwoProvinces(t *testing.T) (n *Nation, tianjin, guizhou *Province) {
	n = &Nation{T: t}
	tianjin, guizhou = n.Found("120000"), n.Found("520000")
	tianjin.Trusts(guizhou.Card, "")
	guizhou.Trusts(tianjin.Card, "")
	return n, tianjin, guizhou
}

func (province *Province) Staff(name string, role access.Role) access.Caller {
	return Caller(name, province.Code, role)
}

func (province *Province) MakeCard(more string) {
	province.T.Helper()
	if !strings.Contains(more, "urls") {
		more += fmt.Sprintf(`,"urls":[%q,%q]`, province.Carriers[0].URL, province.Carriers[1].URL)
	}
	province.Card = province.Hears(province.Staff("one", access.Operator), "/v1/exchange/card", fmt.Sprintf(`{"name":{"zh":"省%s","en":"province"},"telephone":"0%.2[1]s-12345"%s}`, province.Code, more), "age1")
}

func (province *Province) OperatorsDecide(path, body string) {
	province.T.Helper()
	province.MustDecide(province.Staff("two", access.Operator), province.ProposeAs(province.Staff("one", access.Operator), path, body), false)
	province.Share()
}

func (province *Province) Trusts(card, more string) {
	province.T.Helper()
	province.OperatorsDecide("/v1/exchange/trust", fmt.Sprintf(`{"card":%q%s}`, card, more))
}

func (province *Province) OfficersDecide(path, body string) {
	province.T.Helper()
	province.MustDecide(province.Staff("four", access.Approver), province.ProposeAs(province.Staff("three", access.Officer), path, body), false)
}

// Share gives the carriers each other's facts, unless they are apart.
func (province *Province) Share() {
	for i, c := range province.Carriers {
		for shard := 0; shard < c.Proposer.Shards() && !province.Apart.Load(); shard++ {
			blocks := province.Carriers[1-i].Proposer.Blocks(shard)
			if err := c.Proposer.Ingest(shard, blocks[c.shared[shard]:]); err != nil {
				province.T.Fatal(err)
			}
			c.shared[shard] = len(blocks)
		}
	}
}

// Loses takes a carrier down. The other carrier then serves the requests.
func (province *Province) Loses(carrier int) {
	province.Apart.Store(true)
	province.Carriers[carrier].lost.Store(true)
	province.Enforced = province.Carriers[1-carrier].Enforced
}

// After advances the clocks by d, and runs the exchange job a few times. That is too short for a pass of repairs.
func (n *Nation) After(d time.Duration) {
	n.T.Helper()
	for range 4 {
		for _, province := range n.Provinces {
			province.Clock.Advance(d + time.Second)
		}
		d = 0
		for _, province := range n.Provinces {
			for _, c := range province.Carriers {
				province.Share()
				c.MustPass("exchange")
				c.API.Internals().Exchange.Wait()
			}
		}
	}
}

func (n *Nation) Facts() (count int) {
	for _, province := range n.Provinces {
		for _, c := range province.Carriers {
			for shard := range c.Proposer.Shards() {
				count += len(c.FactsIn(shard))
			}
		}
	}
	return count
}

// Voyager is a traveller, identified by the number of their passport.
type Voyager int

func (v Voyager) Document() identity.Document {
	return identity.Document{Kind: identity.Passport, Number: fmt.Sprintf("E%08d", int(v)), Country: "CHN"}
}

func (v Voyager) Json(more string) string {
	doc, _ := json.Marshal(v.Document())
	return fmt.Sprintf(`{"document":%s,%s}`, doc, more)
}

func (province *Province) Person(v Voyager) identity.Person {
	return province.API.Hasher.Person(v.Document())
}

func (province *Province) Receives(v Voyager, from ...string) {
	province.T.Helper()
	province.Hears(PhoneOf(province.Person(v)), "/v1/arrivals", v.Json(fmt.Sprintf(`"from":["%s"],"to":"%.2s0103"`, strings.Join(from, `","`), province.Code)), `"accepted":1`)
}

func (province *Province) Travels(v Voyager) (a struct {
	Arrivals []struct {
		ID, State string
		Provinces []struct{ State string }
	}
	Tests, Measures []struct{ ID string }
	FollowedBy      []struct{ Ended, Unasked bool } `json:"followed_by"`
}) {
	province.T.Helper()
	province.GetAs(PhoneOf(province.Person(v)), "/v1/arrivals?person="+province.Person(v).String(), &a)
	return a
}

// Finds stores a traveller's tests in both carriers' middle stores, as a record from the first carrier.
func (province *Province) Finds(v Voyager, x pb.Person) {
	for _, c := range province.Carriers {
		c.Store.Put(0, province.Person(v), x)
	}
}

func (province *Province) Restricts(v Voyager, cause, more string) {
	province.T.Helper()
	province.OfficersDecide("/v1/restrictions", v.Json(fmt.Sprintf(`"reason":%q,"evidence":"case 7"%s`, cause, more)))
}

func (province *Province) Releases(v Voyager) {
	province.T.Helper()
	var held struct{ Restrictions []struct{ ID string } }
	province.GetAs(province.Staff("three", access.Officer), "/v1/restrictions?person="+province.Person(v).String(), &held)
	province.OfficersDecide("/v1/releases", v.Json(fmt.Sprintf(`"restrictions":[%q],"reason":"well","evidence":"form 4"`, held.Restrictions[0].ID)))
}

// Shows checks the colour and first reason, such as "red close_contact", at each carrier that is up.
func (province *Province) Shows(v Voyager, want string) (a api.Answer) {
	province.T.Helper()
	province.Share()
	for i, c := range province.Carriers {
		if c.lost.Load() {
			continue
		}
		a = api.Answer{}
		if c.GetAs(PhoneOf(province.Person(v)), "/v1/code?person="+province.Person(v).String(), &a); a.Colour+" "+a.Reasons[0].Code != want {
			province.T.Fatalf("carrier %d of %s shows %d %s because %s, want %s", i, province.Code, v, a.Colour, ReasonsOf(a), want)
		}
	}
	return a
}

// PlayedPeer is a fake province whose messages the test writes. It records every row that it receives.
type PlayedPeer struct {
	protocol.Self
	To   *Province
	Card protocol.Card   // the card of the province To
	Own  string          // the played peer's own card, as JSON
	Hang chan struct{}   // it answers when this is closed
	Says protocol.Result // the result for each row; the default is protocol.Taken

	Mu   sync.Mutex
	Rows map[protocol.Type][]json.RawMessage
}

func (province *Province) Plays(code, terms string) *PlayedPeer {
	secret, err := protocol.NewSecret()
	key, bad := protocol.ParseKey(secret)
	card, worse := protocol.ParseCard([]byte(province.Card))
	if err := errors.Join(err, bad, worse); err != nil {
		province.T.Fatal(err)
	}
	p := &PlayedPeer{Self: protocol.Self{Province: code, Keys: []protocol.Key{key}}, To: province, Card: card, Rows: map[protocol.Type][]json.RawMessage{}}
	server := httptest.NewServer(p)
	province.T.Cleanup(server.Close)
	own, _ := json.Marshal(protocol.Card{Version: 1, Province: code, Name: colour.Text{ZH: "外", EN: "out"}, Telephone: "12320", URLs: []string{server.URL}, Keys: []protocol.PublicKey{key.Public()}})
	p.Own = string(own)
	province.Trusts(p.Own, terms)
	return p
}

func (p *PlayedPeer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	envelope, _ := io.ReadAll(r.Body)
	if p.Hang != nil {
		<-p.Hang
	}
	m, err := p.Open(envelope, &p.Card)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	p.Mu.Lock()
	defer p.Mu.Unlock()
	p.Rows[m.Type] = append(p.Rows[m.Type], m.Rows...)
	envelope, _ = p.Seal(protocol.Message{Type: protocol.Receipt, ID: m.ID, SentAt: m.SentAt, Durable: true, Results: slices.Repeat([]protocol.Result{cmp.Or(p.Says, protocol.Taken)}, len(m.Rows))}, &p.Card)
	_, _ = w.Write(envelope)
}

func (p *PlayedPeer) Message(kind protocol.Type, rows ...any) protocol.Message {
	m := protocol.Message{Type: kind, ID: "1", SentAt: p.To.Clock.Now().UnixMilli()}
	for _, r := range rows {
		raw, _ := json.Marshal(r)
		m.Rows = append(m.Rows, raw)
	}
	return m
}

// Post returns the results of an envelope, or the status and code of its refusal.
func (p *PlayedPeer) Post(envelope []byte, err error) string {
	if err != nil {
		p.To.T.Fatal(err)
	}
	w := httptest.NewRecorder()
	p.To.Server.ServeHTTP(w, httptest.NewRequest("POST", protocol.Path, bytes.NewReader(envelope)))
	if receipt, err := p.Open(w.Body.Bytes(), &p.Card); err == nil {
		return strings.Trim(fmt.Sprint(receipt.Results), "[]")
	}
	var said writeResponse
	_ = json.Unmarshal(w.Body.Bytes(), &said)
	return fmt.Sprint(w.Code, " ", said.Code)
}

func (p *PlayedPeer) Sends(want string, kind protocol.Type, rows ...any) {
	p.To.T.Helper()
	if answer := p.Post(p.Seal(p.Message(kind, rows...), &p.Card)); answer != want {
		p.To.T.Fatalf("%s are answered %q, want %q", kind, answer, want)
	}
}

func (province *Province) EndsCovid() {
	province.T.Helper()
	province.OfficersDecide("/v1/outbreaks/endings", province.OutbreakJSON("covid-19", province.Code, 0))
	province.Share()
}

func (province *Province) DeclaresCovid(days time.Duration) {
	province.T.Helper()
	province.OfficersDecide("/v1/outbreaks", province.OutbreakJSON("covid-19", province.Code, days))
	province.Share()
}

// Restarts closes each carrier's exchange, which drops the messages that it has queued.
func (n *Nation) Restarts() {
	for _, province := range n.Provinces {
		for _, c := range province.Carriers {
			c.API.Internals().Exchange.Close()
		}
	}
}

// SwapsFiles exchanges files in both directions, twice. Each file takes a day.
func (n *Nation) SwapsFiles() {
	for i := range 4 {
		from, to := n.Provinces[1-i%2], n.Provinces[i%2]
		file := from.Exports(to)
		n.After(24 * time.Hour)
		for _, line := range file {
			to.Hears(to.Staff("one", access.Operator), "/v1/exchange/imports", line, `"results"`)
		}
	}
}

func (province *Province) HasArrival(v Voyager, want string) {
	province.T.Helper()
	if got := province.Travels(v).Arrivals[0].State; got != want {
		province.T.Fatalf("the arrival of %d is %s, want %s", v, got, want)
	}
}

func (province *Province) SwabsToday(v Voyager, o pb.Outcome) {
	province.Finds(v, pb.Person{Tubes: []pb.Tube{Tested(o, 1, Now.Sub(province.Clock.Now())+7*time.Hour)}})
}

// StoresReach says how far both stores have heard of one carrier; 0: until now.
func (province *Province) StoresReach(at int64) {
	for _, c := range province.Carriers {
		c.Store.CutAt.Store(at)
	}
}

func (province *Province) AsksForALocalTest(v Voyager, shown string) {
	province.T.Helper()
	if a := province.Shows(v, shown); !strings.Contains(ReasonsOf(a), "local_test_needed") {
		province.T.Fatal(ReasonsOf(a))
	}
}

// Stops has somebody ask for the end of their newest arrival.
func (province *Province) Stops(v Voyager, want string) {
	province.T.Helper()
	province.Hears(PhoneOf(province.Person(v)), "/v1/arrivals/end", v.Json(fmt.Sprintf(`"arrival":%q`, province.Travels(v).Arrivals[0].ID)), want)
}

func (province *Province) JoinsDocuments(a, b Voyager) {
	province.T.Helper()
	province.OfficersDecide("/v1/joins", a.Json(fmt.Sprintf(`"other":{"person":%q},"evidence":"renewed"`, province.Person(b))))
}

// Sweeps has both carriers vote by the province's orders, and the first sweep.
func (province *Province) Sweeps() {
	province.T.Helper()
	orders, err := province.API.Orders(province.T.Context())
	orders.Confirmed = province.Clock.Now().UnixMilli() // in place of the votes of the days between
	for _, name := range []string{"mobile", "unicom"} {
		b := retention.Ballot{Carrier: name, Carriers: []string{"mobile", "unicom"}, Now: province.Clock.Now().UnixMilli(), Orders: orders}
		vote, _ := b.Next(province.Proposer.State(0))
		for shard := 0; shard < province.Proposer.Shards() && vote != nil && err == nil; shard++ {
			if _, err = province.Proposer.Propose(province.T.Context(), shard, machine.Proposal{Commands: [][]byte{vote.Fact()}}); err == nil {
				err = province.Proposer.Sweep(shard)
			}
		}
	}
	if err != nil {
		province.T.Fatal(err)
	}
}

func (province *Province) Holds(v Voyager, kind displaypb.Kind) bool {
	return slices.ContainsFunc(province.FactsIn(province.API.Internals().Core.ShardOf(province.Person(v))), func(raw []byte) bool {
		f, err := displaypb.Decode(raw)
		return err == nil && f.Kind() == kind && displaypb.PersonOf(f) == displaypb.Person(province.Person(v))
	})
}

// Exports exports a file for a peer, and returns the request bodies that import its lines.
func (province *Province) Exports(to *Province) (bodies []string) {
	sum := sha256.New()
	for more, digest := "", ""; ; {
		var page struct {
			Lines [][]byte
			Next  string
		}
		_ = json.Unmarshal([]byte(province.Hears(province.Staff("one", access.Operator), "/v1/exchange/exports", fmt.Sprintf(`{"peer":%q%s%s}`, to.Code, more, digest), `"lines"`)), &page)
		for _, line := range page.Lines {
			text, _ := json.Marshal(line)
			sum.Write(line)
			bodies = append(bodies, fmt.Sprintf(`{"line":%s%s}`, text, digest))
		}
		switch {
		case digest != "":
			return bodies
		case page.Next != "":
			more = fmt.Sprintf(`,"after":%q`, page.Next)
		default:
			digest = fmt.Sprintf(`,"digest":"%x"`, sum.Sum(nil))
		}
	}
}

func (province *Province) Imports(file []string, words ...string) {
	province.T.Helper()
	for _, line := range file[:len(file)-1] {
		province.Hears(province.Staff("one", access.Operator), "/v1/exchange/imports", line, `"results":{"taken"`)
	}
	province.Hears(province.Staff("one", access.Operator), "/v1/exchange/imports", file[len(file)-1], words...)
}
