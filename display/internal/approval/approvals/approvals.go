package approvals

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/remote"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/display/vault"
)

const (
	// Shard holds all proposals, beside the lists.
	Shard = rules.ListShard
	// proposalLifetime is how long a proposal waits, in milliseconds.
	proposalLifetime = int64(stored.ProposalLifetime / time.Millisecond)
	// maxContent bounds the encoded rows of one proposal.
	maxContent = 2 << 20
)

// Config holds the dependencies of a Service. Every field but LegacyFile is required.
type Config struct {
	Carrier string
	Kinds   *kinds.Table // all of display's kinds of fact
	Intake  *intake.Intake
	Vault   *vault.Vault
	Lists   Lists
	Heads   listindex.Finder
	Preview *preview.Previewer
	Remote  *remote.Carrier
	Clock   clock.Clock
	Logger  *slog.Logger
	Recheck Recheck
	Erased  forget.Erased

	// LegacyFile is where an earlier release may have left proposals that are not facts (migrate.go).
	LegacyFile string
	// Version returns a shard's rules version.
	Version func(shard int) uint32
	// Explain returns the message and fix for an error code.
	Explain func(code string) *problem.Problem
	// Lookup begins a read transaction over all shards.
	Lookup func(context.Context) *core.Tx
	// CheckNew refuses a new proposal if a waiting proposal makes it redundant.
	CheckNew func(context.Context, []displaypb.Body) error
	// Moot reports whether the facts can no longer be approved. Inboxes omit such proposals.
	Moot func(context.Context, []displaypb.Body) bool
	// AcquireBulk waits for a slot in the concurrency limit for requests that read many rows.
	AcquireBulk func(context.Context) (release func(), err error)
}

// Service stores proposals, and commits the decisions on them.
type Service struct {
	Acts AuditLog

	cfg           Config
	sources       []proposalSource
	openListCache openLists
	peopleCache   atomic.Value // of type peopleByProposal
	migrated      atomic.Bool  // LegacyFile has been migrated and deleted
}

// proposalSource is a store of proposals.
type proposalSource interface {
	// waitingSince yields the id and creation time of each proposal that may still be waiting, and was made at
	// or after since.
	waitingSince(v view, since int64) iter.Seq2[string, int64]
	// madeBy yields the proposals of one author, in any state.
	madeBy(v view, by string, since int64) iter.Seq2[string, int64]
	// find returns nil if this source does not have the proposal.
	find(ctx context.Context, v view, id string) (*proposal, error)
	// decide ends a proposal, or fails with problem.NotFound where another decision came first.
	decide(ctx context.Context, o web.Options, p *proposal, d decision) (result, error)
}

// view is a reader of Shard, which records whether it may be stale.
type view struct {
	machine.View
	stale bool // no quorum confirmed that the view is current
}

// state is the status of a proposal.
type state uint8

const (
	waiting    state = iota
	committing       // approved, and its rows may not be committed yet
	approved
	withdrawn // withdrawn by the proposer; or refused, if proposal.reason is set
	expired
	contested // approved at one carrier and withdrawn at the other
)

// proposal is a proposal from any source.
type proposal struct {
	id, by                  string
	at, decidedAt           int64 // Unix ms
	state                   state
	approvedBy, withdrawnBy string
	reason                  string       // set only for a refusal
	key                     displaypb.ID // idempotency key of the deciding request; zero if none is stored
	rejectedRows            int          // number of rows that were rejected at commit
	source                  proposalSource

	role    access.Role // the role that an approver needs
	offices []string    // the offices that an approver's territory must cover
	effect  string      // see Premises.Effect
	count   int         // number of rows; for a list, of people

	rows    []displaypb.ProposedRow  // nil for a list
	facts   []displaypb.Body         // the rows, decoded
	version displaypb.ID             // the ProposalMade that the rows are from
	answer  displaypb.ProposalAnswer // once the rows are committed
	undone  bool                     // contested, and its rows are therefore cancelled

	list    displaypb.ID  // the list that the proposal puts in force or withdraws, if any
	listRow []preview.Row // describes the list; nil unless the proposal is itself a list
	seen    Seen          // the list's content according to the id that the caller sent
}

// decision is an approval, a refusal or a withdrawal.
type decision struct {
	visit   *access.Visit
	by      string // the decider's name, as stored in facts
	approve bool
	began   int64        // when handling began, before any check; Unix ms
	reason  string       // set only for a refusal
	key     displaypb.ID // the request's idempotency key, or zero
}

// result is the outcome of a decision.
type result struct {
	decided  bool // the decision is committed, even if its rows are not
	receipts []machine.Receipt
	outcomes []web.Outcome
	applied  machine.Receipt // receipt of the ProposalApplied; zero if none was committed
}

func (r *result) rejectedRows() (n uint32) {
	for _, o := range r.outcomes {
		if isRejected(o) {
			n++
		}
	}
	return n
}

func (s *Service) now() int64 { return s.cfg.Clock.Now().UnixMilli() }

// usesFacts reports whether the rules of Shard accept proposals.
func (s *Service) usesFacts() bool { return s.cfg.Version(Shard) >= versionProposals }

// read calls fn with a view of Shard.
func (s *Service) read(ctx context.Context, fn func(view) error) error {
	v, stale, err := s.cfg.Intake.View(ctx, Shard)
	if err != nil {
		return err
	}
	defer v.Close()
	return fn(view{v, stale})
}

// find returns the proposal with an id, or nil.
func (s *Service) find(ctx context.Context, v view, id string) (*proposal, error) {
	for _, src := range s.sources {
		p, err := src.find(ctx, v, id)
		if err != nil {
			return nil, err
		}
		if p != nil {
			p.source = src
			return p, nil
		}
	}
	return nil, nil
}

// lookUp is find with a view of its own.
func (s *Service) lookUp(ctx context.Context, id string) (p *proposal, err error) {
	err = s.read(ctx, func(v view) (err error) {
		p, err = s.find(ctx, v, id)
		return err
	})
	return p, err
}

// commit commits facts together in Shard, and returns the result of the first fact.
func (s *Service) commit(ctx context.Context, facts ...displaypb.Body) (machine.Receipt, machine.Row, error) {
	rows := make([]intake.Row, len(facts))
	for i, f := range facts {
		rows[i] = intake.Row{Shard: Shard, Command: displaypb.Append(nil, f)}
	}
	receipts, _, err := s.cfg.Intake.Many(ctx, web.Options{}, rows)
	if err != nil {
		return machine.Receipt{}, machine.Row{}, err
	}
	return receipts[0], receipts[0].Rows[0], nil
}

// notWaitingError returns the error for deciding a proposal that has ended or, if p is nil, is unknown.
// Clients retry at another node only for an unknown proposal.
func notWaitingError(p *proposal) *problem.Problem {
	if p == nil {
		return problem.New(problem.NotFound, "no such proposal waits here", "GET /v1/approvals lists those that do; one made at the other carrier arrives within seconds")
	}
	return endedError(p).With("cause", "proposal_ended")
}

func endedError(p *proposal) *problem.Problem {
	const look = "GET /v1/approvals lists those that wait"
	switch {
	case p.rejectedRows > 0:
		return problem.New(problem.NotFound, fmt.Sprintf("the proposal does not wait any more: %s approved it, and %d of its %d rows were refused", p.approvedBy, p.rejectedRows, p.count),
			"have the request sent again: its answer says what stands against each row")
	case p.approvedBy != "":
		return problem.New(problem.NotFound, "the proposal does not wait any more: "+p.approvedBy+" approved it", look+"; what is in force is ended by a new proposal")
	case p.reason != "":
		return problem.New(problem.NotFound, "the proposal does not wait any more: "+p.withdrawnBy+" refused it", "GET /v1/approvals/"+p.id+" says why")
	case p.withdrawnBy != "":
		return problem.New(problem.NotFound, "the proposal does not wait any more: "+p.withdrawnBy+" withdrew it", look)
	case p.state == expired:
		return problem.New(problem.NotFound, "the proposal does not wait any more: nobody approved it within seven days", "have it proposed again")
	}
	return problem.New(problem.NotFound, "the proposal does not wait any more: another decision came first, and nothing was done", look)
}

// Lists gives access to lists of people, for approving them.
type Lists interface {
	// Changes returns a counter that increases whenever this replica applies a fact about a whole list. It
	// may also increase at other times.
	Changes() int64
	// Census returns the current size and digest of a waiting list, and the senders of its rows.
	Census(ctx context.Context, list displaypb.ID) (now Seen, senders []string, err error)
	// Renews reports whether a pending list that changes no restriction would still replace the previous
	// edition as the list that restricts at least one person.
	Renews(ctx context.Context, list displaypb.ID) (bool, error)
	// Shown records that the caller is being shown the list's rows, so that an approval covers only those rows.
	Shown(ctx context.Context, v *access.Visit, list displaypb.ID) error
	// EachPerson calls fn for each person on a list, until fn returns false.
	// To resume, set after to the last place that fn received.
	EachPerson(ctx context.Context, list displaypb.ID, after string, fn func(p displaypb.Person, place string) bool) error
	Revisions(ctx context.Context, list displaypb.ID) (preview.Revisions, error)
	// Approval returns the fact that approves exactly the rows identified by seen. It fails if the list's
	// rows have changed, or if allow returns an error for the rows' senders.
	Approval(ctx context.Context, list displaypb.ID, seen Seen, approver string, enforced bool, allow func(senders []string) error) (*displaypb.ListApproved, error)
	// Conflicts returns the conflicts that the last scan found among rows and lists.
	Conflicts() []Conflict
}

// Seen identifies the content of a waiting list at the time when it was shown.
type Seen struct {
	People int   // number of people whose restrictions the list would change
	Digest int64 // digest of the rows; 0 if unspecified
}

// openLists caches the lists that are pending or recently contested. Any change to a list invalidates the cache.
type openLists struct {
	mu      sync.Mutex
	lists   []rules.List
	changes int64         // the last observed value of Lists.Changes
	since   time.Duration // Clock.Elapsed when that value was first observed
	settled bool          // lists was read at least settleTime later, and can be reused
}

func isRejected(o web.Outcome) bool {
	neverSubmitted := o.Status == 0 && o.Problem != nil // an accepted row with a warning has a Problem too
	return o.Status == machine.Rejected || neverSubmitted
}
