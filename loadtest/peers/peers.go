// Package peers puts PostgreSQL into the province's place, with two standbys and
// quorum commit. It does the same job under the same schedule and the same ledger:
// register a sample, take a tube's result, show a person's newest test.
//
// It is meant as a fair fight. PostgreSQL runs as its own documentation says for
// durable commits on a majority, with the settings printed beside the result. Its
// client is the driver's own thread over prepared statements, in binary, on Unix
// sockets: with a goroutine for each connection the generator used as much CPU a test
// as the primary did, was late, and was what was measured. PostgreSQL keeps no
// idempotency keys, no second carrier, and no address and digest for every fact; what
// it is spared is in its favour.
//
// The primary and a standby stand for carriers: writes go to the primary, reads to the
// place that is asked for.
package peers

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"qianma/loadtest/cost"
	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
)

// Peer is another system that runs.
type Peer struct {
	Name      string
	Places    []string
	Settings  map[string]any
	Processes cost.Source
	// Target has so many operations in flight, each for no longer than limit.
	Target func(workers int, limit time.Duration) (drive.Target, error)
	Close  func() error
}

// ErrUnsupported: the peer has no such thing.
var ErrUnsupported = errors.New("unsupported")

// errNotSent wraps failures before anything was sent.
var errNotSent = errors.New("not sent")

// queue is how many operations may wait for a connection.
const queue = 1 << 16

// gather is how close together answers are read together.
const gather = 500 * time.Microsecond

func tried(op *drive.Op, at time.Duration) {
	op.Tried = at
	if op.First == 0 {
		op.First = at
	}
}

func ended(op *drive.Op, at time.Duration, err error) {
	op.Ended, op.Sent = at, !errors.Is(err, errNotSent)
	op.Outcome, op.Code = judge(err)
}

// dropped: there was no room to wait.
func dropped(op *drive.Op, at time.Duration) {
	op.Outcome, op.Code, op.Ended = drive.Dropped, "generator_queue_full", at
}

func judge(err error) (drive.Outcome, string) {
	switch {
	case err == nil:
		return drive.OK, ""
	case errors.Is(err, ErrUnsupported):
		return drive.Rejected, "unsupported"
	case errors.Is(err, errNotSent):
		return drive.NotSent, "not_sent"
	case errors.Is(err, context.DeadlineExceeded):
		return drive.Unknown, "timeout"
	}
	return drive.Unknown, "error"
}

// person is a pseudonym of the right size; which one does not matter here.
func person(i uint32) (id [16]byte) {
	binary.BigEndian.PutUint64(id[:], population.Mix(1, uint64(i)))
	binary.BigEndian.PutUint64(id[8:], population.Mix(2, uint64(i)))
	return id
}

// view is what a reader is told, from the pieces that peers keep.
func view(sampledMS int64, pool, outcome uint8) drive.View {
	v := drive.View{Found: true, Sampled: sampledMS, Status: "pending"}
	if outcome != 0 {
		e := ledger.Entry{Pool: pool, Outcome: outcome}
		v.Status = e.Status()
	}
	return v
}

// QuorumCopies are the primary and the two standbys of which a commit waits for one.
const QuorumCopies = 3

// Start brings PostgreSQL up in a directory of its own. Copies beyond QuorumCopies follow asynchronously, as
// the other carrier does.
func Start(ctx context.Context, name, dir string, copies int, extra []string) (*Peer, error) {
	if name != "postgres" {
		return nil, fmt.Errorf("no peer %q", name)
	}
	return startPostgres(ctx, dir, max(copies, QuorumCopies), extra)
}
