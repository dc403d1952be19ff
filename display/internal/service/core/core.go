package core

import (
	"cmp"
	"context"
	"net/http"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/readahead"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Core gives every part of display access to the replica, the lists, the rule sets and the write path.
type Core struct {
	Config
	Intake   *intake.Intake
	RuleSets *RuleSets
	Lists    *Lists

	consents  Consents
	sessions  Sessions
	bulk      chan struct{} // slots for requests about many people
	readiness readiness
}

// New returns the core of a process that has just started.
func New(config Config, consents Consents, sessions Sessions) *Core {
	c := &Core{Config: config, consents: consents, sessions: sessions, bulk: make(chan struct{}, bulkSlots)}
	c.Intake = &intake.Intake{Proposer: c.Proposer, Wait: commitWait, Look: "look at the persons concerned", Replays: true}
	c.RuleSets, c.Lists = newRuleSets(&c.Config), &Lists{config: &c.Config, Finder: listindex.Finder{Index: c.Changes.Lists, Read: c.ReadLocal}}
	c.readiness.at = c.Clock.Elapsed()
	return c
}

// NewState returns an empty State that looks up lists and rule sets in this Core.
func (c *Core) NewState() rules.State { return rules.State{Lists: c.Lists, Editions: c.RuleSets} }

// ReadNewest is like ReadLocal, but the view includes every acknowledged write if the shard has a quorum.
func (c *Core) ReadNewest(ctx context.Context, shard int, fn func(machine.View)) (err error) {
	v, _, err := c.Intake.View(ctx, shard)
	if err != nil {
		return err
	}
	defer func() { err = Unread(v.Close()) }()
	fn(v)
	return nil
}

// Identify returns the pseudonym of the person whom a request names, by either pseudonym or document. The
// flags report irregularities in the document's number.
func (c *Core) Identify(w *rest.Who) (p identity.Person, flags identity.Flags, bad *problem.Problem) {
	switch {
	case w.Person == "" && w.Document == nil:
		return p, 0, rest.Explain(rest.CodeWhoMissing)
	case w.Person != "" && w.Document != nil:
		return p, 0, rest.Explain(rest.CodeWhoTwice)
	case w.Document == nil:
		p, err := identity.ParsePerson(w.Person)
		if err != nil {
			return p, 0, rest.WithCode(err, rest.CodeInvalidPerson)
		}
		return p, 0, nil
	}
	doc, flags, err := w.Document.Normalize()
	if err != nil {
		return p, 0, rest.WithCode(err, rest.CodeInvalidDocument)
	}
	return c.Hasher.Person(doc), flags, nil
}

// bulkSlots limits the concurrent requests about many people, so that a list of half a million rows cannot
// starve requests for codes.
const bulkSlots = 2

// AcquireBulkSlot waits for one of the bulkSlots. The caller must call release when its work is done.
func (c *Core) AcquireBulkSlot(ctx context.Context) (release func(), err error) {
	select {
	case c.bulk <- struct{}{}:
		return func() { <-c.bulk }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Bulk wraps a handler so that it holds a bulk slot while it runs.
func (c *Core) Bulk(handle web.HandlerFunc) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		release, err := c.AcquireBulkSlot(r.Context())
		if err != nil {
			return err
		}
		defer release()
		return handle(w, r)
	}
}

// EachPerson calls fn with each person who has a record in display, until fn returns false. People with
// only tests have no record. The order is by shard and then by id, starting behind after, or at the
// beginning if that is zero. fn can call fill to decode the person's record.
func (c *Core) EachPerson(ctx context.Context, after identity.Person, fn func(v machine.View, p displaypb.Person, fill func(*rules.State)) bool) error {
	first := 0
	if after != (identity.Person{}) {
		first = c.ShardOf(after)
	}
	for shard := first; shard < c.Proposer.Shards(); shard, after = shard+1, (identity.Person{}) {
		more := true
		err := c.ReadNewest(ctx, shard, func(v machine.View) {
			ahead := readahead.New(v)
			rules.EachPerson(v, displaypb.Person(after), func(p displaypb.Person, fill func(*rules.State)) bool {
				more = c.ShardOf(identity.Person(p)) != shard || fn(ahead, p, fill) // a join leaves a record in the other document's shard too
				return more && ctx.Err() == nil
			})
		})
		if err != nil || !more {
			return cmp.Or(err, ctx.Err())
		}
	}
	return ctx.Err()
}
