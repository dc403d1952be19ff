package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

// KeeperConfig holds a Keeper's timeouts.
type KeeperConfig struct {
	QuietMax time.Duration // time without a beat after which a path is suspect; 0: 15 s
	ActAfter time.Duration // between one remedy and the next, and longer each time; 0: 20 s
}

// Keeper keeps the path from other carriers open over servers that no backbone of ours looks after.
// A sourced stream has been seen to stall for good after its leaf link came back (its flow control
// waits for replies that do not arrive), and the server only says so in its log. A client can then
// only recreate the stream.
//
// It relies on the arrival of beats, like a backbone. Any number of keepers may watch one path,
// because a keeper leaves a newly created stream alone. The servers must repair a hanging link
// between them themselves.
//
// A Keeper is not safe for concurrent use.
type Keeper struct {
	j     *JetStream
	cfg   KeeperConfig
	paths map[string]*pathState
}

// pathState is a keeper's state for the path from one other carrier.
type pathState struct {
	seq   uint64    // sequence number of the newest message that arrived
	beat  time.Time // when it was heard
	acted time.Time
	tries int
}

// Keeper returns a Keeper, which assumes that every path works until it has observed otherwise.
func (j *JetStream) Keeper(cfg KeeperConfig) *Keeper {
	cfg.QuietMax, cfg.ActAfter = cmp.Or(cfg.QuietMax, 15*time.Second), cmp.Or(cfg.ActAfter, 20*time.Second)
	k := &Keeper{j: j, cfg: cfg, paths: map[string]*pathState{}}
	for _, other := range j.cfg.Others {
		k.paths[other] = &pathState{beat: time.Now()}
	}
	return k
}

// Keep sends a beat and checks every path once. Call it every few seconds, more often than
// QuietMax.
func (k *Keeper) Keep(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	err := k.j.Beat(ctx)
	if isNoStream(err) {
		k.j.remake(ctx)
	}
	faults := []error{err}
	for other, r := range k.paths {
		faults = append(faults, k.keep(ctx, other, r))
	}
	return errors.Join(faults...)
}

func (k *Keeper) keep(ctx context.Context, other string, r *pathState) error {
	seq, err := k.j.Arrived(ctx, other)
	if isNoStream(err) {
		k.j.remake(ctx)
	}
	now := time.Now()
	if err == nil && seq != 0 && seq != r.seq {
		r.seq, r.beat, r.tries = seq, now, 0
	}
	if now.Sub(r.beat) < k.cfg.QuietMax || now.Sub(r.acted) < k.cfg.ActAfter<<min(r.tries, 5) {
		return err
	}
	if err := k.j.OtherAnswers(ctx, other); err != nil {
		return fmt.Errorf("broker: the line to %s: %w", other, err) // we cannot repair it
	}
	s, err := k.j.js.Stream(ctx, In(other))
	if err != nil {
		return fmt.Errorf("broker: stream %s: %w", In(other), err)
	}
	r.acted = now
	if now.Sub(s.CachedInfo().Created) < k.cfg.ActAfter {
		return nil
	}
	r.tries++
	k.j.cfg.Logger.Warn("the road from the other carrier is silent; making its stream anew", "other", other, "silent", now.Sub(r.beat).Round(time.Second).String())
	return k.j.Remake(ctx, In(other))
}
