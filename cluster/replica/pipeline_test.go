package replica

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// toSelf is a transport that reaches itself, and what comes in is answered by answer.
func toSelf(t *testing.T, answer func(*raft.AppendEntriesRequest) bool) *transport {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	d := newListener(l)
	dialer := dialFunc(func(ctx context.Context, name, group string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", l.Addr().String())
	})
	tr := newTransport(newStreamLayer(d, serverID("a", "1"), dialer, func(life string) string { return life }),
		time.Minute, newQuietLog(newWorld(t).log), new(followers), new(heldLog))
	done := make(chan struct{})
	t.Cleanup(func() {
		close(done)
		tr.Close()
		d.close()
	})
	go func() {
		for {
			select {
			case rpc := <-tr.Consumer():
				req := rpc.Command.(*raft.AppendEntriesRequest)
				rpc.Respond(&raft.AppendEntriesResponse{Term: req.Term, Success: answer(req)}, nil)
			case <-done:
				return
			}
		}
	}()
	return tr
}

// inOrder expects entries one behind the other, in messages within their bound.
func inOrder(t *testing.T, at raft.Log, messages *atomic.Int32) func(*raft.AppendEntriesRequest) bool {
	return func(req *raft.AppendEntriesRequest) bool {
		messages.Add(1)
		size := 0
		if req.PrevLogEntry != at.Index || req.PrevLogTerm != at.Term {
			t.Errorf("a message follows on %d of term %d, not on %d of %d", req.PrevLogEntry, req.PrevLogTerm, at.Index, at.Term)
		}
		for _, l := range req.Entries {
			if l.Index != at.Index+1 {
				t.Errorf("entry %d follows on %d", l.Index, at.Index)
			}
			at = *l
			size += len(l.Data)
		}
		if size > messageBytes && len(req.Entries) > 1 {
			t.Errorf("a message of %d entries holds %d bytes", len(req.Entries), size)
		}
		return true
	}
}

// Goal: however large entries are, a message holds no more of them than its bound,
// or one; each comes once and behind the one before. Method: entries small and large
// are sent both ways in which raft sends them.
func TestEntriesAreSentByTheirBytes(t *testing.T) {
	all := []*raft.Log{{Index: 7, Term: 2}} // the first is there already
	for i, mib := range []int{1, 1, 1, 5, 0, 0, 2, 0, 1, 1} {
		all = append(all, &raft.Log{Index: uint64(8 + i), Term: uint64(3 + i/4), Data: make([]byte, mib<<20)})
	}
	behind := func(i int) *raft.AppendEntriesRequest {
		return &raft.AppendEntriesRequest{Term: 9, PrevLogEntry: all[i].Index, PrevLogTerm: all[i].Term, Entries: all[i+1:]}
	}
	const want = 5
	var messages atomic.Int32

	tr := toSelf(t, inOrder(t, *all[0], &messages))
	for i := 0; i < len(all)-1; { // as replicateTo does
		req := behind(i)
		if err := tr.AppendEntries("a/1", "a/1", req, new(raft.AppendEntriesResponse)); err != nil {
			t.Fatal(err)
		}
		i += len(req.Entries)
	}
	if n := messages.Swap(0); n != want {
		t.Errorf("%d messages, want %d", n, want)
	}

	p, err := toSelf(t, inOrder(t, *all[0], &messages)).AppendEntriesPipeline("a/1", "a/1")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	sent := make(chan error, 1)
	go func() {
		_, err := p.AppendEntries(behind(0), new(raft.AppendEntriesResponse))
		sent <- err
	}()
	for known := all[0].Index; known < all[len(all)-1].Index; {
		answer := <-p.Consumer()
		entries := answer.Request().Entries
		if answer.Error() != nil || len(entries) == 0 {
			t.Fatalf("%d entries, %v", len(entries), answer.Error())
		}
		known = entries[len(entries)-1].Index
	}
	if err := <-sent; err != nil || messages.Load() != want {
		t.Errorf("%d messages, %v; want %d", messages.Load(), err, want)
	}
}

// Goal: a leader that sends on after a refusal is told that the pipeline has ended,
// and does not wait for an answer that nobody reads. Method: every message is
// refused, and no answer is read, as raft does after the first refusal.
func TestARefusalEndsThePipeline(t *testing.T) {
	tr := toSelf(t, func(*raft.AppendEntriesRequest) bool { return false })
	p, err := tr.AppendEntriesPipeline("a/1", "a/1")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: 1}, new(raft.AppendEntriesResponse)); err != nil {
				return
			}
		}
	}()
	select {
	case <-ended:
	case <-time.After(time.Minute):
		t.Fatal("the leader waits for ever")
	}
}
