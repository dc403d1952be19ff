package restriction_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/restrictions"
	"qianma/internal/domain/identity"
)

var serviceStories = flag.Int("service-stories", 24, "how many stories TestARuleServiceAgreesWithWhatHappened plays")

// contactRule is what a rule set gives close contacts.
type contactRule struct {
	level    string
	days     int
	shortens bool // to those days
	came     time.Time
	back     bool // it was taken back
	mistake  bool // and differs from the rules that this restored
	before   *contactRule
}

func (r *contactRule) term() time.Duration { return time.Duration(r.days) * WholeDay }

func (r *contactRule) like(o *contactRule) bool { return r.level == o.level && r.days == o.days }

func (r *contactRule) exceeds(o *contactRule) bool { return r.level > o.level || r.days > o.days }

// measure is a rule that was applied to a contact at some time.
type measure struct {
	*contactRule
	at time.Time
}

// tracedContact is an event that a rule service reports, in whatever spelling.
type tracedContact struct {
	evidence, reference string
	from                time.Time
	measures            []measure
	referenced          bool   // a row with the reference was accepted
	decided             string // by people: "released" or "softened"
	proposal, proposed  string
	softenedUnder       identity.Person
}

type serviceStory struct {
	*Enforced
	dice      *rand.Rand
	documents []identity.Person
	contacts  []*tracedContact
	published []*contactRule
	rule      *contactRule
	version   int
	shared    bool // the contacts have one reference
}

// Goal: a rule service reports two contacts again and again, under either document, with or without reference and
// beginning, while rules change and people decide. The story knows only the contacts, so no spelling may matter.
func TestARuleServiceAgreesWithWhatHappened(t *testing.T) {
	for seed := range *serviceStories {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &serviceStory{Enforced: NewEnforced(t), dice: rand.New(rand.NewPCG(uint64(seed), 1)), rule: &contactRule{level: "red", days: 21}, shared: seed%2 == 0}
			s.contacts = []*tracedContact{{evidence: "train", reference: "R1"}, {evidence: "bus", reference: "R2"}}
			if s.shared {
				s.contacts[1].reference = "R1"
			}
			if s.documents = []identity.Person{Somebody(1)}; seed%4 > 1 {
				s.documents = append(s.documents, Somebody(2))
				s.Decides("/v1/joins", Somebody(1), Somebody(2))
			}
			for range 40 {
				s.step(t, seed/4%3)
				s.compare()
			}
			for range 10 {
				s.Later(3 * WholeDay)
				s.compare()
			}
		})
	}
}

// step does one thing. Of two rows, so many have a reference.
func (s *serviceStory) step(t *testing.T, referenced int) {
	s.Later(time.Minute)
	switch c, n := s.contacts[s.dice.IntN(2)], s.dice.IntN(20); {
	case n < 10:
		s.report(c, s.dice.IntN(2) < referenced)
	case n < 13:
		s.publish(t)
	case n < 16:
		s.takeBack()
	case n < 18:
		s.intervene(c)
	case s.contacts[0].proposal+s.contacts[1].proposal == "": // it would lapse
		wait := time.Duration(1+s.dice.IntN(5))*WholeDay + time.Hour
		t.Log("wait", wait)
		s.Later(wait)
	}
	s.Later(time.Minute)
}

func (s *serviceStory) document() identity.Person { return s.documents[s.dice.IntN(len(s.documents))] }

func (s *serviceStory) publish(t *testing.T) {
	r := &contactRule{level: []string{"orange", "red"}[s.dice.IntN(2)], days: []int{8, 21, 28}[s.dice.IntN(3)], shortens: s.dice.IntN(5) == 0, came: s.Clock.Now(), before: s.rule}
	change := []string{`"close_contact": {"level": "red", "hours": 504`, fmt.Sprintf(`"close_contact": {"level": %q, "hours": %d`, r.level, 24*r.days)}
	if r.shortens {
		change = append(change, `"unproven":`, fmt.Sprintf(`"shorten":{"close_contact":%d},"unproven":`, 24*r.days))
	}
	s.version, s.rule, s.published = s.version+1, r, append(s.published, r)
	t.Log("publish", s.version, r.level, r.days, "shortens:", r.shortens)
	s.Accept("/v1/rule-sets", RulesJSON(t, s.version, r.came, change...))
}

func (s *serviceStory) takeBack() {
	if s.rule.before == nil {
		return
	}
	s.ApproveRules(s.ProposeTakingBack(fmt.Sprint("guizhou@", s.version)))
	s.rule.back = true
	s.version, s.rule = s.version+1, s.rule.before
	s.T.Log("take back:", s.version, "is", s.rule.level, s.rule.days)
	for _, r := range s.published {
		sound := r
		for sound.back {
			sound = sound.before
		}
		r.mistake = !r.like(sound)
	}
}

// end is when a measure ends, by its term or by later rules.
func (s *serviceStory) end(c *tracedContact, m measure) time.Time {
	ends := []time.Time{c.from.Add(m.term())}
	for _, r := range s.published {
		if r.shortens && !r.back && r.came.After(m.at) {
			ends = append(ends, slices.MaxFunc([]time.Time{r.came, c.from.Add(r.term())}, time.Time.Compare))
		}
	}
	return slices.MinFunc(ends, time.Time.Compare)
}

func (s *serviceStory) report(c *tracedContact, referenced bool) {
	at, more, p := s.Clock.Now(), "", s.document()
	some := func(fits func(measure) bool) bool { return slices.ContainsFunc(c.measures, fits) }
	if len(c.measures) == 0 {
		c.from = at
	}
	if s.dice.IntN(2) == 0 || len(c.measures) > 0 && !some(func(m measure) bool { return at.Before(c.from.Add(m.term())) }) {
		more = s.Cell("from", c.from.Sub(at)) // without it a row after the end is a new contact
	}
	if referenced {
		more += fmt.Sprintf(`,"reference":%q`, c.reference)
	}
	_, said, _ := s.As(RuleService, "POST", "/v1/restrictions", serviceRow(p, "close_contact", c.evidence, s.version, more))
	if strings.Contains(said, EventJoined) {
		p = s.documents[1-slices.Index(s.documents, p)]
		_, said, _ = s.As(RuleService, "POST", "/v1/restrictions", serviceRow(p, "close_contact", c.evidence, s.version, more))
	}
	answers := []string{Taken, Duplicated, "reference_closed", "approver_missing", EventDecided, said}
	answer := answers[slices.IndexFunc(answers, func(a string) bool { return strings.Contains(said, a) })]
	s.T.Log("report", c.evidence, "under", slices.Index(s.documents, p), more, answer)

	wrong := func(m measure) bool { return m.mistake && !m.like(s.rule) }
	want, next := []string{Taken}, measure{s.rule, at}
	switch {
	case c.decided == "released":
		want = []string{"reference_closed"}
	case c.decided != "" && c.softenedUnder != p && some(wrong): // for the case of a parting
		want = []string{Taken, Duplicated, EventDecided}
	case c.decided != "" && c.softenedUnder != p && !some(func(m measure) bool { return !s.rule.exceeds(m.contactRule) }):
		want = []string{Duplicated, EventDecided}
	case c.decided != "":
		want = []string{Duplicated}
	case some(wrong):
		next.at = c.measures[slices.IndexFunc(c.measures, wrong)].at
		if some(func(right measure) bool {
			return !wrong(right) && !s.rule.exceeds(right.contactRule) && !some(func(m measure) bool { return m.exceeds(right.contactRule) })
		}) {
			want = append(want, Duplicated) // there is nothing to change
		}
	case some(func(m measure) bool { return s.end(c, m).Before(c.from.Add(m.term())) }):
		want = []string{Duplicated}
	case referenced && !c.referenced: // the reference may be closed, or have a graver contact
		want = answers[:4]
	case some(func(m measure) bool { return !s.rule.exceeds(m.contactRule) }):
		want = []string{Duplicated}
	case referenced && some(func(m measure) bool { return m.exceeds(s.rule) }): // milder in one respect
		want = append(want, "approver_missing")
	}
	if !slices.Contains(want, answer) || answer == Duplicated && len(c.measures) == 0 {
		s.T.Fatalf("answered %s, want %s", answer, want)
	}
	if answer == Taken {
		c.referenced = c.referenced || referenced && s.hasReference(c)
		c.measures = append(slices.DeleteFunc(c.measures, wrong), next)
		slices.SortStableFunc(c.measures, func(a, b measure) int { return a.at.Compare(b.at) })
	}
}

// hasReference reports whether a row of a contact is stored with the reference. The correction of a shortened one adds none.
func (s *serviceStory) hasReference(c *tracedContact) bool {
	return slices.ContainsFunc(s.rows(), func(r restrictions.Answer) bool { return r.Evidence == c.evidence && r.Reference != "" })
}

func (s *serviceStory) rows() []restrictions.Answer {
	var all struct{ Restrictions []restrictions.Answer }
	s.GetAs(Maker, "/v1/restrictions?person="+s.document().String(), &all)
	return all.Restrictions
}

// intervene has people begin or finish a decision about a contact.
func (s *serviceStory) intervene(c *tracedContact) {
	p := s.document()
	switch id, how := rowWith(s.Enforced, p, c.evidence), s.dice.IntN(3); {
	case c.proposal != "":
		if _, said := s.Decide(First, c.proposal, false); !strings.Contains(said, "proposal_outdated") {
			c.decided = c.proposed
		}
		c.proposal = ""
		s.T.Log("approve:", c.evidence, "is", c.decided)
	case id == "" || c.decided != "":
	case how == 0 && c.proposed == "":
		s.T.Log("appeal against", c.evidence, "under", slices.Index(s.documents, p))
		for _, a := range s.Appealed(p, fmt.Sprintf(`,"restriction":%q`, id)) {
			if a.Restriction == id {
				c.proposal, c.proposed = s.ProposeAcceptance(a), "released"
			}
		}
	case how == 1 && c.referenced && !s.shared:
		s.T.Log("propose to soften", c.evidence, "under", slices.Index(s.documents, p))
		c.softenedUnder = p
		row := ContactJSON(p, fmt.Sprintf(`,"level":"yellow","reference":%q`, c.reference))
		c.proposal, c.proposed = s.Propose("/v1/restrictions", strings.Replace(row, "seat 12", c.evidence, 1)), "softened"
	default:
		s.T.Log("propose to release", c.evidence, "under", slices.Index(s.documents, p))
		c.proposal, c.proposed = proposeReleaseOf(s.Enforced, p, id), "released"
	}
}

// compare checks each contact's level, and the colour. Green, orange and red are in the order of the alphabet.
func (s *serviceStory) compare() {
	rows, worst := s.rows(), "green"
	for _, c := range s.contacts {
		got, want := "green", "green"
		for _, m := range c.measures {
			if c.decided == "" && s.Clock.Now().Before(s.end(c, m)) {
				want = max(want, m.level)
			}
		}
		for _, r := range rows {
			if r.Evidence == c.evidence && r.State == "in_force" && r.Rule != "" {
				got = max(got, r.Level)
			}
		}
		if worst = max(worst, want); got != want {
			s.T.Fatalf("the %s is %s, want %s, after %s", c.evidence, got, want, s.Clock.Now().Sub(c.from))
		}
	}
	s.Colours(worst, s.documents...)
}
