package core

import (
	"context"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/readahead"
	"qianma/display/internal/store/readguard"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Unread turns the error of a read into the refusal of a request. It returns nil for nil.
func Unread(err error) error { return readguard.Refusal(err) }

// Tx is a read transaction. It opens each shard once, with every acknowledged write if the shard
// has a quorum. A Tx belongs to one goroutine.
//
// A failed read returns nothing and fails the transaction. In a handler, package readguard then
// withholds the answer and refuses commits. A background job must check Err or Close itself.
type Tx struct {
	core       *Core
	ctx        context.Context
	views      map[int]machine.View
	state      rules.State
	err        error
	openErr    error // once a shard cannot be opened, no further shard is waited for
	readsAhead bool  // see ReadAhead
}

var _ kinds.Lookup = (*Tx)(nil)

// Begin starts a transaction, which the caller must close.
func (c *Core) Begin(ctx context.Context) *Tx {
	c.RuleSets.Refresh()
	return &Tx{core: c, ctx: ctx, views: map[int]machine.View{}, state: c.NewState()}
}

// ReadAhead prepares a new transaction for reading many people in the order of their ids.
func (tx *Tx) ReadAhead() { tx.readsAhead = true }

// Close releases the shards and returns Err.
func (tx *Tx) Close() error {
	for _, v := range tx.views {
		tx.Fail(v.Close())
	}
	return tx.err
}

// Err returns the first failure. What the transaction has read is valid only if Err is nil.
func (tx *Tx) Err() error {
	for _, v := range tx.views {
		if open, ok := v.(interface{ Err() error }); ok {
			tx.Fail(open.Err())
		}
	}
	return tx.err
}

// Fail records the error of a read that was made outside the transaction. It ignores nil.
func (tx *Tx) Fail(err error) {
	if tx.err == nil {
		tx.err = Unread(err)
	}
}

// View returns the transaction's view of a shard. The caller must not close the view.
func (tx *Tx) View(shard int) (machine.View, error) {
	if v := tx.views[shard]; v != nil {
		return v, nil
	}
	if tx.openErr != nil {
		return nil, tx.openErr
	}
	v, _, err := tx.core.Intake.View(tx.ctx, shard)
	if err != nil {
		tx.openErr = err
		tx.Fail(err)
		return nil, err
	}
	if tx.readsAhead {
		v = readahead.New(v)
	}
	tx.views[shard] = v
	return v, nil
}

// ViewAll opens the views of all shards.
func (tx *Tx) ViewAll() {
	for shard := range tx.core.Proposer.Shards() {
		tx.Shard(shard)
	}
}

// Shard is View with an empty reader in place of an error.
func (tx *Tx) Shard(shard int) machine.Reader {
	v, err := tx.View(shard)
	if err != nil {
		return emptyReader{}
	}
	return v
}

// Reader returns the shard of a document, or the shard of lists for the zero value.
func (tx *Tx) Reader(document displaypb.Person) machine.Reader {
	if document == (displaypb.Person{}) {
		return tx.Shard(rules.ListShard)
	}
	return tx.Shard(tx.core.ShardOf(identity.Person(document)))
}

// Person returns the state of each of a person's documents, in the order of Documents. The caller
// may keep the states.
func (tx *Tx) Person(p identity.Person) (states []*rules.State) {
	for _, document := range tx.Documents(p) {
		state := tx.core.NewState()
		state.Read(tx.Reader(displaypb.Person(document)), displaypb.Person(document))
		states = append(states, &state)
	}
	return states
}

// Documents returns p, followed by the documents that are linked to p.
func (tx *Tx) Documents(p identity.Person) []identity.Person {
	return append([]identity.Person{p}, tx.Linked(p, tx.State(displaypb.Person(p)))...)
}

// Linked returns the documents that are linked to p, whose state the caller has already read.
func (tx *Tx) Linked(p identity.Person, state *rules.State) []identity.Person {
	found := tx.core.Joined(p, state, Basis{})
	tx.Fail(found.Err)
	return found.Persons
}

// State returns the state of a single document, which is valid until the next call of a method.
// A decision about a person needs Person instead.
func (tx *Tx) State(document displaypb.Person) *rules.State {
	tx.state.Read(tx.Reader(document), document)
	return &tx.state
}

// Restrictions implements kinds.Lookup. A restriction that both carriers approved appears under both ids.
func (tx *Tx) Restrictions(document displaypb.Person) (all []kinds.Restriction) {
	state := tx.State(document)
	for _, h := range slices.Concat(state.Held, state.Waiting) {
		r := kinds.Restriction{ID: h.ID, Fact: h.Fact, ReleasedAt: h.ReleasedAt, ReplacedAt: h.ReplacedAt}
		all = append(all, r)
		if h.Is(h.Twin) {
			r.ID = h.Twin
			all = append(all, r)
		}
	}
	return all
}

// Now implements kinds.Lookup.
func (tx *Tx) Now() int64 { return tx.core.Now() }

type emptyReader struct{}

func (emptyReader) Get([]byte) ([]byte, bool)                  { return nil, false }
func (emptyReader) Scan(_, _ []byte, _ func(_, _ []byte) bool) {}
