package core

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rulemerge"
	"qianma/display/rules"
	"qianma/internal/jsondiff"
)

// RuleSets caches the replica's rule sets. It rereads them after a change, and once a second while in use.
// Each rule set is parsed only once.
type RuleSets struct {
	config *Config
	mu     sync.Mutex // held while they are read
	last   atomic.Pointer[ruleSetsSnapshot]
}

// ruleSetsSnapshot is an immutable snapshot of the replica's rule sets.
type ruleSetsSnapshot struct {
	sets       []*colour.RuleSet
	published  []*colour.RuleSet // sets, before any merge
	shortening []shortening
	byID       map[displaypb.ID]*colour.RuleSet    // nil for a rule set that this build cannot read
	decidedAt  map[*colour.RuleSet]int64           // when each was published, or approved if it waited; Unix ms
	unmerged   map[*colour.RuleSet]*colour.RuleSet // the published form of each rule set that a merge has changed
	unreadable []displaypb.RuleSetPublished
	basis      Basis
	at         int64 // Unix ms
	changes    int64 // Changes.Shared at that time
}

// shortening is a rule set that shortens restrictions that were already in force.
type shortening struct {
	*colour.RuleSet
	approvedAt int64 // Unix ms; 0 if it never awaited approval
}

var _ rules.Editions = (*RuleSets)(nil)

// ShortenedTo implements rules.Editions.
func (s *RuleSets) ShortenedTo(f *displaypb.Restricted) int64 { return s.shortenedBy(f, math.MaxInt64) }

// EndBy returns when a restriction ends, considering only the rule sets that had taken effect by the given time.
func (s *RuleSets) EndBy(f *displaypb.Restricted, moment int64) int64 {
	return references.OwnEnd(&rules.Held{Fact: *f, ShortenedTo: s.shortenedBy(f, moment)})
}

// shortenedBy returns the earliest end that the rule sets up to moment give f, or 0 if none shortens f.
func (s *RuleSets) shortenedBy(f *displaypb.Restricted, moment int64) (at int64) {
	for _, rs := range s.last.Load().shortening {
		effectiveAt := max(rs.Begins(), rs.approvedAt) // a rule set has no effect before its approval, whatever start it states
		if effectiveAt > moment {
			continue
		}
		// causes is a bit set. Each iteration takes its lowest bit, and then clears that bit.
		for causes := decisions.CausesAt(f, effectiveAt); causes != 0; causes &= causes - 1 {
			cause := displaypb.Cause(bits.TrailingZeros32(causes))
			if end, ok := rs.Ends(cause.String(), rs.Begins()-1, f.From, rs.Begins()); ok && (at == 0 || end < at) {
				at = end
			}
		}
	}
	return at
}

// ruleSetReadInterval is the time between periodic reads of the rule sets, in milliseconds.
const ruleSetReadInterval = 1000

// Builtin is the rule set that applies before any is published.
var Builtin = rulemerge.Builtin

func newRuleSets(c *Config) *RuleSets {
	s := &RuleSets{config: c}
	s.last.Store(&ruleSetsSnapshot{sets: []*colour.RuleSet{Builtin}, published: []*colour.RuleSet{Builtin}})
	return s
}

// Current returns the rule set in force. If that rule set cannot be read, Current returns the last known rule set and a zero Basis.
func (s *RuleSets) Current(now int64) (*colour.RuleSet, Basis) {
	cached := s.recent(now)
	active := colour.Active(cached.sets, now)
	s.config.Source.Reach(active.Reach())
	for i := range cached.unreadable {
		f := &cached.unreadable[i]
		supersedes := cmp.Or(cmp.Compare(f.EffectiveFrom, active.Begins()), cmp.Compare(f.Version, active.Version)) > 0
		if supersedes && f.EffectiveFrom <= now {
			return active, Basis{}
		}
	}
	return active, cached.basis
}

// Active is Current without the Basis, for callers that decide no colour.
func (s *RuleSets) Active(now int64) *colour.RuleSet {
	active, _ := s.Current(now)
	return active
}

// Coming returns the rule set in force and the scheduled rule sets, and whether all of them could be read.
func (s *RuleSets) Coming(now int64) (sets []*colour.RuleSet, known bool) {
	cached := s.recent(now)
	sets = slices.DeleteFunc(slices.Clone(cached.sets), func(rs *colour.RuleSet) bool { return colour.Active(cached.sets, max(now, rs.Begins())) != rs })
	counts := func(f displaypb.RuleSetPublished) bool {
		return f.EffectiveFrom >= colour.Active(cached.sets, now).Begins()
	}
	return sets, cached.basis.Known() && !slices.ContainsFunc(cached.unreadable, counts)
}

// Refresh updates the cache if it is stale. Call it before reading restrictions, because ShortenedTo uses the cache as it is.
func (s *RuleSets) Refresh() { s.recent(s.config.Now()) }

// recent returns a current snapshot. While one goroutine does a periodic refresh, the others use the previous snapshot.
func (s *RuleSets) recent(now int64) *ruleSetsSnapshot {
	last := s.last.Load()
	switch {
	case !s.isFresh(last, now, 2*ruleSetReadInterval):
		s.mu.Lock()
	case s.isFresh(last, now, ruleSetReadInterval) || !s.mu.TryLock():
		return last
	}
	defer s.mu.Unlock()
	last = s.last.Load()
	if s.isFresh(last, now, ruleSetReadInterval) {
		return last
	}
	return s.read(now)
}

// isFresh reports whether a snapshot is younger than age, and nothing has outdated it.
func (s *RuleSets) isFresh(r *ruleSetsSnapshot, now, age int64) bool {
	if max(now-r.at, r.at-now) >= age || r.changes != s.config.Changes.Shared.Load() {
		return false
	}
	return r.basis.Known() || s.config.IsUnknown(rules.RuleSetShard)
}

// Named returns the rule set with a name and version, or nil. If both carriers have published that version,
// Named returns the rule set that was in force last.
func (s *RuleSets) Named(name string, version uint32) *colour.RuleSet {
	ref := RuleRef(name, version)
	for range 2 { // in the cache, and again after a refresh
		named := slices.DeleteFunc(slices.Clone(s.last.Load().sets), func(rs *colour.RuleSet) bool { return rs.Ref() != ref })
		if len(named) == 1 {
			return named[0]
		}
		if len(named) > 1 {
			effective := slices.DeleteFunc(slices.Clone(named), func(rs *colour.RuleSet) bool { return !s.Begins(rs) })
			return cmp.Or(colour.Active(effective, s.config.Now()), named[0])
		}
		s.mu.Lock() // it may have been published a moment ago
		s.read(s.config.Now())
		s.mu.Unlock()
	}
	return nil
}

// Begins reports whether a rule set is in force at its start: it is not called off, and no other takes its place.
func (s *RuleSets) Begins(rs *colour.RuleSet) bool {
	return colour.Active(s.last.Load().sets, rs.Begins()) == rs
}

// TakenBack reports whether a rule set was declared a mistake.
func (s *RuleSets) TakenBack(rs *colour.RuleSet) bool {
	return colour.Mistaken(s.last.Load().sets, rs)
}

// Overtaking returns the rule set that would keep rs from ever coming into force, or nil.
// A retraction always takes effect, so it is never overtaken.
func (s *RuleSets) Overtaking(rs *colour.RuleSet, now int64) *colour.RuleSet {
	if rs.TakesBack != "" || s.Named(rs.Name, rs.Version) != nil {
		return nil
	}
	if active := colour.Active(append(slices.Clone(s.last.Load().sets), rs), max(now, rs.Begins())); active != rs {
		return active
	}
	return nil
}

// Undone returns the rule set whose shortening or retraction rs would undo, or nil.
func (s *RuleSets) Undone(rs *colour.RuleSet) *colour.RuleSet {
	if rs.TakesBack != "" || s.Named(rs.Name, rs.Version) != nil {
		return nil
	}
	return colour.Undone(s.last.Load().sets, rs)
}

// Outlook previews a proposed rule set, given all facts of its proposal. It returns the scheduled rule set that
// the proposal cancels, or "", and the scheduled rule set that will replace the proposal, or nil.
func (s *RuleSets) Outlook(f *displaypb.RuleSetPublished, all []displaypb.Body, now int64) (callsOff string, next *colour.RuleSet) {
	proposed, err := RuleSetOf(f)
	if err != nil {
		return "", nil
	}
	sets, from := slices.Concat(s.recent(now).sets, RuleSetsOf(all)), max(now, proposed.Begins())
	isActiveAt := func(at int64) bool { rs := colour.Active(sets, at); return rs != nil && rulemerge.Same(rs, proposed) }
	switch {
	case proposed.Begins() > now && !isActiveAt(proposed.Begins()):
		return proposed.TakesBack, nil
	case !isActiveAt(from):
		return "", nil // the proposal is superseded, or the rule set that it would cancel has begun
	}
	for _, rs := range sets {
		if rs.Begins() <= from || colour.Active(sets, rs.Begins()) != rs {
			continue
		}
		if next == nil || rs.Begins() < next.Begins() {
			next = rs
		}
	}
	return "", next
}

// RuleSetOf parses the rule set that a fact publishes, and attaches what its carrier knew and retracted.
func RuleSetOf(f *displaypb.RuleSetPublished) (*colour.RuleSet, error) {
	rs, err := colour.ParseRuleSet(f.Document)
	if err != nil {
		return rs, err
	}
	rs.TakesBackFrom, rs.Digest, rs.Proposed = f.TakesBackFrom, displaypb.IDOf(f.Document), f.At
	if marks := f.Knew; slices.Contains(marks, Builtin.Digest) { // every carrier knows Builtin, so this shows that Knew was recorded
		rs.Missed = func(o *colour.RuleSet) bool { return !slices.Contains(marks, o.Digest) }
	}
	if marks := f.Retracts; len(marks) > 0 && rs.Missed != nil {
		rs.Retracted = func(o *colour.RuleSet) bool { return slices.Contains(marks, o.Digest) }
	}
	return rs, nil
}

// RuleSetsOf parses the rule sets among facts. It skips rule sets that this build cannot read.
func RuleSetsOf(facts []displaypb.Body) (sets []*colour.RuleSet) {
	for _, fact := range facts {
		if f, ok := fact.(*displaypb.RuleSetPublished); ok {
			if rs, err := RuleSetOf(f); err == nil {
				sets = append(sets, rs)
			}
		}
	}
	return sets
}

// Marks of a restriction that exceeds the rules.
const (
	MarkGraver = "graver"
	MarkLonger = "longer"
)

// RuleSlack is how far a stated end may lie from that of a rule, in milliseconds: clocks differ.
const RuleSlack = 3600_000

// Marks reports how a restriction exceeds the level or duration that the rules gave its cause when it was imposed.
// A cause that the rules do not list has no level and no duration.
func (s *RuleSets) Marks(f *displaypb.Restricted) (marks []string) {
	graver := func(rs *colour.RuleSet) bool {
		level, _, _ := rs.For(f.Cause.String())
		return colour.Level(f.Level) > level
	}
	longer := func(rs *colour.RuleSet) bool {
		_, term, _ := rs.For(f.Cause.String())
		since := f.From
		keepsOldStart := f.FormerCauses != 0 && f.Until == f.From+term.Milliseconds() // after a change to a milder exposure
		if f.LastContact != 0 && event.IsExposure(f.Cause) && !keepsOldStart {
			since = f.LastContact
		}
		return f.Until-since > term.Milliseconds()+RuleSlack
	}
	if s.exceeded(f.At, graver) {
		marks = append(marks, MarkGraver)
	}
	if s.exceeded(event.TermAt(f), longer) {
		marks = append(marks, MarkLonger)
	}
	return marks
}

// exceeded reports whether the predicate holds for the rule set of the given time. If that was retracted, it must also hold
// for every valid rule set since, because a list that waited for approval takes its terms from those.
func (s *RuleSets) exceeded(at int64, exceeds func(*colour.RuleSet) bool) bool {
	sets := s.last.Load().sets
	then := cmp.Or(colour.Active(sets, at), Builtin)
	if !exceeds(then) {
		return false
	}
	if !colour.Mistaken(sets, then) {
		return true
	}
	for _, rs := range sets {
		beganSince := rs.Begins() >= then.Begins() && rs.Begins() <= s.config.Now()
		if beganSince && !exceeds(rs) && !colour.Mistaken(sets, rs) {
			return false
		}
	}
	return true
}

// Changes returns the differences between a rule set and the rules that would be in force without it.
func (s *RuleSets) Changes(f *displaypb.RuleSetPublished) []jsondiff.Change {
	others := slices.DeleteFunc(slices.Clone(s.recent(s.config.Now()).sets), func(rs *colour.RuleSet) bool {
		return rs.Name == f.Name && rs.Version >= f.Version && rs.Begins() >= f.EffectiveFrom
	})
	next, err := RuleSetOf(f)
	if err != nil {
		return nil
	}
	before := *cmp.Or(colour.Active(others, max(f.EffectiveFrom, f.At)), Builtin)
	before.TakesBack = ""
	if !colour.Retracts(others, next, &before) {
		before.Shorten = nil // a shortening happens once, and only a retraction undoes it
	}
	if next.TakesBack != "" {
		before.Shorten = rulemerge.WithUndone(before.Shorten, others, next)
	}
	return rulemerge.Differences(&before, next)
}

// Copy commits a published rule set to another shard, so that the shard can validate rows that name the rule set.
func (s *RuleSets) Copy(ctx context.Context, shard int, name string, version uint32) error {
	isBuiltin := name == Builtin.Name && version == Builtin.Version
	if shard == rules.RuleSetShard || isBuiltin {
		return nil
	}
	v, err := s.config.Proposer.View(ctx, shard, false)
	if err != nil {
		return err
	}
	known := rules.KnowsRule(v, name, version)
	if err := v.Close(); err != nil || known {
		return err
	}
	if v, err = s.config.Proposer.View(ctx, rules.RuleSetShard, false); err != nil {
		return err
	}
	published := rules.RuleSets(v)
	if err := v.Close(); err != nil {
		return err
	}
	for i := range published {
		if f := &published[i].Fact; f.Name == name && f.Version == version {
			_, err := s.config.Proposer.Propose(ctx, shard, machine.Proposal{Commands: [][]byte{displaypb.Append(nil, f)}, Wait: commitWait})
			return err
		}
	}
	return nil // it was never published, so the state machine will reject the row
}

// read refreshes the cache. If the replica cannot be read, the cache keeps its rule sets with a zero Basis. The caller holds mu.
func (s *RuleSets) read(now int64) *ruleSetsSnapshot {
	next := *s.last.Load()
	next.at, next.changes, next.basis = now, s.config.Changes.Shared.Load(), s.config.BasisOf(rules.RuleSetShard)
	var published []rules.Published
	if err := s.config.ReadLocal(rules.RuleSetShard, func(v machine.Reader) { published = rules.RuleSets(v) }); err != nil {
		next.basis = Basis{}
	} else {
		next.parse(published, s.config.Logger)
	}
	s.last.Store(&next)
	return &next
}

// parse fills r from the published rule sets and merges them. It does nothing if r already has exactly
// those rule sets.
func (r *ruleSetsSnapshot) parse(published []rules.Published, log *slog.Logger) {
	parsed := r.byID
	isNew := func(p rules.Published) bool {
		_, ok := parsed[p.ID]
		return !ok
	}
	if len(parsed) == len(published) && !slices.ContainsFunc(published, isNew) {
		return
	}
	all, facts := []*colour.RuleSet{Builtin}, []*displaypb.RuleSetPublished{{}}
	r.sets, r.unreadable, r.byID = nil, nil, make(map[displaypb.ID]*colour.RuleSet, len(published))
	r.decidedAt, r.unmerged = make(map[*colour.RuleSet]int64, len(published)), map[*colour.RuleSet]*colour.RuleSet{}
	for i := range published {
		p := &published[i]
		rs, ok := parsed[p.ID]
		if !ok {
			var err error
			if rs, err = RuleSetOf(&p.Fact); err != nil {
				rs = nil
				log.Error("this build cannot read a published rule set, and shows nobody green while that is in force: upgrade it", "fact", p.ID.String(), "error", err)
			}
		}
		r.byID[p.ID] = rs
		if rs == nil {
			r.unreadable = append(r.unreadable, p.Fact)
		} else {
			all = append(all, rs)
			facts = append(facts, &p.Fact)
		}
	}
	r.merge(all, facts)
}

// merge fills r with the merged form of the readable rule sets. facts[i] is the publication of all[i].
func (r *ruleSetsSnapshot) merge(all []*colour.RuleSet, facts []*displaypb.RuleSetPublished) {
	for i, m := range rulemerge.Merge(all) {
		r.sets = append(r.sets, m.RuleSet)
		r.decidedAt[m.RuleSet] = cmp.Or(facts[i].ApprovedAt, facts[i].At)
		if m.RuleSet != all[i] {
			r.unmerged[m.RuleSet] = all[i]
		}
	}
	r.published, r.shortening = all, nil
	for _, rs := range colour.Shortening(r.sets) {
		r.shortening = append(r.shortening, shortening{rs, facts[slices.Index(r.sets, rs)].ApprovedAt})
	}
}

func (r *ruleSetsSnapshot) asPublished(rs *colour.RuleSet) *colour.RuleSet {
	return cmp.Or(r.unmerged[rs], rs)
}
