package web

import (
	"net/http"
	"runtime"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
)

// queueModel is a server with one core and a queue of unread requests, on a manual clock.
type queueModel struct {
	*Server
	clock   *clocktest.Manual
	arrival time.Duration // of the last request
}

// A model serves 2,000 requests a second. A refusal costs a fiftieth of an answer.
const modelAnswer, modelRefusal = 500 * time.Microsecond, 10 * time.Microsecond

// newQueueModel has a route of each class, and /v1/code/saved and /v1/code/urgent with triage.
func newQueueModel(t *testing.T) *queueModel {
	at := clocktest.NewManual(time.Unix(1e9, 0))
	m := &queueModel{Server: newServer(t, Config{Clock: at}), clock: at, arrival: at.Elapsed()}
	m.socket = func(*http.Request) socketState { return socketState{delay: at.Elapsed() - m.arrival} }
	m.BoundTimes(Vital, time.Second, 0)
	for class := range numClasses {
		m.HandleClass(class, "GET /v1/"+class.String(), func(http.ResponseWriter, *http.Request) error { return nil })
	}
	m.Mount(Route{Pattern: "GET /v1/code/{who}", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		return Admit(r, func() bool { return r.PathValue("who") == "urgent" })
	}})
	return m
}

// offer sends requests for the paths in turn, and returns how many a second were served.
func (m *queueModel) offer(rate, seconds int, paths ...string) (served map[string]int, longest time.Duration) {
	served = map[string]int{}
	for i := range rate * seconds {
		m.arrival += time.Second / time.Duration(rate)
		m.clock.Advance(max(0, m.arrival-m.clock.Elapsed()))
		longest = max(longest, m.clock.Elapsed()-m.arrival)
		path, cost := paths[i%len(paths)], modelRefusal
		if do(m.Server, "GET", "/v1/"+path, "").Code == 200 {
			served[path]++
			cost = modelAnswer
		}
		m.clock.Advance(cost)
	}
	for path := range served {
		served[path] /= seconds
	}
	return served, longest
}

func TestThreeTimesTheCapacityKeepsGoodputAndEndsWithTheCrowd(t *testing.T) {
	m := newQueueModel(t)
	served, longest := m.offer(6000, 5, "code/saved")
	if served["code/saved"] < 1800 || longest > time.Second {
		t.Errorf("%d of 2000 a second were served, and the longest wait was %v", served["code/saved"], longest)
	}
	m.offer(200, 2, "code/saved")
	if served, _ := m.offer(200, 1, "optional"); served["optional"] != 200 {
		t.Errorf("two seconds after the crowd %d of 200 were served", served["optional"])
	}
}

func TestPatientRequestsAreNotDisplaced(t *testing.T) {
	m := newQueueModel(t)
	mix := []string{"optional", "optional", "optional", "code/saved", "code/saved", "code/saved", "code/saved", "normal", "code/urgent", "vital"}
	m.offer(4000, 2, mix...)
	served, _ := m.offer(4000, 2, mix...)
	if served["optional"] != 0 || served["code/saved"] < 700 {
		t.Errorf("served a second: %v", served)
	}
	for _, path := range []string{"normal", "code/urgent", "vital"} {
		if served[path] != 400 {
			t.Errorf("%d of 400 a second were served of %s", served[path], path)
		}
	}
	if served, _ := m.offer(5000, 3, "normal", "normal", "normal", "normal", "code/urgent"); served["code/urgent"] != 1000 {
		t.Errorf("served a second in a crowd of normal requests: %v", served)
	}
}

func TestAStallRefusesNobody(t *testing.T) {
	m := newQueueModel(t)
	m.offer(500, 1, "optional")
	m.clock.Advance(time.Second)
	if served, _ := m.offer(500, 3, "optional"); served["optional"] != 500 {
		t.Errorf("%d of 500 a second were served", served["optional"])
	}
}

func TestAStallDoesNotEndAnOverload(t *testing.T) {
	m := newQueueModel(t)
	m.offer(6000, 2, "code/saved")
	m.clock.Advance(3 * time.Second)
	if served, _ := m.offer(6000, 1, "code/saved"); served["code/saved"] > 0 {
		t.Errorf("%d requests were served seconds too late", served["code/saved"])
	}
}

// Each request is late, but none waits behind another.
func TestASlowHostWithoutAQueueRefusesNobody(t *testing.T) {
	m := newQueueModel(t)
	for range 100 {
		m.arrival = m.clock.Elapsed() + time.Millisecond
		m.clock.Advance(time.Second)
		if w := do(m.Server, "GET", "/v1/optional", ""); w.Code != 200 || w.Header().Get(busyHeader) != "" {
			t.Fatalf("%d %v", w.Code, w.Header())
		}
	}
}

func TestAnOverloadedServerWarnsThoseItServes(t *testing.T) {
	m := newQueueModel(t)
	m.offer(6000, 2, "code/saved")
	if w := do(m.Server, "GET", "/v1/vital", ""); w.Code != 200 || w.Header().Get(busyHeader) == "" {
		t.Errorf("in a crowd: %d %v", w.Code, w.Header())
	}
	if m.clock.Advance(overloadMemory); m.Overloaded() {
		t.Error("still overloaded when nobody asks")
	}
}

func TestOptionalRequestsYieldToUploadsThatWaitForASlot(t *testing.T) {
	m := newQueueModel(t)
	m.limiters[Vital].waiting.PushBack(&waiter{since: m.clock.Elapsed()})
	m.clock.Advance(2 * lateAfter)
	for path, want := range map[string]int{"optional": 429, "normal": 200, "operations": 200} {
		w := do(m.Server, "GET", "/v1/"+path, "")
		if toldToWait := w.Header().Get("Retry-After") != ""; w.Code != want || toldToWait != (want == 429) {
			t.Errorf("%s: %d %v", path, w.Code, w.Header())
		}
	}
}

// The door has no guard behind it, so checking a pass would panic.
func TestARefusedRequestHasNoPassChecked(t *testing.T) {
	m := newQueueModel(t)
	m.offer(6000, 2, "code/saved")
	m.clock.Advance(2 * time.Second)
	for path, triage := range map[string]bool{"/v1/swab": false, "/v1/phone": true} {
		m.mux.Handle(path, &endpoint{s: m.Server, class: Vital, triage: triage, meter: m.meter.endpoint(path), door: new(access.Door)})
		if got := do(m.Server, "GET", path, "", "Authorization", "Bearer x").Code; got != 429 {
			t.Errorf("%s: %d", path, got)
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
		until(t, func() bool { return socketOf(r).delay > 0 })
		if socketOf(r).closed {
			t.Error("a client that waits is taken for gone")
		}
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
	m := newQueueModel(t)
	s, at := m.Server, m.clock
	s.Mount(Route{Pattern: "GET /v1/thing", Class: Vital, Access: access.Anyone, Triage: true, Handler: func(_ http.ResponseWriter, r *http.Request) error {
		if err := Admit(r, nil); err != nil {
			return err
		}
		return ShedLate(r)
	}})
	want := func(what string, status int) {
		t.Helper()
		if got := do(s, "GET", "/v1/thing", "").Code; got != status {
			t.Errorf("%s: %d", what, got)
		}
	}
	want("before an overload", 200)
	m.offer(6000, 2, "code/saved")
	want("during it", 429)
	at.Advance(overloadMemory / 2)
	m.arrival = at.Elapsed()
	want("just after it", 429)
	at.Advance(overloadMemory / 2)
	m.arrival = at.Elapsed()
	want("later", 200)
}
