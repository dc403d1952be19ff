package lines

import (
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/gossip"
)

func TestAProposalEndsInItsLastMomentAndIsForgotten(t *testing.T) {
	g, at := NewGossip(), time.Unix(1e9, 0)
	manual := clock.NewManual(at)
	var err error
	if g.Lines, err = gossip.Open(gossip.Config{File: filepath.Join(t.TempDir(), "proposals"), Clock: manual, Take: g.Take}); err != nil {
		t.Fatal(err)
	}
	defer g.Lines.Close()
	for _, ended := range []string{"", Approved} {
		if err := g.Add(t.Context(), &Line{ID: "a", At: at, Ended: ended}); err != nil {
			t.Fatal(err)
		}
		if g.Forget(manual.Now()); g.Proposed("a") == nil {
			t.Fatal("it is forgotten early")
		}
		manual.Advance(Lifetime + time.Second)
	}
	if g.Forget(manual.Now()); g.Get("a") != nil {
		t.Error("it is kept")
	}
}
