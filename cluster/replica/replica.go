package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// Replica is this process's part of a subsystem: a group for each shard that it holds, and a
// proxy for the others.
// It is safe for concurrent use.
type Replica struct {
	*process
	slots     []*slot // by shard
	placing   *tasks  // goroutines that make the slots follow the map
	closed    bool    // guarded by laying
	closeOnce sync.Once
	closeErr  error

	notingKeys sync.Mutex
	notedKeys  claimRate
}

var _ machine.Proposer = (*Replica)(nil)

// Open starts the replica and returns; it joins its groups in the background, until Leader names a
// leader. A directory whose data is damaged is set aside and the replica starts empty, to be filled
// by its peers as a new life.
func Open(cfg Config) (*Replica, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	r, err := openDirectory(cfg)
	peersCanRepair := err != nil && damaged(err) && len(cfg.Peers) > 1
	if refill := errors.Is(err, errOrphan) || peersCanRepair; !refill {
		return r, err
	}
	cfg.Logger.Error("this replica's data is damaged; it is set aside and fetched from the peers", "error", err)
	if err := setAside(&cfg); err != nil {
		return nil, err
	}
	return openDirectory(cfg)
}

// openDirectory makes one attempt to open the replica.
func openDirectory(cfg Config) (*Replica, error) {
	r := &Replica{process: &process{cfg: cfg, metrics: newMetrics(cfg.Metrics), started: time.Now(), purging: make(chan struct{}, 1)}, placing: newTasks()}
	r.layout.Store(&cfg.Layout)
	r.maxLevel = sync.OnceValue(func() state.Level {
		return *cmp.Or(cfg.testMaxLevel, &state.Level{Format: state.FormatNewest, Rules: machine.RulesOf(cfg.Machine(0))})
	})
	t := &cfg.Tuning
	err := checkFormat(&cfg)
	if err != nil {
		return nil, err
	}
	// Pebble counts its memtables against its cache.
	r.disk, err = raftlog.Open(raftlog.Config{
		Dir: cfg.FS.PathJoin(cfg.Dir, "log"), FS: cfg.FS, Logger: cfg.Logger, Fatal: r.fatal,
		MemTableBytes: t.LogMemTable << 20, CacheBytes: (2*t.LogMemTable + 4) << 20,
	})
	if err != nil {
		return nil, err
	}
	r.fail = raftlog.NewFailure(cfg.Logger.With("store", "state"), r.fatal)
	r.cache = pebble.NewCache(int64(t.StateCache+2*t.StateMemTable*cfg.Shards) << 20)
	if err := r.openGroups(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	if cfg.Metrics != nil {
		_ = cfg.Metrics.Register(r.gauges()) // a second replica in one process (tests) is not exported
	}
	return r, nil
}

func (r *Replica) openGroups() error {
	if err := r.loadLife(); err != nil {
		return err
	}
	for shard := range r.cfg.Shards {
		s := &slot{process: r.process, shard: shard}
		if err := s.start(&r.cfg.Layout); err != nil {
			return fmt.Errorf("shard %d: %w", shard, err)
		}
		r.slots = append(r.slots, s)
	}
	return r.SetLayout(r.cfg.Layout)
}

// SetLayout replaces the layout. Shards move in the background.
func (r *Replica) SetLayout(l Layout) error {
	r.layoutMu.Lock()
	defer r.layoutMu.Unlock()
	if len(l.Peers) == 0 || !l.covers(r.cfg.Shards) || l.Version < r.layout.Load().Version {
		return errors.New("replica: the layout lacks the holders of a shard, or is older than the one in use")
	}
	if r.closed {
		return errClosing
	}
	for _, s := range r.slots {
		if l.placed() && s.proxy == nil {
			s.proxy = openProxy(r.process, s.shard, func() bool { return s.local() != nil })
			r.placing.spawn(func() { s.follow(r.placing.ctx) })
		}
	}
	r.layout.Store(&l)
	for _, s := range r.slots {
		s.changed.notify()
		if l.placed() {
			s.proxy.requestRefresh()
		}
	}
	return nil
}

// loadLife reads the life of the directory, or creates it.
func (r *Replica) loadLife() error {
	if _, orphan, err := r.disk.Get(orphanKey); orphan || err != nil {
		return cmp.Or(err, errOrphan)
	}
	raw, ok, err := r.disk.Get("life")
	if err != nil {
		return err
	}
	if !ok {
		raw = newLife()
		if err := r.disk.Set("life", raw); err != nil {
			return err
		}
	}
	r.life = string(raw)
	return nil
}

// Close stops the replica: no new callers, then leadership is handed over,
// then raft, then the disks. It may be called twice.
func (r *Replica) Close() error {
	r.closeOnce.Do(func() {
		r.layoutMu.Lock()
		r.closed = true
		r.layoutMu.Unlock()
		r.placing.end()
		errs := make([]error, len(r.slots))
		var wait sync.WaitGroup
		for i, s := range r.slots {
			wait.Go(func() { errs[i] = s.close() })
		}
		wait.Wait()
		r.closeErr = errors.Join(append(errs, r.disk.Close())...)
		if r.cache != nil {
			r.cache.Unref()
		}
	})
	return r.closeErr
}

// serving returns the local group that serves a shard, or else the shard's proxy.
func (r *Replica) serving(shard int) (*raftGroup, *proxy, error) {
	if shard < 0 || shard >= len(r.slots) {
		return nil, nil, problem.New(problem.NotFound, "there is no such shard", "ask for the number of shards")
	}
	if g := r.slots[shard].local(); g != nil {
		return g, nil, nil
	}
	return nil, r.slots[shard].proxy, nil
}

// group returns this process's copy of a shard, whether it serves or not.
func (r *Replica) group(shard int) (*raftGroup, error) {
	g, p, err := r.serving(shard)
	if p != nil {
		if g = r.slots[shard].group.Load(); g == nil {
			return nil, errShardNotHeld
		}
	}
	return g, err
}

// Holds reports whether this process has a copy of a shard. Own, Marks, Blocks, Heard and Status
// report only on such copies. The methods of machine.Proposer work for every shard.
func (r *Replica) Holds(shard int) bool {
	_, err := r.group(shard)
	return err == nil
}

// Serves reports whether views of a shard are of this process's own copy.
func (r *Replica) Serves(shard int) bool {
	g, _, _ := r.serving(shard)
	return g != nil
}

// Holding lists the shards on this process's disk.
func (r *Replica) Holding() member.Holding {
	h := member.Holding{Version: r.layout.Load().Version}
	for shard, s := range r.slots {
		if g := s.group.Load(); g != nil {
			h.Shards = append(h.Shards, member.Held{Shard: shard, Leads: g.raft.leads(), Members: g.raft.members(), Waits: g.mover.waitReason()})
		} else if s.onDisk.Load() {
			h.Shards = append(h.Shards, member.Held{Shard: shard})
		}
	}
	return h
}

// Shards implements machine.Proposer.
func (r *Replica) Shards() int { return r.cfg.Shards }

// Propose implements machine.Proposer, at the leader and everywhere else.
func (r *Replica) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	g, far, err := r.serving(shard)
	switch {
	case err != nil:
		return machine.Receipt{}, err
	case far != nil:
		return far.propose(ctx, p)
	}
	return g.propose(ctx, p)
}

// Claim implements machine.Proposer.
func (r *Replica) Claim(ctx context.Context, key, body [16]byte) error {
	if key == ([16]byte{}) {
		return problem.New(problem.Invalid, "the idempotency key is empty", "send a key")
	}
	_, err := r.Propose(ctx, machine.ShardOfRequest(key, r.cfg.Shards), machine.Proposal{Key: key, Body: body})
	return err
}

// NoteKey remembers an idempotency key that is about to be claimed, and reports whether the
// request's commands should be sent concurrently with the claim. They should if claims are too
// frequent to be expedited, and this process has neither applied nor noted the key before. If in
// doubt, as without a copy of the key's shard, it reports false.
func (r *Replica) NoteKey(key [16]byte) (beside bool) {
	r.notingKeys.Lock()
	rare := r.notedKeys.add(time.Now())
	r.notingKeys.Unlock()
	g := r.slots[machine.ShardOfRequest(key, r.cfg.Shards)].local()
	return g != nil && g.fsm.NoteKey(key) && !rare
}

// Await implements machine.Proposer.
func (r *Replica) Await(ctx context.Context, rc machine.Receipt, level machine.Level, deadline time.Time) machine.Level {
	o, err := fact.ParseOrigin(rc.Origin)
	if err != nil {
		return machine.None
	}
	g, far, err := r.serving(int(o.Shard))
	switch {
	case err != nil:
		return machine.None
	case far != nil:
		ctx, cancel := withDeadline(ctx, deadline)
		defer cancel()
		return far.await(ctx, o, rc, level)
	}
	return g.carrier.await(ctx, rc, level, deadline)
}

// View implements machine.Proposer.
func (r *Replica) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	g, far, err := r.serving(shard)
	switch {
	case err != nil:
		return nil, err
	case far != nil:
		return far.view(ctx, linearizable)
	}
	return g.reader.view(ctx, linearizable)
}

// Peek implements machine.Proposer.
func (r *Replica) Peek(shard int, key []byte) (value []byte, found bool, err error) {
	g, far, err := r.serving(shard)
	switch {
	case err != nil:
		return nil, false, err
	case far != nil:
		return far.peek(key)
	}
	return g.reader.peek(key)
}

// Own returns the shard's own current origin; ok is false before the group has one.
func (r *Replica) Own(shard int) (o fact.Origin, ok bool) {
	if g, err := r.group(shard); err == nil {
		return g.fsm.Own()
	}
	return fact.Origin{}, false
}

// Marks returns this replica's mark for each origin of the shard. The map is shared: it must not be
// changed.
func (r *Replica) Marks(shard int) map[fact.Origin]fact.Mark {
	if g, err := r.group(shard); err == nil {
		return g.fsm.Marks()
	}
	return nil
}

// Blocks returns the blocks of an origin after a sequence number, up to about maxBytes and at least
// one if there is one. The first holds after+1.
func (r *Replica) Blocks(shard int, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	g, err := r.group(shard)
	if err != nil {
		return nil, err
	}
	return g.reader.blocks(o, after, maxBytes)
}

// Ingest commits blocks of other origins in the shard. It works on the leader alone
// (problem.Unavailable elsewhere). Repeats are dropped; fact.ErrGap and fact.ErrDivergent refuse
// the first block that does not follow and all after it. It may be repeated after any result.
func (r *Replica) Ingest(ctx context.Context, shard int, blocks []fact.Block) error {
	g, err := r.group(shard)
	if err != nil {
		return err
	}
	mishap.BeforeIngest.Hit()
	err = g.carrier.ingest(ctx, blocks)
	mishap.AfterIngest.Hit()
	return err
}

// PeerMark records the marks that the other carrier has committed, which make receipts Replicated.
// Every replica gets these reports; a replica that missed one asks the leader.
func (r *Replica) PeerMark(shard int, marks map[fact.Origin]fact.Mark) {
	mishap.BeforePeerMark.Hit()
	if g, err := r.group(shard); err == nil {
		g.carrier.recordMarks(marks)
	}
	// The other carrier reports to the processes that its copy of the map names, which need not
	// lead.
	if l := r.layout.Load(); l.placed() && shard >= 0 && shard < len(r.slots) {
		if leader, self := r.Leader(shard); !self && (!r.Serves(shard) || !l.wants(shard, leader)) {
			r.slots[shard].proxy.forwardMarks(marks)
		}
	}
}

// Heard returns when this process last knew that it had all of the group's committed entries. This
// bounds the staleness of a non-linearizable View. The zero time means never since the start: after
// a crash, the state lacks entries that only the log has, and contact with the leader alone does
// not apply them.
func (r *Replica) Heard(shard int) time.Time {
	if g, err := r.group(shard); err == nil {
		return g.reader.freshAsOf()
	}
	return time.Time{}
}

// CatchingUp reports whether this process was unreachable, is back in contact with the shard's
// leader, and still lacks entries that it missed. A process that reaches no leader is not catching
// up: Heard says how stale it is.
func (r *Replica) CatchingUp(shard int) bool {
	g, err := r.group(shard)
	return err == nil && g.reader.catchingUp()
}

// Leader names the process that leads the shard; "" while none is known. self
// is true when it is this one and it is ready.
func (r *Replica) Leader(shard int) (name string, self bool) {
	if g, err := r.group(shard); err == nil {
		name, _ = g.raft.leader()
		self = g.raft.leads()
	}
	if _, far, _ := r.serving(shard); far != nil && name == "" {
		name, _ = far.leader()
	}
	return name, self
}

// Rules returns the rules version that validates the shard's commands, as of this replica's applied
// index (machine.Versioned).
func (r *Replica) Rules(shard int) uint32 {
	return r.level(shard).Rules
}

// Format returns the format of the shard's log, as of this replica's applied index.
func (r *Replica) Format(shard int) uint32 {
	return r.level(shard).Format
}

func (r *Replica) level(shard int) state.Level {
	g, far, err := r.serving(shard)
	switch {
	case err != nil:
		return state.Level{}
	case far != nil:
		return far.inForce()
	}
	return g.activeLevel()
}

// Changed returns a channel that is closed when next something is applied, leadership changes, the
// other carrier reports, or the copy here comes or goes. Take the channel, check the condition,
// then wait.
func (r *Replica) Changed(shard int) <-chan struct{} {
	if _, _, err := r.serving(shard); err == nil {
		return r.slots[shard].wait()
	}
	return nil
}

// FinishUpgrade lets the shard's group write formats that only this build and later ones read. It
// refuses while a member runs an older build, or is unreachable. It may be repeated.
func (r *Replica) FinishUpgrade(ctx context.Context, shard int) error {
	g, err := r.group(shard)
	if err == error(errShardNotHeld) {
		far := r.slots[shard].proxy
		_, _, err = far.callLeader(ctx, methodFinish, far.request().b)
		return err
	}
	if err != nil {
		return err
	}
	switch to, self := g.raft.leader(); {
	case self:
		return g.membership.finish(ctx)
	case to == "":
		return errNotLeader
	default:
		if err := g.membership.canFinish(ctx, to); err != nil {
			return err
		}
		return member.Finish(ctx, r.cfg.Calls, to, shard)
	}
}

func (r *Replica) changeMember(ctx context.Context, shard int, name string, add bool) error {
	g, err := r.group(shard)
	if err != nil {
		return err
	}
	switch to, self := g.raft.leader(); {
	case self && add:
		return g.membership.add(ctx, name)
	case self:
		return g.membership.remove(name)
	case to == "":
		return errNotLeader
	default:
		e := g.request()
		e.str(name)
		e.flag(add)
		_, err := r.cfg.Calls.Call(ctx, to, methodMember, e.b)
		return err
	}
}

// Status returns the state of every group that this process has a copy of.
func (r *Replica) Status() []Status {
	out := make([]Status, 0, len(r.slots))
	for _, s := range r.slots {
		if g := s.group.Load(); g != nil {
			out = append(out, g.status())
		}
	}
	return out
}

func (r *Replica) gauges() gauges { return gauges{r.Status, r.disk.SyncLatency} }
