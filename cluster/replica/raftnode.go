package replica

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"qianma/cluster/fact"
	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// raftNode is this process's server in one raft group. It encapsulates hashicorp/raft: the other
// parts only append entries and ask for the leader. Its guards replace the library's instance when
// that is stuck; a call that comes in between is told that this replica does not lead.
type raftNode struct {
	*shared
	self      raft.ServerID
	logs      *raftlog.Group
	listener  *listener
	followers followers
	progress  memberProgress
	prepare   func(context.Context) error // runs on a new leader before it accepts writes

	ready           atomic.Uint64 // the term in which this replica leads and has applied all earlier entries; 0: none
	nonce           atomic.Uint64 // nonce of the last entry
	transferStuckAt atomic.Int64  // when "transfer in progress" was first answered; 0: it is not
	probing         atomic.Bool   // a probe of the leader is running
	restart         chan string   // reason for a pending restart; capacity 1
	instanceOps     chan func()   // operations that replace the instance, run by supervise

	mu       sync.Mutex // protects the fields below
	inst     *raftInstance
	awaited  map[uint64]struct{} // nonces of the entries that local callers wait for
	installs installs
}

// memberProgress is how far the group's members have come. Every replica keeps the log for the
// slowest member, so that a member that was away needs no snapshot, whoever leads when it returns.
// While all members keep up, the log stays short, and its store has nothing to compact.
type memberProgress struct {
	asking  atomic.Bool
	slowest atomic.Uint64 // the last entry that all members have; 0 until they were asked
	askedAt atomic.Uint64 // the index of the snapshot after which they were last asked

	applied map[raft.ServerID]uint64 // as each member last answered; owned by the goroutine that set asking
}

func newRaftNode(s *shared, logs *raftlog.Group, prepare func(context.Context) error) *raftNode {
	n := &raftNode{shared: s, self: serverID(s.cfg.Name, s.life), logs: logs, prepare: prepare, awaited: map[uint64]struct{}{},
		restart: make(chan string, 1), instanceOps: make(chan func())}
	n.nonce.Store(seed())
	return n
}

// seed makes the nonces of this process unlike those of any other.
func seed() uint64 {
	var b [8]byte
	rand.Read(b[:])
	return binary.BigEndian.Uint64(b[:])
}

// groupID returns the name of this group's port at the process with the given life.
func (n *raftNode) groupID(life string) string { return groupID(n.cfg.Subsystem, n.shard, life) }

// acquire returns the current instance for a blocking call. The instance is not stopped until done
// is called, or stopInstance times out.
func (n *raftNode) acquire() (in *raftInstance, done func(), err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if in = n.inst; in == nil {
		return nil, nil, errNotLeader
	}
	in.uses++
	return in, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		if in.uses--; in.uses == 0 && n.inst != in {
			close(in.idle)
		}
	}, nil
}

// instance returns the current instance for non-blocking reads, or nil if there is none.
func (n *raftNode) instance() *raftInstance {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.inst
}

// currentRaft returns the current raft.Raft for non-blocking reads, or nil if there is none.
func (n *raftNode) currentRaft() *raft.Raft {
	if in := n.instance(); in != nil {
		return in.raft
	}
	return nil
}

// leader returns the leader that this replica knows, or "".
func (n *raftNode) leader() (name string, self bool) {
	ra := n.currentRaft()
	if ra == nil {
		return "", false
	}
	_, id := ra.LeaderWithID()
	name, _ = splitID(id)
	return name, id == n.self
}

// role returns this replica's raft state, for operators.
func (n *raftNode) role() (role string, term, commit uint64) {
	ra := n.currentRaft()
	if ra == nil {
		return "stopped", 0, 0
	}
	return roles[ra.State()], ra.CurrentTerm(), ra.CommitIndex()
}

var roles = map[raft.RaftState]string{raft.Leader: "leader", raft.Follower: "follower", raft.Candidate: "candidate", raft.Shutdown: "stopped"}

// leads reports whether this replica is the leader, and ready.
func (n *raftNode) leads() bool { return n.ready.Load() != 0 }

// contact returns when this replica was last known to follow or lead a majority.
func (n *raftNode) contact() time.Time {
	ra := n.currentRaft()
	if ra == nil {
		return time.Time{}
	}
	if _, self := n.leader(); self {
		return time.Now() // a leader without a majority steps down within its lease
	}
	return ra.LastContact()
}

// nextNonce returns the identifier of a new entry.
func (n *raftNode) nextNonce() uint64 { return n.nonce.Add(1) }

// header stamps a new entry.
func (n *raftNode) header(k state.Kind) state.Header {
	return n.fsm.Header(k, n.cfg.Clock.Now().UnixNano(), n.nextNonce())
}

// apply puts one entry into the log and waits until it is applied here. It returns the state
// machine's response.
func (n *raftNode) apply(k state.Kind, payload []byte) (any, error) {
	h := n.header(k)
	data := append(h.Append(make([]byte, 0, state.HeaderSize+len(payload))), payload...)
	return n.applyEntry(h.Nonce, data)
}

func (n *raftNode) applyEntry(nonce uint64, data []byte) (any, error) {
	in, done, err := n.acquire()
	if err != nil {
		return nil, err
	}
	defer done()
	n.mu.Lock()
	n.awaited[nonce] = struct{}{}
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		delete(n.awaited, nonce)
		n.mu.Unlock()
	}()
	if n.activeLevel().Format >= state.FormatCompressed {
		data = state.Compress(data)
	}
	f := in.raft.Apply(data, n.cfg.Tuning.RPCTimeout)
	err = in.await(f)
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		n.transferStuckAt.CompareAndSwap(0, time.Now().UnixNano())
	} else {
		n.transferStuckAt.Store(0)
	}
	if err != nil {
		return nil, err
	}
	if err, ok := f.Response().(error); ok && errors.Is(err, state.ErrStopped) {
		return nil, err
	}
	return f.Response(), nil
}

// hasWaiter reports whether a local caller waits for the entry.
func (n *raftNode) hasWaiter(nonce uint64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	_, ok := n.awaited[nonce]
	return ok
}

// isNotWritten reports whether err guarantees that the entry was never written.
func isNotWritten(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, raft.ErrEnqueueTimeout) || errors.Is(err, errNotLeader)
}

// barrier returns when everything committed before it is applied here. It writes a no-op entry,
// which ends the nonexistent generation 0 of the keys. It does not use raft's own barrier, which
// raft counts as applied without passing it to the state. A snapshot taken right after that barrier
// would be one entry ahead of its state, and the next start would report the state as damaged.
func (n *raftNode) barrier() error {
	h := n.header(state.KindRotate)
	h.Held = fact.Mark{} // the local mark may be stale, which is the reason for the barrier
	_, err := n.applyEntry(h.Nonce, append(h.Append(make([]byte, 0, state.HeaderSize+4)), 0, 0, 0, 0))
	return err
}

// snapshot records a snapshot, and keeps trailing entries before it.
func (n *raftNode) snapshot(trailing uint64) error {
	in, done, err := n.acquire()
	if err != nil {
		return err
	}
	defer done()
	ra := in.raft
	conf := ra.ReloadableConfig()
	conf.TrailingLogs = trailing
	if err := errors.Join(ra.ReloadConfig(conf), ra.Snapshot().Error()); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return nil
}
