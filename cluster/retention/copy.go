package retention

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
)

// Group is a subsystem's replica, as far as votes need it.
type Group interface {
	Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error)
	View(ctx context.Context, shard int, linearizable bool) (machine.View, error)
	Marks(shard int) map[fact.Origin]fact.Mark
}

// Query asks the shard where people decide for a carrier's vote, and the erasures.
type Query struct {
	Carrier string  `json:"carrier"`
	Known   uint64  `json:"known,omitempty"` // the Head.Sum that needs no answer
	After   Erasure `json:"after,omitzero"`
}

// Page answers a Query.
type Page struct {
	Head     Head      `json:"head"`
	Vote     []byte    `json:"vote,omitempty"` // on the first page
	Erasures []Erasure `json:"erasures,omitempty"`
}

const pageErasures = 1000

// Answer reads the page.
func (q Query) Answer(r machine.Reader) Page {
	p := Page{Head: HeadOf(r)}
	if p.Head.Sum() == q.Known {
		return p
	}
	if q.After == (Erasure{}) {
		p.Vote, _ = r.Get(key(keyVotes, []byte(q.Carrier)))
	}
	Erasures(r, q.After, func(e Erasure) bool {
		p.Erasures = append(p.Erasures, e)
		return len(p.Erasures) < pageErasures
	})
	return p
}

// Voter writes a carrier's votes into one shard. It is for one goroutine, at the shard's leader.
type Voter struct {
	Group   Group
	Shard   int
	Carrier string
	Late    *Latecomers // nil: the shard has none

	source, here uint64 // the heads as of the last copy
}

// Cast commits the vote that is due, in the shard where people decide.
func (v *Voter) Cast(ctx context.Context, b Ballot) error {
	var next *Vote
	var refused error
	if err := v.read(ctx, func(r machine.Reader) { next, refused = b.Next(r) }); err != nil || next == nil {
		return errors.Join(err, refused)
	}
	return v.commitVote(ctx, next)
}

// Copy brings any other shard up to that one. Erasures go first, because the vote allows them.
func (v *Voter) Copy(ctx context.Context, ask func(context.Context, Query) (Page, error)) error {
	here, err := v.head(ctx)
	if err != nil {
		return err
	}
	q := Query{Carrier: v.Carrier}
	if here.Sum() == v.here {
		q.Known = v.source
	}
	first, err := ask(ctx, q)
	if err != nil || first.Head.Sum() == q.Known {
		return err
	}
	for page := first; here.ErasuresSum != page.Head.ErasuresSum && len(page.Erasures) > 0; {
		var facts [][]byte
		for _, e := range page.Erasures {
			facts = append(facts, e.Fact())
		}
		if err := v.commit(ctx, facts...); err != nil {
			return err
		}
		if here, err = v.head(ctx); err != nil {
			return err
		}
		if page, err = ask(ctx, Query{Carrier: v.Carrier, After: page.Erasures[len(page.Erasures)-1]}); err != nil {
			return err
		}
	}
	if v.Late != nil {
		if err := v.Late.restate(ctx, v); err != nil {
			return err
		}
	}
	if err := v.copyVote(ctx, first.Vote); err != nil {
		return err
	}
	v.source, v.here = first.Head.Sum(), here.Sum()
	return nil
}

// copyVote numbers the copy by this shard's votes: either shard may have been restored alone.
func (v *Voter) copyVote(ctx context.Context, raw []byte) error {
	vote, ok := DecodeVote(raw)
	var last Vote
	if err := v.read(ctx, func(r machine.Reader) { last, _ = VoteOf(r, v.Carrier) }); err != nil || !ok {
		return err
	}
	vote.Number, vote.Held = last.Number, last.Held
	if bytes.Equal(vote.Fact(), last.Fact()) {
		return nil
	}
	vote.Number++
	return v.commitVote(ctx, &vote)
}

func (v *Voter) commitVote(ctx context.Context, vote *Vote) error {
	vote.Held = map[string]uint64{}
	for o, m := range v.Group.Marks(v.Shard) {
		vote.Held[o.String()] = m.Seq
	}
	return v.commit(ctx, vote.Fact())
}

func (v *Voter) commit(ctx context.Context, facts ...[]byte) error {
	receipt, err := v.Group.Propose(ctx, v.Shard, machine.Proposal{Commands: facts})
	for _, row := range receipt.Rows {
		if row.Status == machine.Rejected {
			return fmt.Errorf("shard %d refused a vote or an erasure: %s", v.Shard, row.Code)
		}
	}
	return err
}

func (v *Voter) head(ctx context.Context) (h Head, err error) {
	err = v.read(ctx, func(r machine.Reader) { h = HeadOf(r) })
	return h, err
}

func (v *Voter) read(ctx context.Context, fn func(machine.Reader)) error {
	view, err := v.Group.View(ctx, v.Shard, false)
	if err != nil {
		return err
	}
	fn(view)
	return view.Close()
}
