package forget

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/legacyproposal"
	"qianma/display/internal/store/stored"
	"qianma/display/vault"
)

// No fact shows whom a proposal is about, and a machine has no key. So a job opens the proposals, and
// marks those whose rows may go. The next sweep deletes all rows of such a proposal.

var clearedKind = kinds.Declare(kinds.Of[*displaypb.ProposalCleared]{
	Since: 6, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
	Lifetime: func(f *displaypb.ProposalCleared) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
	Judge: func(c *kinds.Command, f *displaypb.ProposalCleared) (machine.Status, string) {
		if holds(c, clearedKey(f.Made, f.Whole)) {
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

func holds(r machine.Reader, key []byte) bool {
	_, ok := r.Get(key)
	return ok
}

// keepProposal is Keep for a proposal that still has its rows.
func (c *candidate) keepProposal(f *displaypb.ProposalMade) []byte {
	id := displaypb.FactID(c.fact)
	cleared := holds(c.r, clearedKey(id, true)) || holds(c.r, clearedKey(id, false)) && !c.isOpen()
	switch {
	case c.passed(c.Until) && (cleared || !c.mayBePreserved(c.Lifetime)):
		return nil
	case cleared:
		f.KeyID, f.Sealed = "", nil
		return displaypb.Append(nil, f)
	}
	return c.fact
}

// isOpen reports whether something may yet be done about a proposal, also at the other carrier.
func (c *candidate) isOpen() bool {
	return c.t.At < c.At+retention.Day || c.t.At < c.At+legacyproposal.Lifetime.Milliseconds() && len(c.kind.Indexes(c.r, c.body)) > 0
}

// proposalsStep is how many keys one step reads.
const proposalsStep = 1000

// ProposalsJob marks the proposals that name somebody erased or have expired, and name nobody preserved.
func (r Replica) ProposalsJob(safe *vault.Vault, hasher *identity.Hasher) jobs.Job {
	return r.Job("sweep-proposals", func(t *retention.Terms) jobs.Step {
		table := stored.ProposalPrefix("")[:2]
		from, judge := table, &candidate{m: new(Machine).Keyed(hasher), t: t, kind: clearedKind}
		return func(ctx context.Context) (done bool, err error) {
			v, err := r.Proposer.View(ctx, firstShard, false)
			if err != nil {
				return false, err
			}
			var marks machine.Proposal
			var next []byte
			var unopened error
			read := 0
			judge.r = v
			v.Scan(from, stored.After(table), func(key, value []byte) bool {
				read++
				if read > proposalsStep {
					next = bytes.Clone(key)
					return false
				}
				mark, err := judge.clearance(safe, displaypb.ID(key[len(key)-idSize:]), value)
				unopened = errors.Join(unopened, err)
				if mark != nil {
					marks.Commands = append(marks.Commands, displaypb.Append(nil, mark))
				}
				return true
			})
			if err = v.Close(); err == nil && len(marks.Commands) > 0 {
				_, err = r.Propose(ctx, firstShard, marks)
			}
			if err != nil {
				return false, err
			}
			from = next
			if next == nil {
				from = stored.After(table)
			}
			return next == nil && unopened == nil, unopened
		}
	})
}

// clearance is the mark that is due for one of a proposal's facts; nil: none.
func (c *candidate) clearance(safe *vault.Vault, id displaypb.ID, fact []byte) (*displaypb.ProposalCleared, error) {
	body, _ := displaypb.Decode(fact) // it was decoded before it was stored
	made, ok := body.(*displaypb.ProposalMade)
	l := kinds.LifetimeOf(body)
	overdue := c.passed(l.Until) && c.mayBePreserved(l) // else it expires without a mark
	hasRows := ok && made.KeyID != ""
	mayBeDue := overdue || c.t.ErasedSum != 0
	if !hasRows || !mayBeDue {
		return nil, nil
	}
	var content displaypb.ProposalContent
	sealed, _ := c.r.Get(stored.ProposalContentKey(id))
	raw, err := safe.OpenBytes(made.Proposal, made.KeyID, sealed)
	if err = errors.Join(err, content.Decode(raw)); err != nil {
		return nil, fmt.Errorf("the proposal %s cannot be opened, and is kept; check that this process has all keys of the province: %w", made.Proposal, err)
	}
	anyErased, allErased := false, true // a measure that the erasure did not see keeps its proposal while that waits
	for _, row := range content.Rows {
		f, _ := displaypb.Decode(row.Command) // what is no fact has no life
		life := kinds.LifetimeOf(f)
		mentionsErased := slices.ContainsFunc(index.MentionsIn(f), c.m.gone(c.t, c.kind.Retention, made.At))
		l = l.ErasedWith(life.People...)
		anyErased = anyErased || mentionsErased || c.erases(life.InForceUntil(0))
		allErased = allErased && c.erases(life)
	}
	mark := &displaypb.ProposalCleared{Made: id, At: made.At, Whole: overdue || allErased}
	due := overdue || anyErased
	if !due || c.preserves(l) || holds(c.r, clearedKey(id, mark.Whole)) {
		return nil, nil
	}
	return mark, nil
}
