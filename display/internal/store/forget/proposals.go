package forget

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// A proposal's rows are encrypted, and the state machine has no key, so a sweep cannot see whom a proposal
// is about. ProposalsJob therefore decrypts the proposals, and commits a ProposalCleared fact (a mark) for
// each proposal whose rows may be deleted. The next sweep deletes all rows of a marked proposal. Unless the
// mark has Whole set, the sweep waits until the proposal is no longer open.

var clearedKind = kinds.Declare(kinds.Of[*displaypb.ProposalCleared]{
	Since: 6, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
	Lifetime: func(f *displaypb.ProposalCleared) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
	Judge: func(c *kinds.Command, f *displaypb.ProposalCleared) (machine.Status, string) {
		if hasKey(c, clearedKey(f.Made, f.Whole)) {
			return machine.Duplicate, ""
		}
		return machine.Accepted, ""
	},
	Fold: func(c kinds.Change, f *displaypb.ProposalCleared) { c.Tx.Set(clearedKey(f.Made, f.Whole), []byte{1}) },
})

// clearedKey is 'x', the id of a ProposalMade, and "true" or "false".
func clearedKey(made displaypb.ID, whole bool) []byte {
	return fmt.Append(append([]byte{spaceErased}, made[:]...), whole)
}

func hasKey(r machine.Reader, key []byte) bool {
	_, ok := r.Get(key)
	return ok
}

// keepProposal is Keep for a proposal that still has its rows.
func (c *candidate) keepProposal(f *displaypb.ProposalMade) []byte {
	id := displaypb.FactID(c.fact)
	cleared := c.isCleared(id)
	switch {
	case c.isPastHorizon(c.Until) && (cleared || !c.mayBePreserved(c.Lifetime)):
		return nil
	case cleared:
		f.KeyID, f.Sealed = "", nil
		return displaypb.Append(nil, f)
	}
	return c.fact
}

// isCleared reports whether a mark allows deleting the rows of the candidate, a proposal with the given id.
func (c *candidate) isCleared(id displaypb.ID) bool {
	if hasKey(c.reader, clearedKey(id, true)) {
		return true
	}
	return hasKey(c.reader, clearedKey(id, false)) && !c.isOpen()
}

// isOpen reports whether the candidate, a proposal, may still be decided or applied at either carrier.
func (c *candidate) isOpen() bool {
	if c.t.At < c.At+retention.Day {
		return true
	}
	withinLifetime := c.t.At < c.At+stored.ProposalLifetime.Milliseconds()
	return withinLifetime && len(c.kind.Indexes(c.reader, c.body)) > 0
}

// proposalsStep is how many keys one step reads.
const proposalsStep = 1000

// ProposalsJob returns the job that marks proposals. It marks a proposal that names an erased person or has
// expired, unless the proposal also names a preserved person.
func (r Replica) ProposalsJob(secrets *vault.Vault, hasher *identity.Hasher) jobs.Job {
	return r.Job("sweep-proposals", func(t *retention.Terms) jobs.Step {
		table := stored.ProposalPrefix("")[:2] // the bytes that all proposals' prefixes share
		pass := &proposalsPass{
			replica:   r,
			vault:     secrets,
			candidate: &candidate{machine: new(Machine).Keyed(hasher), t: t, kind: clearedKind},
			from:      table,
			end:       stored.After(table),
		}
		return pass.step
	})
}

// proposalsPass is one pass of ProposalsJob over the table of proposals.
type proposalsPass struct {
	replica   Replica
	vault     *vault.Vault
	candidate *candidate // applies the sweep's terms
	from, end []byte     // the keys that remain to be read
}

// step commits the marks for the next keys. It reports the proposals that it cannot decrypt, and moves past them.
func (p *proposalsPass) step(ctx context.Context) (done bool, err error) {
	v, err := p.replica.Proposer.View(ctx, firstShard, false)
	if err != nil {
		return false, err
	}
	marks, next, decryptErr := p.findMarks(v)
	if err := v.Close(); err != nil {
		return false, err
	}
	if len(marks) > 0 {
		if _, err := p.replica.Propose(ctx, firstShard, machine.Proposal{Commands: marks}); err != nil {
			return false, err
		}
	}
	if next != nil {
		p.from = next
		return false, decryptErr
	}
	p.from = p.end
	return decryptErr == nil, decryptErr
}

// findMarks reads up to proposalsStep keys, and returns the encoded marks that are due. next is the first
// unread key, or nil at the end of the table. Both results are valid even if there is an error.
func (p *proposalsPass) findMarks(r machine.Reader) (marks [][]byte, next []byte, decryptErr error) {
	p.candidate.reader = r
	read := 0
	r.Scan(p.from, p.end, func(key, value []byte) bool {
		read++
		if read > proposalsStep {
			next = bytes.Clone(key)
			return false
		}
		mark, err := p.candidate.markFor(p.vault, displaypb.ID(key[len(key)-idSize:]), value)
		decryptErr = errors.Join(decryptErr, err)
		if mark != nil {
			marks = append(marks, displaypb.Append(nil, mark))
		}
		return true
	})
	return marks, next, decryptErr
}

// markFor returns the mark to commit for one fact of the table of proposals, or nil if no new mark is due.
func (c *candidate) markFor(secrets *vault.Vault, id displaypb.ID, fact []byte) (*displaypb.ProposalCleared, error) {
	body, _ := displaypb.Decode(fact) // it was decoded before it was stored
	made, ok := body.(*displaypb.ProposalMade)
	proposalLife := kinds.LifetimeOf(body)
	overdue := c.isPastHorizon(proposalLife.Until) && c.mayBePreserved(proposalLife) // if nobody is preserved, it expires without a mark
	hasRows := ok && made.KeyID != ""
	mayBeDue := overdue || c.t.ErasedSum != 0
	if !hasRows || !mayBeDue {
		return nil, nil
	}
	var content displaypb.ProposalContent
	sealed, _ := c.reader.Get(stored.ProposalContentKey(id))
	raw, err := secrets.OpenBytes(made.Proposal, made.KeyID, sealed)
	if err = errors.Join(err, content.Decode(raw)); err != nil {
		return nil, fmt.Errorf("the proposal %s cannot be opened, and is kept; check that this process has all keys of the province: %w", made.Proposal, err)
	}
	// A measure that the erasure did not see counts for anyErased but not for allErased, so its proposal is
	// kept while it is open.
	anyErased, allErased := false, true
	for _, row := range content.Rows {
		f, _ := displaypb.Decode(row.Command) // an invalid command gets the zero Lifetime
		rowLife := kinds.LifetimeOf(f)
		mentionsErased := slices.ContainsFunc(index.MentionsIn(f), c.machine.erasedIdentifiers(c.t, c.kind.Retention, made.At))
		proposalLife = proposalLife.ErasedWith(rowLife.People...)
		anyErased = anyErased || mentionsErased || c.erases(rowLife.InForceUntil(0))
		allErased = allErased && c.erases(rowLife)
	}
	mark := &displaypb.ProposalCleared{Made: id, At: made.At, Whole: overdue || allErased}
	due := overdue || anyErased
	if !due || c.preserves(proposalLife) || hasKey(c.reader, clearedKey(id, mark.Whole)) {
		return nil, nil
	}
	return mark, nil
}
