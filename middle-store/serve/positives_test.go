package serve_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"qianma/cluster/problem"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/serve"
	"qianma/nucleic/nucleicpb"
)

// nucleic plays replicas that have one person in every tube, and a void one.
type nucleic struct{}

func (nucleic) Call(_ context.Context, peer, method string, request []byte) ([]byte, error) {
	if method == nucleicpb.MethodPlaces && peer != "dead" { // as in release 0.6
		return nil, problem.New(problem.Unsupported, "this process has no method "+method, "upgrade it")
	}
	var tubes []string
	if err := json.Unmarshal(request, &tubes); err != nil || peer == "dead" {
		return nil, errors.New("connection refused")
	}
	p, void := person(1), person(2)
	return json.Marshal([]nucleicpb.Swab{{Tube: tubes[0], Person: p[:], SampledAt: noon, Division: "520103"}, {Tube: tubes[0], Person: void[:], SampledAt: noon, Void: true}})
}

func TestPositivesAndTheirPeopleOverTheWire(t *testing.T) {
	h := newHouse(t, calm)
	found := func(tube string, at int64, o nucleicpb.Outcome) []byte {
		return (&nucleicpb.Resulted{Tube: []byte(tube), Lab: []byte("L1"), Revision: 1, Outcome: o, TestedAt: noon, ReportedAt: at}).AppendFact(nil)
	}
	positive := func(tube string, at int64) []byte { return found(tube, at, nucleicpb.OutcomePositive) }
	call := func(method string, request []byte, decode func([]byte) error) {
		t.Helper()
		raw, err := h.pool.Call(ctx, "unicom-middlestore-1", method, request)
		if err = errors.Join(err, decode(raw)); err != nil {
			t.Fatal(err)
		}
	}
	h.fold(t, "unicom", "nucleic", positive("T1", noon+9), negative("T2"), positive("T3", noon+5), positive("T4", noon+5), found("T5", noon+10, nucleicpb.OutcomeInconclusive), found("T6", noon+11, nucleicpb.OutcomeInvalid))
	var tubes middlestorepb.PositivesResponse
	call(middlestorepb.MethodPositives, (&middlestorepb.PositivesRequest{ReportedAt: noon + 5, Tube: "T3"}).Append(nil), tubes.Decode)
	if !slices.Equal(tubes.Positives, []middlestorepb.Positive{{ReportedAt: noon + 5, Tube: "T4"}, {ReportedAt: noon + 9, Tube: "T1"}, {ReportedAt: noon + 10, Tube: "T5"}, {ReportedAt: noon + 11, Tube: "T6"}}) {
		t.Fatalf("%+v", tubes)
	}
	if tubes.Head.AnsweredAt != noon || len(tubes.Head.Marks) != 1 {
		t.Errorf("it does not say how far it reaches: %+v", tubes.Head)
	}
	var swabs middlestorepb.SwabsResponse
	call(middlestorepb.MethodSwabs, (&middlestorepb.SwabsRequest{Tubes: tubes.Positives}).Append(nil), swabs.Decode)
	if !slices.Equal(swabs.Swabs, []middlestorepb.Swab{{Tube: "T4", Person: person(1), SampledAt: noon, Division: "520103"}}) {
		t.Errorf("%+v", swabs)
	}
	for scans, void := 1, person(2); scans <= 2; scans++ {
		h.fold(t, "unicom", "nucleic", (&nucleicpb.Registered{Tube: []byte("T4"), Person: void[:], Pool: nucleicpb.PoolTen, SampledAt: noon + int64(scans)}).AppendFact(nil))
		call(middlestorepb.MethodSwabs, (&middlestorepb.SwabsRequest{Tubes: tubes.Positives}).Append(nil), swabs.Decode)
		if len(swabs.Swabs) != scans || scans == 2 && swabs.Swabs[1] != (middlestorepb.Swab{Tube: "T4", SampledAt: noon}) {
			t.Errorf("after %d scans of a void swab: %+v", scans, swabs)
		}
	}
}

// A reader with a cursor gets each report once, also one that arrives after later reports.
func TestPositivesAreFollowedByCursor(t *testing.T) {
	h := newHouse(t, calm)
	positive := func(tube string, at int64) []byte {
		return (&nucleicpb.Resulted{Tube: []byte(tube), Lab: []byte("L1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: noon, ReportedAt: at}).AppendFact(nil)
	}
	follow := func(from middlestorepb.Cursor) (out middlestorepb.PositivesResponse) {
		t.Helper()
		raw, err := h.pool.Call(ctx, "unicom-middlestore-1", middlestorepb.MethodPositives, (&middlestorepb.PositivesRequest{Cursor: from}).Append(nil))
		if err = errors.Join(err, out.Decode(raw)); err != nil {
			t.Fatal(err)
		}
		return out
	}
	h.fold(t, "unicom", "nucleic", positive("T1", noon+9))
	listing := follow(middlestorepb.Cursor{})
	if listing.Resumed || len(listing.Positives) != 1 {
		t.Fatalf("without a cursor: %+v", listing)
	}

	p := person(1)
	swab := (&nucleicpb.Registered{Tube: []byte("T3"), Person: p[:], Pool: nucleicpb.PoolTen, SampledAt: noon}).AppendFact(nil)
	h.fold(t, "unicom", "nucleic", positive("LATE", noon+1), negative("T2"), swab)
	next := follow(listing.Cursor)
	if !next.Resumed || !slices.Equal(next.Positives, []middlestorepb.Positive{{ReportedAt: noon + 1, Tube: "LATE"}}) {
		t.Errorf("with a cursor: %+v", next)
	}
	for _, subject := range []uint32{middlestorepb.PersonSubject(p), middlestorepb.TubeSubject("T2")} {
		if !slices.Contains(next.Changed, subject) {
			t.Errorf("subject %d is not among the changes %v", subject, next.Changed)
		}
	}
	if idle := follow(next.Cursor); len(idle.Positives) != 0 || idle.Cursor != next.Cursor {
		t.Errorf("without a change: %+v", idle)
	}
	if len(next.Updates) != 0 {
		t.Errorf("updates of tubes without a report: %+v", next.Updates)
	}
	for i, tube := range []string{"T1", "T1", "LATE"} { // reported before the first cursor, and after it
		member := person(3)
		member[1] += byte(i)
		h.fold(t, "unicom", "nucleic", (&nucleicpb.Registered{Tube: []byte(tube), Person: member[:], Pool: nucleicpb.PoolTen, SampledAt: noon}).AppendFact(nil))
		if next = follow(next.Cursor); !slices.Equal(next.Updates, []middlestorepb.TubeUpdate{{Tube: tube, Person: member}}) {
			t.Errorf("after a late swab in %s: %+v", tube, next)
		}
	}
	h.fold(t, "unicom", "nucleic", negative("T1"))
	if next = follow(next.Cursor); !slices.Equal(next.Updates, []middlestorepb.TubeUpdate{{Tube: "T1"}}) {
		t.Errorf("after a second result: %+v", next)
	}
	next.Cursor.Epoch++
	if other := follow(next.Cursor); other.Resumed || len(other.Positives) != 2 {
		t.Errorf("with the cursor of another store: %+v", other)
	}
}

// Goal: in a rolling upgrade, a nucleic that cannot tell places is asked for the whole tubes.
func TestPlacesFromAnOlderNucleic(t *testing.T) {
	h := newHouse(t, calm)
	req := middlestorepb.SwabsRequest{Tubes: []middlestorepb.Positive{{Tube: "T1"}}, Only: []middlestorepb.Swab{{Tube: "T1"}}}
	var got middlestorepb.SwabsResponse
	if raw, err := h.pool.Call(ctx, "unicom-middlestore-1", middlestorepb.MethodSwabs, req.Append(nil)); err != nil || got.Decode(raw) != nil || len(got.Swabs) != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}

// stalling plays replicas of which all but one use up their caller's time.
type stalling struct{ timeUp context.CancelFunc }

func (s *stalling) Call(ctx context.Context, peer, _ string, _ []byte) ([]byte, error) {
	if peer != "alive" {
		s.timeUp()
	}
	return []byte("[]"), ctx.Err()
}

func TestSwabsGetPastManyProcessesOfASilentShard(t *testing.T) {
	calls := new(stalling)
	peers := append(slices.Repeat([]serve.Peer{{Calls: calls}}, 6), serve.Peer{Calls: calls, Name: "alive"})
	s := serve.New(serve.Config{Nucleic: peers})
	for range peers {
		ctx, cancel := context.WithCancel(t.Context())
		calls.timeUp = cancel
		_, err := s.Swabs(ctx, nil)
		if cancel(); err == nil {
			return
		}
	}
	t.Error("the replica that answers is never asked in time")
}
