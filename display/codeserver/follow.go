package codeserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/machine"
	"qianma/cluster/node"
	"qianma/cluster/replica"
	"qianma/cluster/topology"
	"qianma/display/internal/codepath"
)

const (
	pollInterval  = time.Second            // between two rounds of asking for checkpoints
	startInterval = 250 * time.Millisecond // replaces pollInterval until the first catch-up
	askTimeout    = 2 * time.Second
	// foldBytes bounds the facts that are applied at once, and the buffer before them, so that a list of a million
	// people is applied in pieces.
	foldBytes = 1 << 20
)

// follower keeps a mirror of display's facts up to date. It implements Facts.
type follower struct {
	*replica.Mirror
	base      *node.Base
	carriers  []string // this carrier first
	feeds     map[string]*feed.Follower
	freshness *freshness
	floors    *floors
	reachable atomic.Pointer[map[string]string] // by carrier, a display that has reported lately
	syncs     chan struct{}                     // a semaphore for the calls of catchUp

	path   string     // of the saved checkpoint
	saving sync.Mutex // serialises save
}

// openFollower opens the mirror and starts its feeds. The caller runs poll.
func openFollower(b *node.Base, machines func(shard int) machine.Machine) (*follower, error) {
	mirror, err := b.OpenMirror(catalog.Display, machines)
	if err != nil {
		return nil, err
	}
	f := &follower{
		Mirror: mirror, base: b, carriers: append([]string{b.Config.Carrier}, b.Topology.Others(b.Config.Carrier)...),
		feeds: map[string]*feed.Follower{}, syncs: make(chan struct{}, syncsMax), path: filepath.Join(b.Config.Dir, checkpointFile),
	}
	var floor codepath.Floor
	lastRun := loadCheckpoint(f.path, b.Clock)
	if lastRun != nil {
		floor = lastRun.Floor
	}
	f.freshness, f.floors = newFreshness(b.Clock, f.held(), lastRun), newFloors(floor)
	f.reachable.Store(&map[string]string{})
	for shard := range mirror.Shards() {
		if err := f.openFeed(shard); err != nil {
			return nil, errors.Join(err, f.Close())
		}
	}
	return f, nil
}

// localWait is short, because restrictions are few and urgent.
const localWait = 5 * time.Second

func (f *follower) openFeed(shard int) error {
	b := f.base
	cfg := feed.FollowerConfig{
		Name: fmt.Sprintf("%s/%d", catalog.Display, shard), Broker: b.Broker, Sink: f,
		SourcesNow: func() []feed.Peer { return f.sources(shard) },
		Gather:     node.Gather, FoldBytes: foldBytes, PullBytes: foldBytes, BufferBytes: 2 * foldBytes, LocalWait: localWait,
		Clock: b.Clock, Logger: b.Log, Metrics: b.Web.Metrics(), StallDelay: b.StallDelay(catalog.Display),
	}
	for _, carrier := range f.carriers {
		cfg.Topics = append(cfg.Topics, feed.Topic{Carrier: carrier, Subsystem: catalog.Display, Shard: shard})
	}
	opened, err := feed.OpenFollower(cfg)
	if err == nil {
		f.feeds[cfg.Name] = opened
	}
	return err
}

// sources returns the displays, and then the other code servers, which have the facts when no display runs.
func (f *follower) sources(shard int) (all []feed.Peer) {
	for _, carrier := range f.carriers {
		all = append(all, f.base.Sources(carrier, catalog.Display, shard)...)
	}
	for _, p := range f.peers() {
		// A feed asks one source of each carrier in a round. As a group of their own, code servers
		// need not wait for their turn behind dead displays.
		source := replica.Remote{Calls: f.base.Calls, Process: p.Name, Shard: shard}
		all = append(all, feed.Peer{Name: p.Name, Carrier: catalog.CodeServer, Source: source, Far: p.Carrier != f.base.Config.Carrier})
	}
	return all
}

// peers returns the other code servers.
func (f *follower) peers() []topology.Process {
	all := slices.Clone(f.base.Current().Select("", catalog.CodeServer))
	return slices.DeleteFunc(all, func(p topology.Process) bool { return p.Name == f.base.Config.Name })
}

// Close stops the feeds and closes the mirror.
func (f *follower) Close() (err error) {
	for _, opened := range f.feeds {
		err = errors.Join(err, opened.Close())
	}
	return errors.Join(err, f.Mirror.Close())
}

// Fold implements feed.Sink.
func (f *follower) Fold(ctx context.Context, blocks []fact.Block) error {
	defer f.save() // also after an error, which may have come after some of the blocks
	return f.Mirror.Fold(ctx, blocks)
}

// save notes which facts the mirror holds, and writes the checkpoint. The file is ahead of the
// mirror's flushes, so the next run knows whether a crash has lost facts.
func (f *follower) save() {
	f.saving.Lock()
	defer f.saving.Unlock()
	f.freshness.folded(f.held())
	if c := f.checkpoint(); c.Known {
		if err := saveCheckpoint(f.path, c, f.base.Clock.Now()); err != nil {
			f.base.Log.Warn("the checkpoint was not saved", "error", err)
		}
	}
}

func (f *follower) held() counts {
	held := counts{}
	for origin, mark := range f.Marks() {
		held[origin.String()] = mark.Seq
	}
	return held
}

func (f *follower) checkpoint() codepath.Checkpoint {
	c := f.freshness.checkpoint()
	c.Floor = *f.floors.merged.Load()
	return c
}

// poll asks for checkpoints until the context ends. It calls retire with Floor.Retired after each round.
func (f *follower) poll(ctx context.Context, retire func(map[uint64]bool)) {
	for turn := 0; ; turn++ {
		asked, interval := f.displaysForRound(turn), pollInterval
		if !f.freshness.hasStarted() {
			asked, interval = slices.Concat(f.base.Current().Select("", catalog.Display), f.peers()), startInterval
		}
		round := f.askAll(ctx, asked)
		if ctx.Err() != nil {
			return
		}
		retire(f.floors.merged.Load().Retired)
		f.freshness.reported(round)
		f.save()
		select {
		case <-f.base.Clock.After(interval):
		case <-ctx.Done():
			return
		}
	}
}

// displaysForRound returns one display of each carrier, and rotates through them with turn.
func (f *follower) displaysForRound(turn int) (displays []topology.Process) {
	for _, carrier := range f.carriers {
		if all := f.base.Current().Select(carrier, catalog.Display); len(all) > 0 {
			displays = append(displays, all[turn%len(all)])
		}
	}
	return displays
}

// askAll asks the processes in parallel, records their floors and which are reachable, and returns the answers.
func (f *follower) askAll(ctx context.Context, asked []topology.Process) (round []report) {
	reports, errs := make([]report, len(asked)), make([]error, len(asked))
	var calls sync.WaitGroup
	for i, p := range asked {
		calls.Go(func() { reports[i], errs[i] = f.ask(ctx, p.Name, codepath.MethodCheckpoint) })
	}
	calls.Wait()
	reachable := maps.Clone(*f.reachable.Load())
	for i, p := range asked {
		if errs[i] != nil {
			if reachable[p.Carrier] == p.Name {
				delete(reachable, p.Carrier)
			}
			continue
		}
		isDisplay := p.Subsystem == catalog.Display
		if isDisplay {
			reachable[p.Carrier] = p.Name
		}
		f.floors.note(reports[i], isDisplay)
		round = append(round, reports[i])
	}
	f.reachable.Store(&reachable)
	return round
}

func (f *follower) ask(ctx context.Context, process, method string) (report, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	r := report{from: process, asked: f.base.Clock.Elapsed()}
	raw, err := f.base.Calls.Call(ctx, process, method, nil)
	if err == nil {
		err = json.Unmarshal(raw, &r.Checkpoint)
	}
	return r, err
}
