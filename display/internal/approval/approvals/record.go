package approvals

import (
	"bytes"
	"cmp"
	"iter"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// versionProposals is the version of the rules from which proposals are facts.
const versionProposals = 6

// Error codes with which the state machine rejects this package's facts.
const (
	codeUnknown = "proposal_unknown"
	codeClosed  = "proposal_closed"
	// codeOtherRow rejects a row because another row of the same decision was rejected.
	codeOtherRow = "other_row_refused"
)

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.ProposalMade]{
		Since: versionProposals, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ProposalMade) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + kinds.ApprovalTime)
		},
		Judge:   validateMade,
		Indexes: func(r machine.Reader, f *displaypb.ProposalMade) [][]byte { return recordOf(r, f.Proposal).indexKeys() },
		Fold: func(c kinds.Change, f *displaypb.ProposalMade) {
			c.Tx.Set(stored.ProposalContentKey(c.ID), f.Sealed)
			c.Tx.Set(stored.ProposalTimeKey(stored.MakerPrefix(f.By), f.At, f.Proposal), []byte{1})
			head := *f
			head.Sealed = nil
			fold(c, f.Proposal, &head)
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.ProposalDecided]{
		Since: versionProposals, About: kinds.Office, Signers: machine.SecondPerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ProposalDecided) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Mentions: func(f *displaypb.ProposalDecided) kinds.Mentions { return kinds.InTexts(&f.Reason) },
		Judge:    validateDecided,
		Fold:     func(c kinds.Change, f *displaypb.ProposalDecided) { fold(c, f.Proposal, f) },
		Refusals: []machine.Refusal{
			{Code: codeUnknown, Message: "no such proposal is known here", Fix: "GET /v1/approvals lists those that wait"},
			{Code: codeClosed, Message: "the proposal was decided before, or has expired", Fix: "GET /v1/approvals lists those that wait"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.ProposalApplied]{
		Since: versionProposals, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ProposalApplied) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Judge:    validateApplied,
		Fold:     func(c kinds.Change, f *displaypb.ProposalApplied) { fold(c, f.Proposal, f) },
		Refusals: []machine.Refusal{
			{Code: codeOtherRow, Message: "a row that this one belongs with was refused, so this one is not in force either", Fix: "look at why that one was refused, and propose them again"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.ReleaseContested]{
		Since: versionProposals, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ReleaseContested) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Judge: func(*kinds.Command, *displaypb.ReleaseContested) (machine.Status, string) {
			return machine.Accepted, ""
		},
		Fold: func(c kinds.Change, f *displaypb.ReleaseContested) { rules.Withdraw(c.Tx, f.Person, f.Release) },
	}),
}

// The package stores these keys, all in Shard:
//
//	'q' 'f' hash of the proposal's id, fact id -> the fact; a ProposalMade without its content
//	'q' 'c' id of a ProposalMade               -> its sealed content
//	'q' index, time, proposal's id             -> 1
//	'q' 'm' hash of the maker, time, proposal's id -> 1
var space = stored.SpaceProposal

// index is a set of proposals, ordered by time. The indexes that contain a proposal depend only on the
// set of its facts, not on the order in which the facts were applied.
type index byte

const (
	indexWaiting   index = 'w' // undecided, by the time it was made; readers skip what has expired
	indexDue       index = 'd' // rows are to be committed, by the time of the approval
	indexContested index = 'x' // approved and withdrawn, by the time of the later decision
)

func (x index) key(at int64, proposal string) []byte {
	return stored.ProposalTimeKey([]byte{space, byte(x)}, at, proposal)
}

func (x index) since(r machine.Reader, at int64) iter.Seq2[string, int64] {
	return stored.ProposalTimes(r, []byte{space, byte(x)}, at)
}

// record holds all facts about one proposal. Normally there is one fact of each kind, but during a
// partition each carrier may accept its own.
type record struct {
	id         string
	versions   map[displaypb.ID]*displaypb.ProposalMade
	first      displaypb.ID               // the earliest version, which approvers see
	approval   *displaypb.ProposalDecided // the earliest approval, or nil
	withdrawal *displaypb.ProposalDecided
	applied    *displaypb.ProposalApplied // if there are several, the fact with the fewest rejected rows
	restored   bool                       // the facts that cancel a contested approval are committed
}

func recordOf(r machine.Reader, proposal string) *record {
	rec, prefix := &record{id: proposal, versions: map[displaypb.ID]*displaypb.ProposalMade{}}, stored.ProposalPrefix(proposal)
	afterAllIDs := bytes.Repeat([]byte{0xff}, len(displaypb.ID{})+1)
	r.Scan(prefix, slices.Concat(prefix, afterAllIDs), func(key, value []byte) bool {
		if f, err := displaypb.Decode(value); err == nil {
			rec.add(displaypb.ID(key[len(prefix):]), f)
		}
		return true
	})
	return rec
}

// add merges a fact into the record. Facts must be added in the order of their ids, which breaks ties
// between equal times.
func (r *record) add(id displaypb.ID, f displaypb.Body) {
	switch f := f.(type) {
	case *displaypb.ProposalMade:
		if r.made() == nil || f.At < r.made().At {
			r.first = id
		}
		r.versions[id] = f
	case *displaypb.ProposalDecided:
		earliest := &r.withdrawal
		if f.Approved {
			earliest = &r.approval
		}
		if *earliest == nil || f.At < (*earliest).At {
			*earliest = f
		}
	case *displaypb.ProposalApplied:
		if r.applied == nil || f.Refused < r.applied.Refused {
			r.applied = f
		}
		r.restored = r.restored || f.Contested
	}
}

// made returns the earliest ProposalMade, or nil if this replica has none.
func (r *record) made() *displaypb.ProposalMade { return r.versions[r.first] }

func (r *record) contested() bool { return r.approval != nil && r.withdrawal != nil }

// hasRowsToCommit reports whether rows of the proposal are still to be committed.
func (r *record) hasRowsToCommit() bool {
	switch {
	case r.approval == nil || r.versions[r.approval.Made] == nil:
		return false
	case r.applied == nil:
		return true
	}
	return r.contested() && !r.restored
}

// state returns the proposal's state at the given time. r.made() must not be nil.
func (r *record) state(now int64) state {
	switch {
	case r.contested():
		return contested
	case r.hasRowsToCommit():
		return committing
	case r.approval != nil:
		return approved
	case r.withdrawal != nil:
		return withdrawn
	case now >= r.made().At+proposalLifetime:
		return expired
	}
	return waiting
}

// indexKeys returns the proposal's key in each index that should contain it.
func (r *record) indexKeys() (keys [][]byte) {
	if r.made() == nil {
		return nil
	}
	if r.approval == nil && r.withdrawal == nil {
		keys = append(keys, indexWaiting.key(r.made().At, r.id))
	}
	if r.hasRowsToCommit() {
		keys = append(keys, indexDue.key(r.approval.At, r.id))
	}
	if r.contested() {
		keys = append(keys, indexContested.key(max(r.approval.At, r.withdrawal.At), r.id))
	}
	return keys
}

// fold adds a fact to a proposal's record, and moves the proposal between the indexes.
func fold(c kinds.Change, proposal string, f displaypb.Body) {
	for _, key := range recordOf(c.Tx, proposal).indexKeys() {
		c.Tx.Delete(key)
	}
	c.Tx.Set(append(stored.ProposalPrefix(proposal), c.ID[:]...), displaypb.Append(nil, f))
	for _, key := range recordOf(c.Tx, proposal).indexKeys() {
		c.Tx.Set(key, []byte{1})
	}
}

const (
	maxName   = 2 * rules.MaxText // a principal with the prefix access.Proven
	sealBytes = 28                // the overhead of encryption
)

func isName(s string) bool { return !signer.Blank(s) && len(s) <= maxName }

func isTime(c *kinds.Command, at int64) bool { return at > 0 && at <= c.Now+rules.Skew.Milliseconds() }

func validateMade(c *kinds.Command, f *displaypb.ProposalMade) (machine.Status, string) {
	switch {
	case !strings.HasPrefix(f.Proposal, idPrefix) || !isName(f.By) || f.KeyID == "":
		return machine.Rejected, rules.CodeText
	case max(len(f.Proposal), len(f.Office), len(f.KeyID)) > rules.MaxText:
		return machine.Rejected, rules.CodeText
	case !isTime(c, f.At):
		return machine.Rejected, rules.CodeTime
	case len(f.Sealed) <= sealBytes || len(f.Sealed) > maxContent+sealBytes:
		return machine.Rejected, rules.CodeSealed
	case recordOf(c, f.Proposal).made() != nil: // a retry is encrypted again, so its bytes differ
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func validateDecided(c *kinds.Command, f *displaypb.ProposalDecided) (machine.Status, string) {
	rec := recordOf(c, f.Proposal)
	made, earlierDecision := rec.versions[f.Made], cmp.Or(rec.approval, rec.withdrawal)
	switch {
	case made == nil:
		return machine.Rejected, codeUnknown
	case earlierDecision != nil && earlierDecision.Approved == f.Approved && earlierDecision.By == f.By:
		return machine.Duplicate, ""
	case earlierDecision != nil || f.At >= made.At+proposalLifetime:
		return machine.Rejected, codeClosed
	case !isName(f.By) || len(f.Carrier) > rules.MaxText || rules.Length(f.Reason) > rules.MaxSentence:
		return machine.Rejected, rules.CodeText
	case !isTime(c, f.At):
		return machine.Rejected, rules.CodeTime
	case f.Approved && !signer.TwoPeople(made.By, f.By):
		return machine.Rejected, rules.CodeTwoPeople
	}
	return machine.Accepted, ""
}

func validateApplied(c *kinds.Command, f *displaypb.ProposalApplied) (machine.Status, string) {
	switch rec := recordOf(c, f.Proposal); {
	case rec.approval == nil, f.Contested && !rec.contested():
		return machine.Rejected, codeUnknown
	case rec.restored, rec.applied != nil && !f.Contested:
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

const idPrefix = "q_"
