package replica

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// Goal: a move keeps to its rate, and a repair has none. Method: a megabyte travels by a fake clock.
func TestOnlyMovesAreThrottled(t *testing.T) {
	l := Layout{Version: 1, Holders: [][]string{{"d", "b", "c"}}, MoveRate: 64 << 10}
	members := []Member{{Name: "a", Voter: true}, {Name: "b", Voter: true}, {Name: "c", Voter: true}, {Name: "d"}}
	if l.rateTo(0, "b", members)+l.rateTo(0, "d", members[1:])+new(Layout).rateTo(0, "d", members) != 0 {
		t.Error("a voter, a refill or a group without a map is throttled")
	}
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		s := travel(t, 1<<20, megabyte(), func(tr *transport) {
			tr.rate = func(raft.ServerID) int64 { return l.rateTo(0, "d", members) }
		})
		_, err := io.Copy(io.Discard, s.Reader)
		s.Respond(&raft.InstallSnapshotResponse{Success: true}, err)
		if err := <-s.sent; err != nil || time.Since(began).Round(time.Second) != 16*time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}
