package taskstore

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/fxamacker/cbor/v2"

	"qianma/cluster/clock"
	"qianma/display/displaypb"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func openStore(t *testing.T) *Store {
	s := New(Config{Clock: clock.Real, Logger: slog.New(slog.DiscardHandler)})
	check(t, s.Open())
	t.Cleanup(func() { check(t, s.Close()) })
	return s
}

func put(s *Store, name string, tube *Tube) error {
	return s.Update([]string{name}, func(string, *Tube) *Tube { return tube })
}

var testQueues = []Queue{{Division: "520103", Kind: "pool"}, {Division: "520103", Kind: "pool", State: 1}, {Division: "520103001", Kind: "positive"}}

func randomTube(r *rand.Rand, id int) *Tube {
	if r.IntN(5) == 0 {
		return nil
	}
	tube := &Tube{Name: fmt.Sprint("T", id), Unread: r.IntN(4) == 0, NextRead: r.Int64N(50), Subjects: []uint32{r.Uint32N(9)}}
	for i := range r.IntN(4) {
		q := testQueues[r.IntN(len(testQueues))]
		at := Position{Due: r.Int64N(50), Person: displaypb.Person{byte(i)}, About: displaypb.ID{byte(id)}}
		tube.Tasks = append(tube.Tasks, Task{Queue: q, Position: at, Closed: r.IntN(5) == 0, Gates: []string{q.Division}})
	}
	return tube
}

// After random changes, restarts and jumps of the clock, counters and indexes agree with a plain map.
func TestIndexesAgreeWithAMap(t *testing.T) {
	type counts struct{ unread, toRead, concerned, listed, walked, overdue, gate int }
	one := func(condition bool) int {
		if condition {
			return 1
		}
		return 0
	}
	s, r, model := openStore(t), rand.New(rand.NewPCG(1, 1)), map[int]*Tube{}
	for step := range 400 {
		id := r.IntN(20)
		model[id] = randomTube(r, id)
		check(t, put(s, fmt.Sprint("T", id), model[id]))
		checkLocated(t, s, id, model[id])
		if step%100 == 50 {
			check(t, s.Close(), s.Open())
		}
		q, now, subjects := testQueues[r.IntN(len(testQueues))], r.Int64N(50), []uint32{r.Uint32N(9), r.Uint32N(9)}
		var got, want counts
		for _, tube := range model {
			if tube == nil {
				continue
			}
			want.unread += one(tube.Unread)
			want.toRead += one(tube.Unread || tube.NextRead <= now)
			want.concerned += one(slices.Contains(subjects, tube.Subjects[0]))
			for _, task := range tube.Tasks {
				queued := task.Queue == q && !task.Closed
				want.listed += one(queued && task.Position.Due < now+10)
				want.overdue += one(queued && task.Position.Due < now)
				want.gate += one(task.Gates[0] == q.Division)
			}
		}
		want.walked = want.listed

		queues, err := s.Queues()
		if check(t, err); slices.Contains(queues, q) {
			got.listed, got.overdue, err = s.Count(q, now+10, now)
			check(t, err)
		}
		toRead, err := s.ToRead(now, 100)
		check(t, err)
		concerned, err := s.Concerned(subjects)
		check(t, err, s.Walk(q, nil, now+10, func(Position) bool { got.walked++; return true }))
		check(t, s.Listed(func(division string) bool { return division == q.Division }, func(displaypb.Person) { got.gate++ }))
		_, got.unread = s.Size()
		if got.toRead, got.concerned = len(toRead), len(concerned); got != want {
			t.Fatalf("step %d: got %+v, want %+v", step, got, want)
		}
	}
}

func checkLocated(t *testing.T, s *Store, id int, tube *Tube) {
	t.Helper()
	var want *Located
	if tube != nil && len(tube.Tasks) > 0 {
		want = &Located{tube.Name, tube.Tasks[0]}
	}
	got, err := s.Locate(displaypb.ID{byte(id)}, displaypb.Person{})
	if check(t, err); !reflect.DeepEqual(got, want) {
		t.Fatalf("located %+v, want %+v", got, want)
	}
}

func TestADamagedStoreStartsEmpty(t *testing.T) {
	s := openStore(t)
	s.SetProgress(Progress{Basis: "1"})
	check(t, put(s, "T1", &Tube{Name: "T1"}), s.db.Set(tubeKey("T1"), []byte{0xff}, pebble.NoSync))
	if _, err := s.Tube("T1"); err == nil || s.Available() {
		t.Fatal("the damage was not noticed")
	}
	check(t, s.Open())
	if tubes, _ := s.Size(); tubes != 0 || s.Progress() != (Progress{}) {
		t.Errorf("%d tubes and progress %+v are left", tubes, s.Progress())
	}
}

// A change to this encoding needs a new storeFormat. Pseudonyms are plain bytes, which qianma scan finds.
func TestTubesOfFormat1AreRead(t *testing.T) {
	const sample = "876254310102f5038104818d83616164706f6f6c01830550010203c80000000000000000000000005006000000000000000000000000000000f4816162070861636164f5f409830a0b0c840161650d816166"
	person := displaypb.Person{1, 2, 3, 200}
	want := Tube{Name: "T1", ReportedAt: 1, ChangedAt: 2, Unread: true, NextRead: 3, Subjects: []uint32{4}, Tasks: []Task{{
		Queue: Queue{Division: "a", Kind: "pool", State: 1}, Position: Position{Due: 5, Person: person, About: displaypb.ID{6}}, Gates: []string{"b"},
		SampledAt: 7, Since: 8, Home: "c", Lives: "d", Conflict: true, RetestFailedAt: 9, Pool: Pool{People: 10, Called: 11, Retested: 12},
		Earlier: &Acts{State: 1, Division: "e", DoneAt: 13, HandedTo: []string{"f"}},
	}}}
	encoded, err := cbor.Marshal(want)
	if check(t, err); hex.EncodeToString(encoded) != sample || !bytes.Contains(encoded, person[:]) {
		t.Fatalf("the encoding is %x", encoded)
	}
	var got Tube
	if check(t, decoder.Unmarshal(encoded, &got)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}
