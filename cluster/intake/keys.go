package intake

import (
	"context"
	"crypto/subtle"
	"encoding/binary"
	"hash/fnv"
	"sync"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

// ownKey keeps apart callers who have chosen the same key. The first keeps it as it is, and so finds
// the receipt of a release that knew no callers, as that finds this one's. The others get a derived key.
func (in *Intake) ownKey(ctx context.Context, o web.Options) ([16]byte, error) {
	if !o.HasKey || o.Caller == "" {
		return o.Key, nil
	}
	derive := func(caller string) [16]byte {
		key := machine.KeyOf(string(o.Key[:]) + " of " + caller)
		copy(key[8:], o.Key[8:]) // its end chooses the shard
		return key
	}
	ctx, cancel := context.WithTimeout(ctx, in.Wait)
	defer cancel()
	own := derive(o.Caller)
	err := in.Proposer.Claim(ctx, derive(""), own)
	if problem.Is(err, problem.KeyReused) {
		return own, nil
	}
	return o.Key, err
}

// A receipt answers commands by their order. Which rows of a request become commands can depend on
// the stored data, and so change before a repeat. With Replays a receipt is therefore kept for the
// rows that it answers, and other rows are validated again.

// commitKeyed commits the only part of a request. A key is kept with the facts when it
// belongs to the same shard, and claimed in its own shard when not.
func (in *Intake) commitKeyed(ctx context.Context, o web.Options, p part) (machine.Receipt, error) {
	if !o.HasKey {
		return in.propose(ctx, p.shard, machine.Proposal{Commands: p.commands, Wait: in.Wait})
	}
	if p.shard == machine.ShardOfRequest(o.Key, in.Proposer.Shards()) {
		first := machine.Proposal{Key: o.Key, Body: o.Body, Wait: in.Wait}
		if p.whole || !in.Replays { // else it is a claim, which also finds the receipt of an earlier release
			first.Commands = p.commands
		}
		receipt, err := in.propose(ctx, p.shard, first)
		if err != nil || len(receipt.Rows) == len(p.commands) {
			return receipt, err
		}
		if !in.Replays {
			return receipt, in.otherRows()
		}
		return in.commitClaimed(ctx, o, p)
	}
	short, cancel := context.WithTimeout(ctx, in.Wait) // both together take no longer
	defer cancel()
	receipts, err := in.claimAndCommit(short, o, []part{p})
	if err != nil {
		return machine.Receipt{}, err
	}
	return receipts[0], nil
}

// claimAndCommit claims a request's key in the key's own shard, and commits the parts side by side.
//
// The claim refuses a key that another request has used, so the parts normally wait for it. That takes a second
// round at a peak. A unique key that is new to this process has nothing to refuse, so its claim may share the parts' round.
func (in *Intake) claimAndCommit(ctx context.Context, o web.Options, parts []part) ([]machine.Receipt, error) {
	var (
		wg       sync.WaitGroup
		claimErr error
	)
	claim := func() { claimErr = in.Proposer.Claim(ctx, o.Key, o.Body) }
	switch {
	case o.UniqueKey && in.NoteKey != nil && in.NoteKey(o.Key):
		wg.Go(claim)
	case o.HasKey:
		if claim(); claimErr != nil {
			return nil, claimErr
		}
	}
	receipts, errs := make([]machine.Receipt, len(parts)), make([]error, len(parts))
	for i, p := range parts {
		wg.Go(func() { receipts[i], errs[i] = in.commitClaimed(ctx, o, p) })
	}
	wg.Wait()
	switch {
	case problem.Is(claimErr, problem.KeyReused):
		return nil, claimErr
	case claimErr != nil:
		errs = append(errs, claimErr)
	}
	return receipts, combineErrors(errs)
}

// commitClaimed commits a part of a request whose key is claimed. It gets a key that is derived from
// that one and its rows, because under the key itself it would be a repeat of the claim.
func (in *Intake) commitClaimed(ctx context.Context, o web.Options, p part) (machine.Receipt, error) {
	proposal := machine.Proposal{Commands: p.commands, Wait: in.Wait}
	if in.Replays && o.HasKey {
		digest, places := fnv.New64a(), make([]byte, 0, 2*len(p.rows))
		for _, at := range p.rows {
			places = binary.AppendUvarint(places, uint64(at))
		}
		digest.Write(places)
		proposal.Key, proposal.Body = o.Key, o.Body
		subtle.XORBytes(proposal.Key[8:], o.Key[8:], digest.Sum(nil)) // its beginning may be a time, which is cheap to store
	}
	return in.propose(ctx, p.shard, proposal)
}
