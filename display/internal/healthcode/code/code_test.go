package code

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// TestCodeDoesNotWaitForItsPicture: every place for drawing is taken.
func TestCodeDoesNotWaitForItsPicture(t *testing.T) {
	h := &Handler{qr: make(chan struct{}, 1)}
	h.qr <- struct{}{}
	if got := h.picture(t.Context(), "QM1:00"); got != "" {
		t.Fatal(got)
	}
	if _, err := h.drawLimited(t.Context(), "QM1:00"); !problem.Is(err, problem.Overloaded) || problem.From(err).RetryAfter == 0 {
		t.Fatal(err)
	}
	<-h.qr
	if got := h.picture(t.Context(), "QM1:00"); got == "" {
		t.Fatal("no picture")
	}
}

// TestWhoHasGoneCostsNothing: a caller that leaves before its turn is neither
// judged nor signed for (there is nothing here to do that with).
func TestWhoHasGoneCostsNothing(t *testing.T) {
	h := &Handler{slots: make(chan struct{}, 1)}
	h.slots <- struct{}{}
	gone, leave := context.WithCancel(t.Context())
	leave()
	if err := h.evaluateAndSign(gone, nil, nil, 0); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if len(h.slots) != 1 {
		t.Fatal("it gave back a turn that it never had")
	}
}

// TestCachesStayWithinTheirBytes shows far more people than fit.
func TestCachesStayWithinTheirBytes(t *testing.T) {
	c := NewCache(64<<10, 64<<10)
	for i := range 10000 {
		p := identity.Person{byte(i * 37), byte(i * 91), byte(i)}
		p[3], p[14], p[15] = byte(i>>8), byte(i>>16), byte(i)
		c.answers.Put(p, cachedAnswer{body: make([]byte, 500), until: int64(i)}, 500)
		c.tokens.Put(p, cachedToken{text: "x"}, 1)
		if got, ok := c.answers.Get(p); !ok || got.until != int64(i) {
			t.Fatalf("what was put last is gone: %d", i)
		}
	}
	if a, b := c.answers.Bytes(), c.tokens.Bytes(); a > 64<<10 || b > 64<<10 || a == 0 || b == 0 {
		t.Fatalf("%d and %d bytes", a, b)
	}
	c.Clear()
	if c.answers.Bytes() != 0 {
		t.Fatal("something is left")
	}
}

func TestSeenReadsBack(t *testing.T) {
	for _, want := range []seen{{}, {facts: 3}, {facts: 36, lists: 2}, {marks: pb.Marks{{Origin: 1, Seq: 2}, {Origin: 9, Seq: 1 << 40}}, facts: 1 << 20}} {
		got, ok := parseSeen(string(appendSeen(nil, want)))
		if !ok || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%v reads back as %v", want, got)
		}
	}
}

func FuzzQuery(f *testing.F) {
	p := (identity.Person{1}).String()
	f.Add("person=" + p + "&include=offline,qr&lang=en&seen=" + string(appendSeen(nil, seen{pb.Marks{{Origin: 7, Seq: 9}}, 3, 1})))
	f.Add("person=%70")
	f.Fuzz(func(t *testing.T, raw string) {
		q, err := parseQuery(raw)
		if err == nil && q.lang != colour.ZH && q.lang != colour.EN {
			t.Fatal(q)
		}
	})
}

// ending is a replica that is closed while it is asked: it can be read once.
type ending struct {
	machine.Proposer
	peeks int
}

func (e *ending) Shards() int { return 1 }

func (e *ending) Peek(int, []byte) ([]byte, bool, error) {
	if e.peeks++; e.peeks > 1 {
		return nil, false, errors.New("closed")
	}
	return nil, false, nil
}

func (e *ending) View(context.Context, int, bool) (machine.View, error) {
	return nil, errors.New("closed")
}

// Goal: restrictions that could not be read are not taken for none. Method: the
// replica ends between a reader's question and the second look for the newest.
func TestWhatCannotBeReadIsNotTakenForNothing(t *testing.T) {
	for facts, want := range []bool{true, false} {
		h := &Handler{Core: &core.Core{Config: core.Config{
			Proposer: new(ending), Heard: func(int) time.Time { return time.Unix(1, 0) },
			Others: func(int) (time.Time, bool) { return time.Time{}, false }, CatchingUp: func(int) bool { return false },
		}}}
		if on, _ := h.readState(t.Context(), new(rules.State), &query{seen: seen{facts: facts}}); on.Known() != want {
			t.Errorf("for a reader who has seen %d facts: %+v", facts, on)
		}
	}
}
