package task_test

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// cursorStores plays middle stores that resume cursors, and counts the tubes that are read.
type cursorStores struct {
	*Stores
	reports   []pb.Positive
	changed   []uint32
	unnamed   uint64 // changes that were too many to name
	swabs     map[string]pb.Swab
	pools     map[string][]pb.Swab // the further swabs of a tube
	tubesRead int
	marks     pb.Marks
	restarts  uint64
	updates   []pb.TubeUpdate // for the next response
}

func (s *cursorStores) Call(ctx context.Context, peer, method string, raw []byte) ([]byte, error) {
	switch method {
	case pb.MethodPositives:
		var req pb.PositivesRequest
		err := req.Decode(raw)
		resp := pb.PositivesResponse{
			Resumed: req.Cursor.Epoch == 1+s.restarts, Positives: s.reports[req.Cursor.Reports:], Changed: s.changed[min(req.Cursor.Subjects, uint64(len(s.changed))):],
			Cursor: pb.Cursor{Epoch: 1 + s.restarts, Reports: uint64(len(s.reports)), Subjects: uint64(len(s.changed)) + s.unnamed},
			Head:   pb.LookupResponse{Marks: s.marks},
		}
		resp.Updates, s.updates = s.updates, nil
		return resp.Append(nil), err
	case pb.MethodSwabs:
		var req pb.SwabsRequest
		var resp pb.SwabsResponse
		err := req.Decode(raw)
		for _, tube := range req.Tubes {
			resp.Swabs = append(append(resp.Swabs, s.swabs[tube.Tube]), s.pools[tube.Tube]...)
		}
		s.tubesRead += len(req.Tubes)
		return resp.Append(nil), err
	}
	return s.Stores.Call(ctx, peer, method, raw)
}

func newCursorStores(t testing.TB, base *Enforced) (*cursorStores, *source.Source) {
	middle := &cursorStores{Stores: base.Stores, swabs: map[string]pb.Swab{}, pools: map[string][]pb.Swab{}}
	src, err := source.Open(source.Config{Caller: middle, Own: []string{"own"}, Clock: Patient{Clock: clock.Real}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = src.Close() })
	return middle, src
}

func oneOfMany(n int) identity.Person { return identity.Person{byte(n), byte(n >> 8), 15: 1} }

func (s *cursorStores) reportPositive(person int) pb.Tube {
	p, tube := oneOfMany(person), Tested(pb.OutcomePositive, 1, 8*time.Hour)
	tube.Tube = fmt.Sprintf("T%04d", person)
	s.Know(p, pb.Person{Tubes: []pb.Tube{tube}})
	s.reports = append(s.reports, pb.Positive{ReportedAt: tube.ReportedAt, Tube: tube.Tube})
	s.swabs[tube.Tube] = pb.Swab{Tube: tube.Tube, Person: pb.PersonID(p), SampledAt: tube.SampledAt, Division: "520103"}
	return tube
}

// There are more tubes than the round-robin walk reaches here, so only what follows changes can pass.
func TestTasksOfAWaveFollowChanges(t *testing.T) {
	const positives = 1200
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	disk := api.TaskStorage{FS: vfs.NewMem(), Dir: "tasks"}
	start := func(c *api.Config) { c.Source, c.Tasks, c.SweepFiles = src, disk, true }
	g := base.Peer(start)
	want := func(when string, open int, unknown bool) {
		t.Helper()
		var got struct {
			tasks.Gaps
			tasks.Count
		}
		if g.Decoded(Maker, "/v1/tasks?kind=positive&limit=1", &got); got.Open != open || got.PositivesUnknown != unknown {
			t.Fatalf("%s: %+v, want %d open and positives_unknown %t", when, got, open, unknown)
		}
	}
	var last pb.Tube
	for i := range positives {
		last = middle.reportPositive(i + 1)
	}
	stepOnce(g)
	want("after one step", pb.MaxSwabTubes, true)
	g.MustPass("positives")
	want("after a pass", positives, false)
	if !src.MayLackFinding(pb.PersonID(oneOfMany(positives)), &source.Answer{Kind: source.None}) {
		t.Error("without a middle store, a positive whom the wave did not keep could be green")
	}
	middle.tubesRead = 0
	g.Later(time.Minute)
	const walked = 2 * 50 // a batch of the walk, and the previous batch, which was read while it was fresh
	if g.MustPass("positives"); middle.tubesRead > walked {
		t.Errorf("%d tubes were read again without a change", middle.tubesRead)
	}

	if err := g.API.Close(); err != nil {
		t.Fatal(err)
	}
	g = base.Peer(start)
	want("before the first pass of a restart", 0, true)
	g, middle.tubesRead = base.Peer(start), 0
	g.MustPass("positives") // before anybody asks for tasks, which quickens the walk
	want("after a restart", positives, false)
	if middle.tubesRead > 20 {
		t.Errorf("a restart read %d tubes", middle.tubesRead)
	}

	g.Approves(g.Propose("/v1/discharges", DischargeJSON(oneOfMany(positives), last.Tube, time.UnixMilli(last.SampledAt))), Taken)
	middle.Know(oneOfMany(positives-1), pb.Person{})
	middle.changed = append(middle.changed, pb.TubeSubject(fmt.Sprintf("T%04d", positives-1)))
	g.MustPass("positives")
	want("after a discharge and a void", positives-2, false)

	g.Later(15 * 24 * time.Hour)
	g.MustPass("positives")
	if tubes, _ := g.API.Internals().Tasks.Size(); tubes != 0 {
		t.Errorf("%d tubes are kept beyond the rule set's reach", tubes)
	}
}

// Two displays have a middle store each. The leader has read a wave before one of its positives is voided.
func TestAWaveIsReadByOneDisplay(t *testing.T) {
	const positives, walked = 1200, 20
	for name, behind := range map[string]bool{"the leader's store has the void": false, "the leader's store is behind": true} {
		t.Run(name, func(t *testing.T) {
			base := NewEnforced(t)
			leaders, leadersSource := newCursorStores(t, base)
			own, ownSource := newCursorStores(t, base)
			leader := base.Peer(func(c *api.Config) { c.Source, c.Clock = leadersSource, restless{c.Clock} })
			g := ledBy(leader, base, ownSource)
			for i := range positives {
				leaders.reportPositive(i + 1)
				own.reportPositive(i + 1)
			}
			leader.MustPass("positives")
			void := func(person int, at ...*cursorStores) {
				base.Stores.Know(oneOfMany(person), pb.Person{})
				for _, s := range at {
					s.changed = append(s.changed, pb.TubeSubject(fmt.Sprintf("T%04d", person)))
					s.marks = pb.Marks{{Origin: 7, Seq: uint64(len(s.changed))}}
				}
			}
			wantOpen := func(want int) {
				t.Helper()
				g.MustPass("positives")
				var got tasks.Count
				if g.Decoded(Maker, "/v1/tasks?kind=positive&limit=1", &got); got.Open != want {
					t.Fatalf("%d tasks, want %d", got.Open, want)
				}
			}
			if void(positives, own); !behind {
				void(positives, leaders)
			}
			wantOpen(positives - 1)
			if copied := own.tubesRead <= walked; copied == behind {
				t.Errorf("the other display read %d tubes", own.tubesRead)
			}
			void(positives-1, own)
			wantOpen(positives - 2)
		})
	}
}

// The leader's nucleic gets the swabs of a wave half a minute after the reports.
func TestLateSwabsOfAWaveAreReadByOneDisplay(t *testing.T) {
	const positives, walked = 1200, 3 * 20
	base := NewEnforced(t)
	leaders, leadersSource := newCursorStores(t, base)
	own, ownSource := newCursorStores(t, base)
	leader := base.Peer(func(c *api.Config) { c.Source = leadersSource })
	g := ledBy(leader, base, ownSource)
	for i := range positives {
		leaders.reportPositive(i + 1)
		own.reportPositive(i + 1)
	}
	leaders.swabs = nil
	leader.MustPass("positives")
	for range 2 {
		g.MustPass("positives")
		g.Later(25 * time.Second)
	}
	leaders.swabs = own.swabs
	g.MustPass("positives")
	var got tasks.Count
	if g.Decoded(Maker, "/v1/tasks?kind=positive&limit=1", &got); got.Open != positives || own.tubesRead > walked {
		t.Errorf("%d tasks, and the other display read %d tubes", got.Open, own.tubesRead)
	}
}

// Three displays have read a part of a wave when they miss changes, one of which voids a positive. A single pass
// must complete each display, and only the outdated tubes may be read a second time.
func TestMissedChangesCostOneReadOfEachOutdatedTube(t *testing.T) {
	const positives, walked = 1200, 20
	base := NewEnforced(t)
	middle, src := newCursorStores(t, base)
	leader := base.Peer(func(c *api.Config) { c.Source = src })
	displays := []*Enforced{leader, ledBy(leader, base, src), ledBy(leader, base, src)}
	for i := range positives {
		middle.reportPositive(i + 1)
	}
	for _, g := range displays {
		stepOnce(g)
	}
	middle.Know(oneOfMany(1), pb.Person{})
	middle.restarts, middle.tubesRead = 1, 0
	for i, g := range slices.Backward(displays) {
		g.MustPass("positives")
		var got struct {
			tasks.Gaps
			tasks.Count
		}
		if g.Decoded(Maker, "/v1/tasks?kind=positive&limit=1", &got); got.Open != positives-1 || got.PositivesUnknown {
			t.Errorf("display %d: %+v", i, got)
		}
	}
	if middle.tubesRead > positives+len(displays)*walked {
		t.Errorf("%d tubes took %d reads", positives, middle.tubesRead)
	}
}

// The leader was down when a positive was voided, and is not aware of it. The other display is rechecking when it
// copies the outdated tube, and that copy must not count as checked.
func TestARecheckReadsATubeFromAnOutdatedLeader(t *testing.T) {
	const positives = 1200
	base := NewEnforced(t)
	leaders, leadersSource := newCursorStores(t, base)
	own, ownSource := newCursorStores(t, base)
	disk := api.TaskStorage{FS: vfs.NewMem(), Dir: "tasks"}
	start := func(c *api.Config) { c.Source, c.Tasks = leadersSource, disk }
	for i := range positives {
		leaders.reportPositive(i + 1)
		own.reportPositive(i + 1)
	}
	leader := base.Peer(start)
	leader.MustPass("positives")
	if err := leader.API.Close(); err != nil {
		t.Fatal(err)
	}
	base.Stores.Know(oneOfMany(positives), pb.Person{})
	leader = base.Peer(start)
	leader.MustPass("positives")

	g := ledBy(leader, base, ownSource)
	stepOnce(g)
	own.restarts = 1
	g.MustPass("positives")
	var got tasks.Count
	if g.Decoded(Maker, "/v1/tasks?kind=positive&limit=1", &got); got.Open != positives-1 {
		t.Errorf("%d tasks, want %d", got.Open, positives-1)
	}
}

// A display learns of a void only from the leader's copy of the tube. It must also forget the person's positive,
// or it would show that positive while no middle store answers.
func TestACopyWithoutATaskClearsTheKnownPositive(t *testing.T) {
	const positives = 1200
	base := NewEnforced(t)
	leaders, leadersSource := newCursorStores(t, base)
	own, ownSource := newCursorStores(t, base)
	leader := base.Peer(func(c *api.Config) { c.Source = leadersSource })
	g := ledBy(leader, base, ownSource)
	for i := range positives {
		leaders.reportPositive(i + 1)
		own.reportPositive(i + 1)
	}
	p := oneOfMany(positives)
	ownSource.Get(t.Context(), pb.PersonID(p), nil)
	g.MustPass("positives")
	if !ownSource.HasFinding(pb.PersonID(p)) {
		t.Fatal("the positive is not known")
	}
	base.Stores.Know(p, pb.Person{})
	leaders.restarts, own.restarts = 1, 1
	if g.MustPass("positives"); ownSource.HasFinding(pb.PersonID(p)) {
		t.Error("the voided positive is still known")
	}
}

// These stores resume no cursor, so every step misses changes, and the recheck cannot end. The pass must, so that
// the job pauses.
func TestAPassEndsWhileChangesAreMissed(t *testing.T) {
	g := NewEnforced(t)
	for i := range 2 * pb.MaxSwabTubes {
		tube := Tested(pb.OutcomePositive, 1, 8*time.Hour)
		tube.Tube = fmt.Sprint("T", i)
		g.Stores.Know(oneOfMany(i), pb.Person{Tubes: []pb.Tube{tube}})
	}
	step := g.API.Internals().JobsNamed("positives")[0].Begin()
	for range 20 {
		if done, err := step(t.Context()); err != nil {
			t.Fatal(err)
		} else if done {
			return
		}
	}
	t.Error("the pass does not end")
}

// BenchmarkWave has a carrier's three displays find the tasks of positive pools of ten, which arrive among more
// tests than a middle store names. The jobs do not rest, and the CPU includes that of the simulated stores.
func BenchmarkWave(b *testing.B) {
	const parts, tubes, pool = 5, 4000, 10
	for b.Loop() {
		base := NewEnforced(b)
		middle, src := newCursorStores(b, base)
		base = base.Peer(func(c *api.Config) { c.Source, c.Tasks = src, api.TaskStorage{CacheBytes: 25 << 20} })
		displays := []*Enforced{base, ledBy(base, base, src), ledBy(base, base, src)}
		var reports []pb.Positive
		for i := range parts * tubes {
			tube := Tested(pb.OutcomePositive, pool, 8*time.Hour)
			tube.Tube = fmt.Sprintf("T%06d", i)
			var swabs []pb.Swab
			for member := range pool {
				p := displaypb.IDOf(fmt.Append(nil, tube.Tube, member))
				middle.Know(identity.Person(p), pb.Person{Tubes: []pb.Tube{tube}})
				swabs = append(swabs, pb.Swab{Tube: tube.Tube, Person: pb.PersonID(p), SampledAt: tube.SampledAt, Division: "520103"})
			}
			middle.swabs[tube.Tube], middle.pools[tube.Tube] = swabs[0], swabs[1:]
			reports = append(reports, pb.Positive{ReportedAt: tube.ReportedAt, Tube: tube.Tube})
		}
		began := cpuTime()
		for part := range slices.Chunk(reports, tubes) {
			middle.reports, middle.unnamed = append(middle.reports, part...), middle.unnamed+pb.MaxChanges
			for _, g := range slices.Repeat(displays, 3) {
				stepOnce(g)
			}
		}
		passes := 0
		for isComplete := false; !isComplete; passes++ {
			isComplete = true
			for _, g := range displays {
				g.MustPass("positives")
				var got struct {
					tasks.Gaps
					tasks.Count
				}
				g.Decoded(Maker, "/v1/tasks?kind=pool&limit=1", &got)
				isComplete = isComplete && !got.PositivesUnknown && got.Open == len(reports)*pool
			}
		}
		b.ReportMetric(float64((cpuTime()-began).Microseconds())/(parts*tubes*pool), "cpu-µs/task")
		b.ReportMetric(float64(middle.tubesRead)/(parts*tubes), "reads/tube")
		b.ReportMetric(float64(passes), "passes") // a second lies between two
	}
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func stepOnce(g *Enforced) {
	g.T.Helper()
	if _, err := g.API.Internals().JobsNamed("positives")[0].Begin()(g.T.Context()); err != nil {
		g.T.Fatal(err)
	}
}

// ledBy returns a peer of base that asks leader for tasks.
func ledBy(leader, base *Enforced, src *source.Source) *Enforced {
	return base.Peer(func(c *api.Config) {
		c.Source = src
		c.AskTubes = func(ctx context.Context, request []byte) ([]byte, bool) {
			reply, err := leader.API.TellTubes(ctx, request)
			return reply, err == nil
		}
	})
}

// restless is a clock whose pauses end at once.
type restless struct{ clock.Clock }

func (restless) After(time.Duration) <-chan time.Time { return time.After(0) }

func TestFollowUpsOutlastARestart(t *testing.T) {
	base := NewEnforced(t)
	disk := api.TaskStorage{FS: vfs.NewMem(), Dir: "tasks"}
	start := func(c *api.Config) { c.Tasks = disk }
	g := base.Peer(start)
	want := func(when string, open int, unknown bool) {
		t.Helper()
		var got struct {
			Tasks []tasks.Answer
			tasks.Gaps
			tasks.Count
		}
		if g.Decoded(Maker, "/v1/tasks?kind=test", &got); got.Open != open || len(got.Tasks) != open || got.FollowUpsUnknown != unknown {
			t.Fatalf("%s: %+v, want %d open and follow_ups_unknown %t", when, got, open, unknown)
		}
	}
	g.Restrict(Somebody(1), `,"ends_with":{"negatives":2,"hours_apart":24}`)
	g.Surveyed(40 * time.Hour)
	want("after a survey", 1, false)

	if err := g.API.Close(); err != nil {
		t.Fatal(err)
	}
	g = base.Peer(start)
	g.MustPass("positives") // opens the store
	want("after a restart", 1, true)
	g.Surveyed(30 * 24 * time.Hour)
	want("after the restriction's end", 0, false)
}

// No job runs between the polls, so the cache of answers has to notice each change itself.
func TestAPolledWorklistShowsChangesAtOnce(t *testing.T) {
	g, _, task := WithTask(t, "pool")
	poll := func(query string) tasks.Answer {
		t.Helper()
		var page struct{ Tasks []tasks.Answer }
		if g.GetAs(Maker, "/v1/tasks"+query, &page); len(page.Tasks) != 1 {
			t.Fatalf("%+v", page)
		}
		return page.Tasks[0]
	}
	if got := poll("?names=true"); got.Name == "" {
		t.Errorf("with names: %+v", got)
	}
	if got := poll(""); got.Name != "" || got.Overdue || got.State != "open" {
		t.Errorf("without names: %+v", got)
	}
	g.Later(3 * time.Hour)
	if got := poll(""); !got.Overdue {
		t.Errorf("after the deadline: %+v", got)
	}
	does(g, Maker, task, "claimed", Taken)
	if got := poll(""); got.State != "claimed" {
		t.Errorf("after a claim: %+v", got)
	}
}
