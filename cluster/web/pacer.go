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
// Go runs goroutines in the order in which their sockets became readable. Behind thousands of
// requests, even if all are refused, each raft message or store's answer would wait for seconds.
// Leaders would lose their leases, and nothing would finish.
//
// So requests start in turns. Between two turns, the pacer waits for a byte that it has sent to
// itself through a pipe. Every socket that was readable before that byte is served meanwhile. A nil
// startPacer never waits.
type startPacer struct {
	in, out *os.File
	polled  syscall.RawConn // of out
	perTurn int
	// left holds how many more requests this turn has. Requests queue for it in order of arrival.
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
// runtime rarely polls while a goroutine can run. Once the pipe is closed, it returns at once.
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
