package code

import (
	"iter"

	"qianma/display/colour"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Contributor lets another package extend codes. Any function may be nil. The functions run concurrently for every code,
// so for an unaffected person they must read only the person's record or memory, never block, and allocate nothing.
type Contributor struct {
	// Find adds inputs before the verdict, with the evaluation's Add methods. It also runs for gates,
	// previews and scans.
	Find func(c *Evaluation, now int64)
	// Answer appends JSON members to the response of GET /v1/code, each preceded by a comma. It runs after
	// the verdict.
	Answer func(b []byte, c *Evaluation, l colour.Lang) []byte
	// Plain returns Chinese sentences that the page /plain shows after the reasons.
	Plain func(c *Evaluation) []string
}

// contributed is what contributors have added to one evaluation.
type contributed struct {
	restrictions []colour.Restriction
	outbreaks    colour.Outbreaks
	person       *pb.Person // a private copy of the tests and doses; nil until AddRecords is called
}

func (h *Handler) findContributed(c *Evaluation, now int64) {
	c.added = contributed{restrictions: c.added.restrictions[:0]}
	for _, contributor := range h.contributors {
		if contributor.Find != nil {
			contributor.Find(c, now)
		}
	}
}

func (h *Handler) answerContributed(c *Evaluation, l colour.Lang) {
	c.members, c.pace = c.members[:0], refreshAfter
	for _, contributor := range h.contributors {
		if contributor.Answer != nil {
			c.members = contributor.Answer(c.members, c, l)
		}
	}
}

// RefreshWithin shortens the phone's refresh interval, except under overload. Call it from Contributor.Answer.
func (c *Evaluation) RefreshWithin(seconds int64) { c.pace = min(c.pace, seconds) }

// States yields the state of each of the person's documents, starting with the requested document.
func (c *Evaluation) States() iter.Seq2[identity.Person, *rules.State] {
	return func(yield func(identity.Person, *rules.State) bool) {
		more := yield(c.Who, &c.state)
		for i := 0; more && i < len(c.documents); i++ {
			more = yield(c.documents[i], &c.others[i])
		}
	}
}

// AddRestriction adds a restriction that does not come from a Restricted fact.
func (c *Evaluation) AddRestriction(r colour.Restriction) {
	c.added.restrictions = append(c.added.restrictions, r)
}

// AddedRestrictions returns the restrictions that earlier contributors have added.
func (c *Evaluation) AddedRestrictions() []colour.Restriction { return c.added.restrictions }

// AddRecords adds doses, and tests named by core.OutsideTube. They are not saved in the last-known copy.
// Like local tests, they are ignored while no source of tests is reachable.
func (c *Evaluation) AddRecords(p *pb.Person) {
	if c.Person == nil {
		return
	}
	if c.added.person == nil { // copy first, because the source may share its value with other requests
		c.added.person = new(pb.Person)
		merge(c.added.person, c.Person)
		c.Person = c.added.person
	}
	merge(c.Person, p)
	sortRecords(c.Person)
}

// SetOutbreaks sets how the outbreaks in force apply to the person. The default is an outbreak of COVID-19 alone.
func (c *Evaluation) SetOutbreaks(o colour.Outbreaks) { c.added.outbreaks = o }

// AddBasis records the freshness of a read outside the person's record. A zero Basis means that the read failed.
func (c *Evaluation) AddBasis(b core.Basis) { c.basis = c.basis.And(b) }

// Contributed returns the tests and doses that contributors add under one document.
func (h *Handler) Contributed(document identity.Person, s *rules.State, now int64) *pb.Person {
	c := Evaluation{Who: document, Rules: h.RuleSets.Active(now), state: *s, Person: new(pb.Person)}
	h.findContributed(&c, now)
	return c.Person
}
