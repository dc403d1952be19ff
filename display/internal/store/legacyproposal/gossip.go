// Package legacyproposal keeps proposals in the form of release 0.2. It knows nothing of who may decide them.
package legacyproposal

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"sync"
	"time"

	"qianma/cluster/gossip"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
)

// Lifetime is how long a proposal waits.
const Lifetime = 7 * 24 * time.Hour

// Gossip stores proposals as release 0.2 does: as lines of JSON that displays share outside raft. Lines are written
// until the upgrade from 0.2 is finished, so that both releases can run together and a rollback loses nothing.
// Waiting proposals are then migrated to facts. Gossip is safe for concurrent use.
type Gossip struct {
	// Lines is the set that the displays share. Open sets it, before anything is proposed.
	Lines *gossip.Set

	mu    sync.Mutex
	made  map[string]*Line // also those that have ended
	ended map[string]*Line
}

// NewGossip returns an empty set.
func NewGossip() *Gossip { return &Gossip{made: map[string]*Line{}, ended: map[string]*Line{}} }

// Line records either a new proposal or the decision that ends it. The format is release 0.2's, which
// ignores Reason, Refused and Answer.
type Line struct {
	ID     string    `json:"id"`
	By     string    `json:"by"` // the proposer, or who ended it (without the prefix access.Proven)
	At     time.Time `json:"at"` // when the proposal was made, also in the line that ends it
	Ended  string    `json:"ended,omitempty"`
	Scopes []string  `json:"scopes,omitempty"`
	Rules  bool      `json:"rules,omitempty"` // a rule set: operators approve it
	Rows   []Row     `json:"rows,omitempty"`
	Reason string    `json:"reason,omitempty"` // of a refusal

	// Of an approval: what became of its rows, as in ProposalApplied.
	Refused uint32 `json:"refused,omitempty"`
	Answer  []byte `json:"answer,omitempty"`
}

// Row is a proposed command.
type Row struct {
	Shard   uint32 `json:"shard"`
	Command []byte `json:"command"`
}

// Values of Line.Ended.
const (
	Approved  = "approved"
	Withdrawn = "withdrawn"
)

// Open opens the shared set and assigns it to Lines. The set distrusts a clock that is far ahead of its
// newest line, and postpones expiry. Open limits that delay to when the stored proposals have ended anyway,
// because lines name people and erasures do not reach them.
func (g *Gossip) Open(cfg gossip.Config) (err error) {
	cfg.Take, cfg.Newest, cfg.MaxDoubt = g.Take, g.newest, Lifetime/2
	g.Lines, err = gossip.Open(cfg)
	return err
}

func (g *Gossip) newest() (at time.Time) {
	for _, l := range g.List(0, true) {
		if l.At.After(at) {
			at = l.At
		}
	}
	return at
}

// Take parses and stores a line of the shared set, and returns when the line expires.
func (g *Gossip) Take(text string) (until time.Time, err error) {
	l := new(Line)
	if err := json.Unmarshal([]byte(text), l); err != nil || l.ID == "" {
		return until, problem.New(problem.Malformed, "not a proposal", "check that all displays run versions that belong together")
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if l.Ended != "" {
		g.ended[l.ID] = l
	} else {
		g.made[l.ID] = l
	}
	return l.At.Add(Lifetime), nil
}

// Forget drops the proposals that expired more than Lifetime before horizon. Until then their outcome can be looked up.
func (g *Gossip) Forget(horizon time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	old := func(_ string, l *Line) bool { return l.At.Add(2 * Lifetime).Before(horizon) }
	maps.DeleteFunc(g.made, old)
	maps.DeleteFunc(g.ended, old)
}

// End returns the line that ended a proposal, or nil.
func (g *Gossip) End(id string) *Line {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.ended[id]
}

// Get returns the line that ended a proposal, or else the line that created it, or nil.
func (g *Gossip) Get(id string) *Line {
	g.mu.Lock()
	defer g.mu.Unlock()
	if l := g.ended[id]; l != nil {
		return l
	}
	return g.made[id]
}

// Proposed returns the line that created a proposal, even if the proposal has ended, or nil.
func (g *Gossip) Proposed(id string) *Line {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.made[id]
}

// List returns the proposals made at or after since. It omits ended proposals unless all is set.
func (g *Gossip) List(since int64, all bool) (lines []*Line) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, l := range g.made {
		if (all || g.ended[l.ID] == nil) && l.At.UnixMilli() >= since {
			lines = append(lines, l)
		}
	}
	return lines
}

// Add shares a line.
func (g *Gossip) Add(ctx context.Context, l *Line) error {
	if g.Lines == nil {
		return errors.New("lines: this process shares no lines")
	}
	text, err := json.Marshal(l)
	if err == nil {
		_, err = g.Lines.Add(ctx, string(text))
	}
	if l.Ended != "" && errors.Is(err, gossip.ErrEnded) {
		return nil // the proposal expired just as it was decided, so no display still lists it
	}
	return err
}

// Content returns the proposal's rows and offices in the current format.
func (l *Line) Content() *displaypb.ProposalContent {
	c := &displaypb.ProposalContent{Offices: strings.Join(l.Scopes, " ")}
	for _, row := range l.Rows {
		c.Rows = append(c.Rows, displaypb.ProposedRow(row))
	}
	return c
}
