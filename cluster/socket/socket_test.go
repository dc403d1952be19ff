package socket

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"
)

// pair is a connection and its other end, a plain one.
func pair(t *testing.T) (c net.Conn, other *net.TCPConn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dialled, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { dialled.Close(); accepted.Close() })
	return Direct(dialled), accepted.(*net.TCPConn)
}

// Goal: both directions carry every byte in order, at one time. Method: 8 MiB, more than
// a line holds, there and back in pieces of any length.
func TestEveryByteArrives(t *testing.T) {
	c, other := pair(t)
	sent := make([]byte, 8<<20)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range sent {
		sent[i] = byte(random.Uint32())
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { _, _ = io.Copy(other, other); _ = other.CloseWrite() })
	wg.Go(func() {
		for rest := sent; len(rest) > 0; {
			n := min(1+random.IntN(300_000), len(rest))
			if m, err := c.Write(rest[:n]); m != n || err != nil {
				t.Errorf("%d of %d bytes written: %v", m, n, err)
			}
			rest = rest[n:]
		}
		if err := c.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
			t.Error(err)
		}
	})
	got, err := io.ReadAll(c)
	if err != nil || !bytes.Equal(got, sent) {
		t.Fatalf("%d bytes of %d: %v", len(got), len(sent), err)
	}
}

// Goal: callers are told what they would be told of any connection.
func TestErrorsAreThoseOfAnyConnection(t *testing.T) {
	buf := make([]byte, 1)
	for _, one := range []struct {
		name string
		do   func(c net.Conn, other *net.TCPConn) error
		is   error
	}{
		{"the other side has ended", func(c net.Conn, other *net.TCPConn) error {
			_ = other.Close()
			_, err := c.Read(buf)
			return err
		}, io.EOF},
		{"the other side has reset", func(c net.Conn, other *net.TCPConn) error {
			_ = other.SetLinger(0)
			_ = other.Close()
			_, err := c.Read(buf)
			return err
		}, syscall.ECONNRESET},
		{"written to whom has reset", func(c net.Conn, other *net.TCPConn) error {
			_ = other.SetLinger(0)
			_ = other.Close()
			_, _ = c.Read(buf)
			_, err := c.Write(buf)
			return err
		}, syscall.EPIPE},
		{"closed while reading", func(c net.Conn, _ *net.TCPConn) error {
			failed := make(chan error)
			go func() { _, err := c.Read(buf); failed <- err }()
			_ = c.Close()
			return <-failed
		}, net.ErrClosed},
		{"the time is over", func(c net.Conn, _ *net.TCPConn) error {
			_ = c.SetReadDeadline(time.Unix(1, 0))
			_, err := c.Read(buf)
			return err
		}, os.ErrDeadlineExceeded},
		{"the time is over, and nobody reads", func(c net.Conn, _ *net.TCPConn) error {
			_ = c.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
			_, err := c.Write(make([]byte, 64<<20))
			return err
		}, os.ErrDeadlineExceeded},
	} {
		t.Run(one.name, func(t *testing.T) {
			err := one.do(pair(t))
			if !errors.Is(err, one.is) {
				t.Fatalf("%v, and not %v", err, one.is)
			}
			if errors.Is(err, io.EOF) {
				return
			}
			if timed, ok := errors.AsType[net.Error](err); !ok || timed.Timeout() != (one.is == os.ErrDeadlineExceeded) {
				t.Errorf("%#v is not what package net says", err)
			}
		})
	}
}

// Goal: what is not a TCP connection is left as it is.
func TestOtherConnectionsStay(t *testing.T) {
	a, b := net.Pipe()
	defer a.Close()
	defer b.Close()
	if Direct(a) != a {
		t.Error("a pipe has changed")
	}
}

// BenchmarkAsked is a question and an answer on one connection after another pause: what
// a process that is asked now and then spends. Compare user and system time, not ns/op.
func BenchmarkAsked(b *testing.B) {
	for _, one := range []struct {
		name string
		make func(net.Conn) net.Conn
	}{{"direct", Direct}, {"net", func(c net.Conn) net.Conn { return c }}} {
		b.Run(one.name, func(b *testing.B) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				b.Fatal(err)
			}
			defer l.Close()
			go func() {
				c, err := l.Accept()
				if err == nil {
					c = one.make(c)
					_, _ = io.Copy(struct{ io.Writer }{c}, struct{ io.Reader }{c})
				}
			}()
			c, err := net.Dial("tcp", l.Addr().String())
			if err != nil {
				b.Fatal(err)
			}
			defer c.Close()
			c = one.make(c)
			word := make([]byte, 200)
			before := spent(b)
			for b.Loop() {
				if _, err := c.Write(word); err != nil {
					b.Fatal(err)
				}
				if _, err := io.ReadFull(c, word); err != nil {
					b.Fatal(err)
				}
				time.Sleep(200 * time.Microsecond)
			}
			b.ReportMetric(float64((spent(b)-before).Nanoseconds())/float64(b.N), "cpu-ns/op")
		})
	}
}

func spent(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
