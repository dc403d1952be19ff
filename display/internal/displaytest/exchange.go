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
	Cut       atomic.Bool // the line between provinces
}

type Province struct {
	*Enforced // of the first carrier
	nation    *Nation
	Code      string
	Carriers  [2]*landCarrier
	Apart     atomic.Bool // its carriers are
	Card      string

	mu    sync.Mutex
	Asked []access.Note
}

type landCarrier struct {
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
	l := &Province{nation: n, Code: code}
	base.Guard.Listen(func(note access.Note) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if note.Caller != nil && strings.HasPrefix(note.Caller.Principal, "peer:") {
			l.Asked = append(l.Asked, note)
		}
	})
	for i, g := range []*Enforced{base, base.OtherCarrier()} {
		l.Carriers[i] = l.carrier(i, g)
	}
	l.Enforced, n.Provinces = l.Carriers[0].Enforced, append(n.Provinces, l)
	l.MakeCard("")
	return l
}

func (l *Province) carrier(i int, g *Enforced) *landCarrier {
	t := l.nation.T
	c := &landCarrier{Store: &ChangingStore{Gate: g, People: map[pb.PersonID]pb.Person{}}, shared: map[int]int{}}
	src, err := source.Open(source.Config{Caller: c.Store, Own: []string{"own"}, Clock: Patient{clock.Real}})
	hasher, bad := identity.NewHasher(bytes.Repeat([]byte{l.Code[0] ^ l.Code[1]<<4}, identity.KeySize))
	if err != nil || bad != nil {
		t.Fatal(err, bad)
	}
	g.Proposer.Replicate()
	c.Enforced = g.Peer(func(config *api.Config) {
		config.Division, config.Source, config.Hasher = l.Code, src, hasher
		config.Others = func(int) (time.Time, bool) {
			if l.Apart.Load() {
				return g.Clock.Now().Add(-time.Minute), true
			}
			return g.Clock.Now(), true
		}
		config.Exchange = api.Exchange{Leads: func() bool { return !c.lost.Load() }, Marks: func(shard int) map[fact.Origin]fact.Mark {
			marks := map[fact.Origin]fact.Mark{}
			for _, b := range append(g.Proposer.Blocks(shard), l.Carriers[1-i].Proposer.Blocks(shard)[:c.shared[shard]]...) {
				marks[b.Origin] = fact.Mark{Seq: b.Last()}
			}
			return marks
		}}
	})
	door := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.lost.Load() || l.nation.Cut.Load() {
			panic(http.ErrAbortHandler)
		}
		c.Server.ServeHTTP(w, r)
	}))
	c.URL = door.URL
	t.Cleanup(func() { c.API.Internals().Exchange.Close(); door.Close(); _ = src.Close() })
	return c
}

// TwoProvinces trust each other.
func TwoProvinces(t *testing.T) (n *Nation, tianjin, guizhou *Province) {
	n = &Nation{T: t}
	tianjin, guizhou = n.Found("120000"), n.Found("520000")
	tianjin.Trusts(guizhou.Card, "")
	guizhou.Trusts(tianjin.Card, "")
	return n, tianjin, guizhou
}

func (l *Province) Staff(name string, role access.Role) access.Caller {
	return Caller(name, l.Code, role)
}

func (l *Province) MakeCard(more string) {
	l.T.Helper()
	if !strings.Contains(more, "urls") {
		more += fmt.Sprintf(`,"urls":[%q,%q]`, l.Carriers[0].URL, l.Carriers[1].URL)
	}
	l.Card = l.Hears(l.Staff("one", access.Operator), "/v1/exchange/card", fmt.Sprintf(`{"name":{"zh":"省%s","en":"province"},"telephone":"0%.2[1]s-12345"%s}`, l.Code, more), "age1")
}

func (l *Province) OperatorsDecide(path, body string) {
	l.T.Helper()
	l.MustDecide(l.Staff("two", access.Operator), l.ProposeAs(l.Staff("one", access.Operator), path, body), false)
	l.Share()
}

func (l *Province) Trusts(card, more string) {
	l.T.Helper()
	l.OperatorsDecide("/v1/exchange/trust", fmt.Sprintf(`{"card":%q%s}`, card, more))
}

func (l *Province) OfficersDecide(path, body string) {
	l.T.Helper()
	l.MustDecide(l.Staff("four", access.Approver), l.ProposeAs(l.Staff("three", access.Officer), path, body), false)
}

// Share gives the carriers each other's facts, unless they are apart.
func (l *Province) Share() {
	for i, c := range l.Carriers {
		for shard := 0; shard < c.Proposer.Shards() && !l.Apart.Load(); shard++ {
			blocks := l.Carriers[1-i].Proposer.Blocks(shard)
			if err := c.Proposer.Ingest(shard, blocks[c.shared[shard]:]); err != nil {
				l.T.Fatal(err)
			}
			c.shared[shard] = len(blocks)
		}
	}
}

// Loses a carrier; the other takes the requests.
func (l *Province) Loses(carrier int) {
	l.Apart.Store(true)
	l.Carriers[carrier].lost.Store(true)
	l.Enforced = l.Carriers[1-carrier].Enforced
}

// After lets time pass, and then every sender work, far too briefly for a pass of repairs.
func (n *Nation) After(d time.Duration) {
	n.T.Helper()
	for range 4 {
		for _, l := range n.Provinces {
			l.Clock.Advance(d + time.Second)
		}
		d = 0
		for _, l := range n.Provinces {
			for _, c := range l.Carriers {
				l.Share()
				c.MustPass("exchange")
				c.API.Internals().Exchange.Wait()
			}
		}
	}
}

func (n *Nation) Facts() (count int) {
	for _, l := range n.Provinces {
		for _, c := range l.Carriers {
			for shard := range c.Proposer.Shards() {
				count += len(c.FactsIn(shard))
			}
		}
	}
	return count
}

// Voyager is somebody's passport.
type Voyager int

func (v Voyager) Document() identity.Document {
	return identity.Document{Kind: identity.Passport, Number: fmt.Sprintf("E%08d", int(v)), Country: "CHN"}
}

func (v Voyager) Json(more string) string {
	doc, _ := json.Marshal(v.Document())
	return fmt.Sprintf(`{"document":%s,%s}`, doc, more)
}

func (l *Province) Person(v Voyager) identity.Person { return l.API.Hasher.Person(v.Document()) }

func (l *Province) Receives(v Voyager, from ...string) {
	l.T.Helper()
	l.Hears(PhoneOf(l.Person(v)), "/v1/arrivals", v.Json(fmt.Sprintf(`"from":["%s"],"to":"%.2s0103"`, strings.Join(from, `","`), l.Code)), `"accepted":1`)
}

func (l *Province) Travels(v Voyager) (a struct {
	Arrivals []struct {
		ID, State string
		Provinces []struct{ State string }
	}
	Tests, Measures []struct{ ID string }
	FollowedBy      []struct{ Ended, Unasked bool } `json:"followed_by"`
}) {
	l.T.Helper()
	l.GetAs(PhoneOf(l.Person(v)), "/v1/arrivals?person="+l.Person(v).String(), &a)
	return a
}

// Finds gives both carriers' stores a record that the first has made.
func (l *Province) Finds(v Voyager, x pb.Person) {
	for _, c := range l.Carriers {
		c.Store.Put(0, l.Person(v), x)
	}
}

func (l *Province) Restricts(v Voyager, cause, more string) {
	l.T.Helper()
	l.OfficersDecide("/v1/restrictions", v.Json(fmt.Sprintf(`"reason":%q,"evidence":"case 7"%s`, cause, more)))
}

func (l *Province) Releases(v Voyager) {
	l.T.Helper()
	var held struct{ Restrictions []struct{ ID string } }
	l.GetAs(l.Staff("three", access.Officer), "/v1/restrictions?person="+l.Person(v).String(), &held)
	l.OfficersDecide("/v1/releases", v.Json(fmt.Sprintf(`"restrictions":[%q],"reason":"well","evidence":"form 4"`, held.Restrictions[0].ID)))
}

// Shows wants a colour and a first reason at each carrier that lives.
func (l *Province) Shows(v Voyager, want string) (a api.Answer) {
	l.T.Helper()
	l.Share()
	for i, c := range l.Carriers {
		if c.lost.Load() {
			continue
		}
		a = api.Answer{}
		if c.GetAs(PhoneOf(l.Person(v)), "/v1/code?person="+l.Person(v).String(), &a); a.Colour+" "+a.Reasons[0].Code != want {
			l.T.Fatalf("carrier %d of %s shows %d %s because %s, want %s", i, l.Code, v, a.Colour, ReasonsOf(a), want)
		}
	}
	return a
}

// PlayedPeer is one whose messages the test writes. It takes all that it is sent.
type PlayedPeer struct {
	protocol.Self
	To   *Province
	Card protocol.Card   // of that
	Own  string          // its card
	Hang chan struct{}   // it answers when this is closed
	Says protocol.Result // in the place of taken

	Mu   sync.Mutex
	Rows map[protocol.Type][]json.RawMessage
}

func (l *Province) Plays(code, terms string) *PlayedPeer {
	secret, err := protocol.NewSecret()
	key, bad := protocol.ParseKey(secret)
	card, worse := protocol.ParseCard([]byte(l.Card))
	if err := errors.Join(err, bad, worse); err != nil {
		l.T.Fatal(err)
	}
	p := &PlayedPeer{Self: protocol.Self{Province: code, Keys: []protocol.Key{key}}, To: l, Card: card, Rows: map[protocol.Type][]json.RawMessage{}}
	door := httptest.NewServer(p)
	l.T.Cleanup(door.Close)
	own, _ := json.Marshal(protocol.Card{Version: 1, Province: code, Name: colour.Text{ZH: "外", EN: "out"}, Telephone: "12320", URLs: []string{door.URL}, Keys: []protocol.PublicKey{key.Public()}})
	p.Own = string(own)
	l.Trusts(p.Own, terms)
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
	var said written
	_ = json.Unmarshal(w.Body.Bytes(), &said)
	return fmt.Sprint(w.Code, " ", said.Code)
}

func (p *PlayedPeer) Sends(want string, kind protocol.Type, rows ...any) {
	p.To.T.Helper()
	if answer := p.Post(p.Seal(p.Message(kind, rows...), &p.Card)); answer != want {
		p.To.T.Fatalf("%s are answered %q, want %q", kind, answer, want)
	}
}

func (l *Province) EndsCovid() {
	l.T.Helper()
	l.OfficersDecide("/v1/outbreaks/endings", l.OutbreakJSON("covid-19", l.Code, 0))
	l.Share()
}

func (l *Province) DeclaresCovid(days time.Duration) {
	l.T.Helper()
	l.OfficersDecide("/v1/outbreaks", l.OutbreakJSON("covid-19", l.Code, days))
	l.Share()
}

// Restarts has every sender forget what waits.
func (n *Nation) Restarts() {
	for _, l := range n.Provinces {
		for _, c := range l.Carriers {
			c.API.Internals().Exchange.Close()
		}
	}
}

// SwapsFiles has a file go each way, twice, and each take a day.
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

func (l *Province) HasArrival(v Voyager, want string) {
	l.T.Helper()
	if got := l.Travels(v).Arrivals[0].State; got != want {
		l.T.Fatalf("the arrival of %d is %s, want %s", v, got, want)
	}
}

func (l *Province) SwabsToday(v Voyager, o pb.Outcome) {
	l.Finds(v, pb.Person{Tubes: []pb.Tube{Tested(o, 1, Now.Sub(l.Clock.Now())+7*time.Hour)}})
}

// StoresReach says how far both stores have heard of one carrier; 0: until now.
func (l *Province) StoresReach(at int64) {
	for _, c := range l.Carriers {
		c.Store.CutAt.Store(at)
	}
}

func (l *Province) AsksForALocalTest(v Voyager, shown string) {
	l.T.Helper()
	if a := l.Shows(v, shown); !strings.Contains(ReasonsOf(a), "local_test_needed") {
		l.T.Fatal(ReasonsOf(a))
	}
}

// Stops has somebody ask for the end of their newest arrival.
func (l *Province) Stops(v Voyager, want string) {
	l.T.Helper()
	l.Hears(PhoneOf(l.Person(v)), "/v1/arrivals/end", v.Json(fmt.Sprintf(`"arrival":%q`, l.Travels(v).Arrivals[0].ID)), want)
}

func (l *Province) JoinsDocuments(a, b Voyager) {
	l.T.Helper()
	l.OfficersDecide("/v1/joins", a.Json(fmt.Sprintf(`"other":{"person":%q},"evidence":"renewed"`, l.Person(b))))
}

// Sweeps has both carriers vote by the province's orders, and the first sweep.
func (l *Province) Sweeps() {
	l.T.Helper()
	orders, err := l.API.Orders(l.T.Context())
	orders.Confirmed = l.Clock.Now().UnixMilli() // in place of the votes of the days between
	for _, name := range []string{"mobile", "unicom"} {
		b := retention.Ballot{Carrier: name, Carriers: []string{"mobile", "unicom"}, Now: l.Clock.Now().UnixMilli(), Orders: orders}
		vote, _ := b.Next(l.Proposer.State(0))
		for shard := 0; shard < l.Proposer.Shards() && vote != nil && err == nil; shard++ {
			if _, err = l.Proposer.Propose(l.T.Context(), shard, machine.Proposal{Commands: [][]byte{vote.Fact()}}); err == nil {
				err = l.Proposer.Sweep(shard)
			}
		}
	}
	if err != nil {
		l.T.Fatal(err)
	}
}

func (l *Province) Holds(v Voyager, kind displaypb.Kind) bool {
	return slices.ContainsFunc(l.FactsIn(l.API.Internals().Core.ShardOf(l.Person(v))), func(raw []byte) bool {
		f, err := displaypb.Decode(raw)
		return err == nil && f.Kind() == kind && displaypb.PersonOf(f) == displaypb.Person(l.Person(v))
	})
}

// Exports is a file as the bodies that import its lines.
func (l *Province) Exports(to *Province) (bodies []string) {
	sum := sha256.New()
	for more, digest := "", ""; ; {
		var page struct {
			Lines [][]byte
			Next  string
		}
		_ = json.Unmarshal([]byte(l.Hears(l.Staff("one", access.Operator), "/v1/exchange/exports", fmt.Sprintf(`{"peer":%q%s%s}`, to.Code, more, digest), `"lines"`)), &page)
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

func (l *Province) Imports(file []string, words ...string) {
	l.T.Helper()
	for _, line := range file[:len(file)-1] {
		l.Hears(l.Staff("one", access.Operator), "/v1/exchange/imports", line, `"results":{"taken"`)
	}
	l.Hears(l.Staff("one", access.Operator), "/v1/exchange/imports", file[len(file)-1], words...)
}
