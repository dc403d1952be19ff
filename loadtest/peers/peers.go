// Package peers runs PostgreSQL, with two standbys and quorum commit, as a target in place
// of the province. It does the same job under the same schedule and the same ledger:
// register a sample, store a tube's result, show a person's newest test.
//
// The comparison is meant to be fair. PostgreSQL runs as its documentation advises for durable commits on a
// majority, and its settings are printed beside the result. Its client is the driver's own thread, with prepared
// statements, the binary format and Unix sockets. With a goroutine for each connection, the generator used as
// much CPU per test as the primary, ran late, and became the bottleneck. PostgreSQL keeps no idempotency keys,
// no second carrier, and no event id and digest for every fact, all of which is in its favour.
//
// The primary and a standby act as the two carriers: writes go to the primary, and reads go to the requested server.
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

// Peer is a running system that Qianma is compared with.
type Peer struct {
	Name      string
	Places    []string
	Settings  map[string]any
	Processes cost.Source
	// Target returns a target with at most workers operations in flight, each with the timeout limit.
	Target func(workers int, limit time.Duration) (drive.Target, error)
	Close  func() error
}

// ErrUnsupported means that the peer does not support the operation.
var ErrUnsupported = errors.New("unsupported")

// errNotSent wraps failures before anything was sent.
var errNotSent = errors.New("not sent")

// queueMax is how many operations may wait for a connection.
const queueMax = 1 << 16

// batchWindow is the window within which answers are read in one batch.
const batchWindow = 500 * time.Microsecond

func recordTry(op *drive.Op, at time.Duration) {
	op.Tried = at
	if op.First == 0 {
		op.First = at
	}
}

func recordEnd(op *drive.Op, at time.Duration, err error) {
	op.Ended, op.Sent = at, !errors.Is(err, errNotSent)
	op.Outcome, op.Code = outcomeOf(err)
}

// recordDrop ends an operation for which the queue has no room.
func recordDrop(op *drive.Op, at time.Duration) {
	op.Outcome, op.Code, op.Ended = drive.Dropped, "generator_queue_full", at
}

func outcomeOf(err error) (drive.Outcome, string) {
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

// view builds the result of a read from the columns that a peer stores.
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
