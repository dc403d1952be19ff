package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
)

// HandlerFunc answers a request, or returns why it cannot. After an error it
// must have written nothing.
type HandlerFunc func(w http.ResponseWriter, r *http.Request) error

// MethodNotAllowed is the code of a path that exists under another method.
const MethodNotAllowed problem.Code = "method_not_allowed"

// Handle makes h answer a pattern of http.ServeMux as class Normal.
func (s *Server) Handle(pattern string, h func(w http.ResponseWriter, r *http.Request) error) {
	s.HandleClass(Normal, pattern, h)
}

// HandleClass is Handle with a class.
func (s *Server) HandleClass(class Class, pattern string, h func(w http.ResponseWriter, r *http.Request) error) {
	s.handle(Route{Pattern: pattern, Class: class, Handler: h})
}

// ClassOf is the class of the route with a pattern, as metrics name it.
func (s *Server) ClassOf(pattern string) Class { return s.classes[pattern] }

func (s *Server) handle(r Route) {
	s.classes[r.Pattern] = r.Class
	s.mux.Handle(r.Pattern, &endpoint{s: s, class: r.Class, triage: r.Triage, pattern: r.Pattern, h: r.Handler, meter: s.meter.endpoint(r.Pattern), door: s.door(r.Pattern)})
}

// ServeHTTP implements http.Handler, so that tests can do without a port.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	rec := recorders.Get().(*recorder)
	*rec = recorder{ResponseWriter: w, id: s.ids.take(r), suppressed: true}
	s.inFlight.Add(1)
	defer func() {
		s.inFlight.Add(-1)
		*rec = recorder{}
		recorders.Put(rec)
	}()
	h := w.Header()
	h["X-Request-Id"] = []string{rec.id}
	h["X-Served-By"] = s.servedBy
	if len(r.TransferEncoding) > 0 {
		// RFC 9112, 6.1, for a request that also has a Content-Length. net/http has dropped
		// that by now, so every chunked request is its connection's last.
		h["Connection"] = []string{"close"}
	}
	if !s.checkHost(rec, r) || !s.checkTLS(rec, r) || !s.origins.admit(rec, r) {
		return
	}
	s.mux.ServeHTTP(rec, r)
	if rec.suppressed {
		s.unmatched(rec)
	}
}

// unmatched answers a request that matched no endpoint. The recorder has suppressed the mux's own
// response and kept its status.
func (s *Server) unmatched(rec *recorder) {
	s.meter.unmatched.Inc()
	status := rec.status
	rec.suppressed, rec.status = false, 0
	switch {
	case status == http.StatusMethodNotAllowed:
		allow := strings.ReplaceAll(rec.Header().Get("Allow"), " ", "")
		p := problem.New(MethodNotAllowed, "this path does not support that method", "use one of: "+allow)
		writeProblem(rec, p, http.StatusMethodNotAllowed)
	case status >= 300 && status < 400:
		rec.WriteHeader(status)
	case status == http.StatusBadRequest:
		writeProblem(rec, problem.New(problem.Malformed, "the request cannot be read", "check the path and the headers"), http.StatusBadRequest)
	default:
		writeProblem(rec, problem.New(problem.NotFound, "there is nothing at this path", "see /openapi.yaml for what there is"), http.StatusNotFound)
	}
}

// endpoint is one pattern with its handler.
type endpoint struct {
	s       *Server
	class   Class
	triage  bool
	pattern string
	h       HandlerFunc
	meter   *endpointMeter
	door    *access.Door // nil: no access check
}

func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	rec := w.(*recorder)
	rec.suppressed = false
	start := time.Now()
	defer func() {
		took := time.Since(start)
		if rec.status == 0 { // a handler that writes nothing answers 200
			rec.status = http.StatusOK
		}
		e.meter.done(rec.status, took)
		if l := e.s.cfg.Logger; l.Enabled(r.Context(), slog.LevelDebug) {
			l.Debug("request", "pattern", e.pattern, "status", rec.status, "bytes", rec.bytes, "took", took, "request_id", rec.id)
		}
	}()
	sent := r.Body
	if err := e.answer(rec, r); err != nil {
		unread := r.ContentLength > MaxJSON && problem.Is(err, problem.TooLarge)
		if unread {
			rec.Header().Set("Connection", "close")
		}
		e.fail(rec, err)
		if unread {
			discardRefused(rec, r, sent)
		}
	}
}

// maxDiscarded bounds the bytes read from a body that was refused as too large. readTimeout bounds
// the time.
const maxDiscarded = 8 * MaxBatch

// discardRefused sends the refusal, and then reads the rest of the body. Many clients read no response until they
// have sent everything, and would take a reset connection for an outage.
func discardRefused(w http.ResponseWriter, r *http.Request, sent io.Reader) {
	if r.ContentLength > maxDiscarded || r.Header.Get("Expect") != "" {
		return
	}
	control := http.NewResponseController(w)
	if control.EnableFullDuplex() == nil && control.Flush() == nil {
		_, _ = io.CopyN(io.Discard, sent, maxDiscarded) // the response is out already
	}
}

// answer admits the request, checks its pass and calls the handler, in this order.
func (e *endpoint) answer(rec *recorder, r *http.Request) (err error) {
	b := e.s.acquireBody(r)
	defer b.release()
	if err := e.admit(rec, r, &b.slot); err != nil {
		return err
	}
	defer func() {
		if v := recover(); v != nil {
			err = e.panicked(rec, v)
		}
	}()
	if e.class == Operations && viaOwnSocket(r) {
		b.visit.Caller = operator
	} else if e.door != nil {
		if bad := e.door.Admit(&b.visit, r.Header["Authorization"]); bad != nil {
			return bad
		}
	}
	return e.h(rec, r)
}

func (e *endpoint) panicked(rec *recorder, v any) error {
	if v == http.ErrAbortHandler {
		panic(v)
	}
	e.s.meter.panics.Inc()
	// The value may hold request data; its type and the stack do not.
	e.s.cfg.Logger.Error("handler panicked", "pattern", e.pattern, "request_id", rec.id,
		"kind", fmt.Sprintf("%T", v), "stack", string(debug.Stack()))
	return problem.New(problem.Internal, "something went wrong on our side", "try again; if it stays, tell operations the time and the request id")
}

// fail answers with a problem, or cuts the connection when an answer had begun.
func (e *endpoint) fail(rec *recorder, err error) {
	err = timeoutAsUnknown(err)
	p := problem.From(err)
	if p.Code == problem.Internal {
		e.s.cfg.Logger.Error("request failed", "pattern", e.pattern, "request_id", rec.id, "error", err)
	}
	if rec.status != 0 {
		panic(http.ErrAbortHandler)
	}
	var f *refusal
	if errors.As(err, &f) {
		writeRefusal(rec, p, f)
		return
	}
	writeProblem(rec, p, p.Status())
}

// timeoutAsUnknown converts a cancelled or expired context to problem.Unknown, because the request
// may have taken effect. It is not a fault of the server, so it is not logged as one.
func timeoutAsUnknown(err error) error {
	var p *problem.Problem
	contextEnded := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
	if contextEnded && !errors.As(err, &p) {
		return problem.Wrap(err, problem.Unknown, "no answer came in time", "it may have been done: repeat with the same Idempotency-Key")
	}
	return err
}

// recorder records the status and size of a response.
type recorder struct {
	http.ResponseWriter
	id         string
	status     int
	bytes      int64
	suppressed bool // no endpoint has matched, so the mux's own output is discarded
}

var recorders = sync.Pool{New: func() any { return new(recorder) }}

// WriteHeader records the status, and suppresses the mux's own responses.
func (r *recorder) WriteHeader(status int) {
	if r.status == 0 && status >= 200 {
		r.status = status
	}
	if !r.suppressed {
		r.ResponseWriter.WriteHeader(status)
	}
}

func (r *recorder) Write(p []byte) (int, error) {
	if r.status == 0 {
		r.WriteHeader(http.StatusOK)
	}
	if r.suppressed {
		return len(p), nil
	}
	n, err := r.ResponseWriter.Write(p)
	r.bytes += int64(n)
	return n, err
}

// Unwrap lets http.ResponseController reach the connection.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// RequestID is the id of the request that w answers; "" outside a Server.
func RequestID(w http.ResponseWriter) string {
	if v := w.Header()["X-Request-Id"]; len(v) > 0 {
		return v[0]
	}
	return ""
}

// retryAfter is the header's value: whole seconds, never less than asked for.
func retryAfter(d time.Duration) string {
	return strconv.FormatInt(int64((d+time.Second-1)/time.Second), 10)
}
