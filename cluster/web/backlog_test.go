package web

import (
	"net/http"
	"runtime"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
)

func TestRequestsThatWaitedUnreadAreShedOnlyWhileTheQueueStands(t *testing.T) {
	at, waited := clock.NewManual(time.Unix(1e9, 0)), time.Duration(0)
	s := newServer(t, Config{Clock: at})
	s.backlog.waited = func(*http.Request) time.Duration { return waited }
	s.Mount(Route{Pattern: "GET /v1/{who}", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		return Admit(r, func() bool { return r.PathValue("who") == "urgent" })
	}})
	s.HandleClass(Vital, "GET /v1/gate/check", func(http.ResponseWriter, *http.Request) error { return nil })
	for _, step := range []struct {
		what                string
		after, waited       time.Duration
		saved, urgent, gate int
		overloaded          bool
	}{
		{"a stall", time.Second, 3 * time.Second, 200, 200, 200, false},
		{"another one, much later", time.Minute, 3 * time.Second, 200, 200, 200, false},
		{"it goes on", backlogStands / 2, time.Second, 200, 200, 200, false},
		{"it stands", backlogStands / 2, time.Second, 429, 429, 429, true},
		{"it is shorter", time.Millisecond, 200 * time.Millisecond, 429, 429, 200, true},
		{"refusals keep it short", time.Millisecond, time.Millisecond, 200, 200, 200, true},
		{"it grows again", backlogStands / 2, 60 * time.Millisecond, 429, 200, 200, true},
		{"it is gone", backlogStands, time.Millisecond, 200, 200, 200, false},
		{"a wait that is no queue", time.Second, 90 * time.Millisecond, 200, 200, 200, false},
	} {
		at.Advance(step.after)
		waited = step.waited
		saved, urgent, gate := do(s, "GET", "/v1/saved", "").Code, do(s, "GET", "/v1/urgent", "").Code, do(s, "GET", "/v1/gate/check", "").Code
		if saved != step.saved || urgent != step.urgent || gate != step.gate || s.Overloaded() != step.overloaded {
			t.Errorf("%s: %d, %d and %d, overloaded %v", step.what, saved, urgent, gate, s.Overloaded())
		}
	}
}

func TestFewWaitForAPlaceWhileRequestsAreRefused(t *testing.T) {
	s := newServer(t, Config{Clock: clock.NewManual(time.Unix(1e9, 0)), Limits: map[Class]Limit{Vital: {Concurrent: 1, Queue: 100, Wait: time.Second}}})
	s.Mount(Route{Pattern: "GET /v1/{who}", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		return Admit(r, func() bool { return r.PathValue("who") == "urgent" })
	}})
	g := s.gates[Vital]
	g.tryEnter()
	s.backlog.refused()
	if got := do(s, "GET", "/v1/saved", "").Code; got != 429 {
		t.Errorf("a phone with a saved code: %d", got)
	}
	done := make(chan int)
	for range 2 {
		go func() { done <- do(s, "GET", "/v1/urgent", "").Code }()
	}
	until(t, func() bool { _, waiting := g.full(); return waiting == 2 })
	if got := do(s, "GET", "/v1/urgent", "").Code; got != 429 {
		t.Errorf("a third for one place: %d", got)
	}
	g.leave()
	if first, second := <-done, <-done; first != 200 || second != 200 {
		t.Errorf("those that waited: %d and %d", first, second)
	}
}

func TestAProcessThatReadsLateKeepsMostPlacesForTheUrgent(t *testing.T) {
	s := newServer(t, Config{Clock: clock.NewManual(time.Unix(1e9, 0)), Limits: map[Class]Limit{Vital: {Concurrent: 8, Queue: 100, Wait: time.Second}}})
	s.Mount(Route{Pattern: "GET /v1/{who}", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		return Admit(r, func() bool { return r.PathValue("who") == "urgent" })
	}})
	s.backlog.refused()
	for _, step := range []struct {
		taken         int
		waited        time.Duration
		saved, urgent int
	}{{1, 20 * time.Millisecond, 200, 200}, {2, 20 * time.Millisecond, 429, 200}, {7, time.Millisecond, 200, 200}} {
		s.gates[Vital].taken = step.taken
		s.backlog.waited = func(*http.Request) time.Duration { return step.waited }
		if saved, urgent := do(s, "GET", "/v1/saved", "").Code, do(s, "GET", "/v1/urgent", "").Code; saved != step.saved || urgent != step.urgent {
			t.Errorf("%d of 8 places taken, read after %v: %d and %d", step.taken, step.waited, saved, urgent)
		}
	}
}

func TestTheKernelSaysHowLongARequestHasWaited(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux says so")
	}
	config, client := certified(t)
	s := newServer(t, Config{TLS: config})
	s.Handle("GET /v1/thing", func(_ http.ResponseWriter, r *http.Request) error {
		until(t, func() bool { return waitedInSocket(r) > 0 })
		return nil
	})
	serve(t, s)
	for _, scheme := range []string{"http", "https"} {
		res, err := client.Get(scheme + "://" + s.Addr().String() + "/v1/thing")
		if err != nil {
			t.Fatal(scheme, err)
		}
		res.Body.Close()
	}
}

func TestAnAdmittedRequestIsShedLateOnlyNearAnOverload(t *testing.T) {
	at, waited := clock.NewManual(time.Unix(1e9, 0)), time.Duration(0)
	s := newServer(t, Config{Clock: at})
	s.backlog.waited = func(*http.Request) time.Duration { return waited }
	s.Mount(Route{Pattern: "GET /v1/thing", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		if err := Admit(r, nil); err != nil {
			return err
		}
		return ShedLate(r)
	}})
	for _, step := range []struct {
		what          string
		after, waited time.Duration
		want          int
	}{
		{"quiet", time.Second, 0, 200},
		{"a stall", time.Second, time.Second, 200},
		{"it goes on", backlogStands / 2, time.Second, 200},
		{"the queue stands", backlogStands / 2, time.Second, 429},
		{"it has just gone", recently / 2, 0, 429},
		{"it went a while ago", recently / 2, 0, 200},
	} {
		at.Advance(step.after)
		waited = step.waited
		if got := do(s, "GET", "/v1/thing", "").Code; got != step.want {
			t.Errorf("%s: %d", step.what, got)
		}
	}
}
