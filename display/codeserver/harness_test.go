package codeserver

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/replica"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/keyring"
	"qianma/display/source"
	"qianma/display/token"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

const (
	testShards = 2
	hourMS     = int64(time.Hour / time.Millisecond)
	dayMS      = 24 * hourMS
)

var morning = time.Date(2022, 3, 1, 0, 0, 0, 0, time.UTC) // 08:00 in China

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// province has what its code servers share: keys, a clock, the facts of one display, and a middle store
// that says the same of everybody.
type province struct {
	t       testing.TB
	clock   *clocktest.Manual
	secrets Secrets
	issuers *access.Keys
	marks   [testShards]fact.Mark
	servers []*server
	lookup  []byte // the store's answer about one person
}

func newProvince(t testing.TB) *province {
	p, dir := &province{t: t, clock: clocktest.NewManual(morning)}, t.TempDir()
	_, err := access.EnsureIssuer(dir, "unicom", morning.Add(-time.Hour))
	must(t, errors.Join(err, token.GenerateKey(dir, "unicom", morning.Add(-time.Hour), 1000*24*time.Hour), identity.NewKey(filepath.Join(dir, vault.KeyFile))))
	var errs [4]error
	p.issuers, errs[0] = access.OpenKeys(dir, "unicom")
	p.secrets.Keys, errs[1] = keyring.Open(dir, "unicom")
	p.secrets.Vault, errs[2] = vault.Load(filepath.Join(dir, vault.KeyFile))
	p.secrets.Hasher, errs[3] = identity.NewHasher(make([]byte, identity.KeySize))
	must(t, errors.Join(errs[:]...))
	p.everybodyHas(pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, LastDay: 18900}})
	return p
}

func (p *province) now() int64 { return p.clock.Now().UnixMilli() }

func (p *province) everybodyHas(records pb.Person) {
	answer := pb.LookupResponse{Persons: []pb.Person{records}, AnsweredAt: p.now(), ServedBy: "unicom-middlestore-1"}
	for _, subsystem := range []string{"nucleic", "vaccine"} {
		answer.Freshness = append(answer.Freshness, pb.Freshness{Carrier: "unicom", Subsystem: subsystem, AsOf: p.now()})
		answer.Marks = append(answer.Marks, pb.Mark{Origin: pb.OriginKey("unicom/" + subsystem + "/0/1"), Seq: 1_000_000})
	}
	answer.Marks = answer.Marks.Seen(nil, nil)
	p.lookup = answer.Append(nil)
}

// Call implements source.Caller.
func (p *province) Call(context.Context, string, string, []byte) ([]byte, error) {
	return p.lookup, nil
}

// commit has every code server fold facts, each in its person's shard. It returns the id of the last fact.
func (p *province) commit(facts ...displaypb.Body) (id displaypb.ID) {
	for _, f := range facts {
		encoded, who := displaypb.Append(nil, f), displaypb.PersonOf(f)
		p.commitIn(machine.ShardOfKey(who[:], testShards), encoded)
		id = displaypb.FactID(encoded)
	}
	return id
}

func (p *province) commitIn(shard int, encoded []byte) {
	block := fact.Block{
		Origin: fact.Origin{Carrier: "unicom", Subsystem: "display", Shard: uint16(shard), Incarnation: 1},
		First:  p.marks[shard].Seq + 1, Prev: p.marks[shard].Digest, Count: 1, Stamp: p.clock.Now().UnixNano(), Body: fact.AppendFact(nil, encoded),
	}
	p.marks[shard] = block.Mark()
	for _, s := range p.servers {
		if err := s.mirror.Fold(context.Background(), []fact.Block{block}); err != nil {
			p.t.Error(err)
		}
	}
}

// application says that a person lives in a division.
func (p *province) application(who identity.Person, division string, at int64) *displaypb.CitizenApplied {
	f := &displaypb.CitizenApplied{Person: displaypb.Person(who), At: at, DocumentKind: "resident", Division: division}
	var err error
	f.KeyID, f.Sealed, err = p.secrets.Vault.Seal(who, vault.Citizen{Name: "张三"})
	must(p.t, err)
	return f
}

// callRoundAndArea opens a testing round in Yunyan, and a risk area in one of its townships.
func (p *province) callRoundAndArea() (round displaypb.ID) {
	p.commit(
		&displaypb.RoundCalled{Title: "round", Divisions: "520103", Opens: p.now() - hourMS, Closes: p.now() + 3*dayMS, Source: "520103", Operator: "a", Approver: "b", At: p.now()},
		&displaypb.AreaDeclared{Division: "520103001", Words: "a street", Grade: "high", From: p.now() - hourMS, Until: p.now() + 60*dayMS, Source: "520103", Operator: "a", Approver: "b", At: p.now()},
	)
	v, err := p.servers[0].mirror.View(0)
	must(p.t, err)
	defer v.Close()
	v.Scan([]byte("Or"), []byte("Os"), func(key, _ []byte) bool { round = displaypb.ID(key[2:]); return false })
	return round
}

// phone is a device.
type phone struct {
	owner  identity.Person
	secret string
}

// session signs a person in on the phone for a year.
func (d phone) session(who identity.Person, proof string, at int64) *displaypb.SessionOpened {
	id := displaypb.IDOf([]byte("qianma device\n" + d.owner.String() + d.secret))
	return &displaypb.SessionOpened{Person: displaypb.Person(who), Device: id, Proof: proof, At: at, Until: at + 365*dayMS}
}

func (d phone) opening(who identity.Person, more string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, "/v1/opening?lang=zh&person="+who.String()+more, nil)
	r.Host, r.RemoteAddr = "localhost", "127.0.0.1:1"
	r.Header.Set("Authorization", "Device "+d.owner.String()+"."+d.secret)
	return r
}

// server is a code server on a real mirror, without a network. Its jobs run only when a test calls them.
type server struct {
	*follower // for the methods of Facts that write nothing
	province  *province
	mirror    *replica.Mirror
	cache     *Cache
	web       *web.Server
	fillStep  jobs.Step

	views, seeks, peeks int
	isDiskFailing       bool   // views miss rows, and say so when they are closed
	onView              func() // called after a view has been opened; may be nil
	onAwait             func() // called before the server waits for folds; may be nil
	afterFold           func() // called before a folded fact is committed; may be nil
}

// newServer starts a code server. With a bound of 0 bytes for sessions, every opening reads the mirror's rows.
func (p *province) newServer(sessionBytes int64) *server {
	t, quiet := p.t, slog.New(slog.DiscardHandler)
	s := &server{province: p, cache: newCache(0, 0, sessionBytes)}
	machines := s.cache.Machines(p.secrets.Hasher)
	var err error
	s.mirror, err = replica.OpenMirror(replica.Config{
		Subsystem: "display", Shards: testShards, Dir: "mirror", FS: vfs.NewMem(), Logger: quiet,
		Machine: func(shard int) machine.Machine { return hooked{machines(shard).(displayMachine), s} },
	})
	must(t, err)
	s.follower = &follower{Mirror: s.mirror}
	kept, err := source.OpenCopy(source.CopyConfig{Dir: "copy", FS: vfs.NewMem()})
	must(t, err)
	tests, err := source.Open(source.Config{Caller: p, Own: []string{"unicom-middlestore-1"}, Copy: kept, Clock: unhurried{p.clock}})
	must(t, err)
	guard, err := access.NewGuard(access.Config{Province: "test", Mode: access.Enforce, Keys: p.issuers, Clock: p.clock})
	must(t, err)
	s.web, err = web.New(web.Config{Addr: "127.0.0.1:0", Name: "unicom-codeserver-1", Guard: guard, Clock: clocktest.NewManual(morning), Logger: quiet})
	must(t, err)
	t.Cleanup(func() {
		must(t, errors.Join(s.web.Close(context.Background()), tests.Close(), kept.Close(), s.mirror.Close()))
	})

	version := func() string { return "1" }
	h := NewHandler(Config{
		Name: "unicom-codeserver-1", Carrier: "unicom", Division: "520000", Facts: s, Cache: s.cache, Source: tests, Secrets: p.secrets,
		DoorsVersion: version, Clock: p.clock, Logger: quiet,
	})
	h.Register(s.web)
	for _, part := range h.path.Parts {
		if i := slices.IndexFunc(part.PhoneJobs, func(j jobs.Job) bool { return j.Name == "read-sessions" }); i >= 0 {
			s.fillStep = part.PhoneJobs[i].Begin()
		}
	}
	p.servers = append(p.servers, s)
	return s
}

// fill runs the job that reads sessions until nobody is left to read.
func (s *server) fill() { must(s.province.t, s.fillStep.Finish(context.Background())) }

func (s *server) serve(r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	s.web.ServeHTTP(w, r)
	return w
}

func (s *server) AsOf() (newest, others time.Time) {
	return s.province.clock.Now(), s.province.clock.Now()
}

func (s *server) Sync(context.Context) bool { return true }

func (s *server) AwaitFolds() {
	if s.onAwait != nil {
		s.onAwait()
	}
	s.mirror.AwaitFolds()
}

func (s *server) Peek(shard int, key []byte) ([]byte, bool, error) {
	s.peeks++
	return s.mirror.Peek(shard, key)
}

func (s *server) View(_ context.Context, shard int, _ bool) (machine.View, error) {
	s.views++
	v, err := s.mirror.View(shard)
	if s.onView != nil {
		s.onView()
	}
	if s.isDiskFailing {
		return failingView{v}, err
	}
	return countingView{v, &s.seeks}, err
}

// failingView misses the rows without a value, such as a session's end.
type failingView struct{ machine.View }

func (v failingView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.View.Scan(start, end, func(key, value []byte) bool { return len(value) == 0 || fn(key, value) })
}

func (v failingView) Close() error {
	return errors.Join(v.View.Close(), errors.New("the disk has failed"))
}

type countingView struct {
	machine.View
	seeks *int
}

func (v countingView) Get(key []byte) ([]byte, bool) {
	*v.seeks++
	return v.View.Get(key)
}

func (v countingView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	*v.seeks++
	v.View.Scan(start, end, fn)
}

// displayMachine is what a mirror asks of display's machine.
type displayMachine interface {
	machine.Observed
	machine.Seeker
	machine.Versioned
	retention.Forgetter
}

type hooked struct {
	displayMachine
	server *server
}

func (m hooked) Fold(tx machine.Tx, encoded []byte) error {
	err := m.displayMachine.Fold(tx, encoded)
	if m.server.afterFold != nil {
		m.server.afterFold()
	}
	return err
}

// unhurried is the clock of a source: lookups do not wait for company, and none times out.
type unhurried struct{ clock.Clock }

func (u unhurried) After(d time.Duration) <-chan time.Time {
	if d > 10*time.Millisecond {
		return nil
	}
	return u.Clock.After(0)
}
