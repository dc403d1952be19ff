package code

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// population iterates over all people of the province in the order of their ids. It merges two sorted
// streams: the people who have tests in a middle store, and the people who have entries in the local
// replica. Both are read sequentially, which avoids the lookups that are most of a single code's cost.
type population struct {
	h      *Handler
	window source.Window
	shards []shardView

	tested   pb.LookupResponse // the current page from a middle store
	kind     source.Kind
	at       int             // index of the next person in tested
	lastPage bool            // tested is the last page
	local    []rules.Entry   // the next entries from the replica
	until    identity.Person // both streams have been read up to this id
	one      resident        // buffer for the result of next
}

// shardView is a view of a local shard, with its Basis at the time it was opened.
type shardView struct {
	view  machine.View
	basis core.Basis
}

// resident is one person's entry and tests. It is valid until the next call of population.next.
type resident struct {
	rules.Entry
	answer source.Answer
}

var (
	lastPerson = identity.Person(bytes.Repeat([]byte{0xff}, len(identity.Person{})))
	noTests    pb.Person
)

// openPopulation returns an iterator that starts just past the id after, or at the beginning if after is zero. The
// caller must close it.
func (h *Handler) openPopulation(ctx context.Context, after identity.Person, rs *colour.RuleSet, depth source.Depth, now int64) (*population, error) {
	r := &population{h: h, window: source.Window{Since: now - rs.Reach().Milliseconds(), Now: now, Depth: depth}, until: after}
	for shard := range h.Proposer.Shards() {
		opened := shardView{basis: h.BasisOf(shard)}
		var err error
		if opened.view, err = h.Proposer.View(ctx, shard, false); err != nil {
			r.close()
			return nil, err
		}
		r.shards = append(r.shards, opened)
	}
	return r, nil
}

func (r *population) close() {
	for _, s := range r.shards {
		_ = s.view.Close()
	}
}

// next returns the next person, or nil at the end.
func (r *population) next(ctx context.Context) (*resident, error) {
	for {
		tested := r.at < len(r.tested.Who) && bytes.Compare(r.tested.Who[r.at][:], r.until[:]) <= 0
		local := len(r.local) > 0
		if tested || local {
			return r.takeLowest(tested, local), nil
		}
		if r.until == lastPerson {
			return nil, nil
		}
		if err := r.read(ctx); err != nil {
			return nil, err
		}
	}
}

// takeLowest consumes the person with the lowest id. tested and local say which streams have a person ready.
func (r *population) takeLowest(tested, local bool) *resident {
	if tested && local {
		order := bytes.Compare(r.tested.Who[r.at][:], r.local[0].Person[:])
		tested, local = order <= 0, order >= 0
	}
	r.one = resident{answer: source.Answer{Kind: r.kind, Person: &noTests, Batch: &r.tested}}
	if local {
		r.one.Entry, r.local = r.local[0], r.local[1:]
	}
	if tested {
		r.one.Person = displaypb.Person(r.tested.Who[r.at])
		r.one.answer.Person = &r.tested.Persons[r.at]
		r.at++
	}
	return &r.one
}

// read refills both streams, and advances r.until.
func (r *population) read(ctx context.Context) (err error) {
	if r.at == len(r.tested.Who) && !r.lastPage {
		if r.kind, err = r.h.Source.PeopleToDepth(ctx, pb.PersonID(r.until), r.h.PerLookup, r.window, &r.tested); err != nil {
			return cmp.Or(ctx.Err(), errNoStore)
		}
		r.at, r.lastPage = 0, len(r.tested.Who) < r.h.PerLookup
	}
	end := lastPerson
	if !r.lastPage {
		end = identity.Person(r.tested.Who[r.h.PerLookup-1])
	}
	r.readLocal(end)
	return r.addOlderTests(ctx, r.local, func(i int) *pb.Person {
		if at := slices.Index(r.tested.Who, pb.PersonID(r.local[i].Person)); at >= 0 {
			return &r.tested.Persons[at]
		}
		return nil
	})
}

// readLocal replaces r.local by the replica's entries that follow r.until. It advances r.until to end, or
// less far if a shard has more than PerLookup entries in that range.
func (r *population) readLocal(end identity.Person) {
	after := r.until
	r.local, r.until = nil, end
	for shard := range r.shards {
		found, until := rules.Entries(r.shards[shard].view, displaypb.Person(after), displaypb.Person(r.until), r.h.PerLookup)
		r.until = identity.Person(until)
		for _, e := range found {
			if r.h.ShardOf(identity.Person(e.Person)) == shard { // else a join has left a copy here
				r.local = append(r.local, e)
			}
		}
	}
	if len(r.shards) > 1 {
		slices.SortFunc(r.local, func(a, b rules.Entry) int { return bytes.Compare(a.Person[:], b.Person[:]) })
		// A later shard may have lowered r.until, so drop the entries above it. The comparison treats an
		// equal id as lower, which keeps that entry.
		past, _ := slices.BinarySearchFunc(r.local, r.until, func(e rules.Entry, until identity.Person) int {
			return cmp.Or(bytes.Compare(e.Person[:], until[:]), -1)
		})
		r.local = r.local[:past]
	}
}

// evaluate loads a resident's inputs into c. It returns false for somebody who is not counted, such as a
// person who is known only from a list that is not in force.
func (r *population) evaluate(ctx context.Context, c *Evaluation, one *resident, now int64) bool {
	h, id := r.h, identity.Person(one.Person)
	c.source = one.answer
	c.basis = r.shards[h.ShardOf(id)].basis.And(r.shards[rules.RuleSetShard].basis)
	c.behind, c.Unread = false, nil
	r.fillState(c, &one.Entry)
	if s := &c.state; !one.Applied && len(s.Held) == 0 && !c.lists.MayRestrict(s, now) {
		one.Division = "" // a list that is not in force supplies no home
		hasTests := one.answer.Person != &noTests
		hasFacts := len(s.Declarations)+len(s.Joins)+len(s.Guardians)+len(s.Extra) > 0
		if !hasTests && !hasFacts {
			return false
		}
	}
	h.findLinkedAndContributed(ctx, c, id, nil, now)
	return true
}

func (r *population) fillState(c *Evaluation, from *rules.Entry) {
	c.lists.Reset(r.h.Lists, true)
	c.state.Lists, c.state.Editions = &c.lists, r.h.RuleSets
	from.Fill(&c.state)
}
