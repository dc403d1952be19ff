// Package link is a fault-injecting TCP proxy. It listens in front of each listener of each process, and applies rules to
// the traffic between two processes. It needs no root.
//
// The caller is identified by the local address that it dials from, so one listener for each target is enough to inject a
// fault between any two processes, in either direction.
//
// A rule applies to open connections as well as new ones. Bytes are never changed or reordered: a partition (Cut) holds them
// back, like a network that loses and retransmits packets. Every rule can have a lease, after which it expires, because the
// process that set it may die. The proxy does not parse the traffic.
package link

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
)

// Config configures a proxy. `qianma up --links proxied` writes it.
type Config struct {
	HTTP    string            `json:"http"`    // host:port of the control API
	Callers map[string]string `json:"callers"` // local IP a process dials from -> process
	Ends    map[string]End    `json:"ends"`    // process -> its carrier and subsystem
	Links   []Link            `json:"links"`
}

// End is a process's carrier and subsystem.
type End struct {
	Carrier   string `json:"carrier"`
	Subsystem string `json:"subsystem"`
}

// Link leads to one listener of one process.
type Link struct {
	To     string `json:"to"`
	Kind   string `json:"kind"` // node, nats, leaf, etcd
	Listen string `json:"listen"`
	Target string `json:"target"`
	// From is the process to assume if the caller's address is not in Callers: libraries that dial by themselves choose
	// their own local address.
	From string `json:"from,omitempty"`
}

// Load reads a configuration file.
func Load(path string) (Config, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return Config{}, err
	}
	var c Config
	if err := json.Unmarshal(raw, &c); err != nil {
		return Config{}, fmt.Errorf("links %s: %w", path, err)
	}
	return c, nil
}

// dialMax bounds the dial of a target.
const dialMax = 3 * time.Second

// Proxy is a set of open links. It is safe for concurrent use.
type Proxy struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
	gates  []*gate
	rules  rules

	mu    sync.Mutex // protects conns
	conns map[*conn]bool
}

// gate is one listener with its traffic counters.
type gate struct {
	Link
	l           net.Listener
	connections atomic.Int64
	refused     atomic.Int64
	bytes       atomic.Int64
}

// Open listens on every link. Close stops it.
func Open(cfg Config) (*Proxy, error) {
	p := &Proxy{cfg: cfg, conns: map[*conn]bool{}}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.rules.changed = make(chan struct{})
	for _, l := range cfg.Links {
		listener, err := net.Listen("tcp", l.Listen)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("link to %s: %w", l.To, err), p.Close())
		}
		g := &gate{Link: l, l: listener}
		p.gates = append(p.gates, g)
		p.wg.Go(func() { p.accept(g) })
	}
	return p, nil
}

// Close closes all listeners and connections, and waits for the goroutines. It is safe to call twice.
func (p *Proxy) Close() error {
	p.cancel()
	for _, g := range p.gates {
		g.l.Close()
	}
	p.reset(func(*conn) bool { return true })
	p.wg.Wait()
	return nil
}

func (p *Proxy) accept(g *gate) {
	for {
		c, err := g.l.Accept()
		if err != nil {
			if p.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return
			}
			select { // a transient error, such as too many open files
			case <-time.After(10 * time.Millisecond):
				continue
			case <-p.ctx.Done():
				return
			}
		}
		p.wg.Go(func() { p.carry(g, c) })
	}
}

// caller returns the process that a connection comes from, or "" if it is unknown.
func (p *Proxy) caller(g *gate, c net.Conn) string {
	if host, _, err := net.SplitHostPort(c.RemoteAddr().String()); err == nil {
		if name := p.cfg.Callers[host]; name != "" {
			return name
		}
	}
	return g.From
}

// conn is one connection through a link.
type conn struct {
	from, to, kind string
	client, server net.Conn
	ctx            context.Context // ends with the connection
	cancel         context.CancelFunc
}

// close closes both ends at once. With hard, they see a TCP reset.
func (c *conn) close(hard bool) {
	c.cancel()
	for _, end := range []net.Conn{c.client, c.server} {
		if end == nil {
			continue
		}
		if tcp, ok := end.(*net.TCPConn); ok && hard {
			_ = tcp.SetLinger(0)
		}
		end.Close()
	}
}

// holdMax is how long a new connection waits for a partition to end. The dialler has long timed out by then.
const holdMax = 10 * time.Second

// carry proxies one connection until it ends.
func (p *Proxy) carry(g *gate, client net.Conn) {
	g.connections.Add(1)
	c := &conn{from: p.caller(g, client), to: g.To, kind: g.Kind, client: client}
	c.ctx, c.cancel = context.WithCancel(p.ctx)
	if !p.connect(g, c) {
		g.refused.Add(1)
		c.close(true) // a reset, as from a closed port
		return
	}
	defer p.leave(c)
	var pumps sync.WaitGroup
	pumps.Go(func() { p.pump(g, c, c.client, c.server, c.from, c.to) })
	pumps.Go(func() { p.pump(g, c, c.server, c.client, c.to, c.from) })
	pumps.Wait()
	c.close(false)
}

// connect dials the target if the rules allow it, and reports whether it succeeded.
func (p *Proxy) connect(g *gate, c *conn) bool {
	if p.rules.of(p, c.from, c.to, c.kind).refuses() || !p.handshake(c) {
		return false
	}
	server, err := (&net.Dialer{Timeout: dialMax}).DialContext(c.ctx, "tcp", g.Target)
	if err != nil {
		return false
	}
	c.server = server
	return p.enter(c)
}

// handshake waits while either direction is cut, because a TCP handshake needs both.
func (p *Proxy) handshake(c *conn) bool {
	ctx, cancel := context.WithTimeout(c.ctx, holdMax)
	defer cancel()
	for _, way := range [][2]string{{c.from, c.to}, {c.to, c.from}} {
		if p.rules.awaitUncut(ctx, p, way[0], way[1], c.kind) != nil {
			return false
		}
	}
	return true
}

func (p *Proxy) enter(c *conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		return false
	}
	p.conns[c] = true
	return true
}

func (p *Proxy) leave(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, c)
}

// reset resets the open connections that pick selects.
func (p *Proxy) reset(pick func(*conn) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.conns {
		if pick(c) {
			c.close(true)
		}
	}
}

// Limits on the bytes in flight in one direction of one connection. A real network buffers about as much.
const (
	pieceSize = 16 << 10
	piecesMax = 64
)

// chunk is a run of bytes in flight. An empty chunk means EOF.
type chunk struct {
	bytes []byte
	due   time.Time // the earliest delivery time
}

// pump copies bytes in one direction under that direction's rules, until an end closes. It reads and writes concurrently, so
// that a delay adds latency without reducing bandwidth.
func (p *Proxy) pump(g *gate, c *conn, src, dst net.Conn, from, to string) {
	way := make(chan chunk, piecesMax)
	var reader sync.WaitGroup
	reader.Go(func() {
		defer close(way)
		if p.read(c, src, way, from, to) != nil {
			c.close(true)
		}
	})
	defer reader.Wait()
	for x := range way {
		if p.deliver(g, c, dst, x, from, to) != nil {
			c.close(true)
			return
		}
	}
}

// read queues the sender's bytes, with their due times, until EOF.
func (p *Proxy) read(c *conn, src net.Conn, way chan<- chunk, from, to string) error {
	var last time.Time
	for {
		buf := make([]byte, pieceSize)
		n, err := src.Read(buf)
		if n == 0 && err != nil && err != io.EOF {
			return err
		}
		due := time.Now().Add(p.rules.of(p, from, to, c.kind).latency())
		if due.Before(last) { // jitter must not reorder bytes
			due = last
		}
		last = due
		select {
		case way <- chunk{buf[:n], due}:
		case <-c.ctx.Done():
			return c.ctx.Err()
		}
		if err == io.EOF {
			return nil
		}
	}
}

// deliver writes a piece once the rules let it pass.
func (p *Proxy) deliver(g *gate, c *conn, dst net.Conn, x chunk, from, to string) error {
	if !clock.Wait(c.ctx, clock.Real, time.Until(x.due)) {
		return c.ctx.Err()
	}
	if err := p.rules.awaitUncut(c.ctx, p, from, to, c.kind); err != nil {
		return err
	}
	if len(x.bytes) == 0 {
		return closeWrite(dst)
	}
	if !clock.Wait(c.ctx, clock.Real, p.rules.of(p, from, to, c.kind).sendTime(len(x.bytes))) {
		return c.ctx.Err()
	}
	g.bytes.Add(int64(len(x.bytes))) // count them before the receiver can see them
	_, err := dst.Write(x.bytes)
	return err
}

func closeWrite(c net.Conn) error {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return errors.ErrUnsupported
	}
	return tcp.CloseWrite()
}
