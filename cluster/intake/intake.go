package intake

import (
	"context"
	"errors"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
)

// Row is one thing a request asks for: a command and the shard it belongs to,
// or why it cannot become one.
type Row struct {
	Shard   int
	Command []byte
	Problem *problem.Problem
	// Doubt is the code of a warning about a row, which the sender gets if the row is accepted. "":
	// no warning.
	Doubt string
}

func (r *Row) withDoubt(row machine.Row) machine.Row {
	if row.Status == machine.Accepted && row.Code == "" {
		row.Code = r.Doubt
	}
	return row
}

// Intake is a way to commit rows. It is safe for concurrent use.
type Intake struct {
	Proposer machine.Proposer
	// Wait bounds how long a request waits for its commit. A proposal without an answer by then has
	// an unknown outcome.
	Wait time.Duration
	// Look says how to find out the outcome of rows, as the beginning of a sentence: "ask for the
	// tubes concerned".
	Look string
	// Replays has every shard keep its receipt under a request's key, as the key's own shard does.
	// Without it the others judge a repeat again, and may take a row that they had rejected.
	Replays bool
	// NoteKey remembers a unique key, and reports whether its request's rows may go beside its claim. They may
	// not if this process has seen the key before. Nil: rows always wait for their claim.
	NoteKey func(key [16]byte) (beside bool)
}

// One commits a single row and waits for the level that was asked for.
func (in *Intake) One(ctx context.Context, o web.Options, row Row) (machine.Receipt, error) {
	if row.Problem != nil {
		return machine.Receipt{}, row.Problem
	}
	var err error
	if o.Key, err = in.ownKey(ctx, o); err != nil {
		return machine.Receipt{}, err
	}
	receipt, err := in.commitKeyed(ctx, o, part{shard: row.Shard, commands: [][]byte{row.Command}, rows: firstRow, whole: true})
	if err == nil {
		if row.Doubt != "" {
			receipt.Rows = []machine.Row{row.withDoubt(receipt.Rows[0])}
		}
		in.await(ctx, o, &receipt)
	}
	return receipt, err
}

// Many commits rows, grouped by shard, and returns each row's outcome in the order of the rows. A
// row that cannot become a command gets its problem, and does not block the others.
func (in *Intake) Many(ctx context.Context, o web.Options, rows []Row) ([]machine.Receipt, []web.Outcome, error) {
	parts, short := split(rows, in.Proposer.Shards()), ctx
	// A tube's rows are one proposal, which bounds its own wait more cheaply.
	if single := len(parts) == 1 && parts[0].whole; !single || o.Caller != "" {
		var cancel context.CancelFunc
		short, cancel = context.WithTimeout(ctx, in.Wait)
		defer cancel()
	}
	receipts, err := in.commitAll(short, o, parts)
	if err != nil {
		return nil, nil, err
	}
	outcomes := make([]web.Outcome, len(rows))
	for i := range rows {
		outcomes[i].Problem = rows[i].Problem
	}
	for i, p := range parts {
		for j, at := range p.rows {
			row := rows[at].withDoubt(receipts[i].Rows[j])
			outcomes[at] = web.Outcome{Status: row.Status, Code: row.Code}
		}
	}
	in.await(ctx, o, pointers(receipts)...)
	return receipts, outcomes, nil
}

func pointers(receipts []machine.Receipt) []*machine.Receipt {
	out := make([]*machine.Receipt, len(receipts))
	for i := range receipts {
		out[i] = &receipts[i]
	}
	return out
}

// part holds a request's commands for one shard.
type part struct {
	shard    int
	commands [][]byte
	rows     []int // where each command stands in the request
	whole    bool  // the request has no other row
}

var firstRow = []int{0}

// split groups the rows by shard and keeps their order within each.
func split(rows []Row, shards int) (parts []part) {
	place := make([]int, shards)
	for i := range rows {
		if rows[i].Problem != nil {
			continue
		}
		s := rows[i].Shard
		if place[s] == 0 {
			share := len(rows)/shards + 1
			parts = append(parts, part{shard: s, commands: make([][]byte, 0, share), rows: make([]int, 0, share)})
			place[s] = len(parts)
		}
		p := &parts[place[s]-1]
		p.commands, p.rows = append(p.commands, rows[i].Command), append(p.rows, i)
		p.whole = len(p.rows) == len(rows)
	}
	return parts
}

// commitAll commits the parts side by side. When some are committed and others are
// not, the outcome of the request is unknown: a repeat under the same key
// completes it.
func (in *Intake) commitAll(ctx context.Context, o web.Options, parts []part) (_ []machine.Receipt, err error) {
	if len(parts) == 0 {
		return []machine.Receipt{}, nil
	}
	if o.Key, err = in.ownKey(ctx, o); err != nil {
		return nil, err
	}
	if len(parts) == 1 {
		receipt, err := in.commitKeyed(ctx, o, parts[0])
		return []machine.Receipt{receipt}, err
	}
	return in.claimAndCommit(ctx, o, parts)
}

// combineErrors combines the errors of several shards.
func combineErrors(errs []error) error {
	var first error
	failed := 0
	for _, err := range errs {
		if err != nil {
			failed++
			if first == nil || problem.Is(err, problem.Unknown) {
				first = err
			}
		}
	}
	if failed == 0 || failed == len(errs) {
		return first
	}
	return problem.Wrap(first, problem.Unknown, "a part of the request is committed, of the rest it is not known", "send the whole request again with the same Idempotency-Key: what is committed will not be repeated")
}

func (in *Intake) propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	if slices.ContainsFunc(p.Commands, retention.Is) { // no sender's bytes may pass for a carrier's vote
		return machine.Receipt{}, problem.New(problem.Malformed, "a row is not a fact of the contract", "send what /openapi.yaml describes")
	}
	receipt, err := in.Proposer.Propose(ctx, shard, p)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = outcomeUnknown(err)
	}
	if err == nil && !receipt.Replayed && len(receipt.Rows) != len(p.Commands) {
		err = in.otherRows()
	}
	return receipt, err
}

// otherRows is the error for a key whose receipt comes from a build that split this body
// differently.
func (in *Intake) otherRows() error {
	return problem.New(problem.Unknown, "the answer to this request was given by an older build and cannot be shown again",
		in.Look+", or send the rows again under a new Idempotency-Key: repeats do no harm")
}

// outcomeUnknown is a wait that ended before the answer came. A problem that knows
// better, such as that nothing was done, is left as it is.
func outcomeUnknown(err error) error {
	var known *problem.Problem
	if errors.As(err, &known) {
		return err
	}
	return problem.Wrap(err, problem.Unknown, "the request timed out; it may have been committed", "send the same request again with the same Idempotency-Key")
}

// await waits for the requested level, at most o.Wait for all receipts together, and sets each
// receipt's level to the level reached.
func (in *Intake) await(ctx context.Context, o web.Options, receipts ...*machine.Receipt) {
	if o.Ack <= machine.Committed {
		return
	}
	o.Rest()
	deadline := time.Now().Add(o.Wait)
	for _, r := range receipts {
		r.Level = in.Proposer.Await(ctx, *r, o.Ack, deadline)
	}
}
