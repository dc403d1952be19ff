package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// Listener hands out the incoming connections of a named group.
type Listener interface {
	Group(id string) net.Listener
}

// Dialer opens a connection to a named group at a named process.
type Dialer interface {
	Group(ctx context.Context, to, group string) (net.Conn, error)
}

// Calls makes a request to a named process. An error that carries
// problem.Unavailable says that nothing was done; problem.Unknown, that it may
// have been.
type Calls interface {
	Call(ctx context.Context, to, method string, request []byte) ([]byte, error)
}

// Config configures a Replica. Fields without a stated default are required.
type Config struct {
	Name      string   // of this process: "unicom-nucleic-1"
	Carrier   string   // "unicom"
	Subsystem string   // "nucleic"
	Peers     []string // the groups' initial members; includes Name unless this process joins later
	Others    []string // the subsystem's processes at other carriers: new rules wait until all of them know them
	Shards    int      // groups; default 1. Fixed for the life of the data.

	// Layout is the initial layout; see Replica.SetLayout. Its Peers and Others are taken from the
	// fields above.
	Layout Layout
	// Refilling reports whether this carrier's copy of a shard came back empty and is still being
	// resynchronised. Other processes then get no linearizable view of the shard. Default: never.
	Refilling func(shard int) bool

	Dir string // this replica's own directory; made if missing
	FS  vfs.FS // default: the operating system's

	// Machine returns the rules of one shard. Each is used by one goroutine.
	Machine func(shard int) machine.Machine

	Mux    Listener
	Dialer Dialer
	Calls  Calls

	Clock   clock.Clock           // default clock.Real
	Logger  *slog.Logger          // default slog.Default()
	Metrics prometheus.Registerer // default: none

	// Fatal is called once when this node must stop: its disk failed, its data
	// is damaged, or it contradicts the leader. It must make the process end
	// and must not wait for Close. Default: only logged.
	Fatal func(error)

	// Build identifies the binary. Replicas with the same Build validate alike, so followers check
	// samples of their leader's decisions. Zero disables the checks.
	Build [16]byte

	// Repeatable says that a command validated a second time is a Duplicate, so that a proposal
	// whose outcome was lost may be sent again without an idempotency key. With a key it always is.
	Repeatable bool

	Tuning Tuning

	testMaxLevel *state.Level // for tests: the versions that this build pretends to support; nil: the real ones
}

// Heartbeat is the default of Tuning.Heartbeat.
const Heartbeat = 1200 * time.Millisecond

// maxLeaderWait is how long a call may wait for a leader, even if its ctx allows more.
const maxLeaderWait = 30 * time.Second

// Tuning has a good default for every field that is zero.
type Tuning struct {
	Heartbeat     time.Duration // paces the ticks and probes by which followers replace a dead leader; 1.2 s
	Election      time.Duration // silence after which a follower campaigns without a probe; Heartbeat
	Lease         time.Duration // silence after which a leader steps down; half of Election; raft allows all of it
	CommitTimeout time.Duration // how soon an idle follower hears of a commit; 400 ms
	RPCTimeout    time.Duration // for one raft message; 3 s
	// Leaderless is how long the leader may be unknown before a write is refused unwritten, so that
	// the caller tries elsewhere. It should be longer than most elections and shorter than people
	// wait. If it is set, a process that has known no leader since it started refuses at once. 30
	// s.
	Leaderless time.Duration

	SnapshotEntries uint64 // entries after which the log may be truncated; 4096
	SnapshotBytes   int    // entry bytes after which the log may be truncated; 64 MiB
	TrailingLogs    uint64 // entries kept behind a snapshot; 10240
	TrailingBytes   int    // fewer are kept if they are large; 256 MiB
	AbsentBytes     int64  // log kept for a member that is away, shared evenly by the groups; 12 GiB
	HeldBytes       int64  // further log retained for members that receive a snapshot, shared evenly by the groups; 8 GiB

	EntryBytes int // commands gathered into one entry; 1 MiB
	Inflight   int // entries (or forwarded calls) in flight; 4
	// Gather is the usual time between two entries (or forwarded calls) of one process: calls that
	// arrive in between are batched. After an idle period a call is sent at once, and so are a few
	// batches. 80 ms.
	Gather     time.Duration
	QueueCalls int // callers that may wait in one group; 8192
	QueueBytes int // bytes that the waiting callers may hold; 32 MiB

	// Sample is how many entries come between two that followers check. 64.
	Sample int

	LogMemTable   int // MiB; 16
	StateMemTable int // MiB; 16
	StateCache    int // MiB, for all groups of the process; 24
	StateFiles    int // files that each group keeps open; 512

	// AwaitWord is how long a leader whose process has just started waits for the other carrier to
	// report its mark of this origin, before it writes. It costs nothing while the other carrier
	// answers, or is not known. 2 s.
	AwaitWord time.Duration

	// KeyAge is how long an idempotency key is remembered at least; it is
	// forgotten after twice that. 24 h.
	KeyAge time.Duration
}

// Member is one raft server of a group.
type Member = member.Member

// Bounds of one proposal.
const (
	MaxCommands      = state.MaxCommands
	MaxProposalBytes = 6 << 20
)

func (t *Tuning) setDefaults() {
	t.Heartbeat = cmp.Or(t.Heartbeat, Heartbeat)
	t.Election = cmp.Or(t.Election, t.Heartbeat)
	t.Lease = cmp.Or(t.Lease, t.Election/2)
	t.CommitTimeout = cmp.Or(t.CommitTimeout, 400*time.Millisecond)
	t.RPCTimeout = cmp.Or(t.RPCTimeout, 3*time.Second)
	t.Leaderless = cmp.Or(t.Leaderless, maxLeaderWait)
	t.SnapshotEntries = cmp.Or(t.SnapshotEntries, 4096)
	t.SnapshotBytes = cmp.Or(t.SnapshotBytes, 64<<20)
	t.TrailingLogs = cmp.Or(t.TrailingLogs, 10240)
	t.TrailingBytes = cmp.Or(t.TrailingBytes, 256<<20)
	t.AbsentBytes = cmp.Or(t.AbsentBytes, 12<<30)
	t.HeldBytes = cmp.Or(t.HeldBytes, 8<<30)
	t.EntryBytes = cmp.Or(t.EntryBytes, 1<<20)
	t.Inflight = cmp.Or(t.Inflight, 4)
	t.Gather = cmp.Or(t.Gather, 80*time.Millisecond)
	t.QueueCalls = cmp.Or(t.QueueCalls, 8192)
	t.QueueBytes = cmp.Or(t.QueueBytes, 32<<20)
	t.Sample = cmp.Or(t.Sample, 64)
	t.LogMemTable = cmp.Or(t.LogMemTable, 16)
	t.StateMemTable = cmp.Or(t.StateMemTable, 16)
	t.StateCache = cmp.Or(t.StateCache, 24)
	t.AwaitWord = cmp.Or(t.AwaitWord, 2*time.Second)
	t.KeyAge = cmp.Or(t.KeyAge, 24*time.Hour)
}

func (c *Config) setDefaults() {
	c.Shards = cmp.Or(c.Shards, 1)
	c.Layout.Peers, c.Layout.Others = c.Peers, c.Others
	if c.FS == nil {
		c.FS = vfs.Default
	}
	if c.Clock == nil {
		c.Clock = clock.Real
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Fatal == nil {
		log := c.Logger
		c.Fatal = func(err error) { log.Error("this node must stop", "error", err) }
	}
	c.Tuning.setDefaults()
}

// Validate reports every fault at once.
func (c *Config) Validate() error {
	var faults []error
	need := func(ok bool, format string, args ...any) {
		if !ok {
			faults = append(faults, fmt.Errorf("replica: "+format, args...))
		}
	}
	name := func(what, v string) {
		need(v != "" && len(v) <= 64, "%s %q must have 1 to 64 bytes", what, v)
	}
	name("Name", c.Name)
	name("Carrier", c.Carrier)
	name("Subsystem", c.Subsystem)
	need(c.Dir != "", "Dir is empty")
	need(c.Machine != nil, "Machine is missing")
	need(c.Mux != nil && c.Dialer != nil, "Mux or Dialer is missing")
	need(c.Calls != nil || len(c.Peers) <= 1, "Calls is missing")
	need(len(c.Peers) > 0, "Peers is empty")
	need(c.Shards >= 0 && c.Shards <= raftlog.MaxGroup, "Shards %d is out of range", c.Shards)
	need(c.Layout.covers(c.Shards), "Layout lacks the holders of a shard")
	for i, p := range c.Peers {
		name("Peers", p)
		need(!slices.Contains(c.Peers[:i], p), "peer %q stands twice", p)
	}
	return errors.Join(faults...)
}
