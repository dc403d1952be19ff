package rules_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

// levelAt is the level that restrictions ask for at a moment.
func levelAt(s *rules.State, at int64) (worst displaypb.Level) {
	for _, h := range s.Held {
		if h.ReleasedAt == 0 && at >= h.Fact.From && at < h.Fact.Until && (h.ReplacedAt == 0 || at < h.ReplacedAt) {
			worst = max(worst, h.Fact.Level)
		}
	}
	return worst
}

// sent is a restriction with the list that it came with; zero: none.
type sent struct {
	*displaypb.Restricted
	list displaypb.ID
}

// plainLevel says the same of one reference by going through its rows at every
// question: a row counts until one that is newer than its whole edition has begun, unless
// a release closed it, or named a later row of the same beginning whose list is not in force.
func plainLevel(rows []sent, releases []*displaypb.Released, at int64, notInForce ...*displaypb.Restricted) (worst displaypb.Level) {
	rows = slices.Clone(rows)
	slices.SortFunc(rows, func(a, b sent) int {
		x, y := id(a.Restricted), id(b.Restricted)
		return cmp.Or(cmp.Compare(a.At, b.At), slices.Compare(x[:], y[:]), slices.Compare(a.list[:], b.list[:]))
	})
	for _, r := range rows {
		replaced := false
		for _, o := range rows {
			sameEdition := o.list == r.list && (r.list != displaypb.ID{} || o.At == r.At)
			replaced = !sameEdition && (replaced || o.From <= at)
		}
		continued := slices.ContainsFunc(notInForce, func(o *displaypb.Restricted) bool {
			return o.From == r.From && o.At > r.At && firstRelease(releases, id(o)) < 1<<62
		})
		if !replaced && !continued && r.From <= at && at < r.Until && !plainlyReleased(r.Restricted, rows, releases) {
			worst = max(worst, r.Level)
		}
	}
	return worst
}

func plainlyReleased(r *displaypb.Restricted, rows []sent, releases []*displaypb.Released) bool {
	for _, rel := range releases {
		for _, named := range rel.Restrictions {
			for l := r.Level; l <= displaypb.Purple; l++ {
				if named == displaypb.ReferenceID(r.Source, r.Reference, l) {
					return true
				}
			}
			for _, o := range rows {
				if named == id(o.Restricted) && (named == id(r) || o.Level >= r.Level && r.At <= firstRelease(releases, named)) {
					return true
				}
			}
		}
	}
	return false
}

// firstRelease is when an id was first named: only that is kept.
func firstRelease(releases []*displaypb.Released, named displaypb.ID) int64 {
	first := int64(1 << 62)
	for _, r := range releases {
		if slices.Contains(r.Restrictions, named) {
			first = min(first, r.At)
		}
	}
	return first
}

// TestAReferenceIsOneRestriction holds the grouping to the plain reading, whatever the
// order of the facts, their repetition, and their split between two carriers.
func TestAReferenceIsOneRestriction(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var rows []sent
		var releases []*displaypb.Released
		var all [][]byte
		moment := func(name string) int64 { return now + rapid.Int64Range(0, 6).Draw(t, name) }
		for range rapid.IntRange(1, 6).Draw(t, "rows") {
			r := restricted(func(f *displaypb.Restricted) {
				f.Reference, f.At, f.From = "list-7", moment("at"), moment("from")
				f.Until, f.Level = f.From+rapid.Int64Range(1, 6).Draw(t, "lasts"), displaypb.Level(rapid.IntRange(2, 5).Draw(t, "level"))
			})
			rows, all = append(rows, sent{Restricted: r}), append(all, displaypb.Append(nil, r))
		}
		for range rapid.IntRange(0, 2).Draw(t, "releases") {
			r := rapid.SampledFrom(rows).Draw(t, "released").Restricted
			named := []displaypb.ID{id(r)}
			if rapid.Bool().Draw(t, "for good") {
				named = append(named, displaypb.ReferenceID(r.Source, r.Reference, r.Level))
			}
			rel := released(named...)
			rel.At = moment("released at")
			releases, all = append(releases, rel), append(all, displaypb.Append(nil, rel))
		}
		mixed := append(slices.Clone(all), all[:len(all)/2]...)
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		rng.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
		var s rules.State
		s.Read(machinetest.FoldAll(rules.New(nil), mixed, nil), who)
		for at := now; at < now+14; at++ {
			if got, want := levelAt(&s, at), plainLevel(rows, releases, at); got != want {
				t.Fatalf("at +%d: level %d, want %d", at-now, got, want)
			}
		}
	})
}

// TestOlderRulesJudgeAsTheFirstRelease: until every process knows joins, none is made,
// and a garbled one is refused as that release refused it.
func TestOlderRulesJudgeAsTheFirstRelease(t *testing.T) {
	join := &displaypb.Joined{Person: who, Other: child, Evidence: "both passports", Operator: "n17", Approver: "n18", Source: "520103", At: now}
	d := newDoor(t)
	d.want(join, machine.Rejected, rules.CodeUnsupported)
	raw := displaypb.Append(nil, join)
	for cut := 3; cut < len(raw); cut++ {
		garbled := slices.Clone(raw)
		garbled[cut] ^= 0x55
		if got := rules.New(nil).Decide(d.mem, clock.UnixNano(), garbled); got.Status != machine.Rejected || got.Fact != nil {
			t.Fatalf("%+v", got)
		}
	}
	list := &displaypb.ListOpened{Source: "520103", Reference: "list-7", Cause: displaypb.CloseContact, Operator: "n17", At: now}
	machine.UseRules(d.m, 1)
	d.want(list, machine.Rejected, rules.CodeUnsupported)
	d.want(join, machine.Accepted, "")
	machine.UseRules(d.m, machine.RulesOf(d.m))
	d.want(list, machine.Accepted, "")
	d.want(join, machine.Duplicate, "")
	d.want(&displaypb.Parted{Person: who, Other: child, Joins: []displaypb.ID{id(join)}, Evidence: "e", Operator: "n17", Source: "520103", At: now}, machine.Rejected, rules.CodeTwoPeople)
	d.want(&displaypb.Parted{Person: child, Other: who, Joins: []displaypb.ID{id(join)}}, machine.Rejected, rules.CodeJoin)
}

// TestWhatWasReplacedDoesNotCount: a list that changes its dates every day never uses up
// what one person may have.
func TestWhatWasReplacedDoesNotCount(t *testing.T) {
	d := newDoor(t)
	machine.UseRules(d.m, machine.RulesOf(d.m))
	for i := range rules.MaxRestrictions + 10 {
		d.want(restricted(func(f *displaypb.Restricted) { f.Reference, f.Until = "list-7", f.Until+int64(i) }), machine.Accepted, "")
	}
}
