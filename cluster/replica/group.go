package replica

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/replica/state"
)

// raftGroup is one shard of the subsystem on this process. It wires the parts together.
type raftGroup struct {
	*shared
	raft           *raftNode
	writer         *writer
	reader         *reader
	carrier        *otherCarrier
	membership     *membership
	purger         *purger
	sweeper        *sweeper
	mover          *mover
	views          lentViews
	checkingOrphan atomic.Bool // see endOrphan
	synced         atomic.Bool // this copy has its intended role in the group, and has caught up since it got that role
}

func openGroup(p *process, shard int, life string) (*raftGroup, error) {
	logs, err := p.disk.Group(uint16(shard))
	if err != nil {
		return nil, err
	}
	s := newShared(p, shard)
	s.life = life
	g := &raftGroup{shared: s}
	g.raft = newRaftNode(s, logs, g.prepare)
	g.writer, g.reader = newWriter(s, g.raft, newRouter(s, g.raft)), newReader(s, g.raft)
	g.carrier = newOtherCarrier(s, g.raft, g.writer, g.reader)
	g.membership = newMembership(s, g.raft, g.carrier)
	g.sweeper = &sweeper{shared: s, raft: g.raft, writes: g.writer}
	g.purger = &purger{shared: s, raft: g.raft}
	g.mover = &mover{shared: s, raft: g.raft, changes: g.membership, writes: g.writer}
	if err := g.openState(); err != nil {
		return nil, errors.Join(err, g.closeState(closeTimeout))
	}
	if err := g.raft.open(); err != nil {
		return nil, errors.Join(err, g.closeState(closeTimeout))
	}
	g.synced.Store(g.hasPlace())
	g.fork(g.writer.dispatch)
	g.fork(func() { g.raft.supervise(g.upkeep) })
	g.fork(g.membership.form)
	return g, nil
}

func (g *raftGroup) openState() (err error) {
	c := &g.cfg
	g.fsm, err = state.Open(state.Config{
		Carrier: c.Carrier, Subsystem: c.Subsystem, Shard: g.shard,
		FS: c.FS, Dir: c.FS.PathJoin(c.Dir, shardPrefix+strconv.Itoa(g.shard)),
		Failure: g.fail, Cache: g.cache, MemTable: c.Tuning.StateMemTable << 20, Files: c.Tuning.StateFiles,
		Machine: c.Machine(g.shard), Knows: c.testMaxLevel, Build: c.Build, Sample: c.Tuning.Sample,
		Facts: g.metrics.facts, Log: g.log,
		IsLocal: g.raft.hasWaiter, Changed: g.changed.notify, Installed: g.raft.installed, Doubt: g.membership.reportMismatch, Stop: g.fatal,
	})
	return err
}

// closeTimeout is how long a process that stops waits for the last reader.
const closeTimeout = 5 * time.Second

func (g *raftGroup) closeState(timeout time.Duration) error {
	if g.fsm == nil {
		return nil
	}
	return g.fsm.Close(timeout)
}

// prepare runs on a new leader before it accepts writes.
func (g *raftGroup) prepare(ctx context.Context) error {
	if err := g.membership.begin(ctx); err != nil {
		return err
	}
	g.carrier.awaitMarks(ctx)
	return g.carrier.checkMarks()
}

// upkeep runs the periodic work of each part that is due at this tick.
func (g *raftGroup) upkeep(tick int) {
	g.reader.stayFresh()
	g.writer.upkeep(tick)
	g.synced.Store(g.hasPlace() && (g.synced.Load() || !g.reader.freshAsOf().IsZero()))
	if tick%2 == 0 {
		g.mover.upkeep()
	}
	if tick%4 == 0 {
		g.sweeper.upkeep()
	}
	if tick%8 == 0 {
		g.membership.upkeep()
		g.purger.upkeep()
		g.endOrphan()
	}
}

func (g *raftGroup) hasPlace() bool {
	return slices.Contains(g.raft.members(), Member{Name: g.cfg.Name, Life: g.life, Voter: !g.layout.Load().isNonvoter(g.cfg.Name)})
}

// propose commits a proposal, and says whether the other carrier has it already.
func (g *raftGroup) propose(ctx context.Context, p machine.Proposal) (machine.Receipt, error) {
	receipt, err := g.writer.propose(ctx, p)
	if err == nil {
		receipt.Level = g.carrier.level(&receipt)
	}
	return receipt, err
}

// close stops the group: callers first, then raft, then the disk.
func (g *raftGroup) close(timeout time.Duration) error {
	g.views.close()
	g.writer.close()
	g.raft.transferLeadership()
	g.end()
	g.raft.close()
	return g.closeState(timeout)
}

func (g *raftGroup) status() Status {
	m, knows := g.fsm.Meta(), g.fsm.MaxVersions()
	s := Status{Shard: g.shard, Applied: m.Index, Quarantined: m.Aside, Queue: g.writer.depth(), Members: g.raft.members(),
		Format: m.Level.Format, FormatKnown: knows.Format, Rules: m.Level.Rules, RulesKnown: knows.Rules, Differs: g.fsm.Differs()}
	if m.Stamp != 0 {
		s.AsOf = time.Unix(0, m.Stamp)
	}
	if m.Swept.Stamp != 0 {
		s.Swept = time.Unix(0, m.Swept.Stamp)
	}
	s.SweepStuck = g.sweeper.stuckSince()
	s.MoveWaits = g.mover.waitReason()
	s.Purged = g.purger.through()
	s.Leader, _ = g.raft.leader()
	s.Role, s.Term, s.Commit = g.raft.role()
	if meta := g.fsm.LastSnapshot(); meta != nil {
		s.Snapshot = meta.Index
	}
	s.Lost = g.membership.lostMembers()
	if err := g.failed(); err != nil {
		s.Role, s.Failed = "stopped", err.Error()
	}
	return s
}

// endOrphan stops this process if its copy is an orphan, once the new group has all of the copy's
// facts.
func (g *raftGroup) endOrphan() {
	l := g.layout.Load()
	if leader, _ := g.raft.leader(); leader != "" || !l.isNonvoter(g.cfg.Name) {
		return
	}
	g.spawnOnce(&g.checkingOrphan, func() {
		for name, h := range g.hellos(l.Peers, g.cfg.Tuning.Heartbeat) {
			if h.leads && isOrphan(g.life, g.raft.members(), h.members) && g.isCoveredBy(name) {
				g.fatal(errors.Join(errOrphan, g.disk.Set(orphanKey, []byte{1})))
			}
		}
	})
}
