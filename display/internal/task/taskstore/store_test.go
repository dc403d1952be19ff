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

	"qianma/cluster/clock"
	"qianma/cluster/format"
	"qianma/display/displaypb"
	pb "qianma/middle-store/middlestorepb"
)

func check(t testing.TB, errs ...error) {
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
	if _, err := s.Tubes([]string{"T1"}); err == nil || s.Available() {
		t.Fatal("the damage was not noticed")
	}
	check(t, s.Open())
	if tubes, _ := s.Size(); tubes != 0 || s.Progress() != (Progress{}) {
		t.Errorf("%d tubes and progress %+v are left", tubes, s.Progress())
	}
}

// A change to this encoding needs a new Format. Pseudonyms are plain bytes, which qianma scan finds.
func TestTubesOfFormats2And3AreRead(t *testing.T) {
	const sample = "04543102040206020802026108706f6f6c020a010203c800000000000000000000000006000000000000000000000000000000000202620e1002630264020012141618020202651a020266"
	person := displaypb.Person{1, 2, 3, 200}
	want := Tube{Name: "T1", ReportedAt: 1, ChangedAt: 2, Unread: true, NextRead: 3, Subjects: []uint32{4}, Tasks: []Task{{
		Queue: Queue{Division: "a", Kind: "pool", State: 1}, Position: Position{Due: 5, Person: person, About: displaypb.ID{6}}, Gates: []string{"b"},
		SampledAt: 7, Since: 8, Home: "c", Lives: "d", Conflict: true, RetestFailedAt: 9, Pool: Pool{People: 10, Called: 11, Retested: 12},
		Earlier: &Acts{State: 1, Division: "e", DoneAt: 13, HandedTo: []string{"f"}},
	}}}
	encoded, err := want.MarshalBinary()
	if check(t, err); hex.EncodeToString(encoded) != sample || !bytes.Contains(encoded, person[:]) {
		t.Fatalf("the encoding is %x", encoded)
	}
	var got Tube
	if check(t, got.UnmarshalBinary(encoded)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
	for size := range encoded {
		if got.UnmarshalBinary(encoded[:size]) == nil {
			t.Errorf("the first %d bytes were read as a tube", size)
		}
	}

	const addedByFormat3 = "026702681c0269"
	want.Entry, want.Tasks[0].Lab = Entry{Account{Division: "g", State: "h"}, 14}, "i"
	encoded, err = want.MarshalBinary()
	if check(t, err, got.UnmarshalBinary(encoded)); hex.EncodeToString(encoded) != sample+addedByFormat3 || !reflect.DeepEqual(got, want) {
		t.Errorf("%x is read as %+v", encoded, got)
	}
}

func TestOnlyAStoreOfAKnownFormatKeepsItsTubes(t *testing.T) {
	for other, want := range map[format.Numbers]int{{Format: 1}: 0, {Format: 2}: 1, {Format: Format + 1}: 0} {
		s := openStore(t)
		fs := s.cfg.FS
		check(t, put(s, "T1", &Tube{Name: "T1"}), s.Close(), fs.Remove(fs.PathJoin(s.cfg.Dir, format.File)))
		check(t, format.Check(fs, s.cfg.Dir, other, func() (format.Numbers, error) { return other, nil }), s.Open())
		if tubes, _ := s.Size(); tubes != want {
			t.Errorf("format %d: %d tubes are left", other.Format, tubes)
		}
	}
}

// addPools reports and then reads a batch of positive pools, as the follower does. It returns their subjects.
func addPools(s *Store, r *rand.ChaCha8, batch int) (subjects []uint32, err error) {
	const at = 1_670_000_000_000
	names := make([]string, commitRows)
	for i := range names {
		names[i] = fmt.Sprintf("TUBE%012d", batch*len(names)+i)
	}
	report := func(name string, _ *Tube) *Tube { return &Tube{Name: name, ReportedAt: at, Unread: true} }
	read := func(name string, tube *Tube) *Tube {
		county := "52010" + name[len(name)-1:]
		task := Task{Queue: Queue{Division: county, Kind: "pool"}, Position: Position{Due: at, About: displaypb.IDOf([]byte(name))}, SampledAt: at, Since: at, Home: county}
		tube.Unread, tube.Subjects, tube.Tasks = false, []uint32{pb.TubeSubject(name)}, slices.Repeat([]Task{task}, 10)
		for i := range tube.Tasks {
			person := &tube.Tasks[i].Position.Person
			_, _ = r.Read(person[:])
			tube.Subjects = append(tube.Subjects, pb.PersonSubject(pb.PersonID(*person)))
		}
		subjects = append(subjects, tube.Subjects...)
		return tube
	}
	err = errors.Join(s.Update(names, report), s.Update(names, read), s.FlushIfDue())
	return subjects, err
}

func TestAGrownFilterKeepsItsSubjects(t *testing.T) {
	s, r := openStore(t), rand.NewChaCha8([32]byte{})
	first, err := addPools(s, r, 0)
	check(t, err)
	words := len(s.subjects)
	second, err := addPools(s, r, 1)
	check(t, err)
	names, err := s.Concerned(slices.Concat(first, second))
	if check(t, err); len(s.subjects) <= words || len(names) != len(first)+len(second) {
		t.Errorf("%d of %d subjects are found in %d words", len(names), len(first)+len(second), len(s.subjects))
	}
}
