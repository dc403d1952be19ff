package node

import (
	"context"
	"encoding/json"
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

// Level tells how far this process has taken in what the other carriers hold.
// A replica of a carrier that comes back empty hears from its own majority at
// once, and still knows nothing: whoever shows people what is held here must
// be able to say so.
//
// It asks every other carrier how far it holds each origin, and notes the
// moment that is vouched for once all of that is held here too. The times are kept in a
// file beside the data, because a process that restarts while the other
// carrier is away has lost nothing; the file goes when the disks go.
type Level struct {
	node  *Node
	path  string
	keys  [][]string                                                                 // of each shard, those of the other carriers: a code asks with every answer
	marks func(ctx context.Context, process string, shard int) (fact.Catalog, error) // of one replica elsewhere

	behind []atomic.Int32 // of each shard, the carriers that it has yet to catch up with since the start

	mu      sync.Mutex
	at      map[string]int64 // carrier/shard -> Unix nanoseconds
	heard   map[string]bool  // has answered since the start
	started time.Duration    // of Elapsed
}

// The paces of asking: quick until level, then easy; and of keeping the file.
const (
	levelSync  = 10 * time.Millisecond
	levelEager = 100 * time.Millisecond
	levelPace  = 2 * time.Second
	levelLimit = 2 * time.Second
	levelAsk   = 700 * time.Millisecond
	levelKeep  = 5 * time.Second
	// levelPatience is how long a carrier that has never answered may keep a
	// process from believing what it holds; and levelDoubt how old that is
	// then said to be.
	levelPatience = 15 * time.Second
	levelDoubt    = time.Hour
)

// WatchLevel starts asking. It ends with the node.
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
	n.wg.Go(l.keep)
	n.level.Store(l)
	return l
}

// AsOf is the moment up to which this process surely holds what every other
// carrier held of the shard; applies is false where there is no other carrier.
// The zero time means that others are known to hold more, or may, and nothing
// of it was ever taken in.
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

// CatchingUp reports whether this process is still taking in what it missed of a shard: from
// its own leader, or, since its start, from another carrier that answers.
func (l *Level) CatchingUp(shard int) bool {
	return l.Starting(shard) || l.node.Replica.CatchingUp(shard)
}

// Starting reports whether this process still lacks facts of a shard that another carrier held
// when the process started.
func (l *Level) Starting(shard int) bool { return l.behind[shard].Load() > 0 }

// Sync waits until this process holds what the other carriers hold of a shard now, and reports
// whether it does. Every replica is asked, because a follower may be a moment behind its leader.
func (l *Level) Sync(ctx context.Context, shard int) bool {
	for _, carrier := range l.node.Topology.Others(l.node.Config.Carrier) {
		vouched := false
		for _, p := range l.node.Current().Holders(carrier, l.node.Config.Subsystem, shard) {
			short, cancel := context.WithTimeout(ctx, levelAsk)
			told, err := l.marks(short, p.Name, shard)
			cancel()
			for err == nil && !covers(l.served(ctx, shard), told.Marks) {
				if ctx.Err() != nil || !l.sleep(levelSync) {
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

// catchUp ends when all is held that a carrier had at its first answer, or when it gives none.
func (l *Level) catchUp(carrier string, shard int) {
	defer l.behind[shard].Add(-1)
	if !l.node.Replica.Holds(shard) {
		return
	}
	first, answers := l.ask(carrier, shard)
	for answers && l.node.Replica.Holds(shard) && !l.holds(shard, first.Marks) && l.sleep(levelEager) {
		_, answers = l.ask(carrier, shard)
	}
}

func (l *Level) asOf(key string) time.Time {
	switch t := l.at[key]; {
	case t != 0:
		return time.Unix(0, t)
	case l.heard[key] || l.node.Clock.Elapsed()-l.started < levelPatience:
		return time.Time{}
	}
	// Nobody can say whether there is more. What is here is shown, and called old.
	return l.node.Clock.Now().Add(-levelDoubt)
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
	retry := levelEager // doubles: a carrier that is starved or down must not be asked more than one that answers
	for l.awaitCopy(key, shard) {
		asked, begun := l.node.Clock.Now(), l.node.Clock.Elapsed()
		target, ok := l.ask(carrier, shard)
		vouched := target.Since(asked)
		if ok {
			l.mu.Lock()
			l.heard[key] = true
			l.mu.Unlock()
		}
		for ok && !l.holds(shard, target.Marks) {
			if !l.sleep(levelEager) {
				return
			}
			if l.node.Clock.Elapsed()-begun > levelLimit {
				ok = false // it may have moved on, or be gone: ask again
			}
		}
		pace := retry
		retry = min(2*retry, levelPace/2)
		if ok {
			l.mu.Lock()
			l.at[key] = vouched.UnixNano()
			l.mu.Unlock()
			pace, retry = levelPace, levelEager
		}
		if !l.sleep(pace) {
			return
		}
	}
}

// awaitCopy forgets what was known of a copy that has gone, and waits for the next.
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

// ask returns the word of the first replica at the carrier that vouches for
// what it says: one that lags, or is cut off from its leader, does not know
// what the carrier holds.
func (l *Level) ask(carrier string, shard int) (fact.Catalog, bool) {
	for _, p := range l.node.Current().Holders(carrier, l.node.Config.Subsystem, shard) {
		// Each has a limit of its own: one that is paused must not use up the
		// time of those that would answer.
		ctx, cancel := context.WithTimeout(context.Background(), levelAsk)
		told, err := l.marks(ctx, p.Name, shard)
		cancel()
		if err == nil && told.Vouched {
			return told, true
		}
	}
	return fact.Catalog{}, false
}

// marksAt asks one replica how far it holds each origin but the one this group
// itself is writing.
func (n *Node) marksAt(ctx context.Context, process string, shard int) (fact.Catalog, error) {
	own, _ := n.Replica.Own(shard)
	told, err := replica.Remote{Calls: n.Calls, Process: process, Shard: shard}.Catalog(ctx)
	maps.DeleteFunc(told.Marks, func(o fact.Origin, _ fact.Mark) bool { return o == own })
	return told, err
}

func (l *Level) holds(shard int, target map[fact.Origin]fact.Mark) bool {
	return covers(l.node.Replica.Marks(shard), target)
}

// served are the marks of the copy that this process's views of a shard are of; none if it is silent.
func (l *Level) served(ctx context.Context, shard int) map[fact.Origin]fact.Mark {
	if l.node.serves(shard) {
		return l.node.Replica.Marks(shard)
	}
	told, _ := l.marks(ctx, l.node.Config.Name, shard) // which relays the question
	return told.Marks
}

// refilling reports whether the copy here has never been level with the other carriers.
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

// keep writes the file now and then. It is not synced: after a power cut it
// may be older than it was, which errs on the side of calling data old.
func (l *Level) keep() {
	for l.sleep(levelKeep) {
		l.mu.Lock()
		raw, err := json.Marshal(l.at)
		empty := len(l.at) == 0
		l.mu.Unlock()
		if err != nil || empty {
			continue
		}
		if err = os.WriteFile(l.path+".new", raw, 0o600); err == nil {
			err = os.Rename(l.path+".new", l.path)
		}
		if err != nil {
			l.node.Log.Debug("the level was not kept", "error", err)
		}
	}
}

// Proposer is the node's replica for those who show what it holds: it refuses
// a linearizable view of a shard that has come back empty and is not level
// with the other carriers yet. Its own group agrees on what little it has, and
// to show that as everything would be a lie. Writes are taken at once.
func (n *Node) Proposer(l *Level) machine.Proposer {
	if n.Traces == nil {
		return honest{n.Replica, l}
	}
	return tracedProposer{honest{n.Replica, l}, n.Base}
}

type honest struct {
	*replica.Replica
	level *Level
}

// View implements machine.Proposer.
func (h honest) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	if linearizable && h.level.node.serves(shard) && h.level.refilling(shard) {
		return nil, replica.ErrRefilling
	}
	return h.Replica.View(ctx, shard, linearizable)
}
