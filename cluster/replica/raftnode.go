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

// raftNode is this process's server in one raft group, and all that is known here of
// hashicorp/raft: the other parts put entries into the log and ask who leads. Its
// guards replace the library's instance when that is stuck; a call that comes in
// between is told that nobody leads here.
type raftNode struct {
	*shared
	self      raft.ServerID
	logs      *raftlog.Group
	listener  *listener
	followers followers
	prepare   func(context.Context) error // what a new leader has to do before it takes writes

	ready   atomic.Uint64 // the term in which this replica leads and has applied what came before it; 0: none
	nonce   atomic.Uint64 // of the last entry
	stuck   atomic.Int64  // when "transfer in progress" was first answered; 0: it is not
	probing atomic.Bool   // the leader's process is being looked at
	restart chan string   // why; holds one
	orders  chan func()   // what is to be done by whoever may replace the instance

	mu       sync.Mutex // protects the fields below
	inst     *raftInstance
	mine     map[uint64]struct{} // nonces of entries somebody here waits for
	installs installs
}

func newRaftNode(s *shared, logs *raftlog.Group, prepare func(context.Context) error) *raftNode {
	n := &raftNode{shared: s, self: serverID(s.cfg.Name, s.life), logs: logs, prepare: prepare, mine: map[uint64]struct{}{},
		restart: make(chan string, 1), orders: make(chan func())}
	n.nonce.Store(seed())
	return n
}

// seed makes the nonces of this process unlike those of any other.
func seed() uint64 {
	var b [8]byte
	rand.Read(b[:])
	return binary.BigEndian.Uint64(b[:])
}

// groupID is what this group's port is called at a process.
func (n *raftNode) groupID(life string) string { return groupID(n.cfg.Subsystem, n.shard, life) }

// use hands out the living instance for a call that waits for its answer.
func (n *raftNode) use() (in *raftInstance, done func(), err error) {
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

// instance is the current instance, for looking at; nil while there is none.
func (n *raftNode) instance() *raftInstance {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.inst
}

// living is raft for looking at; nil while there is none.
func (n *raftNode) living() *raft.Raft {
	if in := n.instance(); in != nil {
		return in.raft
	}
	return nil
}

// leader is who leads, as far as this replica knows; "" when it does not.
func (n *raftNode) leader() (name string, self bool) {
	ra := n.living()
	if ra == nil {
		return "", false
	}
	_, id := ra.LeaderWithID()
	name, _ = splitID(id)
	return name, id == n.self
}

// role is what this replica is to raft, for operators.
func (n *raftNode) role() (role string, term, commit uint64) {
	ra := n.living()
	if ra == nil {
		return "stopped", 0, 0
	}
	return roles[ra.State()], ra.CurrentTerm(), ra.CommitIndex()
}

var roles = map[raft.RaftState]string{raft.Leader: "leader", raft.Follower: "follower", raft.Candidate: "candidate", raft.Shutdown: "stopped"}

// leads reports whether this replica is the leader, and ready.
func (n *raftNode) leads() bool { return n.ready.Load() != 0 }

// contact is when this replica last knew that it follows, or leads, a majority.
func (n *raftNode) contact() time.Time {
	ra := n.living()
	if ra == nil {
		return time.Time{}
	}
	if _, self := n.leader(); self {
		return time.Now() // a leader without a majority steps down within its lease
	}
	return ra.LastContact()
}

// nextNonce names an entry.
func (n *raftNode) nextNonce() uint64 { return n.nonce.Add(1) }

// header stamps a new entry.
func (n *raftNode) header(k state.Kind) state.Header {
	return n.fsm.Header(k, n.cfg.Clock.Now().UnixNano(), n.nextNonce())
}

// apply puts one entry into the log and waits until it is applied here. Its
// answer is what the state machine said.
func (n *raftNode) apply(k state.Kind, payload []byte) (any, error) {
	h := n.header(k)
	data := append(h.Append(make([]byte, 0, state.HeaderSize+len(payload))), payload...)
	return n.applyEntry(h.Nonce, data)
}

func (n *raftNode) applyEntry(nonce uint64, data []byte) (any, error) {
	in, done, err := n.use()
	if err != nil {
		return nil, err
	}
	defer done()
	n.mu.Lock()
	n.mine[nonce] = struct{}{}
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		delete(n.mine, nonce)
		n.mu.Unlock()
	}()
	if n.reached().Format >= state.FormatCompressed {
		data = state.Compress(data)
	}
	f := in.raft.Apply(data, n.cfg.Tuning.RPCTimeout)
	err = in.await(f)
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		n.stuck.CompareAndSwap(0, time.Now().UnixNano())
	} else {
		n.stuck.Store(0)
	}
	if err != nil {
		return nil, err
	}
	if err, ok := f.Response().(error); ok && errors.Is(err, state.ErrStopped) {
		return nil, err
	}
	return f.Response(), nil
}

// isMine reports whether somebody here waits for an entry.
func (n *raftNode) isMine(nonce uint64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	_, ok := n.mine[nonce]
	return ok
}

// surelyNot reports whether err says that the entry was never written.
func surelyNot(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, raft.ErrEnqueueTimeout) || errors.Is(err, errNotLeader)
}

// barrier returns when everything committed before it is applied here. It is an
// entry that changes nothing (it ends generation 0 of the keys, which is none)
// and not raft's own barrier: that one raft counts as applied without showing it
// to the state, so a snapshot taken right then would stand one entry beyond the
// state it is of, and the next start would call the state damaged.
func (n *raftNode) barrier() error {
	h := n.header(state.KindRotate)
	h.Held = fact.Mark{} // what is held here may be old: that is why one waits
	_, err := n.applyEntry(h.Nonce, append(h.Append(make([]byte, 0, state.HeaderSize+4)), 0, 0, 0, 0))
	return err
}

// snapshot records a snapshot, and keeps so many entries behind it.
func (n *raftNode) snapshot(trailing uint64) error {
	in, done, err := n.use()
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
