package source_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// farm is eight stores of a carrier. Its tests run in a bubble, where time passes when all wait.
type farm struct {
	stores
	t     *testing.T
	names []string
}

func newFarm(t *testing.T) *farm {
	f := &farm{t: t, stores: stores{plays: map[string]play{"other": holds(0)}}}
	for i := range 8 {
		name := fmt.Sprint("unicom-middlestore-", i+1)
		f.names = append(f.names, name)
		f.plays[name] = func(ctx context.Context, req *pb.LookupRequest) (*pb.LookupResponse, error) {
			resp, err := holds(0)(ctx, req)
			if err == nil {
				resp.ServedBy = name
			}
			return resp, err
		}
	}
	return f
}

func (f *farm) display(own ...string) *source.Source {
	s, err := source.Open(source.Config{Caller: f, Own: own, Others: []string{"other"}})
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = s.Close() })
	return s
}

// crowd has 256 people ask at once, and returns which store has answered each.
func (f *farm) crowd(s *source.Source) (from [256]int) {
	var asking sync.WaitGroup
	for i := range from {
		asking.Go(func() {
			a := s.Get(f.t.Context(), person(byte(i)), nil)
			if a.Kind != source.MiddleStore {
				f.t.Errorf("person %d has an answer of %v", i, a.Kind)
				return
			}
			from[i] = slices.Index(f.names, a.Batch.ServedBy)
		})
	}
	asking.Wait()
	return from
}

func TestDisplaysSpreadPeopleAlikeAndANewStoreMovesOnlyItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		if from := f.crowd(f.display(f.names[:2]...)); from != [256]int{} {
			t.Error("of two stores, the preferred one was not asked about everybody")
		}
		s := f.display(f.names[:7]...)
		before := f.crowd(s)
		s.SetStores(f.names, nil)
		after := f.crowd(s)
		if other := f.crowd(f.display(slices.Concat(f.names[3:], f.names[:3])...)); other != after {
			t.Error("two displays ask different stores about a person")
		}
		shares := make([]int, 8)
		for i, store := range after {
			if shares[store]++; store != before[i] && store != 7 {
				t.Errorf("person %d moved from store %d to %d", i, before[i], store)
			}
		}
		if slices.Min(shares) < 16 || slices.Max(shares) > 48 {
			t.Errorf("the stores have %v people", shares)
		}
	})
}

func TestADeadStoreMovesOnlyItsOwnPeople(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		s := f.display(f.names...)
		home := f.crowd(s)
		f.mu.Lock()
		f.plays[f.names[home[9]]] = dead
		f.mu.Unlock()
		for i, store := range f.crowd(s) {
			if moved, hasLostStore := store != home[i], home[i] == home[9]; moved != hasLostStore {
				t.Errorf("person %d of store %d was answered by store %d", i, home[i], store)
			}
		}
	})
}

func TestAStoreThatIsBehindTakesNoPositiveBackWhenItGetsThePerson(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		for _, name := range f.names {
			f.plays[name] = holds(1)
		}
		f.plays["other"] = func(ctx context.Context, req *pb.LookupRequest) (*pb.LookupResponse, error) {
			resp, err := holds(2)(ctx, req)
			resp.Persons[0].Tubes[0].Outcome = pb.OutcomePositive
			return resp, err
		}
		s := f.display()
		s.Get(t.Context(), person(1), nil)
		s.SetStores(f.names, []string{"other"})
		if a := s.Get(t.Context(), person(1), nil); a.Behind || a.Person.Tubes[0].Outcome != pb.OutcomePositive {
			t.Errorf("%+v", a)
		}
	})
}

func TestWhoWaitsWhileTheStoresAreReplacedIsAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		s := f.display(f.names[:2]...)
		s.Get(t.Context(), person(0), nil) // the next batch lingers
		got := make(chan source.Answer)
		go func() { got <- s.Get(t.Context(), pb.PersonID{2, 2}, nil) }()
		if synctest.Wait(); s.Waiting() != 1 {
			t.Fatal("nobody waits")
		}
		s.SetStores(f.names[2:], nil)
		if a := <-got; a.Kind != source.MiddleStore {
			t.Errorf("an answer of %v", a.Kind)
		}
	})
}

func TestHungStoresAreNotWaitedForOneByOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		for _, name := range f.names {
			f.plays[name] = frozen
		}
		if a := f.display(f.names...).Get(t.Context(), person(1), nil); a.Kind != source.OtherCarrier {
			t.Errorf("with hedges: an answer of %v", a.Kind)
		}
		before, _ := f.called()
		busy, _ := source.Open(source.Config{Caller: f, Own: f.names, Busy: func() bool { return true }})
		defer busy.Close()
		busy.Get(t.Context(), person(1), nil)
		if after, _ := f.called(); len(after)-len(before) != 4 {
			t.Errorf("without hedges %v were waited for", after[len(before):])
		}
	})
}

func TestAnOverloadedProcessWaitsLongerForItsStore(t *testing.T) {
	late := func(ctx context.Context, req *pb.LookupRequest) (*pb.LookupResponse, error) {
		if <-time.After(600 * time.Millisecond); ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return holds(1)(ctx, req)
	}
	for busy, want := range map[bool]source.Kind{false: source.None, true: source.MiddleStore} {
		synctest.Test(t, func(t *testing.T) {
			s := &stores{plays: map[string]play{"own": late}}
			src, _ := source.Open(source.Config{Caller: s, Own: []string{"own"}, Busy: func() bool { return busy }})
			defer src.Close()
			if a := src.Get(t.Context(), person(1), nil); a.Kind != want {
				t.Errorf("busy %v: an answer of %v, want %v", busy, a.Kind, want)
			}
		})
	}
}

func TestBusyDisplaysCallManyStoresAtTheSameMoments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		var answered [3]time.Time
		var asking sync.WaitGroup
		for i := range answered {
			<-time.After(7 * time.Millisecond)
			s, began := f.display(f.names...), time.Now()
			if s.Get(t.Context(), pb.PersonID{byte(80 * i)}, nil); !time.Now().Equal(began) {
				t.Error("a display at rest waited for a round")
			}
			asking.Go(func() {
				s.Get(t.Context(), pb.PersonID{byte(80 * i), 1}, nil)
				answered[i] = time.Now()
			})
		}
		if asking.Wait(); !answered[0].Equal(answered[1]) || !answered[0].Equal(answered[2]) {
			t.Errorf("they called at %v", answered)
		}
	})
}
