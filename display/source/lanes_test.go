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
	t       *testing.T
	names   []string
	ledgers []*ledger
}

func newFarm(t *testing.T) *farm {
	f := &farm{t: t, stores: stores{plays: map[string]play{"other": holds(0)}}}
	for i := range 8 {
		name, l := fmt.Sprint("unicom-middlestore-", i+1), newLedger(uint64(i+1))
		f.names, f.ledgers = append(f.names, name), append(f.ledgers, l)
		f.plays[name] = func(ctx context.Context, req *pb.LookupRequest) (*pb.LookupResponse, error) {
			resp, err := l.lookup(ctx, req)
			if err == nil {
				resp.ServedBy = name
			}
			return resp, err
		}
	}
	f.ring = func(peer string, req pb.ChangesRequest) (*pb.ChangesResponse, error) {
		return f.ledgers[slices.Index(f.names, peer)].changes(req)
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

// crowd has 256 people ask in each of some rounds, and returns their last answers and whose those are.
func (f *farm) crowd(s *source.Source, rounds int) (answers [256]source.Answer, from [256]int) {
	for range rounds {
		var asking sync.WaitGroup
		for i := range answers {
			asking.Go(func() {
				if answers[i] = s.Get(f.t.Context(), person(byte(i)), nil); answers[i].Kind != source.MiddleStore {
					f.t.Errorf("person %d has an answer of %v", i, answers[i].Kind)
					return
				}
				from[i] = int(answers[i].Batch.Epoch) - 1
			})
		}
		asking.Wait()
		<-time.After(100 * time.Millisecond)
	}
	return answers, from
}

func TestDisplaysSpreadPeopleAlikeAndANewStoreMovesOnlyItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		if _, from := f.crowd(f.display(f.names[:2]...), 1); from != [256]int{} {
			t.Error("of two stores, the preferred one was not asked about everybody")
		}
		s := f.display(f.names[:7]...)
		_, before := f.crowd(s, 1)
		s.SetStores(f.names, nil)
		_, after := f.crowd(s, 1)
		if _, other := f.crowd(f.display(slices.Concat(f.names[3:], f.names[:3])...), 1); other != after {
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

// Goal: answers stand at every store, and a change ends one, also while its store is dead and has
// not heard of the change. The others' answers stand meanwhile.
func TestEachStoreEndsTheAnswersOfItsPeople(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		s := f.display(f.names...)
		_, home := f.crowd(s, 3)
		for change := range uint32(2) {
			for i, l := range f.ledgers {
				if change == 1 && i == home[9] {
					l.set(func(l *ledger) { l.silent = true })
				} else {
					l.change(person(9))
				}
			}
			answers, from := f.crowd(s, 6)
			for i, a := range answers {
				if moved := change == 1 && home[i] == home[9]; !a.Stood || moved != (from[i] != home[i]) {
					t.Fatalf("change %d, person %d of store %d: from %d, stood %v", change, i, home[i], from[i], a.Stood)
				}
			}
			if got := answers[9].Person.Tubes[0].Pool; got != change+1 {
				t.Fatalf("%d of %d changes are shown", got, change+1)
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
