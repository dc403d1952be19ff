package source_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock/clocktest"
	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// ward plays two middle stores and nucleic. Person n is alone in tube n, and the first people are positive.
type ward struct {
	t        *testing.T
	clock    *clocktest.Manual
	source   *source.Source
	copy     *source.Copy
	follower *source.Follower

	mu        sync.Mutex
	positives int
	epoch     uint64
	updates   []pb.TubeUpdate // for the next poll
	noSwabs   bool            // nucleic lacks the swabs
	dead      map[string]bool // stores and methods
}

func patient(n int) pb.PersonID { return pb.PersonID{1, 14: byte(n >> 8), 15: byte(n)} }

func newWard(t *testing.T) *ward {
	w := &ward{t: t, clock: standing(), copy: openCopy(t, vfs.NewMem(), 0), epoch: 1, dead: map[string]bool{pb.MethodChanges: true}}
	src, err := source.Open(source.Config{Caller: w, Own: []string{"own1", "own2"}, Clock: brisk{w.clock}, Copy: w.copy})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = src.Close() })
	w.source, w.follower = src, src.Follow()
	return w
}

func (w *ward) Call(_ context.Context, peer, method string, raw []byte) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.dead[peer] || w.dead[method]:
		return nil, errors.New("connection refused")
	case method == pb.MethodPositives:
		return w.reports(raw)
	case method == pb.MethodSwabs:
		return w.swabs(raw)
	}
	var req pb.LookupRequest
	err := req.Decode(raw)
	resp := pb.LookupResponse{Marks: pb.Marks{{Origin: origin, Seq: uint64(w.positives + 1)}}}
	for _, p := range req.Persons {
		n := int(p[14])<<8 | int(p[15])
		tube := pb.Tube{Tube: fmt.Sprint(n), Pool: 1}
		if n < w.positives {
			tube.Outcome = pb.OutcomePositive
		}
		resp.Persons = append(resp.Persons, pb.Person{Tubes: []pb.Tube{tube}})
	}
	return resp.Append(nil), err
}

// reports gives tube n the report time n+1.
func (w *ward) reports(raw []byte) ([]byte, error) {
	var req pb.PositivesRequest
	err := req.Decode(raw)
	resp := pb.PositivesResponse{Resumed: req.Cursor.Epoch == w.epoch, Cursor: pb.Cursor{Epoch: w.epoch, Reports: uint64(w.positives)}}
	n := req.ReportedAt
	if resp.Resumed {
		n, resp.Updates, w.updates = int64(req.Cursor.Reports), w.updates, nil
	}
	for ; n < int64(w.positives) && len(resp.Positives) < pb.MaxPositives; n++ {
		resp.Positives = append(resp.Positives, pb.Positive{ReportedAt: n + 1, Tube: fmt.Sprint(n)})
	}
	if resp.Resumed {
		resp.Cursor.Reports, resp.More = uint64(n), n < int64(w.positives)
	}
	return resp.Append(nil), err
}

func (w *ward) swabs(raw []byte) ([]byte, error) {
	var req pb.SwabsRequest
	var resp pb.SwabsResponse
	if req.Decode(raw) != nil || len(req.Tubes) > pb.MaxSwabTubes {
		return nil, pb.ErrMalformed
	}
	for _, tube := range req.Tubes {
		var n int
		if _, err := fmt.Sscan(tube.Tube, &n); err == nil && !w.noSwabs {
			resp.Swabs = append(resp.Swabs, pb.Swab{Tube: tube.Tube, Person: patient(n)})
		}
	}
	return resp.Append(nil), nil
}

// after makes a change, and then runs one pass of the follower.
func (w *ward) after(change func()) {
	w.mu.Lock()
	change()
	w.mu.Unlock()
	for !w.follower.Step(w.t.Context()) {
	}
}

func (w *ward) distrustsCopy() bool {
	return w.source.MayLackFinding(patient(60000), &source.Answer{Kind: source.LastKnown, Person: new(pb.Person), Batch: new(pb.LookupResponse)})
}

func TestTheFollowerWritesEveryPositiveToTheCopy(t *testing.T) {
	const wave = pb.MaxPositives + 300
	for name, history := range map[string]func(w *ward){
		"one report":                 func(w *ward) { w.after(func() { w.positives = 1 }) },
		"a wave":                     func(w *ward) { w.after(func() { w.positives = wave }) },
		"a wave and a store restart": func(w *ward) { w.after(func() { w.positives, w.epoch = wave, 2 }) },
		"the first store is dead": func(w *ward) {
			w.after(func() { w.positives, w.dead["own1"] = 1, true })
			w.after(func() {})
		},
		"nucleic was down": func(w *ward) {
			w.after(func() { w.positives, w.dead[pb.MethodSwabs] = 1, true })
			w.after(func() { w.dead[pb.MethodSwabs] = false })
		},
		"nucleic was behind": func(w *ward) {
			w.after(func() { w.positives, w.noSwabs = 1, true })
			w.clock.Advance(time.Second)
			w.after(func() { w.noSwabs = false })
		},
		"a late swab": func(w *ward) {
			w.after(func() { w.positives, w.noSwabs = 1, true })
			w.after(func() { w.updates = []pb.TubeUpdate{{Tube: "0", Person: patient(0)}} })
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWard(t)
			w.after(func() {})
			w.source.Keep(patient(0), new(w.source.Get(t.Context(), patient(0), nil)))
			history(w)
			w.after(func() { w.dead["own1"], w.dead["own2"] = true, true })
			w.clock.Advance(20 * time.Hour)
			for n := range w.positives {
				if !w.source.RecentlyPositive(patient(n)) {
					t.Fatalf("person %d gets no priority the next morning", n)
				}
				eventually(t, "the copy has the positive", func() bool {
					kept, ok := w.copy.Get(patient(n))
					return ok && kept.Persons[0].Tubes[0].Outcome == pb.OutcomePositive
				})
			}
			if w.distrustsCopy() || w.source.RecentlyPositive(patient(60000)) {
				t.Error("a healthy person is in doubt")
			}
		})
	}
}

func TestTheCopyIsDistrustedWhileTheFollowerIsBehind(t *testing.T) {
	w := newWard(t)
	if !w.distrustsCopy() {
		t.Error("trusted straight after a start")
	}
	for _, method := range []string{pb.MethodSwabs, pb.MethodPositives} { // a store of release 0.4 refuses both
		w.after(func() {})
		w.clock.Advance(3 * time.Second)
		w.after(func() { w.positives, w.dead[method] = w.positives+1, true })
		if w.source.Get(t.Context(), patient(9), nil); !w.distrustsCopy() {
			t.Errorf("trusted although %s fails and lookups work", method)
		}
		if w.after(func() { w.dead[method] = false }); w.distrustsCopy() {
			t.Errorf("distrusted although %s works again", method)
		}
	}
}

// The copy's clock stands still, so its writer waits for ever after the first record.
func TestAFindingCanBeReadBeforeItIsWritten(t *testing.T) {
	c, err := source.OpenCopy(source.CopyConfig{Dir: "copy", FS: vfs.NewMem(), Clock: standing()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	has := func(outcome pb.Outcome) bool {
		kept, ok := c.Get(patient(0))
		return ok && kept.Persons[0].Tubes[0].Outcome == outcome
	}
	c.Put(patient(0), &pb.Person{Tubes: []pb.Tube{{Outcome: pb.OutcomeNegative}}}, new(pb.LookupResponse))
	eventually(t, "the negative is written", func() bool { return has(pb.OutcomeNegative) })
	c.Put(patient(0), &pb.Person{Tubes: []pb.Tube{{Outcome: pb.OutcomePositive}}}, new(pb.LookupResponse))
	if !has(pb.OutcomePositive) {
		t.Error("the copy still calls the person negative")
	}
}

func TestTheCopyIsDistrustedWhileNucleicLacksAReportedTube(t *testing.T) {
	w := newWard(t)
	w.after(func() {})
	w.after(func() { w.positives, w.noSwabs = 1, true })
	for second := 1; second <= 30; second++ {
		w.clock.Advance(time.Second)
		w.after(func() {})
		if second == 5 && !w.distrustsCopy() {
			t.Error("trusted although nobody knows who is in a positive tube")
		}
	}
	if w.distrustsCopy() {
		t.Error("a result that was withdrawn at once keeps the copy distrusted")
	}
}
