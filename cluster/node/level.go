package node

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/replica"
)

// Level tracks how far this process has caught up with the other carriers. After a carrier comes
// back empty, its replicas have a quorum at once but no data. Code that shows this data to people
// must be able to say that it is incomplete.
//
// Level asks every other carrier for its marks. Once this process has all facts up to these marks,
// it records the time that the carrier vouched for. The times are saved in a file beside the data,
// because a process that restarts while the other carrier is unreachable has lost nothing. The file
// is lost together with the disks.
type Level struct {
	node  *Node
	path  string
	keys  [][]string                                                                 // for each shard, the other carriers' keys in at; precomputed, because every code request reads them
	marks func(ctx context.Context, process string, shard int) (fact.Catalog, error) // fetches the marks of one remote replica

	behind []atomic.Int32 // for each shard, how many carriers it has yet to catch up with since the start

	mu      sync.Mutex
	at      map[string]int64 // carrier/shard -> Unix nanoseconds
	heard   map[string]bool  // has answered since the start
	started time.Duration    // a clock.Elapsed value
}

// Intervals and timeouts. Polling is fast until the process has caught up, and slow afterwards.
const (
	levelSyncInterval   = 10 * time.Millisecond
	levelFastInterval   = 100 * time.Millisecond
	levelSlowInterval   = 2 * time.Second
	levelCatchUpTimeout = 2 * time.Second
	levelCallTimeout    = 700 * time.Millisecond
	levelSaveInterval   = 5 * time.Second
	// levelStartupWait is how long a carrier that has never answered keeps this process from
	// trusting its own data. After that the data is reported as levelAssumedAge old.
	levelStartupWait = 15 * time.Second
	levelAssumedAge  = time.Hour
)

// WatchLevel starts polling the other carriers. It stops when the node closes.
func (n *Node) WatchLevel() *Level {
	l := &Level{node: n, path: filepath.Join(n.Config.Dir, "level.json"), at: map[string]int64{}, heard: map[string]bool{}, started: n.Clock.Elapsed(), marks: n.marksAt}
	if raw, err := os.ReadFile(l.path); err == nil && json.Unmarshal(raw, &l.at) != nil {
		l.at = map[string]int64{}
	}
	others := n.Topology.Others(n.Config.Carrier)
	l.keys = levelKeys(others, n.Replica.Shards())
	l.behind = make([]atomic.Int32, n.Replica.Shards())
	for _, carrier := range others {
		for shard := range n.Replica.Shards() {
			l.behind[shard].Add(1)
			n.wg.Go(func() { l.catchUp(carrier, shard) })
			n.wg.Go(func() { l.watch(carrier, shard) })
		}
	}
	n.wg.Go(l.saveLoop)
	n.level.Store(l)
	return l
}

// AsOf returns the time up to which this process certainly has every other carrier's facts of the
// shard. applies is false if there is no other carrier. The zero time means that other carriers
// have, or may have, more facts, and this process has never caught up with them.
func (l *Level) AsOf(shard int) (at time.Time, applies bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range l.keys[shard] {
		if t := l.asOf(key); !applies || t.Before(at) {
			at, applies = t, true
		}
	}
	return at, applies
}

// CatchingUp reports whether this process is still fetching missed facts of a shard: from its own
// leader, or, since its start, from another carrier that answers.
func (l *Level) CatchingUp(shard int) bool {
	return l.Starting(shard) || l.node.Replica.CatchingUp(shard)
}

// Starting reports whether this process still lacks facts of a shard that another carrier held
// when the process started.
func (l *Level) Starting(shard int) bool { return l.behind[shard].Load() > 0 }

// Sync waits until this process has all facts of a shard that the other carriers have now, and
// reports whether it does. Every replica is asked, because a follower may be a moment behind its
// leader.
func (l *Level) Sync(ctx context.Context, shard int) bool {
	for _, carrier := range l.node.Topology.Others(l.node.Config.Carrier) {
		vouched := false
		for _, p := range l.node.Current().Holders(carrier, l.node.Config.Subsystem, shard) {
			short, cancel := context.WithTimeout(ctx, levelCallTimeout)
			told, err := l.marks(short, p.Name, shard)
			cancel()
			for err == nil && !covers(l.servedMarks(ctx, shard), told.Marks) {
				if ctx.Err() != nil || !l.sleep(levelSyncInterval) {
					return false
				}
			}
			vouched = vouched || err == nil && told.Vouched
		}
		if !vouched {
			return false
		}
	}
	return true
}

// catchUp returns when this process has all facts that a carrier had at its first answer, or when
// the carrier does not answer.
func (l *Level) catchUp(carrier string, shard int) {
	defer l.behind[shard].Add(-1)
	if !l.node.Replica.Holds(shard) {
		return
	}
	first, answers := l.ask(carrier, shard)
	isBehind := func() bool { return l.node.Replica.Holds(shard) && !l.hasFacts(shard, first.Marks) }
	for answers && isBehind() && l.sleep(levelFastInterval) {
		_, answers = l.ask(carrier, shard)
	}
}

func (l *Level) asOf(key string) time.Time {
	switch t := l.at[key]; {
	case t != 0:
		return time.Unix(0, t)
	case l.heard[key] || l.node.Clock.Elapsed()-l.started < levelStartupWait:
		return time.Time{}
	}
	// It is unknown whether there are more facts. Show the local data, and report it as stale.
	return l.node.Clock.Now().Add(-levelAssumedAge)
}

func levelKeys(carriers []string, shards int) [][]string {
	keys := make([][]string, shards)
	for shard := range keys {
		for _, c := range carriers {
			keys[shard] = append(keys[shard], levelKey(c, shard))
		}
	}
	return keys
}

func levelKey(carrier string, shard int) string {
	return fact.Origin{Carrier: carrier, Subsystem: "shard", Shard: uint16(shard)}.String()
}

// watch asks one carrier about one shard until the node closes.
func (l *Level) watch(carrier string, shard int) {
	key := levelKey(carrier, shard)
	retry := levelFastInterval // doubles, so that a starved or stopped carrier is not polled more often than a healthy one
	for l.awaitCopy(key, shard) {
		asked, begun := l.node.Clock.Now(), l.node.Clock.Elapsed()
		target, ok := l.ask(carrier, shard)
		completeAt := target.Since(asked)
		if ok {
			l.mu.Lock()
			l.heard[key] = true
			l.mu.Unlock()
		}
		for ok && !l.hasFacts(shard, target.Marks) {
			if !l.sleep(levelFastInterval) {
				return
			}
			if l.node.Clock.Elapsed()-begun > levelCatchUpTimeout {
				ok = false // it may have moved on, or be gone: ask again
			}
		}
		pace := retry
		retry = min(2*retry, levelSlowInterval/2)
		if ok {
			l.mu.Lock()
			l.at[key] = completeAt.UnixNano()
			l.mu.Unlock()
			pace, retry = levelSlowInterval, levelFastInterval
		}
		if !l.sleep(pace) {
			return
		}
	}
}

// awaitCopy forgets the state of a copy that was dropped, and waits for a new copy.
func (l *Level) awaitCopy(key string, shard int) bool {
	if !l.node.Replica.Holds(shard) {
		l.mu.Lock()
		delete(l.at, key)
		delete(l.heard, key)
		l.mu.Unlock()
	}
	return l.node.awaitCopy(shard)
}

func (l *Level) sleep(d time.Duration) bool {
	select {
	case <-l.node.Clock.After(d):
		return true
	case <-l.node.stop:
		return false
	}
}

// ask returns the catalog of the first replica at the carrier that vouches for it. A replica that
// lags, or is partitioned from its leader, does not know the carrier's marks.
func (l *Level) ask(carrier string, shard int) (fact.Catalog, bool) {
	for _, p := range l.node.Current().Holders(carrier, l.node.Config.Subsystem, shard) {
		// Each call has its own timeout, so that a paused replica does not use up the others' time.
		ctx, cancel := context.WithTimeout(context.Background(), levelCallTimeout)
		told, err := l.marks(ctx, p.Name, shard)
		cancel()
		if err == nil && told.Vouched {
			return told, true
		}
	}
	return fact.Catalog{}, false
}

// marksAt fetches one replica's marks, except for the origin that this group is writing.
func (n *Node) marksAt(ctx context.Context, process string, shard int) (fact.Catalog, error) {
	own, _ := n.Replica.Own(shard)
	told, err := replica.Remote{Calls: n.Calls, Process: process, Shard: shard}.Catalog(ctx)
	maps.DeleteFunc(told.Marks, func(o fact.Origin, _ fact.Mark) bool { return o == own })
	return told, err
}

func (l *Level) hasFacts(shard int, target map[fact.Origin]fact.Mark) bool {
	return covers(l.node.Replica.Marks(shard), target)
}

// servedMarks returns the marks of the copy that serves this process's views of a shard, or none if
// that copy is unreachable.
func (l *Level) servedMarks(ctx context.Context, shard int) map[fact.Origin]fact.Mark {
	if l.node.serves(shard) {
		return l.node.Replica.Marks(shard)
	}
	told, _ := l.marks(ctx, l.node.Config.Name, shard) // this process relays the request
	return told.Marks
}

// refilling reports whether the local copy has never caught up with the other carriers.
func (l *Level) refilling(shard int) bool {
	at, applies := l.AsOf(shard)
	return applies && at.IsZero()
}

func covers(have, target map[fact.Origin]fact.Mark) bool {
	for o, m := range target {
		if have[o].Seq < m.Seq {
			return false
		}
	}
	return true
}

// saveLoop writes the file periodically. It does not sync: after a power cut the times may be older
// than they were, which errs on the side of reporting data as stale.
func (l *Level) saveLoop() {
	for l.sleep(levelSaveInterval) {
		if err := l.save(); err != nil {
			l.node.Log.Debug("the level was not kept", "error", err)
		}
	}
}

// save writes the file even if it is empty, so that the time of a dropped copy cannot vouch for a new copy.
func (l *Level) save() error {
	l.mu.Lock()
	raw, err := json.Marshal(l.at)
	l.mu.Unlock()
	if err = errors.Join(err, os.WriteFile(l.path+".new", raw, 0o600)); err != nil {
		return err
	}
	return os.Rename(l.path+".new", l.path)
}

// Proposer returns the node's replica for code that shows its data. It refuses a linearizable view
// of a shard that came back empty and has not caught up with the other carriers: the local group
// agrees on the little that it has, but that is not all the data. Writes are accepted at once.
func (n *Node) Proposer(l *Level) machine.Proposer {
	if n.Traces == nil {
		return syncedProposer{n.Replica, l}
	}
	return tracedProposer{syncedProposer{n.Replica, l}, n.Base}
}

type syncedProposer struct {
	*replica.Replica
	level *Level
}

// View implements machine.Proposer.
func (h syncedProposer) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	if linearizable && h.level.node.serves(shard) && h.level.refilling(shard) {
		return nil, replica.ErrRefilling
	}
	return h.Replica.View(ctx, shard, linearizable)
}
