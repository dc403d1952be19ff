package web

import (
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
)

func TestAMessageDoesNotWaitBehindACrowd(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	turns, err := newStartPacer()
	if err != nil {
		t.Fatal(err)
	}
	defer turns.close()
	from, to, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()

	const crowd = 30 * startBatch
	var started, sentAt, readAt atomic.Int64
	var all sync.WaitGroup
	all.Go(func() {
		_, _ = from.Read(make([]byte, 1))
		readAt.Store(started.Load())
	})
	runtime.Gosched() // the reader waits in the poller
	arrive := make(chan struct{})
	for range crowd {
		all.Go(func() {
			<-arrive
			turns.wait()
			if started.Add(1) == 1 {
				_ = to.Close() // the message
				sentAt.Store(started.Load())
			}
		})
	}
	close(arrive)
	all.Wait()
	if behind := readAt.Load() - sentAt.Load(); behind > 4*startBatch {
		t.Errorf("the message waited behind %d of %d requests", behind, crowd)
	}
}

func TestAClosedTurnstileHoldsNobody(t *testing.T) {
	turns, err := newStartPacer()
	if err != nil {
		t.Fatal(err)
	}
	if err := turns.close(); err != nil {
		t.Fatal(err)
	}
	for range turns.perTurn + 1 {
		turns.wait()
	}
	if left := <-turns.left; left != turns.perTurn-1 {
		t.Errorf("the second turn has %d requests left, want %d", left, turns.perTurn-1)
	}
}
