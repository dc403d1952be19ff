package replica

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/pace"
	"qianma/cluster/replica/state"
	"qianma/cluster/retention"
)

const (
	// sweepBytes is how much of a chain one entry sweeps: some 3,000 facts, for which writes wait.
	sweepBytes = 256 << 10
	// pacedFacts is the least remainder of a chain that is paced. A small store is swept at once.
	pacedFacts = 1000
	// usualStep is the assumed duration of a step until one has been measured.
	usualStep = 20 * time.Millisecond
	// sweepPasses bounds how often a round walks the chains, for facts that go only after others.
	sweepPasses = 4
	// sweepRetry is the pause after a sweep that failed.
	sweepRetry = 5 * time.Second
)

// sweeper finds, at the leader, the blocks that have something to delete, and has the group sweep
// them. It reads concurrently with the goroutine that applies entries.
type sweeper struct {
	*shared
	raft    originLog
	writes  reserver
	running atomic.Bool
	stuck   atomic.Pointer[unfinishedRound] // nil: its last round left nothing

	// Owned by the goroutine that set running.
	rules   retention.Forgetter // its own machine, made at the first sweep
	terms   retention.TermsCache
	spans   map[fact.Origin][]span // the spans of each chain, contiguous from its beginning
	spansOf [3]uint64              // the terms for which spans is valid; see forgetSpans
	took    time.Duration          // duration of the last paced step
}

// reserver gives an entry its turn between the writer's entries.
type reserver interface {
	reserve(context.Context) (release func(), err error)
}

// delayedForgetter is a retention.Forgetter with facts that an erasure deletes only after something else has
// happened. Each sweep reads these facts, because the weekly full scan would miss the day of the
// erasure's receipt.
type delayedForgetter interface{ Waits(fact []byte) bool }

// unfinishedRound names a round that left expired facts behind, and the time since which every round has done so.
type unfinishedRound struct {
	round string
	since time.Time
}

// stuckSince is zero unless the group's last round was this replica's, and left something.
func (s *sweeper) stuckSince() time.Time {
	if l := s.stuck.Load(); l != nil && l.round == s.fsm.Meta().Swept.Round {
		return l.since
	}
	return time.Time{}
}

// span is a part of a chain, with the dates that say when to read it again. A fact is therefore read when it is new and
// when it expires, and not on each day in between.
type span struct {
	after, last uint64
	oldest      retention.Horizons // the earliest time in each class
	always      bool               // it has a transient vote or a fact that waits, or has just been swept
}

func (s *span) due(t *retention.Terms) bool {
	for c, at := range s.oldest {
		if t.Horizons.Passed(c, at) {
			return true
		}
	}
	return s.always
}

func (s *sweeper) upkeep() {
	if !s.raft.leads() || s.activeLevel().Format < state.FormatRelease03 {
		return
	}
	s.spawnOnce(&s.running, func() {
		if err := s.round(); err != nil && s.ctx.Err() == nil && s.raft.leads() {
			s.log.Warn("the sweep was interrupted, and will be repeated", "error", err)
			pause(s.ctx, sweepRetry)
		}
	})
}

// round sweeps, if the terms have changed since the last time.
func (s *sweeper) round() error {
	v, err := s.fsm.View()
	if err != nil {
		return err
	}
	t := s.terms.Of(v)
	round := t.Round()
	if err := v.Close(); err != nil {
		return err
	}
	isDue := round != "" && round != s.fsm.Meta().Swept.Round
	if !isDue || !t.Reached(s.fsm.Marks()) || !s.openRules() {
		return nil
	}
	s.forgetSpans(t)
	found := true
	for pass := 0; found && pass < sweepPasses; pass++ {
		if found, err = s.pass(t); err != nil {
			return err
		}
	}
	if found { // the round ends all the same, so that the deleted facts are purged
		s.log.Warn("the sweep has left facts that are due; the next one tries again")
		s.stuck.Store(&unfinishedRound{round, cmp.Or(s.stuckSince(), s.cfg.Clock.Now())})
	} else {
		s.stuck.Store(nil)
	}
	_, err = s.raft.apply(state.KindSweep, state.Sweep{Ends: round}.Payload())
	return err
}

func (s *sweeper) openRules() bool {
	if s.rules == nil {
		m := s.cfg.Machine(s.shard)
		if o, ok := m.(machine.Observed); ok {
			m = o.Unobserved()
		}
		machine.UsePacked(m, true)
		s.rules, _ = m.(retention.Forgetter)
	}
	return s.rules != nil
}

// forgetSpans forces a full scan when an erasure may find something: an erased person's facts have
// any date. A full scan also runs once a week, for facts that the rules had to keep a while.
func (s *sweeper) forgetSpans(t *retention.Terms) {
	var key [3]uint64
	if t.ErasedSum != 0 {
		key = [3]uint64{t.ErasedSum, t.PreservedSum, uint64(t.At / (7 * retention.Day))}
	}
	if s.spans == nil || key != s.spansOf {
		s.spans, s.spansOf = map[fact.Origin][]span{}, key
	}
}

// pass walks every chain once, and reports whether it found something.
func (s *sweeper) pass(t *retention.Terms) (found bool, err error) {
	marks := s.fsm.Marks()
	for _, o := range slices.SortedFunc(maps.Keys(marks), func(a, b fact.Origin) int { return cmp.Compare(a.String(), b.String()) }) {
		known := s.spans[o]
		var spans []span
		for after := uint64(0); after < marks[o].Seq; after = spans[len(spans)-1].last {
			for len(known) > 0 && known[0].last <= after {
				known = known[1:]
			}
			if len(known) > 0 && !known[0].due(t) {
				spans = append(spans, known[0])
				continue
			}
			next, swept, err := s.step(t, o, after, marks[o].Seq-after >= pacedFacts)
			if err != nil {
				return false, fmt.Errorf("%s after %d: %w", o, after, err)
			}
			spans, found = append(spans, next), found || swept
		}
		s.spans[o] = spans
	}
	return found, nil
}

// step reads one span and sweeps it if need be. It rests beforehand, because an erasure starts all
// groups of all processes at the same moment.
func (s *sweeper) step(t *retention.Terms, o fact.Origin, after uint64, paced bool) (next span, swept bool, err error) {
	if paced {
		_ = pace.Rest(s.ctx, pace.Share{}, cmp.Or(s.took, usualStep))
		defer func(began time.Time) { s.took = time.Since(began) }(time.Now())
	}
	if s.ctx.Err() != nil || !s.raft.leads() {
		return next, false, errNotLeader
	}
	if next, swept, err = s.read(t, o, after); swept && err == nil {
		err = s.commit(state.Sweep{Origin: o.String(), After: next.after, Last: next.last})
	}
	return next, swept, err
}

// read reports whether there is something to delete in the blocks after a sequence number.
func (s *sweeper) read(t *retention.Terms, o fact.Origin, after uint64) (out span, hasDeletion bool, err error) {
	blocks, err := s.fsm.Blocks(o, after, sweepBytes)
	if err != nil || len(blocks) == 0 {
		return out, false, cmp.Or(err, state.ErrDamaged)
	}
	v, err := s.fsm.View()
	if err != nil {
		return out, false, err
	}
	defer func() {
		if recover() != nil { // the replicas meet the fact too, log it, and sweep the others
			hasDeletion = true
		}
		out.always = out.always || hasDeletion
		err = errors.Join(err, v.Close())
	}()
	s.rules.Reset()
	out = span{after: after, last: blocks[len(blocks)-1].Last(), oldest: retention.Horizons{}}
	for i := 0; i < len(blocks) && !hasDeletion && err == nil; i++ {
		err = blocks[i].Facts(func(_ uint64, data []byte) bool {
			hasDeletion = s.note(&out, t, data) && !bytes.Equal(t.Keep(s.rules, v, data), data)
			return !hasDeletion
		})
	}
	return out, hasDeletion, err
}

// note adds a fact to a span, and reports whether it may be due for deletion.
func (s *sweeper) note(in *span, t *retention.Terms, data []byte) bool {
	if retention.Is(data) {
		v, _ := retention.DecodeVote(data)
		in.always = in.always || v.Transient()
		return v.Transient()
	}
	if w, ok := s.rules.(delayedForgetter); ok && t.ErasedSum != 0 && w.Waits(data) {
		in.always = true
	}
	class, at := s.rules.Dated(data)
	if oldest, ok := in.oldest[class]; !ok || at < oldest {
		in.oldest[class] = at
	}
	return t.ErasedSum != 0 || t.Horizons.Passed(class, at)
}

func (s *sweeper) commit(sweep state.Sweep) error {
	release, err := s.writes.reserve(s.ctx)
	if err != nil {
		return err
	}
	defer release()
	answer, err := s.raft.apply(state.KindSweep, sweep.Payload())
	refused, _ := answer.(error)
	return cmp.Or(err, refused)
}
