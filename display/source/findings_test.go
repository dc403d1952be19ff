package source_test

import (
	"context"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// positive is holds with a positive tube for everybody.
func positive(seq uint64) play {
	return func(ctx context.Context, req *pb.LookupRequest) (*pb.LookupResponse, error) {
		resp, err := holds(seq)(ctx, req)
		if err == nil {
			for i := range resp.Persons {
				resp.Persons[i].Tubes[0].Outcome = pb.OutcomePositive
			}
		}
		return resp, err
	}
}

// Goal: a store that comes back behind takes back no positive unmarked, and troubles nobody else.
// Method: the other carrier tells of a positive at 5; then the stores change.
func TestAStoreThatIsBehindTakesBackNoFinding(t *testing.T) {
	for name, c := range map[string]struct {
		own, other       play
		kept             bool
		later            time.Duration
		want             source.Kind
		positive, behind bool
	}{
		"another store has it":    {own: holds(3), other: positive(5), want: source.OtherCarrier, positive: true},
		"only the copy has it":    {own: holds(3), other: dead, kept: true, want: source.LastKnown, positive: true},
		"nobody has it":           {own: holds(3), other: dead, want: source.MiddleStore, behind: true},
		"behind in other things":  {own: positive(4), other: dead, want: source.MiddleStore, positive: true},
		"it was corrected":        {own: holds(6), other: dead, kept: true, want: source.MiddleStore},
		"it is lost for too long": {own: holds(3), other: dead, later: 2 * time.Hour, want: source.MiddleStore},
	} {
		t.Run(name, func(t *testing.T) {
			var cp *source.Copy
			if c.kept {
				cp = openCopy(t, vfs.NewMem(), 0)
			}
			clock := standing()
			src, s := open(t, brisk{clock}, cp, dead, dead, positive(5))
			src.Get(t.Context(), person(1), nil)
			if c.kept {
				eventually(t, "the copy has it", func() bool { _, ok := cp.Get(person(1)); return ok })
			}
			s.mu.Lock()
			s.plays["own1"], s.plays["other"] = c.own, c.other
			s.mu.Unlock()
			clock.Advance(c.later)
			a := src.Get(t.Context(), person(1), nil)
			if a.Kind != c.want || a.Behind != c.behind || (a.Person.Tubes[0].Outcome == pb.OutcomePositive) != c.positive {
				t.Errorf("%+v: %+v", a, a.Person)
			}
			before, _ := s.called()
			a = src.Get(t.Context(), person(2), nil)
			if after, _ := s.called(); a.Behind || a.Kind != source.MiddleStore || len(after) != len(before)+1 {
				t.Errorf("somebody else: %+v, calls %v", a, after[len(before):])
			}
		})
	}
}

// Goal: whom work about many has found positive is known as such before their phone asks.
func TestFindingsOfManyAreRemembered(t *testing.T) {
	src, _ := open(t, standing(), nil, positive(5), dead, dead)
	resp, kind, err := src.Many(t.Context(), []pb.PersonID{person(1)}, 0)
	if err != nil {
		t.Fatal(err)
	}
	src.NotBehind(t.Context(), person(1), source.Answer{Kind: kind, Person: &resp.Persons[0], Batch: resp})
	if !src.HasFinding(person(1)) || src.HasFinding(person(2)) {
		t.Error("only the first has a finding")
	}
}

// Goal: the copy keeps no finding that the process knows to be corrected.
func TestACorrectionReachesTheCopy(t *testing.T) {
	cp := openCopy(t, vfs.NewMem(), 0)
	src, s := open(t, brisk{standing()}, cp, positive(5), dead, dead)
	src.Get(t.Context(), person(1), nil)
	s.mu.Lock()
	s.plays["own1"] = holds(6)
	s.mu.Unlock()
	src.Get(t.Context(), person(1), nil)
	eventually(t, "the copy has the correction", func() bool {
		kept, ok := cp.Get(person(1))
		return ok && kept.Persons[0].Tubes[0].Outcome != pb.OutcomePositive
	})
}

// Goal: a carrier that comes back whole, with its stores behind, takes back no positive either.
// Method: a new source finds in the copy a positive that a store told of at 5.
func TestARestartForgetsNoFinding(t *testing.T) {
	for name, c := range map[string]struct {
		own, other play
		down       time.Duration
		want       source.Kind
	}{
		"another store has it":    {holds(3), positive(5), time.Minute, source.OtherCarrier},
		"only the copy has it":    {holds(3), dead, time.Minute, source.LastKnown},
		"it was corrected":        {holds(6), dead, time.Minute, source.MiddleStore},
		"it is lost for too long": {holds(3), dead, 2 * time.Hour, source.MiddleStore},
	} {
		t.Run(name, func(t *testing.T) {
			clock, cp := standing(), openCopy(t, vfs.NewMem(), 0)
			told, err := positive(5)(t.Context(), &pb.LookupRequest{Persons: []pb.PersonID{person(1)}})
			if err != nil {
				t.Fatal(err)
			}
			told.AnsweredAt = clock.Now().UnixMilli()
			cp.Put(person(1), &told.Persons[0], told)
			eventually(t, "the copy has it", func() bool { _, ok := cp.Get(person(1)); return ok })
			clock.Advance(c.down)
			src, _ := open(t, brisk{clock}, cp, c.own, dead, c.other)
			a := src.Get(t.Context(), person(1), nil)
			if a.Kind != c.want || (a.Person.Tubes[0].Outcome == pb.OutcomePositive) != (c.want != source.MiddleStore) {
				t.Errorf("%+v: %+v", a, a.Person)
			}
		})
	}
}

func TestAWaveUpdatesOnlyPeopleWhoAreInTheCopy(t *testing.T) {
	cp, people := openCopy(t, vfs.NewMem(), 0), []pb.PersonID{person(1), person(2)}
	cp.Put(people[0], new(pb.Person), new(pb.LookupResponse))
	eventually(t, "the copy has the first person", func() bool { _, ok := cp.Get(people[0]); return ok })
	src, _ := open(t, standing(), cp, positive(5), dead, dead)
	resp, kind, err := src.ManyInTurn(t.Context(), people, 0)
	if err != nil {
		t.Fatal(err)
	}
	for i, p := range people {
		src.UpdateKnown(t.Context(), p, source.Answer{Kind: kind, Person: &resp.Persons[i], Batch: resp})
	}
	if !src.HasFinding(people[0]) || src.HasFinding(people[1]) {
		t.Error("only the first person should be remembered")
	}
	eventually(t, "the copy has the positive", func() bool {
		kept, ok := cp.Get(people[0])
		return ok && len(kept.Persons[0].Tubes) > 0
	})
}
