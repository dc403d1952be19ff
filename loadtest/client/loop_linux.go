package client

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"qianma/loadtest/internal/epoll"
)

// Loop owns its connections. Make one with Open. It makes progress only during Poll.
type Loop struct {
	cfg    Config
	poller *epoll.Poller
	began  time.Time
	conns  []*conn // by slot; epoll events name slots
	free   []int   // slots to use again
	groups []*Group
	flight list // sent or connecting, oldest first
	ready  []*Call
	sweep  time.Duration // time of the next check for expired calls
	pacing pacing
	done   func(*Call)
	closed bool
}

// Group is a set of nodes that can each answer the same calls.
type Group struct {
	loop   *Loop
	nodes  []*node
	turn   int
	leader *node // the leader that answers name, preferred for writes; nil: round robin
	wait   list  // for a free connection, oldest first
}

type node struct {
	host       string
	prefix     string      // of every path, behind a proxy
	tls        *tls.Config // nil: plain HTTP
	addr       syscall.Sockaddr
	ipv6       bool
	idle       []*conn // last used on top: few connections stay warm
	open       int
	down       time.Duration // not tried before this moment
	lastActive time.Duration // when it last answered, or got a call while idle
}

// hungAfter is how long a node with calls in flight may answer none before it counts as hung. A
// busy node keeps answering some calls, however late.
const hungAfter = 500 * time.Millisecond

// up says whether the node may be tried: it is not down, and does not hang.
func (n *node) up(now time.Duration) bool {
	asked := n.open > len(n.idle)
	return n.down <= now && !(asked && now-n.lastActive > hungAfter)
}

type conn struct {
	epoll.Socket
	node *node
	up   bool
	call *Call
	out  []byte // not written yet
	buf  []byte // the request; out is its tail
	in   []byte // what has arrived of the answer

	session *tlsSession // nil: plain HTTP
}

// Open makes a Loop without connections.
func Open(cfg Config) (*Loop, error) {
	poller, err := epoll.New()
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	return &Loop{cfg: cfg.withDefaults(), poller: poller, began: time.Now()}, nil
}

// Now is the Loop's clock: monotonic time since Open.
func (l *Loop) Now() time.Duration { return time.Since(l.began) }

// Since converts t to the Loop's clock.
func (l *Loop) Since(t time.Time) time.Duration { return t.Sub(l.began) }

// Group names the nodes of a group by their base addresses, such as "https://host:port/prefix".
func (l *Loop) Group(urls []string) (*Group, error) {
	g := &Group{loop: l}
	for _, raw := range urls {
		n, err := parseNode(raw, l.cfg.TLS)
		if err != nil {
			return nil, err
		}
		g.nodes = append(g.nodes, n)
	}
	if len(g.nodes) == 0 {
		return nil, fmt.Errorf("client: a group needs at least one node")
	}
	l.groups = append(l.groups, g)
	return g, nil
}

func parseNode(raw string, trust *tls.Config) (*node, error) {
	u, err := url.Parse(raw)
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("client: %q is not an http:// or https:// address", raw)
	}
	n := &node{host: u.Host, prefix: strings.TrimSuffix(u.EscapedPath(), "/")}
	switch {
	case u.Scheme == "https" && trust != nil:
		n.tls = trust.Clone()
		n.tls.ServerName, n.tls.NextProtos, n.tls.ClientSessionCache = u.Hostname(), []string{"http/1.1"}, nil
	case u.Scheme != "http":
		return nil, fmt.Errorf("client: %q: the scheme must be http, or https with a TLS configuration", raw)
	}
	at, err := net.ResolveTCPAddr("tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), u.Scheme)))
	if err != nil {
		return nil, fmt.Errorf("client: %s: %w", u.Host, err)
	}
	if ip4 := at.IP.To4(); ip4 != nil {
		n.addr = &syscall.SockaddrInet4{Port: at.Port, Addr: [4]byte(ip4)}
	} else {
		n.ipv6, n.addr = true, &syscall.SockaddrInet6{Port: at.Port, Addr: [16]byte(at.IP.To16())}
	}
	return n, nil
}

// Nodes is how many nodes the group has.
func (g *Group) Nodes() int { return len(g.nodes) }

// Up says whether some node of the group may be tried now.
func (g *Group) Up() bool {
	now := g.loop.Now()
	return slices.ContainsFunc(g.nodes, func(n *node) bool { return n.up(now) })
}

// Waiting is how many calls wait for a connection.
func (g *Group) Waiting() int { return g.wait.n }

// next dequeues a waiting call: the oldest, or the newest once the oldest has waited for four fifths
// of the timeout. The servers' admission gate (cluster/web) does the same. In strict FIFO order under
// overload, each call would be sent just as its caller gives up, and none would be answered in time.
func (g *Group) next(now, timeout time.Duration) *Call {
	if g.wait.head.deadline-now > timeout/5 {
		return g.wait.shift()
	}
	return g.wait.pop()
}

// InFlight is how many calls have been started and not reported, less those
// that wait.
func (l *Loop) InFlight() int { return l.flight.n + len(l.ready) }

// Start sends the call to a node of the group, or lets it wait for a free
// connection. A call that was tried before goes to another node if one is up.
func (l *Loop) Start(g *Group, c *Call) {
	now := l.Now()
	c.Err, c.Status, c.RetryAfter, c.Answer = nil, 0, -1, nil
	c.Sent, c.SentAt, c.EndedAt = false, 0, 0
	c.group, c.deadline = g, now+l.cfg.Timeout
	switch {
	case l.closed:
		l.fail(c, ErrClosed)
	case l.dispatch(c, now):
	case g.wait.n >= l.cfg.Queue:
		l.fail(c, ErrQueueFull)
	default:
		g.wait.push(c)
	}
}

// dispatch gives the call a connection, if one is available. It prefers the call's home node
// or, for a write, the leader that answers name, because any other node would forward the
// call. Otherwise it uses round robin, which finds a recovered node without a probe.
func (l *Loop) dispatch(c *Call, now time.Duration) bool {
	g := c.group
	usable := g.usable(c.node, now)
	first := g.leader
	if c.Home > 0 {
		first = g.nodes[int(c.Home)%len(g.nodes)]
	}
	if (c.Post || c.Home > 0) && first != nil && usable(first) && l.sendToNode(first, c, now) {
		return true
	}
	for range g.nodes {
		n := g.nodes[g.turn%len(g.nodes)]
		g.turn++
		if usable(n) && l.sendToNode(n, c, now) {
			return true
		}
	}
	return false
}

// sendToNode sends the call to that node, if it has a connection or room for one.
func (l *Loop) sendToNode(n *node, c *Call, now time.Duration) bool {
	if n.open == len(n.idle) {
		n.lastActive = now
	}
	switch hasRoom := n.open < l.cfg.PerNode; {
	case hasRoom && (c.Dial || len(n.idle) == 0):
		l.dial(n, c, now)
	case len(n.idle) > 0:
		l.send(pop(&n.idle), c, now)
	default:
		return false
	}
	return true
}

// setLeader records the leader that an answer names. It ignores an address that is not in the group, as unreachable.
func (g *Group) setLeader(leader []byte) {
	_, at, _ := bytes.Cut(leader, []byte("://"))
	if g.leader != nil && string(at) == g.leader.host {
		return
	}
	for _, n := range g.nodes {
		if string(at) == n.host {
			g.leader = n
		}
	}
}

// usable says which nodes may be tried: those that are up, without the one
// that was tried last; failing that, those that are up; failing that, all.
func (g *Group) usable(last *node, now time.Duration) func(*node) bool {
	up := func(n *node) bool { return n.up(now) }
	other := func(n *node) bool { return up(n) && n != last }
	switch {
	case last == nil && g.Up(), last != nil && !slices.ContainsFunc(g.nodes, other) && g.Up():
		return up
	case slices.ContainsFunc(g.nodes, other):
		return other
	}
	return func(*node) bool { return true }
}

func pop(s *[]*conn) *conn {
	last := len(*s) - 1
	c := (*s)[last]
	*s = (*s)[:last]
	return c
}

// dial opens a connection for the call. The request is sent once the connection is established.
func (l *Loop) dial(n *node, c *Call, now time.Duration) {
	c.node, c.deadline = n, now+l.cfg.Timeout
	cn, err := l.socket(n)
	if err != nil {
		n.down = now + l.cfg.Down
		l.fail(c, fmt.Errorf("%w: %s: %w", ErrConnect, n.host, err))
		return
	}
	cn.call = c
	l.flight.push(c)
	l.watch(cn, epoll.Readable|epoll.Writable)
}

func (l *Loop) socket(n *node) (*conn, error) {
	family := syscall.AF_INET
	if n.ipv6 {
		family = syscall.AF_INET6
	}
	fd, err := syscall.Socket(family, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1)
	if err := syscall.Connect(fd, n.addr); err != nil && err != syscall.EINPROGRESS {
		_ = syscall.Close(fd)
		return nil, err
	}
	cn := l.slot()
	cn.Open(fd)
	cn.node, cn.up = n, false
	cn.in, cn.out = cn.in[:0], nil
	n.open++
	return cn, nil
}

func (l *Loop) slot() *conn {
	if k := len(l.free); k > 0 {
		cn := l.conns[l.free[k-1]]
		l.free = l.free[:k-1]
		return cn
	}
	cn := &conn{Socket: epoll.Socket{Slot: len(l.conns)}}
	l.conns = append(l.conns, cn)
	return cn
}

func (l *Loop) watch(cn *conn, wants uint32) {
	if err := l.poller.Watch(&cn.Socket, wants); err != nil {
		l.drop(cn, fmt.Errorf("%w: %w", ErrLost, err))
	}
}

// send writes the call on an established connection.
func (l *Loop) send(cn *conn, c *Call, now time.Duration) {
	c.node, c.Sent, c.SentAt, c.deadline = cn.node, true, now, now+l.cfg.Timeout
	cn.call = c
	cn.buf = appendRequest(cn.buf[:0], cn.node.host, cn.node.prefix, c)
	cn.out = cn.buf
	l.flight.push(c)
	if cn.session != nil {
		var err error
		if cn.out, err = cn.session.encrypt(cn.buf); err != nil {
			l.drop(cn, fmt.Errorf("%w: write: %w", ErrLost, err))
			return
		}
	}
	l.flush(cn)
}

func (l *Loop) flush(cn *conn) {
	n, err := cn.Write(cn.out)
	cn.out = cn.out[n:]
	switch err {
	case nil:
		l.watch(cn, epoll.Readable)
	case epoll.ErrAgain:
		l.watch(cn, epoll.Readable|epoll.Writable)
	default:
		l.drop(cn, fmt.Errorf("%w: write: %w", ErrLost, err))
	}
}

// drop closes a connection; the call on it, if any, ends with err.
func (l *Loop) drop(cn *conn, err error) {
	if cn.FD < 0 {
		return
	}
	cn.Close()
	if cn.session != nil {
		cn.session.abort()
		cn.session = nil
	}
	cn.node.open--
	if i := slices.Index(cn.node.idle, cn); i >= 0 {
		cn.node.idle = slices.Delete(cn.node.idle, i, i+1)
	}
	l.free = append(l.free, cn.Slot)
	if c := cn.call; c != nil {
		cn.call = nil
		l.flight.remove(c)
		l.fail(c, err)
	}
}

func (l *Loop) fail(c *Call, err error) {
	c.Err, c.EndedAt = err, l.Now()
	l.ready = append(l.ready, c)
}

// Poll waits for at most the given time until something ends, and calls done
// with each call that has ended. done may call Start.
func (l *Loop) Poll(wait time.Duration, done func(*Call)) error {
	l.done = done
	if l.deliver() {
		wait = 0
	}
	events, err := l.poller.Wait(l.pacing.sleep(wait, l.cfg.Gather))
	if err != nil {
		return fmt.Errorf("client: %w", err)
	}
	for i := range events {
		ev := &events[i]
		if cn := l.conns[ev.Fd]; cn.Meant(ev) {
			l.handle(cn, ev.Events)
		}
	}
	if now := l.Now(); now >= l.sweep {
		l.expire(now)
		l.sweep = now + 20*time.Millisecond
	}
	l.deliver()
	return nil
}

// deliver reports what ended outside handle. done may add to ready again.
func (l *Loop) deliver() bool {
	any := len(l.ready) > 0
	for len(l.ready) > 0 {
		batch := l.ready
		l.ready = nil
		for _, c := range batch {
			l.done(c)
		}
		if len(l.ready) == 0 {
			l.ready = batch[:0]
		}
	}
	return any
}

func (l *Loop) handle(cn *conn, events uint32) {
	if !cn.up {
		if !l.connected(cn) {
			return
		}
	} else if events&epoll.Writable != 0 {
		l.flush(cn)
	}
	if cn.FD >= 0 && events&(epoll.Readable|epoll.Hangup) != 0 {
		l.receive(cn)
	}
}

// connected finishes a dial: the kernel says how it went.
func (l *Loop) connected(cn *conn) bool {
	errno, err := syscall.GetsockoptInt(cn.FD, syscall.SOL_SOCKET, syscall.SO_ERROR)
	if err == nil && errno != 0 {
		err = syscall.Errno(errno)
	}
	if err == nil && cn.node.tls != nil {
		if err = l.handshake(cn); err == epoll.ErrAgain {
			return false
		}
	}
	now := l.Now()
	if err != nil {
		cn.node.down = now + l.cfg.Down
		l.drop(cn, fmt.Errorf("%w: %s: %w", ErrConnect, cn.node.host, err))
		return false
	}
	cn.up, cn.node.down = true, 0
	l.flight.remove(cn.call)
	l.send(cn, cn.call, now)
	return true
}

// readSize is the least that a buffer for reading grows by.
const readSize = 4096

// read appends to cn.in what has arrived of the answer.
func (cn *conn) read() (err error) {
	if cn.session != nil {
		if err = cn.session.fill(&cn.Socket); err == nil {
			cn.in, err = cn.session.decrypt(cn.in)
		}
		return err
	}
	if len(cn.in) == cap(cn.in) {
		cn.in = slices.Grow(cn.in, max(readSize, len(cn.in)))
	}
	n, err := cn.Read(cn.in[len(cn.in):cap(cn.in)])
	cn.in = cn.in[:len(cn.in)+n]
	return err
}

func (l *Loop) receive(cn *conn) {
	err := cn.read()
	if err == epoll.ErrAgain {
		return
	}
	if err != nil && err != io.EOF {
		l.drop(cn, fmt.Errorf("%w: read: %w", ErrLost, err))
		return
	}
	l.handleAnswer(cn, err == io.EOF)
}

func (l *Loop) handleAnswer(cn *conn, ended bool) {
	if cn.call == nil { // an idle connection was closed, or received unsolicited data
		l.drop(cn, nil)
		return
	}
	if ended && len(cn.in) == 0 {
		l.drop(cn, ErrLost)
		return
	}
	var a answer
	switch parse(cn.in, ended, &a) {
	case incomplete:
		if len(cn.in) > l.cfg.MaxAnswer {
			l.drop(cn, fmt.Errorf("%w: longer than %d bytes", ErrBadAnswer, l.cfg.MaxAnswer))
		}
		return
	case malformed:
		l.drop(cn, ErrBadAnswer)
		return
	}
	l.finish(cn, &a, ended || a.last || len(cn.out) > 0)
}

// finish reports the answer and gives the connection to the next call. The
// answer aliases the connection's buffer, which is not read into again before
// done has returned.
func (l *Loop) finish(cn *conn, a *answer, last bool) {
	c, now := cn.call, l.Now()
	cn.call = nil
	l.flight.remove(c)
	c.Status, c.RetryAfter, c.Answer, c.EndedAt = a.status, a.retryAfter, a.body, now
	cn.node.lastActive = now
	l.pacing.answered(now - c.SentAt)
	if len(a.leader) > 0 && !l.cfg.Spread {
		c.group.setLeader(a.leader)
	}
	cn.in = cn.in[:0]
	if last || l.cfg.Reconnect {
		l.drop(cn, nil)
	} else {
		l.reuse(cn, now)
	}
	l.done(c)
}

// reuse gives a connection to the next waiting call, or returns it to the idle pool.
func (l *Loop) reuse(cn *conn, now time.Duration) {
	for _, g := range l.groups {
		if g.wait.n > 0 && slices.Contains(g.nodes, cn.node) {
			l.send(cn, g.next(now, l.cfg.Timeout), now)
			return
		}
	}
	l.watch(cn, epoll.Readable)
	if cn.FD >= 0 {
		cn.node.idle = append(cn.node.idle, cn)
	}
}

// expire fails the calls whose deadline has passed. Calls in flight are in the order of
// sending and have the same timeout, so the scan stops at the first unexpired call.
func (l *Loop) expire(now time.Duration) {
	for c := l.flight.head; c != nil && c.deadline <= now; c = l.flight.head {
		cn := l.connOf(c)
		cn.node.down = now + l.cfg.Down
		if cn.up {
			l.drop(cn, ErrTimeout)
			continue
		}
		l.drop(cn, fmt.Errorf("%w: %s: no answer to the connect", ErrConnect, cn.node.host))
	}
	for _, g := range l.groups {
		for c := g.wait.head; c != nil && (c.deadline <= now || l.dispatchable(g, now)); c = g.wait.head {
			g.wait.remove(c)
			if c.deadline <= now {
				l.fail(c, ErrExpired)
			} else if !l.dispatch(c, now) {
				g.wait.push(c) // its own node is the only one with room
				break
			}
		}
	}
}

// dispatchable reports whether a waiting call could get a connection. A lost connection
// frees a slot without an answer that would trigger the next call.
func (l *Loop) dispatchable(g *Group, now time.Duration) bool {
	return slices.ContainsFunc(g.nodes, func(n *node) bool {
		return n.down <= now && (len(n.idle) > 0 || n.open < l.cfg.PerNode)
	})
}

func (l *Loop) connOf(c *Call) *conn {
	i := slices.IndexFunc(l.conns, func(cn *conn) bool { return cn.call == c })
	return l.conns[i]
}

// Close ends every call with ErrClosed, reported to the function last given to
// Poll, and closes the connections.
func (l *Loop) Close() error {
	if l.closed {
		return nil
	}
	l.closed = true
	for _, cn := range l.conns {
		l.drop(cn, ErrClosed)
	}
	for _, g := range l.groups {
		for g.wait.n > 0 {
			l.fail(g.wait.shift(), ErrClosed)
		}
	}
	if l.done != nil {
		l.deliver()
	}
	return l.poller.Close()
}
