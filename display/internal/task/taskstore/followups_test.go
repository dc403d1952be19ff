package taskstore

import (
	"cmp"
	"encoding/hex"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"qianma/display/displaypb"
)

var followUpQueue = Queue{Division: "520103", Kind: "test", FollowUps: true}

// After random surveys of parts, deletions and restarts, counts and pages agree with a plain array.
func TestFollowUpsAgreeWithAnArray(t *testing.T) {
	const people, now = 40, 25
	s, r := openStore(t), rand.New(rand.NewPCG(1, 2))
	owner := func(n int) Owner { return OwnerOf(n/10, displaypb.Person{byte(n)}) }
	var model [people][]FollowUp
	for round := range 100 {
		after, found := r.IntN(people), map[Owner][]FollowUp{}
		last := after + r.IntN(people-after)
		for n := after + 1; n <= last; n++ {
			model[n] = nil
			for i := range r.IntN(3) {
				at := Position{Due: r.Int64N(50), Person: displaypb.Person{byte(n)}, About: displaypb.ID{byte(i)}}
				f := FollowUp{Queue: followUpQueue, Position: at, Since: r.Int64N(9), Tube: strings.Repeat("T", i)}
				model[n], found[owner(n)] = append(model[n], f), append(found[owner(n)], f)
			}
		}
		check(t, s.ReplaceFollowUps(owner(after), owner(last), found))
		written := s.unflushed
		if check(t, s.ReplaceFollowUps(owner(after), owner(last), found)); s.unflushed != written {
			t.Fatal("unchanged follow-ups were written again")
		}
		if round%10 == 0 {
			old := func(f FollowUp) bool { return f.Since < 3 }
			for n := range model {
				model[n] = slices.DeleteFunc(model[n], old)
			}
			for at, err := FirstOwner, error(nil); at != LastOwner; check(t, err) {
				at, err = s.DeleteFollowUps(at, 7, old)
			}
			check(t, s.Close(), s.Open())
		}
		want := slices.Concat(model[:]...)
		slices.SortStableFunc(want, func(a, b FollowUp) int { return cmp.Compare(a.Position.Due, b.Position.Due) })
		if got := pageOneByOne(t, s); !slices.Equal(got, want) {
			t.Fatalf("round %d:\n got %v\nwant %v", round, got, want)
		}
		wantOverdue, _ := slices.BinarySearchFunc(want, now, func(f FollowUp, at int64) int { return cmp.Compare(f.Position.Due, at) })
		listed, overdue, err := s.Count(followUpQueue, math.MaxInt64, now)
		if check(t, err); listed != len(want) || overdue != wantOverdue {
			t.Fatalf("round %d: %d tasks and %d overdue, want %d and %d", round, listed, overdue, len(want), wantOverdue)
		}
	}
}

func pageOneByOne(t *testing.T, s *Store) (all []FollowUp) {
	queues, err := s.Queues()
	check(t, err)
	for _, q := range queues {
		var after *Position
		for more := true; more; {
			more = false
			check(t, s.WalkFollowUps(q, after, func(f FollowUp) bool {
				all, after, more = append(all, f), &f.Position, true
				return false
			}))
		}
	}
	return all
}

func TestAStoredFollowUpKeepsItsMeaning(t *testing.T) {
	const person, about = "01000000000000000000000000000000", "02000000000000000000000000000000"
	key, errKey := hex.DecodeString("6f" + "0003" + person)
	value, errValue := hex.DecodeString("81583f" + "66" + "35323031303300" + "7465737400" + "00" + "8000000000000009" + person + about + "8000000000000005" + "54")
	s := openStore(t)
	check(t, errKey, errValue, s.db.Set(key, value, pebble.NoSync))
	got, err := s.FollowUpsOf(OwnerOf(3, displaypb.Person{1}))
	want := FollowUp{Queue: followUpQueue, Position: Position{Due: 9, Person: displaypb.Person{1}, About: displaypb.ID{2}}, Since: 5, Tube: "T"}
	if check(t, err); !slices.Equal(got, []FollowUp{want}) {
		t.Errorf("%+v", got)
	}
}
