package simulated

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"time"
	"unsafe"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/simulated/contract"
)

// serve answers one request of the host's.
func (p *process) serve(a asked) {
	var req contract.Request
	var out contract.Answer
	err := json.Unmarshal(a.raw, &req)
	if err == nil {
		ctx, cancel := context.WithTimeout(context.Background(), req.Patience)
		defer cancel()
		err = p.do(ctx, &req, &out)
	}
	if err != nil {
		out.Problem, out.Detail = string(problem.Internal), err.Error()
		var known *problem.Problem
		if errors.As(err, &known) {
			out.Problem = string(known.Code)
		}
	}
	raw, err := json.Marshal(out)
	if err != nil {
		end(exitBoot, err)
	}
	hostAnswer(a.id, unsafe.Pointer(unsafe.SliceData(raw)), uint32(len(raw)))
}

func (p *process) do(ctx context.Context, req *contract.Request, out *contract.Answer) (err error) {
	switch req.Do {
	case contract.Propose:
		out.Receipt, err = p.replica.Propose(ctx, 0, machine.Proposal{Key: req.Key, Body: req.Body, Commands: req.Commands})
		return err
	case contract.Holds:
		return p.holds(ctx, req, out)
	case contract.State:
		return p.state(ctx, req, out)
	case contract.Await:
		out.Receipt = req.Receipt
		out.Receipt.Level = p.replica.Await(ctx, req.Receipt, machine.Replicated, time.Time{})
		return nil
	case contract.Facts:
		return p.facts(req, out)
	case contract.Vote:
		return (&retention.Voter{Group: p.replica, Carrier: req.Ballot.Carrier}).Cast(ctx, *req.Ballot)
	case contract.DieAt:
		dieAt(req.Point)
		return nil
	case contract.HandOver, contract.Stand, contract.Renew, contract.Fill:
		return p.order(req)
	}
	return errors.New("a request that this process does not know: " + req.Do)
}

// order makes the replica take an action that it normally takes only by itself, if the simulation
// has built it to take orders.
func (p *process) order(req *contract.Request) error {
	r, ok := any(p.replica).(interface {
		HandOver(to string)
		Stand()
		Renew()
		Fill()
	})
	if !ok {
		return errors.New("this replica takes no orders")
	}
	switch req.Do {
	case contract.HandOver:
		r.HandOver(req.To)
	case contract.Stand:
		r.Stand()
	case contract.Renew:
		r.Renew()
	case contract.Fill:
		r.Fill()
	}
	return nil
}

func (p *process) holds(ctx context.Context, req *contract.Request, out *contract.Answer) error {
	v, err := p.replica.View(ctx, 0, req.Newest)
	if err != nil {
		return err
	}
	m := p.rules(0)
	for _, f := range req.Facts { // who knows a fact takes it for a repeat
		d := m.Decide(v, time.Now().UnixNano(), f)
		out.Holds = append(out.Holds, d.Status == machine.Duplicate)
	}
	return v.Close()
}

func (p *process) state(ctx context.Context, req *contract.Request, out *contract.Answer) error {
	out.Leader, out.Leads = p.replica.Leader(0)
	if o, ok := p.replica.Own(0); ok {
		out.Own = o.String()
	}
	v, err := p.replica.View(ctx, 0, req.Newest)
	if err != nil {
		return err
	}
	out.Differs = p.replica.Status()[0].Differs
	out.Marks = map[string]fact.Mark{}
	for o, m := range p.replica.Marks(0) {
		out.Marks[o.String()] = m
	}
	h := sha256.New()
	var size [8]byte
	v.Scan(nil, nil, func(key, value []byte) bool {
		for _, part := range [][]byte{key, value} {
			h.Write(binary.LittleEndian.AppendUint64(size[:0], uint64(len(part))))
			h.Write(part)
		}
		return true
	})
	out.Digest = hex.EncodeToString(h.Sum(nil)[:8])
	return v.Close()
}

// factsBytes bounds one answer.
const factsBytes = 1 << 20

func (p *process) facts(req *contract.Request, out *contract.Answer) error {
	o, err := fact.ParseOrigin(req.Origin)
	if err != nil {
		return err
	}
	blocks, err := p.replica.Blocks(0, o, req.After, factsBytes)
	if err != nil {
		return err
	}
	for i := range blocks {
		out.Last = blocks[i].Last()
		if err := blocks[i].Facts(func(seq uint64, f []byte) bool {
			out.Facts, out.Seqs = append(out.Facts, f), append(out.Seqs, seq)
			return true
		}); err != nil {
			return err
		}
	}
	return nil
}
