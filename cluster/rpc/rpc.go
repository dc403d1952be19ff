// Package rpc calls handlers on other processes: named methods over bytes,
// on gRPC, through the shared port of package mux.
//
// Invariants: a *problem.Problem from a handler reaches the caller with its code, message, fix and
// retry time, but never its cause. A call that certainly did not reach the peer fails as
// problem.Unavailable, and any other lost call as problem.Unknown. The caller's deadline reaches
// the handler, and a call without a deadline gets a default. A dead, partitioned or frozen peer is
// noticed in about two seconds while calls to it are waiting. A peer that comes back is used within
// a second.
//
// The package never retries a call, because only the caller knows whether that is safe. It does not
// interpret the bytes. Server and Pool are safe for concurrent use.
package rpc

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"google.golang.org/grpc/mem"

	"qianma/cluster/problem"
)

// Bounds.
const (
	// MaxMessage bounds a request and an answer.
	MaxMessage = 16 << 20
	// CallTimeout is the deadline of a call whose caller set none.
	CallTimeout = 10 * time.Second
	// HandleTimeout bounds a handler regardless of the caller's deadline.
	HandleTimeout = 60 * time.Second
	// MaxInFlight is how many calls a pool makes to one peer at a time, and
	// maxHandling how many a server works on.
	MaxInFlight = 2048
	maxHandling = 8192
	// maxHead is the largest header of a message, with a method of 255 bytes.
	maxHead = 9 + 255
)

// service is the gRPC service every method belongs to.
const service = "qianma.rpc"

// Handler answers one call. The request belongs to the handler; the answer,
// once returned, to the server: it must not be changed any more.
type Handler func(ctx context.Context, req []byte) ([]byte, error)

// An answer opens with one byte that gives its kind.
const (
	kindAnswer  = 0
	kindProblem = 1

	kindStreamed = 0x80 // is added to either; callers of release 0.6 require it
)

// message is a request or an answer, as the codec handles it. The bytes are never copied on the way
// out, and once on the way in.
type message struct {
	head mem.SliceBuffer // nil in a message that was received
	body []byte
}

// codec moves messages without a schema: contracts belong to the callers' `…pb` packages.
type codec struct{}

func (codec) Name() string { return "qianma" }

func (codec) Marshal(v any) (mem.BufferSlice, error) {
	m, ok := v.(*message)
	if !ok {
		return nil, fmt.Errorf("rpc: cannot send a %T", v)
	}
	return mem.BufferSlice{m.head, mem.SliceBuffer(m.body)}, nil
}

func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	m, ok := v.(*message)
	if !ok {
		return fmt.Errorf("rpc: cannot receive a %T", v)
	}
	m.body = data.Materialize()
	return nil
}

// wireProblem is a problem between two processes. The cause is not sent.
type wireProblem struct {
	Code    problem.Code `json:"code"`
	Message string       `json:"message,omitempty"`
	Fix     string       `json:"fix,omitempty"`
	Op      string       `json:"op,omitempty"`
	RetryMS int64        `json:"retry_after_ms,omitempty"`
}

func encodeProblem(p *problem.Problem) []byte {
	raw, err := json.Marshal(wireProblem{p.Code, p.Message, p.Fix, p.Op, p.RetryAfter.Milliseconds()})
	if err != nil { // strings and a number cannot fail
		panic(err)
	}
	return raw
}

// open splits an answer into its bytes or its problem.
func open(answer []byte) ([]byte, error) {
	if len(answer) == 0 {
		return nil, malformed("an answer without a first byte")
	}
	switch answer[0] &^ kindStreamed {
	case kindAnswer:
		return answer[1:], nil
	case kindProblem:
		var w wireProblem
		if err := json.Unmarshal(answer[1:], &w); err != nil || w.Code == "" {
			return nil, malformed("a problem that cannot be read")
		}
		return nil, &problem.Problem{
			Code: w.Code, Message: w.Message, Fix: w.Fix, Op: w.Op,
			RetryAfter: time.Duration(w.RetryMS) * time.Millisecond,
		}
	}
	return nil, malformed("an answer of an unknown kind")
}

// malformed is the error for an answer that this build cannot read. The call was made, so its
// outcome is unknown.
func malformed(what string) error {
	return problem.New(problem.Unknown, "a peer sent "+what, "check that both run versions that belong together, then repeat with the same key")
}
