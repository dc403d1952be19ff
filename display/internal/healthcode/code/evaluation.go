package code

import (
	"slices"
	"sync"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/locator"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// known reports whether any record of the person exists. It returns true if the test data is unreachable.
func (c *Evaluation) known() bool {
	if c.applied || c.state.Facts > 0 || c.source.Kind == source.None {
		return true
	}
	p := c.source.Person
	if p == nil {
		return false
	}
	return len(p.Tubes) > 0 || len(p.Assays) > 0 || p.Doses.Count > 0
}

// Unheard reports whether no middle store answered about one of the person's documents.
func (c *Evaluation) Unheard() bool {
	return !isFromStore(c.source) || slices.ContainsFunc(c.joined, func(a source.Answer) bool { return !isFromStore(a) })
}

func isFromStore(a source.Answer) bool {
	return a.Kind == source.MiddleStore || a.Kind == source.OtherCarrier
}

// staleAtGate reports whether a gate must treat the code as stale. A gate sees neither the reasons nor the source,
// so the last-known copy is stale at any age.
func (c *Evaluation) staleAtGate() bool { return c.Verdict.Stale || c.Unheard() }

// Evaluation holds the inputs and the result of one code. Evaluations are pooled, so that a code needs few allocations.
type Evaluation struct {
	Who             identity.Person
	Rules           *colour.RuleSet
	source          source.Answer
	state           rules.State
	lists           core.ListReader
	basis           core.Basis // how current the rules, the state, the lists and the linked documents are
	behind          bool       // the client has seen a newer state, or older tests could not be fetched
	listsSeen       int        // how many of the person's lists the client will have seen decided
	Unread          error      // why the state of one of the documents could not be read
	Input           colour.Input
	Verdict         colour.Verdict
	online          signed
	offline         signed
	locator, secret locator.Digits // of the offline token
	offlineTag      offlineTag     // identifies the offline token in GET /v1/opening
	picture         string
	seen            []byte
	carriers        []colour.Carrier
	body            []byte
	members         []byte            // JSON members that contributors add to the body
	steps           []AnswerStep      // now and later
	mustApply       bool              // the person is asked to apply
	pace            int64             // seconds until the phone should refresh; contributors may lower it
	Person          *pb.Person        // tests and doses: the source's, or those of joined documents too
	others          []rules.State     // the states of the linked documents
	documents       []identity.Person // the linked documents, in the order of others
	added           contributed
	joined          []source.Answer                     // the tests and doses of the linked documents
	otherMarks      pb.Marks                            // watermarks of the lookups for linked documents and older tests
	applied         bool                                // the person applied for a code; false may also mean not checked
	savedBuffer     pb.Person                           // buffer for what is saved in the last-known copy
	reread          func(identity.Person, *rules.State) // replaces each state that is read; set during a Preview

	hasReminders bool // the answer depends on who asks

	session    signedin.Ref   // the session that the request came with, if it is in memory
	home       residence.Home // valid if isHomeRead
	isHomeRead bool
}

// signed is a signed token with its expiry, in Unix seconds.
type signed struct {
	text    string
	expires int64
}

var evaluations = sync.Pool{New: func() any { return new(Evaluation) }}

// Judge builds c.Input from the loaded records, and evaluates it into c.Verdict.
func (c *Evaluation) Judge(now int64, province, place string) {
	c.resetInput(now)
	c.addStatesToInput(province, place)
	in := &c.Input
	if c.Person != nil && in.Known {
		c.addTestsToInput(now)
	}
	c.carriers = in.Carriers
	c.Rules.Evaluate(in, &c.Verdict)
	for i := range c.Verdict.Reasons {
		if r := &c.Verdict.Reasons[i]; r.Source != "" && r.Other == nil { // a declaration has no source
			extendReason(r, in)
		}
	}
}

// resetInput empties c.Input, reusing its slices, and records where the data came from and how current it is.
func (c *Evaluation) resetInput(now int64) {
	in := &c.Input
	*in = colour.Input{
		Now:              now,
		Restrictions:     in.Restrictions[:0],
		Declarations:     c.state.Declarations,
		Tests:            in.Tests[:0],
		Cut:              in.Cut,
		Carriers:         c.carriers[:0],
		Known:            c.source.Kind != source.None,
		LastKnown:        c.source.Kind == source.LastKnown,
		Behind:           c.behind || c.source.Behind,
		RestrictionsAsOf: c.basis.AsOf,
		OthersAsOf:       min(c.basis.OthersAsOf, now),
		Outbreaks:        c.added.outbreaks,
	}
	for i := range c.joined {
		// An answer names only one source, so a linked document from the last-known copy marks the answer as behind.
		mixesSources := c.joined[i].Kind == source.LastKnown && !in.LastKnown
		if c.joined[i].Behind || mixesSources {
			in.Behind = true
		}
	}
}

// addStatesToInput adds the restrictions of all documents and contributors, and the linked documents' declarations.
func (c *Evaluation) addStatesToInput(province, place string) {
	in := &c.Input
	in.Restrictions = core.AppendRestrictions(in.Restrictions, &c.state, province, place, in.Now)
	for i := range c.others {
		in.Restrictions = core.AppendRestrictions(in.Restrictions, &c.others[i], province, place, in.Now)
		in.Declarations = append(in.Declarations, c.others[i].Declarations...)
	}
	in.Restrictions = append(in.Restrictions, c.added.restrictions...)
}

// addTestsToInput adds the person's tests, and the time up to which each carrier's tests are complete.
func (c *Evaluation) addTestsToInput(now int64) {
	in := &c.Input
	in.Cut = in.Cut || c.Person.Cut
	for i := range c.Person.Tubes {
		t := &c.Person.Tubes[i]
		in.Tests = append(in.Tests, core.TestOf(t))
		in.Tests[i].Discharged = core.Discharged(t, c.discharged)
	}
	for i := range c.source.Batch.Freshness {
		if f := &c.source.Batch.Freshness[i]; f.Subsystem == "nucleic" {
			in.Carriers = append(in.Carriers, colour.Carrier{Name: f.Carrier, AsOf: min(c.testsAsOf(f), now)})
		}
	}
}

// extendReason moves a reason's end to the end of the future restrictions that extend the reason.
func extendReason(r *colour.Reason, in *colour.Input) {
	for i := range in.Restrictions {
		next := &in.Restrictions[i]
		if next.From > in.Now && extends(next, r) && !next.Ends.Reached(in.Tests, in.Now) {
			r.Until = next.Until
			extendReason(r, in)
			return
		}
	}
}

// extends reports whether next continues r without a gap, in the same place and at no lower level.
func extends(next *colour.Restriction, r *colour.Reason) bool {
	if next.Until <= r.Until || next.Level < r.Level || next.Scope != r.Scope {
		return false
	}
	overlapsWithSameCause := next.From < r.Until && next.Cause == r.Code
	return next.From == r.Until || overlapsWithSameCause
}

// Positives returns the individual and pooled positives that colour the evaluated code.
func (c *Evaluation) Positives() (out []pb.Tube) {
	for i, t := range c.Input.Tests {
		reason := colour.PoolPositive
		if t.Single {
			reason = colour.Positive
		}
		if t.Outcome == colour.OutcomePositive && !t.Discharged && slices.ContainsFunc(c.Verdict.Reasons, func(r colour.Reason) bool { return r.Code == reason }) {
			out = append(out, c.Person.Tubes[i])
		}
	}
	return out
}

// discharged reports whether a result has been discharged under any of the person's documents.
func (c *Evaluation) discharged(tube string, at int64, doubt uint32) bool {
	for i := range c.others {
		if c.others[i].DischargedOf(tube, at, doubt) {
			return true
		}
	}
	return c.state.DischargedOf(tube, at, doubt)
}

// Shorten applies a draft rule set's shortening to the person's restrictions, as if the draft began now.
// It reports whether any restriction changed.
func (c *Evaluation) Shorten(draft *colour.RuleSet, now int64) (changed bool) {
	if len(draft.Shorten) == 0 {
		return false
	}
	shorten := func(held []rules.Held) {
		for i := range held {
			h := &held[i]
			if end, ok := draft.Ends(h.Fact.Cause.String(), h.Fact.At, h.Fact.From, now); ok && end < h.End() {
				h.ShortenedTo, changed = end, true
			}
		}
	}
	shorten(c.state.Held)
	for i := range c.others {
		shorten(c.others[i].Held)
	}
	return changed
}

// testsAsOf returns the time up to which a carrier's tests are complete for all of the person's documents.
func (c *Evaluation) testsAsOf(own *pb.Freshness) int64 {
	asOf := own.AsOf
	for i := range c.joined {
		if c.joined[i].Kind == source.None {
			continue
		}
		for _, f := range c.joined[i].Batch.Freshness {
			if f.Carrier == own.Carrier && f.Subsystem == own.Subsystem {
				asOf = min(asOf, f.AsOf)
			}
		}
	}
	return asOf
}

// RecordsAsOf returns the time up to which all carriers' tests and doses are complete, or 0 if no middle store has answered.
func (c *Evaluation) RecordsAsOf() int64 {
	if c.Unheard() || len(c.source.Batch.Freshness) == 0 {
		return 0
	}
	asOf := c.Input.Now
	for i := range c.source.Batch.Freshness {
		asOf = min(asOf, c.testsAsOf(&c.source.Batch.Freshness[i]))
	}
	return asOf
}
