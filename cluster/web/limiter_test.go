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
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine"
)

func TestWaitingEndsWithTheCaller(t *testing.T) {
	l := newLimiter(Limit{Concurrent: 1, Queue: 1}, clock.Real)
	ctx, cancel := context.WithCancel(context.Background())
	if !l.tryAcquire(1) {
		t.Fatal("no slot")
	}
	cancel()
	if l.acquire(ctx, &l.waiting, 1, time.Hour) || l.waiting.Len() != 0 {
		t.Fatal("a caller that left took a slot")
	}
	l.release(1, 0)
	if !l.tryAcquire(1) {
		t.Fatal("the slot is lost")
	}
}

// serveCrowd keeps a limiter full of tubes, before a raft that commits so many a second after a delay.
// It returns how long the last tube took.
func serveCrowd(l *limiter, perSecond int, delay time.Duration) (took time.Duration) {
	const tube = 5
	for range 2000 {
		for l.tryAcquire(tube) {
		}
		inFlight, _ := l.load()
		took = delay + time.Duration(inFlight)*time.Second/time.Duration(perSecond)
		l.release(tube, took)
	}
	return took
}

func TestTheSlotsFollowHowLongAdmittedRequestsTake(t *testing.T) {
	l := newLimiter(limits[Vital], clock.Real)
	if took := serveCrowd(l, 60, 200*time.Millisecond); (took - l.Target).Abs() > l.Target/10 {
		t.Errorf("on a starved host a tube takes %v, want about %v", took, l.Target)
	}
	if serveCrowd(l, 600, 3*l.Target/2); l.slots < 0.95*l.usual() || l.slots > 1.05*l.usual() {
		t.Errorf("%.0f slots are left when every commit is slow, want about %.0f", l.slots, l.usual())
	}
	if took := serveCrowd(l, 8, 200*time.Millisecond); (took - 2*l.Target).Abs() > l.Target/4 {
		t.Errorf("in a process with hardly any CPU a tube takes %v, want about %v", took, 2*l.Target)
	}
	if serveCrowd(l, 1000, 200*time.Millisecond); l.slots != float64(l.Concurrent) {
		t.Errorf("%.0f of %d slots are back on a fast host", l.slots, l.Concurrent)
	}
}

func TestACrowdAfterAQuietTimeIsNotAdmittedAtOnce(t *testing.T) {
	l := newLimiter(limits[Vital], clock.Real)
	serveCrowd(l, 1000, 200*time.Millisecond)
	for inFlight, _ := l.load(); inFlight > 0; inFlight-- {
		l.release(5, time.Millisecond)
	}
	for range 2000 {
		l.tryAcquire(5)
		l.release(5, time.Millisecond)
	}
	if l.slots != l.usual() {
		t.Errorf("%.0f slots are free, want %.0f", l.slots, l.usual())
	}
}

func TestASlotGoesToARequestThatCanStillFinishInTime(t *testing.T) {
	for work, want := range map[time.Duration]string{time.Second: "oldest", 3 * time.Second: "newest"} {
		at := clocktest.NewManual(time.Unix(1e9, 0))
		l := newLimiter(Limit{Concurrent: 1, Queue: 2, Wait: uploadWait, Target: uploadTarget}, at)
		l.tryAcquire(1)
		admitted := queueOldestAndNewest(t, l, at)
		l.release(1, work)
		if got := <-admitted; got != want {
			t.Errorf("while work takes %v, the %s request was admitted, want the %s", work, got, want)
		}
	}
}

// A starved process's requests take very different times, depending on where their shard's leader is.
func TestOneFastRequestDoesNotHideSlowRequests(t *testing.T) {
	at := clocktest.NewManual(time.Unix(1e9, 0))
	l := newLimiter(Limit{Concurrent: 1, Queue: 2, Wait: uploadWait, Target: uploadTarget}, at)
	l.tryAcquire(1)
	l.release(1, 3*time.Second)
	l.tryAcquire(1)
	admitted := queueOldestAndNewest(t, l, at)
	l.release(1, 100*time.Millisecond)
	if got := <-admitted; got != "newest" {
		t.Errorf("the %s request was admitted, which may finish after its client has left", got)
	}
}

// queueOldestAndNewest lets two requests wait, for two seconds and for one. The channel names the request that is admitted.
func queueOldestAndNewest(t *testing.T, l *limiter, at *clocktest.Manual) <-chan string {
	admitted := make(chan string, 2)
	for i, name := range []string{"oldest", "newest"} {
		go func() {
			if l.acquire(t.Context(), &l.waiting, 1, time.Hour) {
				admitted <- name
			}
		}()
		until(t, func() bool { _, waiting := l.load(); return waiting > i })
		at.Advance(time.Second)
	}
	return admitted
}

func TestNoWorkIsDoneForAClientThatLeftWhileItWaited(t *testing.T) {
	s := newServer(t, Config{Limits: map[Class]Limit{Vital: {Concurrent: 3, Queue: 1, Wait: time.Hour, Target: time.Second}}})
	s.socket = func(*http.Request) socketState { return socketState{closed: true} }
	s.HandleClass(Vital, "POST /v1/registrations", func(http.ResponseWriter, *http.Request) error {
		t.Error("the handler ran")
		return nil
	})
	l, done := s.limiters[Vital], make(chan int)
	l.tryAcquire(1)
	go func() { done <- do(s, "POST", "/v1/registrations", "{}").Code }()
	until(t, func() bool { _, waiting := l.load(); return waiting == 1 })
	l.release(1, 2*l.Target)
	if code := <-done; code != 429 || !l.tryAcquire(1) {
		t.Errorf("status %d, or its slot is lost", code)
	}
	if l.slots != l.usual() {
		t.Errorf("a request that did not run moved the number of slots to %g", l.slots)
	}
}

// putBack is what becomes of a clock that was two hours ahead: nobody has waited
// the less for it.
func putBack(c *clocktest.Manual) { c.Set(c.Now().Add(-2 * time.Hour)) }

// Past capacity the urgent are served first and refused last, and nobody waits for long.
func TestTheOrderOfThoseWhoWait(t *testing.T) {
	at := clocktest.NewManual(time.Unix(1e9, 0))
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
		_, before := s.limiters[Vital].load()
		go func() { done <- do(s, "GET", "/v1/"+who, "").Code }()
		until(t, func() bool { _, waiting := s.limiters[Vital].load(); return waiting == before+1 })
	}
	go func() { done <- do(s, "GET", "/v1/first", "").Code }()
	<-served
	waits("saved1")
	putBack(at)
	until(t, func() bool { return at.Waiting() == 1 })
	at.Advance(maxDelayDeferrable)
	if code := <-done; code != 429 {
		t.Errorf("a phone with a saved code, after its wait: %d", code)
	}
	waits("saved2")
	waits("urgent1")
	waits("urgent2")
	var got []string
	for range 3 {
		free <- struct{}{}
		got = append(got, <-served)
		<-done
	}
	if want := []string{"urgent1", "urgent2", "saved2"}; !slices.Equal(got, want) {
		t.Errorf("served %v, want %v", got, want)
	}
	waits("urgent3")
	until(t, func() bool { at.Advance(time.Second); return len(done) == 1 })
	if code := <-done; code != 429 {
		t.Errorf("after a second of waiting: %d", code)
	}
	free <- struct{}{}
	<-done
	if taken, waiting := s.limiters[Vital].load(); taken != 0 || waiting != 0 {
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
	if taken, _ := s.limiters[Vital].load(); taken != 0 {
		t.Fatalf("%d slots are taken when all is done", taken)
	}
	if !strings.Contains(do(s, "GET", "/metrics", "").Body.String(), `qianma_http_in_flight{class="vital"} 0`) {
		t.Fatal("the gauge does not say so")
	}
}

func TestATubeTakesThePlacesOfSeveralSwabs(t *testing.T) {
	swab, tube := weightOf(Vital, 220), weightOf(Vital, 2200)
	l := newLimiter(Limit{Concurrent: 3, Queue: 8}, clocktest.NewManual(time.Unix(1e9, 0)))
	if !l.tryAcquire(tube) {
		t.Fatal("an empty limiter refused a tube")
	}
	for range 4 {
		go l.acquire(t.Context(), &l.waiting, swab, time.Second)
	}
	until(t, func() bool { _, waiting := l.load(); return waiting == 4 })
	l.release(tube, 0)
	if working, waiting := l.load(); working != 3 || waiting != 1 {
		t.Errorf("after the tube, %d swabs are at work and %d wait; want 3 and 1", working, waiting)
	}
}
