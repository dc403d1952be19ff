package code

import (
	"cmp"
	"context"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Evaluate loads and judges one person's code, even if other subsystems are down, and calls fn with the
// result. The evaluation is valid only during the call.
func (h *Handler) Evaluate(ctx context.Context, p identity.Person, fn func(*Evaluation)) {
	c, now := evaluations.Get().(*Evaluation), h.Now()
	defer evaluations.Put(c)
	h.find(ctx, c, &query{person: p, olderTests: true}, now)
	c.Judge(now, h.Division, "")
	fn(c)
}

// EvaluateMany loads the inputs of many people's codes in batches, and calls fn with each person's index
// and evaluation. fn must call Judge itself. Tests are loaded at least as far back as the rule set's Reach.
// Nothing is cached, so that the entries which phones need are not evicted.
func (h *Handler) EvaluateMany(ctx context.Context, people []identity.Person, now int64, fn func(i int, c *Evaluation)) error {
	return evaluateMany(ctx, h, h.promptLookup(), source.Full, people, now, fn)
}

// waveBatch is large enough for a middle store to treat the lookup as a scan, which yields to codes.
const waveBatch = 2 * source.Batch

// EvaluateWave is EvaluateMany for a background job that may find millions of people positive.
func (h *Handler) EvaluateWave(ctx context.Context, people []identity.Person, now int64, fn func(i int, c *Evaluation)) error {
	return evaluateMany(ctx, h, h.waveLookup(), source.Full, people, now, fn)
}

// EvaluateSwabbed is EvaluateMany, or in a wave EvaluateWave, for the people of positive tubes. Most of them only
// share a pool, so their tests from before the rules' reach are not loaded.
func (h *Handler) EvaluateSwabbed(ctx context.Context, people []identity.Person, wave bool, now int64, fn func(i int, c *Evaluation)) error {
	tests := h.promptLookup()
	if wave {
		tests = h.waveLookup()
	}
	return evaluateMany(ctx, h, tests, source.Recent, people, now, fn)
}

// UpdateLastKnown refreshes the tests that this process has kept for any of the people. It skips
// everybody else, and may modify the slice.
func (h *Handler) UpdateLastKnown(ctx context.Context, people []identity.Person) error {
	people = slices.DeleteFunc(people, func(p identity.Person) bool { return !h.Source.HasKept(pb.PersonID(p)) })
	return h.EvaluateWave(ctx, people, h.Now(), func(int, *Evaluation) {})
}

// Covers reports whether the person's tests are certainly as new as marks.
func (c *Evaluation) Covers(marks pb.Marks) bool {
	return len(c.joined) == 0 && isFromStore(c.source) && c.source.Batch.Marks.Covers(marks)
}

// errNoStore can also result from overload, so it has a Retry-After.
var errNoStore error = problem.New(problem.Unavailable, "no middle store answers, and without tests nobody can be evaluated", "try again in a moment").After(time.Second)

// lookup is a strategy for fetching many people's tests from the middle stores.
type lookup struct {
	batch  int // people in one call
	ask    func(context.Context, []pb.PersonID, source.Window) (*pb.LookupResponse, source.Kind, error)
	accept func(context.Context, pb.PersonID, source.Answer) source.Answer // reconciles with earlier answers
}

func (h *Handler) promptLookup() lookup {
	return lookup{source.Batch, h.Source.ManyPromptly, h.Source.NotBehind}
}

func (h *Handler) waveLookup() lookup {
	return lookup{waveBatch, h.Source.ManyToDepth, h.Source.UpdateKnown}
}

// answers returns an answer for each person.
func (l lookup) answers(ctx context.Context, people []pb.PersonID, w source.Window) ([]source.Answer, error) {
	resp, kind, err := l.ask(ctx, people, w)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), errNoStore)
	}
	all := make([]source.Answer, len(people))
	for i := range all {
		all[i] = source.Answer{Kind: kind, Person: &resp.Persons[i], Batch: resp}
	}
	return all, nil
}

func evaluateMany(ctx context.Context, h *Handler, tests lookup, depth source.Depth, people []identity.Person, now int64, fn func(i int, c *Evaluation)) error {
	h.Await(ctx, rules.RuleSetShard)
	rs, rulesBasis := h.RuleSets.Current(now)
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	window, offset := source.Window{Since: now - rs.Reach().Milliseconds(), Now: now, Depth: depth}, 0
	for batch := range slices.Chunk(people, tests.batch) {
		ids := make([]pb.PersonID, len(batch))
		for i := range batch {
			ids[i] = pb.PersonID(batch[i])
		}
		answers, err := tests.answers(ctx, ids, window)
		if err == nil && depth == source.Recent {
			err = h.loadFullAnswers(ctx, tests, window, ids, answers)
		}
		if err != nil {
			return err
		}
		bases := h.shardBases()
		for i := range batch {
			c.Rules, c.basis = rs, rulesBasis
			c.source = tests.accept(ctx, ids[i], answers[i])
			h.findLocalState(c, batch[i], bases)
			h.findLinkedAndContributed(ctx, c, batch[i], nil, now)
			fn(offset+i, c)
		}
		offset += len(batch)
	}
	return nil
}

// shardBases returns the Basis of each shard, for a batch of reads.
func (h *Handler) shardBases() []core.Basis {
	bases := make([]core.Basis, h.Proposer.Shards())
	for shard := range bases {
		bases[shard] = h.BasisOf(shard)
	}
	return bases
}

// findLocalState loads a person's state from the local replica into c.
func (h *Handler) findLocalState(c *Evaluation, p identity.Person, bases []core.Basis) {
	shard := h.ShardOf(p)
	c.lists.Reset(h.Lists, false)
	c.state.Lists, c.state.Editions = &c.lists, h.RuleSets
	c.basis, c.behind = c.basis.And(bases[shard]), false
	if c.Unread = c.state.Peek(h.Proposer, shard, displaypb.Person(p)); c.Unread != nil {
		c.basis = core.Basis{}
	}
}

// EvaluateAll is like EvaluateMany for the next limit people of the province whose ids follow after. It
// covers everybody who has applied for a code, is on a list or was tested. fn also gets the person's entry,
// which has their home. It returns the number of people evaluated, and the id from which to continue.
// source.Recent is deep enough for the verdict, and for the tests within the rules' reach.
func (h *Handler) EvaluateAll(ctx context.Context, after identity.Person, limit int, rs *colour.RuleSet, depth source.Depth, now int64, fn func(who *rules.Entry, c *Evaluation)) (n int, last identity.Person, err error) {
	people, err := h.openPopulation(ctx, after, rs, depth, now)
	if err != nil {
		return 0, last, err
	}
	defer people.close()
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	for n < limit {
		person, err := people.next(ctx)
		if err != nil || person == nil {
			return n, last, err
		}
		last, c.Rules = identity.Person(person.Person), rs
		if people.evaluate(ctx, c, person, now) {
			fn(&person.Entry, c)
			n++
		}
	}
	return n, last, ctx.Err()
}
