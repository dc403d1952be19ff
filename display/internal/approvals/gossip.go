package approvals

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/gossip"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
)

// Gossip is the proposals as release 0.2 keeps them: lines that all displays share beside raft.
// They are written until the upgrade from it is finished, so that both releases work side by
// side and 0.2 finds them if it comes back. Then those that wait are carried over into facts.
// It is safe for concurrent use.
type Gossip struct {
	// Lines shares them. It is set before anything is proposed.
	Lines *gossip.Set

	mu    sync.Mutex
	made  map[string]*line // also those that have ended
	ended map[string]*line
}

// NewGossip returns an empty set.
func NewGossip() *Gossip { return &Gossip{made: map[string]*line{}, ended: map[string]*line{}} }

// line is a proposal, or its end. Its form is that of release 0.2, which ignores Reason,
// Refused and Answer.
type line struct {
	ID     string    `json:"id"`
	By     string    `json:"by"` // who proposed; who ended it, without the mark of a proven name
	At     time.Time `json:"at"` // of the proposal, also in its end
	Ended  string    `json:"ended,omitempty"`
	Scopes []string  `json:"scopes,omitempty"`
	Rules  bool      `json:"rules,omitempty"` // a rule set: operators approve it
	Rows   []lineRow `json:"rows,omitempty"`
	Reason string    `json:"reason,omitempty"` // of a refusal

	// Of an approval: what became of its rows, as in ProposalApplied.
	Refused uint32 `json:"refused,omitempty"`
	Answer  []byte `json:"answer,omitempty"`
}

type lineRow struct {
	Shard   uint32 `json:"shard"`
	Command []byte `json:"command"`
}

// Values of line.Ended.
const (
	endApproved  = "approved"
	endWithdrawn = "withdrawn"
)

// Take takes in a line of the shared set.
func (g *Gossip) Take(text string) (until time.Time, err error) {
	l := new(line)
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
	return l.At.Add(time.Duration(lifetime) * time.Millisecond), nil
}

// end is the line that ended a proposal; nil: there is none.
func (g *Gossip) end(id string) *line {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.ended[id]
}

// get is the line of a proposal, or of its end; nil: there is none.
func (g *Gossip) get(id string) *line {
	g.mu.Lock()
	defer g.mu.Unlock()
	if l := g.ended[id]; l != nil {
		return l
	}
	return g.made[id]
}

// proposed is the line of a proposal, also after its end; nil: it has not arrived.
func (g *Gossip) proposed(id string) *line {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.made[id]
}

// list has the proposals from a time on: those that have not ended, or all.
func (g *Gossip) list(since int64, all bool) (lines []*line) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, l := range g.made {
		if (all || g.ended[l.ID] == nil) && l.At.UnixMilli() >= since {
			lines = append(lines, l)
		}
	}
	return lines
}

func (g *Gossip) add(ctx context.Context, l *line) error {
	if g.Lines == nil {
		return errors.New("approvals: this process shares no lines")
	}
	text, err := json.Marshal(l)
	if err == nil {
		_, err = g.Lines.Add(ctx, string(text))
	}
	return err
}

// proposal is what a line says without its rows.
func (l *line) proposal() *proposal {
	p := &proposal{id: l.ID, at: l.At.UnixMilli()}
	switch l.Ended {
	case "":
		p.by = l.By
	case endApproved:
		p.state, p.approvedBy = approved, access.Proven+l.By
	default:
		p.state, p.withdrawnBy, p.reason = withdrawn, access.Proven+l.By, l.Reason
	}
	return p
}

func (l *line) content() *displaypb.ProposalContent {
	c := &displaypb.ProposalContent{Offices: strings.Join(l.Scopes, " ")}
	for _, row := range l.Rows {
		c.Rows = append(c.Rows, displaypb.ProposedRow(row))
	}
	return c
}

// gossipSource is the proposals that are lines.
type gossipSource struct{ *Service }

func (s gossipSource) waiting(_ view, since int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		for _, l := range s.cfg.Gossip.list(since, false) {
			if !yield(l.ID, l.At.UnixMilli()) {
				return
			}
		}
	}
}

func (s gossipSource) madeBy(_ view, by string, since int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		for _, l := range s.cfg.Gossip.list(since, true) {
			if l.By == by && !yield(l.ID, l.At.UnixMilli()) {
				return
			}
		}
	}
}

func (s gossipSource) find(_ context.Context, _ view, id string) (*proposal, error) {
	l := s.cfg.Gossip.get(id)
	if l == nil {
		return nil, nil
	}
	p := l.proposal()
	if p.state == waiting && s.now() >= p.at+lifetime {
		p.state = expired
	}
	made := s.cfg.Gossip.proposed(id)
	if made == nil {
		return p, nil
	}
	p.by, p.refused = made.By, int(l.Refused)
	if err := p.answer.Decode(l.Answer); err != nil {
		return nil, err
	}
	return p, s.describe(p, made.content())
}

func (s gossipSource) store(ctx context.Context, made displaypb.ProposalMade, content *displaypb.ProposalContent) error {
	var p proposal
	if err := s.describe(&p, content); err != nil {
		return err
	}
	l := &line{ID: made.Proposal, By: made.By, At: time.UnixMilli(made.At).UTC(), Scopes: p.offices, Rules: p.role == access.Operator}
	for _, row := range content.Rows {
		l.Rows = append(l.Rows, lineRow(row))
	}
	return s.cfg.Gossip.add(ctx, l)
}

func (s gossipSource) decide(ctx context.Context, o web.Options, p *proposal, d decision) (res result, err error) {
	end := &line{ID: p.id, By: strings.TrimPrefix(d.by, access.Proven), Reason: d.reason, At: time.UnixMilli(p.at + 1).UTC()} // it outlasts the proposal's line
	if d.approve {
		end.Ended = endApproved
		res, err = s.commitRows(ctx, decisionKey(o, p, d), p.rows, d.by, 0) // that takes the key
		end.Refused, end.Answer = res.refused(), res.answer().Append(nil)
	} else {
		end.Ended, err = endWithdrawn, s.claim(ctx, p, d)
		res.outcomes = resultOf(s.cfg.Remote.Unasked(machine.Receipt{})).outcomes
	}
	if err != nil {
		return res, lostTo(p, err)
	}
	res.decided = true
	return res, s.cfg.Gossip.add(ctx, end)
}

// decisionKey is the idempotency key that release 0.2 commits an approval under. A withdrawal
// has the same key with another body.
func decisionKey(o web.Options, p *proposal, d decision) web.Options {
	if d.approve {
		return keyed(o, "approval of "+p.id, p.id)
	}
	return keyed(o, "approval of "+p.id, "withdrawal of "+p.id)
}

// claim has raft decide between an approval and a withdrawal without a new kind of fact: the
// second finds the key taken.
func (s gossipSource) claim(ctx context.Context, p *proposal, d decision) error {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Intake.Wait)
	defer cancel()
	o := decisionKey(web.Options{}, p, d)
	return s.cfg.Intake.Proposer.Claim(ctx, o.Key, o.Body)
}

// lostTo explains an error that says that the other decision has the key.
func lostTo(p *proposal, err error) error {
	if problem.Is(err, problem.KeyReused) {
		return notWaiting(p)
	}
	return err
}
