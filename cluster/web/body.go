package web

import (
	"errors"
	"io"
	"net/http"
	"os"
	"slices"
	"sync"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web/plain"
)

// Bounds of bodies.
const (
	MaxJSON  = 1 << 20 // one object
	MaxBatch = 4 << 20 // many rows
	MaxRow   = 64 << 10
	// firstStep is the most that is allocated before the first byte arrives.
	firstStep = 64 << 10
	// maxKept is the largest buffer that is kept for the next request.
	maxKept = 64 << 10
)

// body reads a request's body into memory once, within the server's budget for bodies, and returns
// the same bytes on every later call.
type body struct {
	from     io.ReadCloser
	length   int64 // as declared; -1: unknown
	srv      *Server
	reserved int64  // bytes reserved from the server's budget
	buf      []byte // the bytes that were read
	own      []byte // a buffer to read into
	loaded   bool
	edit     func([]byte) // see EditBody
	err      error
	slot     slot
	visit    access.Visit
	r        *http.Request // the request; set only within a Server
}

var bodies = sync.Pool{New: func() any { return new(body) }}

// acquireBody replaces a request's body with a pooled body.
func (s *Server) acquireBody(r *http.Request) *body {
	b := bodies.Get().(*body)
	*b = body{from: r.Body, length: r.ContentLength, srv: s, own: b.own}
	b.r, b.visit.From = r, b
	r.Body = b
	return b
}

// release frees the buffer and the slot, after the handler has returned.
func (b *body) release() {
	b.slot.release()
	if b.reserved != 0 {
		b.srv.bodyBytes.Add(-b.reserved)
	}
	own := b.own
	if cap(own) > maxKept {
		own = nil
	}
	*b = body{own: own}
	bodies.Put(b)
}

// Read and Close make a body an io.ReadCloser for handlers that stream.
func (b *body) Read(p []byte) (int, error) {
	if b.loaded {
		return 0, io.EOF
	}
	return b.from.Read(p)
}

func (b *body) Close() error { return b.from.Close() }

// bodyOf returns the request's body. Outside a Server it creates one.
func bodyOf(r *http.Request) *body {
	if b, ok := r.Body.(*body); ok {
		return b
	}
	b := &body{from: r.Body, length: r.ContentLength}
	if r.Body == nil {
		b.from = http.NoBody
	}
	r.Body = b
	return b
}

// Body returns the whole body of a request, up to MaxBatch. It may be called again. The bytes are
// valid until the handler returns.
func Body(r *http.Request) ([]byte, error) { return bodyOf(r).load(MaxBatch) }

// EditBody has edit change a request's body in place, before the next caller of Body or ReadJSON gets it.
func EditBody(r *http.Request, edit func(body []byte)) { bodyOf(r).edit = edit }

func (b *body) load(limit int) ([]byte, error) {
	if !b.loaded {
		if b.length > int64(limit) {
			return nil, tooLarge()
		}
		b.loaded = true
		b.fill()
	}
	if b.edit != nil && b.err == nil {
		b.edit(b.buf)
		b.edit = nil
	}
	if b.err == nil && len(b.buf) > limit {
		return nil, tooLarge()
	}
	return b.buf, b.err
}

// fill sets buf to the whole body, without a copy if the connection's buffer holds all of it.
func (b *body) fill() {
	if all, ok := plain.Whole(b.from); ok {
		b.buf = all
		return
	}
	b.own, b.err = b.read()
	b.buf = b.own
}

func (b *body) read() ([]byte, error) {
	buf := b.own[:0]
	if b.length > MaxBatch {
		return buf, tooLarge()
	}
	// One byte more than declared, so that the end is seen without growing; but a declared length
	// alone allocates no more than firstStep.
	step := 4 << 10
	if b.length >= 0 {
		step = min(int(b.length)+1, firstStep)
	}
	for {
		if len(buf) == cap(buf) || cap(buf) < step {
			if len(buf) > MaxBatch {
				return buf, tooLarge()
			}
			buf = slices.Grow(buf, max(step, len(buf)))
		}
		n, err := b.from.Read(buf[len(buf):cap(buf)])
		buf = buf[:len(buf)+n]
		if full := b.reserve(int64(len(buf))); full != nil {
			return buf, full
		}
		switch {
		case err == io.EOF && len(buf) > MaxBatch:
			return buf, tooLarge()
		case err == io.EOF:
			return buf, nil
		case err != nil:
			return buf, cutShort(err)
		}
	}
}

// reserve raises this body's share of the server's budget to n bytes.
func (b *body) reserve(n int64) error {
	if b.srv == nil || n <= b.reserved {
		return nil
	}
	more := n - b.reserved
	if b.srv.bodyBytes.Add(more) > b.srv.cfg.BodyBytes {
		b.srv.bodyBytes.Add(-more)
		return problem.New(problem.Overloaded, "too many request bodies are being sent at the same time", "wait as long as Retry-After says, then repeat").After(errOverloaded.RetryAfter)
	}
	b.reserved = n
	return nil
}

func tooLarge() error {
	return problem.New(problem.TooLarge, "the body is too large", "send at most 1 MiB for one thing, and at most 4 MiB and 1000 rows for a batch; cut a larger one in parts")
}

func cutShort(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return problem.Wrap(err, problem.Malformed, "the body did not come in time", "send it at once, or in smaller parts")
	}
	return problem.Wrap(err, problem.Malformed, "the body ended before its declared length", "send it again, whole")
}
