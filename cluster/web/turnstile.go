package web

import (
	"errors"
	"os"
	"runtime"
	"syscall"
)

// turnRequests is how many requests start in one turn, for each processor.
const turnRequests = 64

// turnstile keeps a crowd of new requests from delaying the work that a process has admitted.
//
// Go runs goroutines in the order in which their sockets became readable. Behind thousands of
// requests, even if all are refused, each raft message or store's answer would wait for seconds.
// Leaders would lose their leases, and nothing would finish.
//
// So requests start in turns. Between two turns, the turnstile waits for a byte that it has sent
// to itself through a pipe. Every socket that was readable before that byte is served meanwhile.
// A nil turnstile lets everything pass.
type turnstile struct {
	in, out *os.File
	polled  syscall.RawConn // of out
	perTurn int
	// left holds how many more requests this turn has. Requests queue for it in order of arrival.
	left chan int
}

func newTurnstile() (*turnstile, error) {
	out, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	t := &turnstile{in: in, out: out, perTurn: turnRequests * runtime.GOMAXPROCS(0), left: make(chan int, 1)}
	if t.polled, err = out.SyscallConn(); err != nil {
		return nil, errors.Join(err, t.close())
	}
	t.left <- t.perTurn
	return t, nil
}

// pass returns when a request may start.
func (t *turnstile) pass() {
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
func (t *turnstile) awaitPoller() {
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

func (t *turnstile) close() error { return errors.Join(t.in.Close(), t.out.Close()) }
