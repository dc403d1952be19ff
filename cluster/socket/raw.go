//go:build linux && !386 && !race

// The race detector learns from package syscall's calls that a sender's writes happen before the
// receiver's reads. These raw calls do not tell it that.

package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// conn is a connection of which one goroutine may read and another write, or more.
type conn struct {
	*net.TCPConn
	raw     syscall.RawConn
	in, out direction
}

// direction is the reading or the writing half of a connection.
type direction struct {
	mu   sync.Mutex
	p    []byte // the remaining buffer to read into, or to write
	n    int    // bytes transferred
	err  syscall.Errno
	move func(fd uintptr) bool // made once, and not for each call
}

func direct(tcp *net.TCPConn) net.Conn {
	raw, err := tcp.SyscallConn()
	if err != nil {
		return tcp
	}
	c := &conn{TCPConn: tcp, raw: raw}
	c.in.move = func(fd uintptr) bool { return c.in.try(syscall.SYS_RECVFROM, fd, 0) }
	c.out.move = func(fd uintptr) bool {
		for c.out.try(syscall.SYS_SENDTO, fd, syscall.MSG_NOSIGNAL) {
			if c.out.err != 0 || len(c.out.p) == 0 {
				return true
			}
		}
		return false
	}
	return c
}

// try makes one call; false when it would have to wait. The calls for sockets skip the
// checks that read and write make of any file.
func (w *direction) try(call, fd, flags uintptr) bool {
	for {
		n, _, errno := syscall.RawSyscall6(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(w.p))), uintptr(len(w.p)), flags, 0, 0)
		switch errno {
		case 0:
			w.n += int(n)
			w.p = w.p[n:]
			return true
		case syscall.EINTR:
		case syscall.EAGAIN:
			return false
		default:
			w.err = errno
			return true
		}
	}
}

// begin takes the way for one call, and end returns its result.
func (w *direction) begin(p []byte) {
	w.mu.Lock()
	w.p, w.n, w.err = p, 0, 0
}

func (w *direction) end(c *conn, op string, err error) (int, error) {
	n, errno := w.n, w.err
	w.p = nil
	w.mu.Unlock()
	if waited, ok := errors.AsType[*net.OpError](err); ok {
		err = waited.Err // it names the raw call
	}
	if errno != 0 {
		err = os.NewSyscallError(op, errno)
	}
	if err != nil {
		err = &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
	}
	return n, err
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	c.in.begin(p)
	n, err := c.in.end(c, "read", c.raw.Read(c.in.move))
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	c.out.begin(p)
	return c.out.end(c, "write", c.raw.Write(c.out.move))
}
