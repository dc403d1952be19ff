package replica

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// travelling is a snapshot that a transport has begun to send to itself, over pipes and on synctest's clock.
type travelling struct {
	*transport
	raft.RPC
	sent chan error
}

func travel(t *testing.T, size int64, data io.Reader, tune ...func(*transport)) travelling {
	in := &listener{conns: make(chan net.Conn)}
	l := newStreamLayer(in, "a/1", dialFunc(func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		in.conns <- far
		return near, nil
	}), func(life string) string { return life })
	tr := newTransport(l, 3*time.Second, hclog.NewNullLogger(), new(followers), newHeldLog(raft.NewInmemStore(), 1, nil))
	t.Cleanup(func() { tr.Close() })
	for _, set := range tune {
		set(tr)
	}
	sent := make(chan error, 1)
	go func() {
		sent <- tr.InstallSnapshot("a/1", "a/1", &raft.InstallSnapshotRequest{Size: size}, new(raft.InstallSnapshotResponse), data)
	}()
	return travelling{tr, <-tr.Consumer(), sent}
}

func megabyte() io.Reader { return bytes.NewReader(make([]byte, 1<<20)) }

// Goal: a snapshot that moves has all the time it needs, and no heartbeats pile up behind it.
// Method: it is read at a kilobyte a second.
func TestASlowSnapshotArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := travel(t, 1<<20, megabyte())
		beat := func() error {
			return s.AppendEntries("a/1", "a/1", &raft.AppendEntriesRequest{Term: 1}, new(raft.AppendEntriesResponse))
		}
		if beat() == nil {
			t.Fatal("a heartbeat was answered by nobody")
		}
		for range 1024 {
			time.Sleep(time.Second)
			if _, err := io.CopyN(io.Discard, s.Reader, 1024); err != nil {
				t.Fatal(err)
			}
		}
		s.Respond(&raft.InstallSnapshotResponse{Success: true}, nil)
		if err := <-s.sent; err != nil {
			t.Fatal(err)
		}
		go func() {
			next := <-s.Consumer()
			next.Respond(new(raft.AppendEntriesResponse), nil)
		}()
		if err := beat(); err != nil {
			t.Fatalf("the first heartbeat afterwards: %v", err)
		}
	})
}

// Goal: neither end waits for one that hangs, however large the snapshot, and a shutdown waits for neither.
func TestAStalledSnapshotEnds(t *testing.T) {
	for _, shutdown := range []bool{false, true} {
		ends := func(t *testing.T, s travelling, done chan error) {
			t.Helper()
			if synctest.Wait(); shutdown {
				s.endSnapshots()
			} else {
				time.Sleep(31 * time.Second)
			}
			if synctest.Wait(); len(done) == 0 {
				t.Fatalf("shutdown %v: it still waits", shutdown)
			}
			if err := <-done; err == nil || !shutdown && !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatalf("shutdown %v: %v", shutdown, err)
			}
		}
		synctest.Test(t, func(t *testing.T) { // the receiver hangs
			s := travel(t, 1<<40, megabyte())
			if ends(t, s, s.sent); len(s.logs.holds) != 0 {
				t.Fatal("the log is still held")
			}
		})
		synctest.Test(t, func(t *testing.T) { // the sender does
			never, w := io.Pipe()
			defer w.Close()
			s := travel(t, 1<<40, io.MultiReader(megabyte(), never))
			read := make(chan error, 1)
			go func() {
				_, err := io.CopyN(io.Discard, s.Reader, 1<<40)
				_, _ = io.Copy(io.Discard, s.Reader) // as raft does
				read <- err
			}()
			ends(t, s, read)
		})
	}
}
