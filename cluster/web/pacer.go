package web

import (
	"errors"
	"os"
	"runtime"
	"syscall"
)

// startBatch is how many requests start in one turn, for each processor.
const startBatch = 64

// startPacer keeps a burst of new requests from delaying the work that a process has admitted.
//
// Go runs goroutines in the order in which their sockets became readable. Each raft message and each
// answer from a store would wait for seconds behind thousands of requests, even if all of them were refused.
// Leaders would lose their leases, and nothing would finish.
//
// So requests start in batches, called turns. Between two turns, the pacer sends itself a byte through
// a pipe and waits for it. Meanwhile the runtime serves every socket that became readable before the
// pipe did. A nil startPacer never waits.
type startPacer struct {
	in, out *os.File
	polled  syscall.RawConn // of out
	perTurn int
	// left holds how many more requests may start in this turn. Requests receive from it in order of arrival.
	left chan int
}

func newStartPacer() (*startPacer, error) {
	out, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	t := &startPacer{in: in, out: out, perTurn: startBatch * runtime.GOMAXPROCS(0), left: make(chan int, 1)}
	if t.polled, err = out.SyscallConn(); err != nil {
		return nil, errors.Join(err, t.close())
	}
	t.left <- t.perTurn
	return t, nil
}

// wait returns when a request may start.
func (t *startPacer) wait() {
	if t == nil {
		return
	}
	left := <-t.left
	if left == 0 {
		t.awaitPoller()
		left = t.perTurn
	}
	t.left <- left - 1
}

// awaitPoller blocks until the runtime has polled the network. runtime.Gosched would not do: the
// runtime rarely polls while a goroutine can run. After close, awaitPoller returns at once.
func (t *startPacer) awaitPoller() {
	var mark [1]byte
	sent := false
	err := t.polled.Read(func(uintptr) (done bool) {
		if sent {
			return true
		}
		_, err := t.in.Write(mark[:])
		sent = err == nil
		return !sent // false parks this goroutine until the poller reports the byte
	})
	if sent && err == nil {
		_, _ = t.out.Read(mark[:])
	}
}

func (t *startPacer) close() error { return errors.Join(t.in.Close(), t.out.Close()) }
