package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/catalog"
)

// personState is a person's state in the model at one moment.
type personState struct {
	oracle.Code
	at        time.Time
	documents []oracle.Person
}

func personStates(m *oracle.Model) map[oracle.Person]personState {
	all := map[oracle.Person]personState{}
	for _, p := range people {
		all[p] = personState{m.Code(p), m.Now(), m.Documents(p)}
	}
	return all
}

// belongsTo reports whether a pseudonym belongs to one of a person's documents, before or after a step.
func (c *client) belongsTo(pseudonym string, before, after personState) bool {
	return slices.ContainsFunc(slices.Concat(before.documents, after.documents), func(d oracle.Person) bool { return c.pseudonyms[d] == pseudonym })
}

// approvalRow is a row of a proposal, as it is shown to the approver.
type approvalRow struct {
	Kind, Person, Other, List string
	RuleSet                   string `json:"rule_set"`
	From                      string `json:"level_from"`
	To                        string `json:"level_to"`
	OtherTo                   string `json:"other_colour_to"`
	Level, Reason, Source     string
	Until                     time.Time
	Lifts                     []approvalRow
}

func (s Step) approves() bool { return s.Verb == "approve" || s.Verb == "approve-list" }

// approvalRows returns the rows of the proposal that a step is about to approve, or nil if the proposal is not pending.
func (c *client) approvalRows(s Step) []approvalRow {
	p := c.proposals[s.Args.number("proposal")]
	if s.Verb == "approve-list" {
		p = c.proposalOf(c.lists[s.Args.number("list")])
	}
	if p.id == "" {
		return nil
	}
	var shown struct {
		State string
		Facts []approvalRow
	}
	if c.must(c.send(clerk, p.subsystem, "/v1/approvals/"+p.id, nil)).into(c, &shown); shown.State != "waiting" {
		return nil
	}
	return shown.Facts
}

// proposalOf finds the pending proposal of a list.
func (c *client) proposalOf(list string) proposal {
	var inbox struct {
		Proposals []struct {
			Proposal string
			Facts    []approvalRow
		}
	}
	c.lookUp("/v1/approvals", &inbox)
	for _, p := range inbox.Proposals {
		if len(p.Facts) > 0 && p.Facts[0].Kind == "list" && p.Facts[0].List == list {
			return proposal{catalog.Display, p.Proposal}
		}
	}
	return proposal{}
}

// compareApproval checks the rows shown to an approver against the approval's effect in the model. Each row must state its
// person's levels before and after, and a person whom no row names must not change.
func (c *client) compareApproval(rows []approvalRow, before, after map[oracle.Person]personState) error {
	if slices.ContainsFunc(rows, func(r approvalRow) bool { return r.RuleSet != "" }) {
		return nil
	}
	var differences []error
	for _, p := range people {
		was, is, named := before[p], after[p], false
		for _, r := range rows {
			named = named || c.belongsTo(r.Person, was, is) || c.belongsTo(r.Other, was, is)
			if r.Person == c.pseudonyms[p] && r.To != "" && (r.From != was.Level.String() || r.To != is.Level.String()) ||
				r.Other == c.pseudonyms[p] && cmp.Or(r.OtherTo, is.Colour()) != is.Colour() {
				differences = append(differences, fmt.Errorf("%s goes from %s to %s, and the approver was shown %+v", p, was.Level, is.Level, r))
			}
		}
		differences = append(differences, c.compareTerms(rows, p, was, is))
		if !named && !equal(was.Code, is.Code) {
			differences = append(differences, fmt.Errorf("%s goes from %v to %v, and the approver was shown no row of theirs", p, was.Code, is.Code))
		}
	}
	return errors.Join(differences...)
}

// compareTerms checks that the approver of a restriction was shown each restriction that begins, with its end, and that
// the approver of a release was shown each restriction that ends.
func (c *client) compareTerms(rows []approvalRow, p oracle.Person, was, is personState) error {
	var shown []string
	for _, row := range rows {
		if c.belongsTo(row.Person, was, is) {
			for _, r := range append(row.Lifts, row) {
				shown = append(shown, oracle.Describe(levelOf(r.Level), r.Reason, officeOf(r.Source), r.Until.Sub(is.at)))
			}
		}
	}
	has := func(kind string) bool {
		return slices.ContainsFunc(rows, func(r approvalRow) bool { return r.Kind == kind })
	}
	more, fewer := is.Restrictions, was.Restrictions
	if has("release") {
		more, fewer = fewer, more
	} else if !has("restriction") || has("list_withdrawal") {
		return nil
	}
	for _, r := range more {
		if !slices.Contains(fewer, r) && !slices.Contains(shown, r) {
			return fmt.Errorf("%s goes from %q to %q, and the approver was shown %q", p, was.Restrictions, is.Restrictions, shown)
		}
	}
	return nil
}

// compareProposal checks that a step got an earlier step's proposal if and only if the model calls the step a repeat.
func (c *client) compareProposal(step int) error {
	own := c.model.ProposalOf(step)
	for n, p := range c.proposals {
		other := c.model.ProposalOf(n)
		if own == 0 || other == 0 || p.subsystem != catalog.Display {
			continue
		}
		if got, want := p == c.proposals[step], own == other; got != want {
			return fmt.Errorf("that the step repeats the proposal of step %d is %t, and %t in the model", n, got, want)
		}
	}
	return nil
}
