package epoll

import (
	"fmt"
	"io"
	"syscall"
	"time"
	"unsafe"
)

// The events that a Socket can be watched for, and that Wait reports.
const (
	Readable = syscall.EPOLLIN | syscall.EPOLLRDHUP
	Writable = syscall.EPOLLOUT
	Hangup   = syscall.EPOLLRDHUP | syscall.EPOLLHUP | syscall.EPOLLERR
)

// ErrAgain means that the read or write would block.
const ErrAgain = syscall.EAGAIN

// Socket is a non-blocking socket. Slot is the index by which its owner identifies it.
type Socket struct {
	FD    int // below 0: closed
	Slot  int
	gen   int32  // generation, to recognise events for the slot's previous socket
	wants uint32 // epoll interest
}

// Read reads the bytes that have arrived. It returns io.EOF at the end, and ErrAgain if none are available yet.
func (s *Socket) Read(p []byte) (int, error) {
	n, err := transfer(syscall.SYS_READ, s.FD, p)
	if err == nil && n == 0 && len(p) > 0 {
		return 0, io.EOF
	}
	return n, err
}

// Write writes as much as the socket accepts. It returns ErrAgain if that is less than p.
func (s *Socket) Write(p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var k int
		k, err = transfer(syscall.SYS_WRITE, s.FD, p[n:])
		n += k
	}
	return n, err
}

// Open attaches a non-blocking descriptor to the socket.
func (s *Socket) Open(fd int) { s.FD, s.wants = fd, 0 }

// Close closes the descriptor, which takes it out of its Poller too.
func (s *Socket) Close() {
	_ = syscall.Close(s.FD)
	s.FD, s.wants = -1, 0
	s.gen++
}

// transfer is read or write on a socket that never blocks.
func transfer(call uintptr, fd int, p []byte) (int, error) {
	for {
		n, _, errno := syscall.RawSyscall(call, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)))
		switch errno {
		case 0:
			return int(n), nil
		case syscall.EINTR:
		default:
			return 0, errno
		}
	}
}

// Meant reports whether an event is for this socket, and not for an earlier socket in its
// slot. The slot is the event's Fd.
func (s *Socket) Meant(ev *syscall.EpollEvent) bool { return s.FD >= 0 && s.gen == ev.Pad }

// Poller is one epoll descriptor.
type Poller struct {
	fd     int
	events [256]syscall.EpollEvent
	woken  time.Time // when Wait last came back from the kernel
	noPw2  bool      // the kernel has no epoll_pwait2
}

// New makes a Poller that watches nothing.
func New() (*Poller, error) {
	fd, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("epoll: %w", err)
	}
	return &Poller{fd: fd}, nil
}

// Close closes the Poller, and no socket.
func (p *Poller) Close() error { return syscall.Close(p.fd) }

// Watch sets the events to wait for on a socket.
func (p *Poller) Watch(s *Socket, wants uint32) error {
	if s.wants == wants {
		return nil
	}
	op := syscall.EPOLL_CTL_MOD
	if s.wants == 0 {
		op = syscall.EPOLL_CTL_ADD
	}
	s.wants = wants
	ev := syscall.EpollEvent{Events: wants, Fd: int32(s.Slot), Pad: s.gen}
	if err := syscall.EpollCtl(p.fd, op, s.FD, &ev); err != nil {
		return fmt.Errorf("epoll: %w", err)
	}
	return nil
}

// Wait waits at most the given time for events, which are valid until the next Wait. If gather is above 0, it first
// sleeps until gather has passed since it last returned, because a wake-up for every answer costs more than the answer.
func (p *Poller) Wait(wait, gather time.Duration) ([]syscall.EpollEvent, error) {
	wait = max(p.gather(wait, gather), 0)
	n, err := p.wait(wait)
	p.woken = time.Now()
	if err == syscall.EINTR {
		n, err = 0, nil
	}
	if err != nil {
		return nil, fmt.Errorf("epoll: %w", err)
	}
	return p.events[:n], nil
}

// gather sleeps for the rest of the batching window, and returns the remaining wait.
func (p *Poller) gather(wait, gather time.Duration) time.Duration {
	if gather == 0 {
		return wait
	}
	nap := min(gather-time.Since(p.woken), wait)
	if nap < 20*time.Microsecond {
		return wait
	}
	Nap(nap)
	return wait - nap
}

// Nap puts the thread itself to sleep, without telling the runtime; see rawSleepMax. If a signal
// interrupts it, the caller merely polls early.
func Nap(d time.Duration) {
	ts := syscall.NsecToTimespec(int64(d))
	_, _, _ = syscall.RawSyscall(syscall.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&ts)), 0, 0)
}

// rawSleepMax is the longest sleep that uses a raw system call, which the runtime does not see. During an ordinary system
// call, the runtime lends the thread's processor to another goroutine, and the thread must then queue for it. On a busy
// machine, that delays arrivals by tens of milliseconds. The runtime's monitor thread also wakes every 20 µs, which takes 5%
// of a CPU. The runtime interrupts a raw system call with a signal when it preempts the goroutine or stops the world.
const rawSleepMax = 10 * time.Millisecond

// sysEpollPwait2 has the same number on every architecture Go runs on.
const sysEpollPwait2 = 441

// wait waits to the nanosecond where the kernel can; where it cannot, to the
// millisecond, rounded down so that an arrival is never made late by it.
func (p *Poller) wait(wait time.Duration) (int, error) {
	if p.noPw2 {
		return syscall.EpollWait(p.fd, p.events[:], int(wait/time.Millisecond))
	}
	ts := syscall.NsecToTimespec(int64(wait))
	var n uintptr
	var errno syscall.Errno
	if wait <= rawSleepMax {
		n, _, errno = syscall.RawSyscall6(sysEpollPwait2, uintptr(p.fd), uintptr(unsafe.Pointer(&p.events[0])),
			uintptr(len(p.events)), uintptr(unsafe.Pointer(&ts)), 0, 0)
	} else {
		n, _, errno = syscall.Syscall6(sysEpollPwait2, uintptr(p.fd), uintptr(unsafe.Pointer(&p.events[0])),
			uintptr(len(p.events)), uintptr(unsafe.Pointer(&ts)), 0, 0)
	}
	switch errno {
	case 0:
		return int(n), nil
	case syscall.ENOSYS:
		p.noPw2 = true
		return syscall.EpollWait(p.fd, p.events[:], int(wait/time.Millisecond))
	}
	return 0, errno
}
