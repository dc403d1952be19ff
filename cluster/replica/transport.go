package replica

import (
	"context"
	"io"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// transport is raft's network transport without the heartbeat fast path.
//
// hashicorp/raft handles heartbeats on the connection's goroutine when the
// transport offers to. There they change the term while the main loop is
// writing entries, and an old leader can stamp an entry with a term it does
// not lead (hashicorp/raft#695). A transport that does not take the handler
// sends heartbeats through the main loop like everything else. The price:
// heartbeats wait behind the follower's fsync, so the heartbeat timeout must
// be long against the slowest fsync.
//
// The concrete NetworkTransport is embedded, not the interface: pre-vote is
// found by a type assertion, and hiding it would turn pre-vote off.
type transport struct {
	*raft.NetworkTransport
	followers *followers                // records which members acknowledge this leader
	logs      *heldLog                  // records which entries they have stored
	commits   commitNotices             // for its heartbeats
	snapshots *raft.NetworkTransport    // sends nothing else
	resume    resumer                   // nil: snapshots are sent whole
	rate      func(raft.ServerID) int64 // as Layout.rateTo; nil: no limit
	ctx       context.Context           // context of snapshotConns
	cancel    func()                    // ends snapshotConns
}

var (
	_ raft.Transport   = (*transport)(nil)
	_ raft.WithPreVote = (*transport)(nil)
	_ raft.WithClose   = (*transport)(nil)
)

// SetHeartbeatHandler implements raft.Transport as a no-op.
func (*transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries implements raft.Transport. Heartbeats come this way, too. Entries that do not fit
// are taken out of the request, where raft looks for the entries that were sent.
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	req.Entries = req.Entries[:entriesThatFit(req.Entries)]
	if isHeartbeat := req.PrevLogEntry == 0 && len(req.Entries) == 0; isHeartbeat {
		notice := *req // raft sends its request again
		notice.LeaderCommitIndex = t.commits.index(id, req.Term)
		req = &notice
	}
	message := t.followers.begin()
	err := t.NetworkTransport.AppendEntries(id, to, req, resp)
	if err != nil {
		t.commits.forget(id)
	} else if resp.Success && resp.Term == req.Term {
		t.accepted(id, req)
		t.followers.follows(id, req.Term, message)
	}
	return err
}

// accepted notes that a follower has stored the entries of a request.
func (t *transport) accepted(id raft.ServerID, req *raft.AppendEntriesRequest) {
	t.commits.accepted(id, req)
	t.logs.appended(id, req.Entries)
}

// AppendEntriesPipeline implements raft.Transport.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	stored := func(req *raft.AppendEntriesRequest) { t.accepted(id, req) }
	return newPipeline(p, stored), nil
}

// InstallSnapshot implements raft.Transport.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	sent, err := t.logs.hold(id, req.LastLogIndex)
	if err != nil {
		return err
	}
	if t.resume != nil {
		err = t.resume(t.ctx, id, req, data)
	}
	if t.rate != nil {
		data = &throttled{Reader: data, ctx: t.ctx, rate: func() int64 { return t.rate(id) }}
	}
	if err == nil {
		err = t.snapshots.InstallSnapshot(id, to, req, resp, data)
	}
	sent(err == nil && resp.Success)
	return err
}

// endSnapshots ends the transfers in both directions, and all later ones.
func (t *transport) endSnapshots() {
	t.snapshots.Close()
	t.cancel()
}

// Close implements raft.WithClose.
func (t *transport) Close() error {
	t.endSnapshots()
	return t.NetworkTransport.Close()
}

func newTransport(l raft.StreamLayer, timeout time.Duration, log hclog.Logger, f *followers, logs *heldLog) *transport {
	over := func(l raft.StreamLayer, pool int) *raft.NetworkTransport {
		return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: l, MaxPool: pool, Timeout: timeout, Logger: log})
	}
	ctx, cancel := context.WithCancel(context.Background())
	conns := &snapshotConns{ctx: ctx, stall: stallTimeouts * timeout}
	return &transport{NetworkTransport: over(receivingLayer{l, conns}, 3), snapshots: over(sendingLayer{l, conns}, 0),
		ctx: ctx, cancel: cancel, followers: f, logs: logs}
}
