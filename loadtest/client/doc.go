// Package client sends HTTP/1.1 requests with very little CPU time.
//
// The generator shares its processors with the system it measures, so the CPU time of a request here is lost to
// the system. A Loop is one goroutine over epoll: one write and one read per request, no goroutine switch, no
// allocation once warm. BenchmarkClients measures it against net/http and against a goroutine for each connection.
//
// Poll reports every started Call exactly once. Call.Sent says whether any of it may have reached
// the server, because only then is its outcome unknown. A connection has at most one request in
// flight. Waiting calls, connections, buffers and times are bounded. Calls wait for a connection
// in FIFO order, and in LIFO order once the oldest has waited for most of the timeout.
//
// The package does not retry, follow redirects, speak HTTP/2 or interpret a status: those
// are left to the caller. A Loop is not safe for concurrent use.
package client

import (
	"crypto/tls"
	"errors"
	"time"
)

// Errors of a Call. All but ErrTimeout and ErrLost mean that nothing was sent.
var (
	ErrTimeout   = errors.New("client: no answer in time")
	ErrLost      = errors.New("client: the connection was lost before the answer")
	ErrConnect   = errors.New("client: the node could not be reached")
	ErrQueueFull = errors.New("client: every connection is busy and the queue is full")
	ErrExpired   = errors.New("client: waited too long for a free connection")
	ErrBadAnswer = errors.New("client: the answer is not HTTP/1.1")
	ErrClosed    = errors.New("client: the loop is closed")
)

// UsualPerNode is the default number of connections to each node.
const UsualPerNode = 1024

// UsualTimeout is the default timeout for an answer.
const UsualTimeout = 5 * time.Second

// Config bounds a Loop. The zero value has good defaults.
type Config struct {
	PerNode   int           // connections to each node at most; 0: 1024
	Queue     int           // calls of one group that may wait for a connection; 0: 65536
	Timeout   time.Duration // for an answer, and separately for a free connection; 0: 5 s
	Down      time.Duration // how long a node that refused a connection is left alone; 0: 200 ms
	Gather    time.Duration // answers within this window are read in one batch; 0: no batching
	MaxAnswer int           // bytes of an answer, headers included; 0: 8 MiB
	Spread    bool          // use round robin, even if answers name a leader
	TLS       *tls.Config   // for https:// nodes; nil: they are refused. No session is resumed.
	Reconnect bool          // every call has a new connection
}

func (c Config) withDefaults() Config {
	if c.PerNode == 0 {
		c.PerNode = UsualPerNode
	}
	if c.Queue == 0 {
		c.Queue = 1 << 16
	}
	if c.Timeout == 0 {
		c.Timeout = UsualTimeout
	}
	if c.Down == 0 {
		c.Down = 200 * time.Millisecond
	}
	if c.MaxAnswer == 0 {
		c.MaxAnswer = 8 << 20
	}
	return c
}

// Call is one request and then its answer. The caller owns it before Start and
// after it came out of Poll; between the two it must not be touched.
type Call struct {
	Post bool   // POST; else GET
	Path []byte // with the query
	Key  []byte // Idempotency-Key; empty: none
	Type string // Content-Type of the body
	Pass string // the caller's access token; empty: none
	Body []byte
	Home uint32 // above 0: prefer the node with this index, modulo the number of nodes; 0: round robin
	Tag  any    // the caller's own

	AuthScheme string // of Pass; empty: Bearer
	Browser    bool   // send the headers that a browser adds to a page's request
	Dial       bool   // open a connection although one is idle, if the node has room for it

	Err        error
	Status     int
	RetryAfter time.Duration // from the Retry-After header; -1: absent
	Answer     []byte        // the body; valid until the caller's function returns
	Sent       bool          // some of it may have reached the server
	SentAt     time.Duration // when the first byte was handed over, on the Loop's clock
	EndedAt    time.Duration // when the answer was complete, or the call failed

	group      *Group
	node       *node // last one tried
	deadline   time.Duration
	prev, next *Call
}
