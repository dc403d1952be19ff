package gossip

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

var noon = time.Date(2022, 9, 5, 12, 0, 0, 0, time.UTC)

// town is some sets that call one another, but for those that are cut off.
type town struct {
	*testing.T
	dir  string
	sets map[string]*Set
	cut  map[string]bool

	mu   sync.Mutex
	took map[string][]string
}

func (w *town) Call(_ context.Context, peer, method string, req []byte) ([]byte, error) {
	s := w.sets[peer]
	if s == nil || w.cut[peer] {
		return nil, errors.New("cut off")
	}
	if strings.HasSuffix(method, "Push") {
		_, err := s.take(strings.Split(string(req), "\n"))
		return nil, err
	}
	return s.servePull(string(req))
}

func (w *town) open(name string, peers ...string) *Set {
	w.Helper()
	w.took[name] = nil
	s, err := Open(Config{
		Name: "t", File: filepath.Join(w.dir, name), Peers: peers, Calls: w, Clock: clocktest.NewManual(noon),
		Take: func(line string) (time.Time, error) {
			if strings.HasPrefix(line, "bad") {
				return time.Time{}, errors.New("refused")
			}
			w.mu.Lock()
			defer w.mu.Unlock()
			w.took[name] = append(w.took[name], line)
			if strings.HasPrefix(line, "old") {
				return noon, nil
			}
			if strings.HasPrefix(line, "long") {
				return noon.AddDate(100, 0, 0), nil
			}
			return noon.Add(time.Hour), nil
		},
	})
	if err != nil {
		w.Fatal(err)
	}
	w.sets[name] = s
	w.Cleanup(func() { _ = s.Close() })
	return s
}

func (w *town) add(s *Set, line string) []string {
	w.Helper()
	with, err := s.Add(context.Background(), line)
	if err != nil {
		w.Fatal(err)
	}
	slices.Sort(with)
	return with
}

func TestLinesReachAllAndLast(t *testing.T) {
	w := &town{T: t, dir: t.TempDir(), sets: map[string]*Set{}, took: map[string][]string{}, cut: map[string]bool{}}
	a, b, c := w.open("a", "b", "c"), w.open("b", "a", "c"), w.open("c", "a", "b")
	if with := w.add(a, "one"); !slices.Equal(with, []string{"b", "c"}) {
		t.Fatalf("held with %q", with)
	}
	w.cut["c"] = true
	if with := w.add(b, "two"); !slices.Equal(with, []string{"a"}) {
		t.Fatalf("held with %q", with)
	}
	if _, err := a.Add(t.Context(), "old news"); !errors.Is(err, ErrEnded) {
		t.Errorf("a line that has ended: %v", err)
	}
	if _, err := a.Add(context.Background(), "bad"); err == nil {
		t.Error("a refused line is held")
	}
	w.cut["c"] = false
	for range 2 { // the second time there is nothing new
		c.pull(context.Background(), "a")
		if !slices.Equal(w.took["c"], []string{"one", "two"}) {
			t.Fatalf("c took %q", w.took["c"])
		}
	}
	if _, ok := c.Heard(); !ok {
		t.Error("c has heard of nobody")
	}
	// A crash cuts the last line short; the rest is there, and what is missing comes again.
	_ = c.Close()
	path := filepath.Join(w.dir, "c")
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, raw[:len(raw)-2], 0o600); err != nil {
		t.Fatal(err)
	}
	c = w.open("c", "a", "b")
	if !slices.Equal(w.took["c"], []string{"one"}) {
		t.Fatalf("c has %q", w.took["c"])
	}
	c.pull(context.Background(), "b")
	if !slices.Equal(w.took["c"], []string{"one", "two"}) {
		t.Fatalf("c took %q", w.took["c"])
	}
	// One that began anew is read from its beginning.
	a.pull(context.Background(), "c")
	if a.Lines() != 2 || b.Lines() != 2 || c.Lines() != 2 {
		t.Errorf("%d, %d and %d lines", a.Lines(), b.Lines(), c.Lines())
	}
}

// TestOneThatWasAwaySoonAsksAgain: a process that reached nobody does not wait for
// its usual turn.
func TestOneThatWasAwaySoonAsksAgain(t *testing.T) {
	w := &town{T: t, dir: t.TempDir(), sets: map[string]*Set{}, took: map[string][]string{}, cut: map[string]bool{"a": true}}
	a, b := w.open("a"), w.open("b", "a")
	w.add(a, "one")
	manual := b.cfg.Clock.(*clocktest.Manual)
	asked := make(chan string)
	b.cfg.Calls = caller(func(peer string) error {
		select {
		case asked <- peer:
		case <-t.Context().Done(): // the last turn has no listener
		}
		return errors.New("cut off")
	})
	b.Run()
	for turn := range 3 {
		<-asked
		for manual.Waiting() < turn+2 { // each usual turn so far, and the sooner one
			runtime.Gosched()
		}
		manual.Advance(retryInterval)
	}
}

// TestOneThatWasBusyIsToldAgain: a peer that cannot be told at once is told a second
// later, and the answer does not wait for it.
func TestOneThatWasBusyIsToldAgain(t *testing.T) {
	w := &town{T: t, dir: t.TempDir(), sets: map[string]*Set{}, took: map[string][]string{}}
	a := w.open("a", "b")
	manual := a.cfg.Clock.(*clocktest.Manual)
	asked, answer := make(chan string), make(chan error)
	a.cfg.Calls = caller(func(peer string) error { asked <- peer; return <-answer })
	go func() { <-asked; answer <- errors.New("busy") }()
	if with := w.add(a, "one"); len(with) != 0 {
		t.Fatalf("held with %q", with)
	}
	for manual.Waiting() == 0 {
		runtime.Gosched()
	}
	manual.Advance(retryInterval)
	<-asked
	answer <- nil
}

type caller func(peer string) error

func (c caller) Call(_ context.Context, peer, _ string, _ []byte) ([]byte, error) {
	return nil, c(peer)
}

func TestOneThatStartsSettlesWithAMajority(t *testing.T) {
	w := &town{T: t, dir: t.TempDir(), sets: map[string]*Set{}, took: map[string][]string{}}
	a := w.open("a", "b", "c", "d")
	for i, peer := range a.Peers() {
		if a.Settled() != (i >= 2) || a.Complete() {
			t.Errorf("with %d of 3 read: settled %v, complete %v", i, a.Settled(), a.Complete())
		}
		w.add(w.open(peer), "of "+peer)
		a.pull(t.Context(), peer)
	}
	if !a.Complete() || a.Lines() != 3 || !w.sets["b"].Settled() {
		t.Errorf("complete %v with %d lines; one without peers is settled: %v", a.Complete(), a.Lines(), w.sets["b"].Settled())
	}
}

func TestOneThatIsAloneSettlesInTime(t *testing.T) {
	w := &town{T: t, dir: t.TempDir(), sets: map[string]*Set{}, took: map[string][]string{}}
	a := w.open("a", "b")
	manual := a.cfg.Clock.(*clocktest.Manual)
	began := manual.Elapsed()
	for a.Run(); !a.Settled(); runtime.Gosched() {
		manual.Advance(time.Millisecond)
	}
	if waited := manual.Elapsed() - began; waited < settleTimeout || a.Complete() {
		t.Errorf("settled after %v, complete %v", waited, a.Complete())
	}
}
