package rpc

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
)

// A gRPC stream carries one call after the other, because its headers, trailers and
// goroutines cost more than most calls do. Each request begins with the nanoseconds that
// its caller waits, and with its method behind a length. A caller that gives up ends the
// stream, and with it the handler's context.
const (
	methodCalls = "rpc.calls"
	idleStreams = 8 // kept for each peer
)

var (
	errEnded = errors.New("rpc: the stream ended before the peer took the call")
	errHead  = errors.New("rpc: a request without a method")
)

// stream is the caller's end. One call at a time uses it.
type stream struct {
	grpc.ClientStream // nil before the first call
	ctx               context.Context
	cancel            context.CancelFunc
}

// invoke makes a call whose context has a deadline.
func (l *link) invoke(ctx context.Context, method string, req []byte) ([]byte, error) {
	for ctx.Err() == nil {
		s := l.take()
		fresh, stop := s.ClientStream == nil, context.AfterFunc(ctx, s.cancel)
		answer, taken, err := s.call(ctx, l.cc, method, req)
		if !stop() || err != nil || !l.keep(s) {
			s.cancel()
		}
		switch {
		case err == nil:
			return open(answer)
		case taken || fresh: // else the stream had ended while it was idle
			return nil, failed(ctx, err, taken)
		}
	}
	return nil, unreachable(ctx.Err())
}

// take returns the stream that was used last, or a new one.
func (l *link) take() *stream {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.idle); n > 0 {
		s := l.idle[n-1]
		l.idle = l.idle[:n-1]
		return s
	}
	ctx, cancel := context.WithCancel(context.Background())
	return &stream{ctx: ctx, cancel: cancel}
}

// keep reports whether there was room for one more idle stream.
func (l *link) keep(s *stream) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.idle) == idleStreams {
		return false
	}
	l.idle = append(l.idle, s)
	return true
}

// call sends a request and reads its answer. taken is false where no handler can have
// seen the request.
func (s *stream) call(ctx context.Context, cc *grpc.ClientConn, method string, req []byte) (answer []byte, taken bool, err error) {
	if s.ClientStream == nil {
		both := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
		if s.ClientStream, err = cc.NewStream(s.ctx, both, "/"+service+"/"+methodCalls); err != nil {
			return nil, false, err
		}
	}
	deadline, _ := ctx.Deadline()
	if err := s.SendMsg(&message{head: requestHead(method, time.Until(deadline)), body: req}); err != nil {
		return nil, false, err
	}
	var in message
	switch err := s.RecvMsg(&in); {
	case errors.Is(err, io.EOF): // a server ends a stream in good order only between two calls
		return nil, false, errEnded
	case err != nil:
		return nil, true, err
	}
	return in.body, true, nil
}

func requestHead(method string, wait time.Duration) mem.SliceBuffer {
	head := binary.BigEndian.AppendUint64(make([]byte, 0, 9+len(method)), uint64(wait))
	return append(append(head, byte(len(method))), method...)
}

func cutHead(p []byte) (method string, wait time.Duration, req []byte, ok bool) {
	if len(p) < 9 || len(p) < 9+int(p[8]) {
		return "", 0, nil, false
	}
	end := 9 + int(p[8])
	return string(p[9:end]), time.Duration(binary.BigEndian.Uint64(p)), p[end:], true
}

// calls answers the calls of one stream until its caller or the server ends it. They are
// read by another goroutine, because only the return of this one interrupts a read.
func (s *Server) calls(_ any, st grpc.ServerStream) error {
	var busy sync.Mutex // held during a call, and for good once the stream is to end
	broken := make(chan error, 1)
	s.readers.Go(func() {
		for {
			var req message
			err := st.RecvMsg(&req)
			if !busy.TryLock() {
				return
			}
			if err == nil {
				err = s.streamed(st, req.body)
			}
			if err != nil {
				broken <- err
				busy.Unlock()
				return
			}
			busy.Unlock()
		}
	})
	select {
	case err := <-broken:
		return err
	case <-s.draining:
	}
	busy.Lock()
	select {
	case err := <-broken:
		return err
	default:
		return nil
	}
}

func (s *Server) streamed(st grpc.ServerStream, raw []byte) error {
	method, wait, req, ok := cutHead(raw)
	if !ok {
		return errHead
	}
	ctx, cancel := context.WithTimeout(st.Context(), min(wait, HandleTimeout))
	defer cancel()
	return st.SendMsg(s.reply(ctx, method, req))
}
