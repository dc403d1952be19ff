package web

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

func TestWaitingEndsWithTheCaller(t *testing.T) {
	g := newGate(Limit{Concurrent: 1, Queue: 1, Wait: time.Hour}, clock.Real)
	ctx, cancel := context.WithCancel(context.Background())
	if !g.enter(ctx, 1) {
		t.Fatal("no slot")
	}
	cancel()
	if g.enter(ctx, 1) || g.waiting.Len() != 0 {
		t.Fatal("a caller that left took a slot")
	}
	g.leave(1)
	if !g.enter(context.Background(), 1) {
		t.Fatal("the slot is lost")
	}
}

// putBack is what becomes of a clock that was two hours ahead: nobody has waited
// the less for it.
func putBack(c *clock.Manual) { c.Set(c.Now().Add(-2 * time.Hour)) }

// Past capacity the urgent are served first and refused last, and nobody waits for long.
func TestTheOrderOfThoseWhoWait(t *testing.T) {
	at := clock.NewManual(time.Unix(1e9, 0))
	s := newServer(t, Config{Clock: at, Limits: map[Class]Limit{Vital: {Concurrent: 1, Queue: 9, Wait: time.Second}}})
	served, free, done := make(chan string), make(chan struct{}), make(chan int, 9)
	s.Mount(Route{Pattern: "GET /v1/{who}", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		if err := Admit(r, func() bool { return strings.HasPrefix(r.PathValue("who"), "urgent") }); err != nil {
			return err
		}
		served <- r.PathValue("who")
		<-free
		return nil
	}})
	waits := func(who string) {
		_, before := s.gates[Vital].full()
		go func() { done <- do(s, "GET", "/v1/"+who, "").Code }()
		until(t, func() bool { _, waiting := s.gates[Vital].full(); return waiting == before+1 })
	}
	go func() { done <- do(s, "GET", "/v1/first", "").Code }()
	<-served
	waits("saved1")
	waits("saved2")
	putBack(at)
	at.Advance(time.Second/patience + 1)
	refused := do(s, "GET", "/v1/saved3", "")
	if wantProblem(t, refused, 429, problem.Overloaded); refused.Header().Get("Retry-After") == "" {
		t.Error("a refusal does not say when to come back")
	}
	waits("urgent1")
	waits("urgent2")
	at.Advance(time.Second/patience + 1)
	wantProblem(t, do(s, "GET", "/v1/urgent3", ""), 429, problem.Overloaded)
	var got []string
	for range 3 {
		free <- struct{}{}
		got = append(got, <-served)
		<-done
	}
	if want := []string{"urgent1", "urgent2", "saved1"}; !slices.Equal(got, want) {
		t.Errorf("served %v, want %v", got, want)
	}
	until(t, func() bool { at.Advance(time.Second); return len(done) == 1 })
	if code := <-done; code != 429 {
		t.Errorf("after a second of waiting: %d", code)
	}
	free <- struct{}{}
	<-done
	if taken, waiting := s.gates[Vital].full(); taken != 0 || waiting != 0 {
		t.Fatalf("%d at work and %d waiting when all is done", taken, waiting)
	}
}

// A request that only waits for the other carrier keeps nobody out, and gives
// its slot back once.
func TestARestingRequestTakesNoPlace(t *testing.T) {
	s := newServer(t, Config{Limits: map[Class]Limit{Vital: {Concurrent: 1}}})
	h := newHeld()
	s.HandleClass(Vital, "POST /v1/registrations", func(w http.ResponseWriter, r *http.Request) error {
		o, err := WriteOptions(r)
		if err != nil || o.Ack != machine.Replicated {
			return err
		}
		o.Rest()
		return h.handle(w, r)
	})
	done := make(chan int)
	go func() { done <- do(s, "POST", "/v1/registrations?ack=replicated", "{}").Code }()
	<-h.began
	if got := do(s, "POST", "/v1/registrations", "{}").Code; got != 200 {
		t.Fatalf("kept out by one that rests: %d", got)
	}
	close(h.free)
	if got := <-done; got != 200 {
		t.Fatal(got)
	}
	if taken, _ := s.gates[Vital].full(); taken != 0 {
		t.Fatalf("%d slots are taken when all is done", taken)
	}
	if !strings.Contains(do(s, "GET", "/metrics", "").Body.String(), `qianma_http_in_flight{class="vital"} 0`) {
		t.Fatal("the gauge does not say so")
	}
}

func TestATubeTakesThePlacesOfSeveralSwabs(t *testing.T) {
	swab, tube := weightOf(Vital, 220), weightOf(Vital, 2200)
	g := newGate(Limit{Concurrent: 3, Queue: 8, Wait: time.Second}, clock.NewManual(time.Unix(1e9, 0)))
	if !g.enter(t.Context(), tube) {
		t.Fatal("an empty gate refused a tube")
	}
	for range 4 {
		go g.enter(t.Context(), swab)
	}
	until(t, func() bool { _, waiting := g.full(); return waiting == 4 })
	g.leave(tube)
	if working, waiting := g.full(); working != 3 || waiting != 1 {
		t.Errorf("after the tube, %d swabs are at work and %d wait; want 3 and 1", working, waiting)
	}
}
