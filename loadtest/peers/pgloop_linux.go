package peers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"golang.org/x/sys/unix"

	"qianma/loadtest/drive"
	"qianma/loadtest/internal/crash"
	"qianma/loadtest/internal/epoll"
)

// pgTarget is PostgreSQL under load. The driver's own thread writes and reads its connections, as
// package client does for Qianma; pgconn opens them and pgproto3 encodes the messages. A worker is
// called a lane: it does one operation at a time. Operations wait for a free lane in FIFO order.
type pgTarget struct {
	configs    []*pgconn.Config // by place: the primary, then a standby
	limit      time.Duration
	start      time.Time
	poller     *epoll.Poller
	writer     *pgWriter
	conns      []*pgConn // by slot
	lanes      []*pgLane
	free       []*pgLane        // last used on top: few of the server's processes stay warm
	wait       chan *drive.Op   // operations waiting for a lane; only the loop receives, and Start never overfills it
	open       int              // started and not yet handed over by Poll
	ready      []*drive.Op      // ended, not yet handed over
	nextSweep  time.Duration    // time of the next check for expired operations
	reconnects chan pgReconnect // connections that were opened again; a lane opens one at a time
	opening    int
	ctx        context.Context
	cancel     context.CancelFunc
	wg         sync.WaitGroup
	done       func(*drive.Op)
	closed     bool
}

// pgLane carries one operation at a time, over a connection to each place.
type pgLane struct {
	conns     []*pgConn
	op        *drive.Op // nil: free
	at        *pgConn   // where op was sent; nil: op waits for a reconnect
	deadline  time.Duration
	complete  bool  // the server has sent CommandComplete
	serverErr error // the server's error response
}

// pgConn is a lane's connection to a place; link is nil while it is broken.
type pgConn struct {
	epoll.Socket
	lane  *pgLane
	place int
	link  *pgLink
	out   []byte // not written yet
	buf   []byte // the request; out is its tail
}

// pgLink is an established connection with its statements prepared.
type pgLink struct {
	fd    int
	types pgTypes
	// server no longer owns its socket. It is kept to send cancel requests.
	server *pgconn.PgConn
	front  *pgproto3.Frontend // reads
}

type pgReconnect struct {
	conn *pgConn
	link *pgLink
	err  error
}

var (
	errClosed   = errors.New("the target is closed")
	errProtocol = errors.New("an answer that was not asked for")
)

const (
	pgAnswerMax = 1 << 20 // bytes of a message from the server
	sweepEvery  = 20 * time.Millisecond
)

// openPostgres opens a connection for each lane to each server. The first config is the primary's.
func openPostgres(configs []*pgconn.Config, lanes int, limit time.Duration) (drive.Target, error) {
	poller, err := epoll.New()
	if err != nil {
		return nil, err
	}
	t := &pgTarget{configs: configs, limit: limit, poller: poller, writer: newPGWriter(),
		wait: make(chan *drive.Op, queueMax), reconnects: make(chan pgReconnect, lanes)}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	for range lanes {
		if err := t.addLane(); err != nil {
			return nil, errors.Join(err, t.Close())
		}
	}
	return t, nil
}

func (t *pgTarget) addLane() error {
	l := &pgLane{}
	t.lanes, t.free = append(t.lanes, l), append(t.free, l)
	for place := range t.configs {
		c := &pgConn{Socket: epoll.Socket{FD: -1, Slot: len(t.conns)}, lane: l, place: place}
		t.conns, l.conns = append(t.conns, c), append(l.conns, c)
		link, err := t.connect(place)
		if err == nil {
			err = t.adopt(c, link)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// connect opens a connection and prepares the statements that its server will run.
func (t *pgTarget) connect(place int) (*pgLink, error) {
	ctx, cancel := context.WithTimeout(t.ctx, t.limit)
	defer cancel()
	server, err := pgconn.ConnectConfig(ctx, t.configs[place])
	if err != nil {
		return nil, err
	}
	k := &pgLink{server: server}
	for kind := range pgKinds {
		if pgStatements[kind] == "" || kind.Write() && place > 0 {
			continue
		}
		statement, err := server.Prepare(ctx, kind.String(), pgStatements[kind], nil)
		if err != nil {
			return nil, errors.Join(err, server.Close(ctx))
		}
		k.types[kind] = statement.ParamOIDs
	}
	if k.fd, err = ownSocket(server); err != nil {
		return nil, err
	}
	return k, nil
}

// ownSocket takes a connection's socket out of the Go runtime's poller. Otherwise every
// answer would also wake a runtime thread.
func ownSocket(server *pgconn.PgConn) (int, error) {
	hijacked, err := server.Hijack()
	if err != nil {
		return -1, err
	}
	defer hijacked.Conn.Close()
	if hijacked.Frontend.ReadBufferLen() > 0 {
		return -1, errProtocol
	}
	conn, ok := hijacked.Conn.(syscall.Conn)
	if !ok {
		return -1, fmt.Errorf("%T is no socket", hijacked.Conn)
	}
	raw, err := conn.SyscallConn()
	if err != nil {
		return -1, err
	}
	fd := -1
	var errDup error
	err = raw.Control(func(s uintptr) { fd, errDup = unix.FcntlInt(s, unix.F_DUPFD_CLOEXEC, 0) })
	return fd, errors.Join(err, errDup)
}

// adopt attaches an established link to c and starts polling it.
func (t *pgTarget) adopt(c *pgConn, k *pgLink) error {
	c.Open(k.fd)
	c.link = k
	k.front = pgproto3.NewFrontend(&c.Socket, io.Discard)
	k.front.SetMaxBodyLen(pgAnswerMax)
	if err := t.poller.Watch(&c.Socket, epoll.Readable); err != nil {
		t.drop(c, err)
		return err
	}
	return nil
}

func (t *pgTarget) Begin(start time.Time) { t.start, t.nextSweep = start, 0 }

// Carriers returns the number of servers that can be read.
func (t *pgTarget) Carriers() int { return len(t.configs) }

// Nodes returns 1, because a place is one server.
func (t *pgTarget) Nodes(int, drive.Kind) int { return 1 }

// Start sends the operation or queues it for a lane. It drops the operation if the queue is full.
func (t *pgTarget) Start(op *drive.Op) {
	t.open++
	switch {
	case t.closed || t.open > queueMax:
		recordDrop(op, time.Since(t.start))
		t.ready = append(t.ready, op)
	case pgStatements[op.Kind] == "":
		recordTry(op, time.Since(t.start))
		t.end(op, ErrUnsupported)
	default:
		t.wait <- op
		t.dispatch()
	}
}

// dispatch gives waiting operations to free lanes.
func (t *pgTarget) dispatch() {
	for len(t.free) > 0 && len(t.wait) > 0 {
		l := t.free[len(t.free)-1]
		t.free = t.free[:len(t.free)-1]
		t.assign(l, <-t.wait)
	}
}

func (t *pgTarget) assign(l *pgLane, op *drive.Op) {
	now := time.Since(t.start)
	recordTry(op, now)
	op.View = drive.View{}
	l.op, l.deadline, l.complete, l.serverErr = op, now+t.limit, false, nil
	place := 0
	if !op.Kind.Write() {
		place = op.Carrier
	}
	if c := l.conns[place]; c.link != nil {
		t.send(c)
	} else {
		t.reopen(c)
	}
}

// reopen reconnects in a separate goroutine. The lane's operation waits meanwhile.
func (t *pgTarget) reopen(c *pgConn) {
	t.opening++
	t.wg.Go(func() {
		defer crash.Guard()
		k, err := t.connect(c.place)
		t.reconnects <- pgReconnect{c, k, err}
	})
}

// reopened resumes the operations whose reconnect has finished.
func (t *pgTarget) reopened() {
	for t.opening > 0 {
		select {
		case f := <-t.reconnects:
			t.opening--
			err := f.err
			if err == nil {
				err = t.adopt(f.conn, f.link)
			}
			if err != nil {
				t.finish(f.conn.lane, fmt.Errorf("%w: %w", errNotSent, err))
				continue
			}
			t.send(f.conn)
		default:
			return
		}
	}
}

// send writes the lane's operation on an established connection.
func (t *pgTarget) send(c *pgConn) {
	l := c.lane
	l.at = c
	var err error
	if c.buf, err = t.writer.append(c.buf[:0], l.op, &c.link.types); err != nil {
		t.finish(l, fmt.Errorf("%w: %w", errNotSent, err))
		return
	}
	c.out = c.buf
	t.flush(c)
}

func (t *pgTarget) flush(c *pgConn) {
	n, err := c.Write(c.out)
	c.out = c.out[n:]
	wants := uint32(epoll.Readable)
	if err == epoll.ErrAgain {
		wants, err = epoll.Readable|epoll.Writable, nil
	}
	if err == nil {
		err = t.poller.Watch(&c.Socket, wants)
	}
	if err != nil {
		t.drop(c, err)
	}
}

// drop closes a connection. Its operation, if any, ends with the server's last error, or else with err.
func (t *pgTarget) drop(c *pgConn, err error) {
	c.Close()
	c.link, c.out = nil, nil
	if l := c.lane; l.at == c {
		if l.serverErr != nil {
			err = l.serverErr
		}
		t.finish(l, err)
	}
}

func (t *pgTarget) finish(l *pgLane, err error) {
	op := l.op
	l.op, l.at = nil, nil
	t.free = append(t.free, l)
	t.end(op, err)
}

func (t *pgTarget) end(op *drive.Op, err error) {
	recordEnd(op, time.Since(t.start), err)
	t.ready = append(t.ready, op)
}

// Poll waits at most the given time for operations to end, and calls done for each. Answers
// are read in batches, as for Qianma, even while operations wait for a lane: on a saturated
// machine, reading each answer at once costs more than the lane's idle time does.
func (t *pgTarget) Poll(wait time.Duration, done func(*drive.Op)) error {
	t.done = done
	if t.deliver() {
		wait = 0
	}
	if t.opening > 0 { // no epoll event announces a finished reconnect
		wait = min(wait, batchWindow)
	}
	events, err := t.poller.Wait(wait, batchWindow)
	if err != nil {
		return err
	}
	t.reopened()
	t.dispatch()
	for i := range events {
		ev := &events[i]
		if c := t.conns[ev.Fd]; c.Meant(ev) {
			t.handle(c, ev.Events)
			t.dispatch()
		}
	}
	if now := time.Since(t.start); now >= t.nextSweep {
		t.expire(now)
		t.dispatch()
		t.nextSweep = now + sweepEvery
	}
	t.deliver()
	return nil
}

// deliver calls done for the operations that have ended. done may start more, which may end at once.
func (t *pgTarget) deliver() bool {
	delivered := len(t.ready) > 0
	for len(t.ready) > 0 {
		batch := t.ready
		t.ready = nil
		for _, op := range batch {
			t.open--
			t.done(op)
		}
		if len(t.ready) == 0 {
			t.ready = batch[:0]
		}
	}
	return delivered
}

func (t *pgTarget) handle(c *pgConn, events uint32) {
	if events&epoll.Writable != 0 {
		t.flush(c)
	}
	if c.link != nil && events&(epoll.Readable|epoll.Hangup) != 0 {
		t.receive(c, events&epoll.Hangup != 0)
	}
}

// receive processes the messages that have arrived. It stops at the end of an answer, unless the server has hung up.
func (t *pgTarget) receive(c *pgConn, toTheEnd bool) {
	for {
		m, err := c.link.front.Receive()
		if err == epoll.ErrAgain {
			return
		}
		finished := false
		if err == nil {
			finished, err = t.handleMessage(c, m)
		}
		if err != nil {
			t.drop(c, err)
			return
		}
		if finished && !toTheEnd && c.link.front.ReadBufferLen() == 0 {
			return
		}
	}
}

// handleMessage processes one message, and reports whether it ended the operation. An acknowledgement is
// CommandComplete followed by ReadyForQuery, because the transaction commits between the two.
func (t *pgTarget) handleMessage(c *pgConn, m pgproto3.BackendMessage) (finished bool, err error) {
	l := c.lane
	switch m.(type) {
	case *pgproto3.NoticeResponse, *pgproto3.ParameterStatus, *pgproto3.NotificationResponse:
		return false, nil // these may come at any time
	}
	if l.at != c {
		return false, errProtocol // the connection was idle
	}
	switch m := m.(type) {
	case *pgproto3.BindComplete:
		return false, nil
	case *pgproto3.DataRow:
		return false, pgView(l.op, m.Values)
	case *pgproto3.CommandComplete:
		l.complete = true
		return false, nil
	case *pgproto3.ErrorResponse:
		l.serverErr = pgconn.ErrorResponseToPgError(m)
		return false, nil
	case *pgproto3.ReadyForQuery:
		if l.serverErr == nil && !l.complete || len(c.out) > 0 {
			return false, errProtocol
		}
		t.finish(l, l.serverErr)
		return true, nil
	}
	return false, errProtocol
}

// expire ends the operations that have timed out. It closes their connections and sends
// cancel requests, so that server processes do not pile up.
func (t *pgTarget) expire(now time.Duration) {
	for _, l := range t.lanes {
		if l.at == nil || l.deadline > now {
			continue
		}
		server := l.at.link.server
		t.wg.Go(func() {
			defer crash.Guard()
			ctx, cancel := context.WithTimeout(t.ctx, t.limit)
			defer cancel()
			_ = server.CancelRequest(ctx) // best effort
		})
		t.drop(l.at, context.DeadlineExceeded)
	}
}

// Close ends the open operations, reports them to the function last given to Poll, and closes the connections.
func (t *pgTarget) Close() error {
	if t.closed {
		return nil
	}
	t.closed = true
	t.cancel()
	for _, c := range t.conns {
		if c.link != nil {
			bye, _ := (&pgproto3.Terminate{}).Encode(nil)
			_, _ = c.Write(bye) // if this fails, the server still sees the connection close
			t.drop(c, errClosed)
		}
	}
	t.wg.Wait()
	for ; t.opening > 0; t.opening-- {
		f := <-t.reconnects
		if f.err == nil {
			_ = syscall.Close(f.link.fd)
		}
		t.finish(f.conn.lane, fmt.Errorf("%w: %w", errNotSent, errClosed))
	}
	for len(t.wait) > 0 {
		t.end(<-t.wait, fmt.Errorf("%w: %w", errNotSent, errClosed))
	}
	if t.done != nil {
		t.deliver()
	}
	return t.poller.Close()
}
