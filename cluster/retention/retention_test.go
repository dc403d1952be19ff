package retention_test

import (
	"context"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
)

const (
	day   = retention.Day
	start = 20_000 * day
	tests = retention.Tests
)

var (
	carriers = []string{"mobile", "unicom"}
	somebody = retention.Person{1}
)

// bare is a machine with no facts of its own.
type bare struct{}

func (bare) Reset()                             {}
func (bare) Fold(tx machine.Tx, f []byte) error { return retention.Fold(tx, f) }
func (bare) Decide(r machine.Reader, at int64, c []byte) machine.Decision {
	return retention.Decide(r, at, c)
}

// province is the shard where people decide, with the line between the carriers whole.
type province struct {
	*machinetest.Mem
	retention.Orders
	t *testing.T
}

func published(t *testing.T) *province {
	return &province{machinetest.NewMem(), retention.Orders{Days: map[retention.Class]int{tests: 30}, Confirmed: start}, t}
}

// vote has each carrier vote by its clock; 0 is one that is away.
func (p *province) vote(clocks ...int64) *retention.Terms {
	for i, now := range clocks {
		v, err := (&retention.Ballot{Carrier: carriers[i], Carriers: carriers, Now: now, Orders: p.Orders}).Next(p)
		if v != nil && now != 0 {
			err = retention.Fold(p, v.Fact())
		}
		if err != nil {
			p.t.Fatal(err)
		}
	}
	return retention.TermsOf(p)
}

func TestTheHorizonFollowsTheSlowerCarrier(t *testing.T) {
	p := published(t)
	if got := p.vote(start, 0); got.Round() != "" || got.Expires(tests, somebody, 1) {
		t.Fatal("one vote deletes")
	}
	for _, step := range []struct {
		what                 string
		mobile, unicom, want int64 // days; -1: away
	}{
		{"both", 0, 0, 0}, {"the next day", 1, 1, 1}, {"one is away", 3, -1, 1}, {"still", 5, -1, 1}, {"it is back", 6, 6, 6},
		{"one is years ahead", 7, 999, 6}, {"both are", 999, 999, 6}, {"and stay so", 1000, 1000, 6}, {"they return", 8, 8, 8},
	} {
		unicom := start + step.unicom*day
		if step.unicom < 0 {
			unicom = 0
		}
		if got, want := p.vote(start+step.mobile*day, unicom).Horizons[tests], retention.HorizonAt(start+step.want*day, 30); got != want {
			t.Errorf("%s: the horizon is %d days off", step.what, (got-want)/day)
		}
	}
}

func TestAPauseKeepsOrdersUntilPeopleConfirmTheDate(t *testing.T) {
	p, later := published(t), start+500*day
	p.Preserved = []retention.Preserved{{Person: somebody}}
	p.vote(start, start)
	p.Preserved = nil
	if p.vote(later, later).Expires(tests, somebody, 1) {
		t.Error("the jump ended an order")
	}
	p.Confirmed = later
	if !p.vote(later, later).Expires(tests, somebody, start) {
		t.Error("the pause goes on")
	}
}

func TestAStepOfBothClocksDeletesNothingYoung(t *testing.T) {
	for step := int64(0); step < 5*day; step += day / 24 {
		p := published(t)
		p.vote(start, start)
		if p.vote(start+step, start+step).Expires(tests, somebody, start-30*day) {
			t.Fatalf("a step of %d hours", step*24/day)
		}
	}
}

func TestNobodyVotesUnasked(t *testing.T) {
	p := published(t)
	p.Orders = retention.Orders{}
	if p.vote(start, start); len(p.Keys()) > 0 {
		t.Error(p.Keys())
	}
}

func TestOneCarriersOrderOutweighsAnErasure(t *testing.T) {
	p := published(t)
	if err := retention.Fold(p, retention.Erasure{Until: start, Person: somebody}.Fact()); err != nil {
		t.Fatal(err)
	}
	if got := p.vote(start, start); !got.Erases(tests, somebody, start) || got.Erases(tests, somebody, start+1) || got.Erases(tests, retention.Person{2}, 0) {
		t.Error("the erasure is of one person, up to its time")
	}
	from := retention.HorizonAt(start, 30)
	p.Preserved = []retention.Preserved{{From: from + 10, Until: from + 20}}
	got := p.vote(0, start)
	if got.Drops(tests, somebody, from+10) || !got.Drops(tests, somebody, from+9) || !got.Drops(tests, somebody, from+20) || p.vote(start+day, start+day).Whole()[tests] != from+10 {
		t.Error("the order keeps its span, and no more")
	}
}

// Goal: a holder that sweeps after an order keeps the same tests as one that swept before it, and no
// order loses what an earlier one, or a cut line, has kept.
func TestALateOrderKeepsWhatAllHoldersHave(t *testing.T) {
	p := published(t)
	swept := p.vote(start, start).Horizons[tests]
	p.vote(start+day, 0)
	for i, order := range []retention.Preserved{{Person: somebody}, {Person: somebody}, {From: 1, Until: start}, {Person: somebody, From: 1}} {
		p.Preserved = []retention.Preserved{order}
		now := start + int64(2+i)*day
		if got := p.vote(now, now); !got.Expires(tests, somebody, swept-1) || got.Expires(tests, somebody, swept) || !got.Preserves(retention.Measures, somebody, 1, 1) {
			t.Errorf("order %d: %+v", i, retention.Votes(p))
		}
	}
}

func TestWithoutAPolicyVotesChangeNoBlock(t *testing.T) {
	rows := machinetest.FoldAll(bare{}, retentiontest.Votes(9, nil), nil)
	stays := func(votes [][]byte) bool { return retention.TermsOf(rows).Keep(nil, rows, votes[0]) != nil }
	if !stays(retentiontest.Votes(5, nil)) {
		t.Error("a vote for erasures alone is deleted")
	}
	if stays(retentiontest.Votes(5, retention.Horizons{tests: 1})) || stays(retentiontest.Votes(5, nil, retention.Preserved{Person: somebody})) {
		t.Error("a replaced vote keeps a horizon or a name")
	}
}

func TestOrderDoesNotMatter(t *testing.T) {
	facts := slices.Concat(retentiontest.Votes(5, retention.Horizons{tests: 1}), retentiontest.Votes(9, retention.Horizons{tests: 2}), retentiontest.Votes(9, nil))
	facts = append(facts, retention.Erasure{Until: 3, Person: somebody}.Fact(), retention.Erasure{Until: 4, Person: somebody}.Fact())
	rng := rand.New(rand.NewPCG(1, 1))
	for range 50 {
		mixed := slices.Repeat(facts, 2)
		rng.Shuffle(len(mixed), reflect.Swapper(mixed))
		machinetest.SameState(t, func() machine.Machine { return bare{} }, facts, mixed, nil)
	}
}

type group struct{ *machinetest.Proposer }

var origin = fact.Origin{Carrier: "mobile", Subsystem: "test", Incarnation: 1}

func (group) Marks(int) map[fact.Origin]fact.Mark { return map[fact.Origin]fact.Mark{origin: {Seq: 7}} }

func TestAShardCopiesVotesAndErasures(t *testing.T) {
	p, g, now := published(t), group{machinetest.NewProposer(1, func(int) machine.Machine { return bare{} })}, start-9*day
	g.Now = func() int64 { return now * 1e6 }
	for i := range int64(2500) {
		if err := retention.Fold(p, retention.Erasure{Until: start - i, Person: somebody}.Fact()); err != nil {
			t.Fatal(err)
		}
	}
	want := p.vote(start, start)
	ask := func(_ context.Context, q retention.Query) (retention.Page, error) { return q.Answer(p), nil }
	voters := []*retention.Voter{{Group: g, Carrier: "mobile"}, {Group: g, Carrier: "unicom"}}
	if err := voters[0].Copy(t.Context(), ask); err == nil || !strings.Contains(err.Error(), retention.CodeTooYoung) {
		t.Fatalf("by the shard's own clock the vote is early: %v", err)
	}
	now = start
	for _, v := range slices.Repeat(voters, 3) {
		if err := v.Copy(t.Context(), ask); err != nil {
			t.Fatal(err)
		}
	}
	got := retention.TermsOf(g.State(0))
	if got.Round() != want.Round() || len(g.Blocks(0)) != 3+2 {
		t.Errorf("%s in %d blocks, want %s in three of erasures and two votes", got.Round(), len(g.Blocks(0)), want.Round())
	}
	if !got.Reached(g.Marks(0)) || got.Reached(map[fact.Origin]fact.Mark{origin: {Seq: 6}}) {
		t.Error("a sweep waits for what the voter held")
	}
}

func TestStoredFactsKeepTheirMeaning(t *testing.T) {
	const who, seven = "\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00", "\x00\x00\x00\x00\x00\x00\x00"
	if e, ok := retention.DecodeErasure([]byte("\x8a\x7d\x18" + seven + "\x05" + who)); !ok || e != (retention.Erasure{Until: 5, Person: somebody}) {
		t.Errorf("%+v", e)
	}
	sample := "\x82\x7d\x8f\x01\x6d" + `{"carrier":"a","carriers":["a"],"number":1,"at":2,"trusted":3,"horizons":{"1":4},"erasures":5,"held":{"o":6}}` +
		who + "\x01" + seven + "\x07" + seven + "\x08"
	want := retention.Vote{
		Carrier: "a", Carriers: []string{"a"}, Number: 1, At: 2, Trusted: 3, Horizons: retention.Horizons{tests: 4}, Erasures: 5,
		Held: map[string]uint64{"o": 6}, Preserved: []retention.Preserved{{Person: somebody, Class: tests, From: 7, Until: 8}},
	}
	if v, ok := retention.DecodeVote([]byte(sample)); !ok || !reflect.DeepEqual(v, want) || string(want.Fact()) != sample {
		t.Errorf("%+v\n%q", v, want.Fact())
	}
	for n := range len(sample) {
		if _, ok := retention.DecodeVote([]byte(sample[:n])); ok {
			t.Errorf("%d bytes of it pass", n)
		}
	}
}

func TestClocksThatWereYearsBehindNeedNoNewPolicy(t *testing.T) {
	p := published(t)
	for d := range int64(9) {
		p.vote(start+d*day, start+d*day)
	}
	days := p.Days
	p.Days = nil // no policy had been approved by then
	p.vote(day, day)
	p.Days = days
	if now := start + 9*day; p.vote(now, now).Horizons[tests] != retention.HorizonAt(now, 30) {
		t.Error("the right time is doubted")
	}
}

func TestMoreMeasuresThanAVoteHoldsStopNoErasureAndNoOrder(t *testing.T) {
	p, ordered, first := published(t), retention.Person{2}, start-50*day
	for i := retention.MaxPreserved + 9; i >= 0; i-- {
		p.Preserved = append(p.Preserved, retention.Preserved{Person: retention.Person{3, byte(i), byte(i >> 8), byte(i >> 16)}, Class: tests, From: first + int64(i)})
	}
	p.Preserved = append(p.Preserved, retention.Preserved{Person: ordered, From: start - day})
	if err := retention.Fold(p, retention.Erasure{Until: start, Person: somebody}.Fact()); err != nil {
		t.Fatal(err)
	}
	got := p.vote(start, start)
	if !got.Erases(tests, somebody, start) || !got.Expires(tests, ordered, first-day) || !got.Preserves(tests, ordered, start, start) {
		t.Error("the erasure, the expiry or the order is missing")
	}
	if slices.ContainsFunc(p.Preserved, func(kept retention.Preserved) bool { return got.Drops(tests, kept.Person, kept.From) }) {
		t.Error("a test goes that a measure counts")
	}
}

func TestARestoreStopsExpiryUntilThePolicyIsPublishedAgain(t *testing.T) {
	p := published(t)
	p.vote(start, start)
	const sample = "\x92\x7d\x08\x00\x00\x01\x92\x54\xd3\x80\x01" // of a backup at start+1
	if err := retention.Fold(p, []byte(sample)); err != nil {
		t.Error(err)
	}
	for d := range int64(5) {
		if p.vote(start+d*day, start+d*day).Horizons[tests] != retention.HorizonAt(start, 30) {
			t.Fatalf("on day %d goes what an order since the backup may have kept", d)
		}
	}
	p.Confirmed = start + 5*day
	if p.vote(p.Confirmed, p.Confirmed).Horizons[tests] != retention.HorizonAt(p.Confirmed, 30) {
		t.Error("the pause goes on")
	}
	if retention.Decide(p, 0, []byte(sample)).Status != machine.Duplicate {
		t.Error("a repeated restore counts again")
	}
}

func TestOneClockAloneDoesNotTellTheTime(t *testing.T) {
	for _, c := range []struct {
		mobile, unicom, clock int64
		agreed                bool
	}{{5, 6, 6, true}, {5, 999, 999, false}, {5, 999, 5, false}, {5, 5, 9, false}} {
		if at, agreed := retention.Time([]retention.Vote{{Trusted: c.mobile * day}, {Trusted: c.unicom * day}}, c.clock*day); at != c.unicom*day || agreed != c.agreed {
			t.Errorf("%+v: day %d, %v", c, at/day, agreed)
		}
	}
}

func TestVotesSayWhileHoldersMayDiffer(t *testing.T) {
	p, order := published(t), []retention.Preserved{{Person: somebody}}
	want := func(when string, days, before int64) {
		if got := p.vote(start+days*day, start+days*day).Uneven[tests]; got != before {
			t.Errorf("%s: before %d, want %d", when, got, before)
		}
	}
	want("at first", 0, 0)
	p.Days[tests] = 33
	want("a longer period", 1, retention.HorizonAt(start, 30))
	want("the next day", 2, retention.HorizonAt(start, 30))
	want("the horizon is back", 3, 0)
	p.Preserved = order
	want("an order in time", 4, 0)
	p.Preserved = nil
	want("it is lifted", 5, 0)
	p.vote(start+6*day, 0)
	p.Preserved = order
	want("an order that crosses a vote", 6, 0)
	p.Preserved = []retention.Preserved{{Person: retention.Person{2}, Class: tests}}
	want("a measure that counts expired tests", 7, retention.HorizonAt(start+6*day, 33))
	want("while it lasts", 8, retention.HorizonAt(start+6*day, 33))
	p.Preserved = nil
	want("that is lifted", 9, 0)
}

func TestVotesSayWhileHoldersMayDifferInFindings(t *testing.T) {
	p := published(t)
	isUneven := func(days int64, preserved ...retention.Preserved) bool {
		for i, carrier := range carriers {
			p.Preserved = preserved
			v, err := (&retention.Ballot{Carrier: carrier, Carriers: carriers, Now: start + days*day, Orders: p.Orders, Brief: true, Steady: true}).Next(p)
			if err != nil || retention.Fold(p, v.Fact()) != nil {
				t.Fatalf("carrier %d: %v", i, err)
			}
		}
		return retention.TermsOf(p).Uneven[retention.Brief] != 0
	}
	order, measure := retention.Preserved{Person: retention.Person{2}}, retention.Preserved{Person: somebody, Class: tests, From: start - 5*day}
	got := []bool{isUneven(0), isUneven(1, order), isUneven(2, measure), isUneven(3, measure), isUneven(4)}
	if want := []bool{false, false, true, true, false}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
