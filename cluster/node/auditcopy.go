package node

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/member"
	"qianma/cluster/problem"
)

// Timing of the audit log's replication.
const (
	copyRetry    = time.Second      // pause after a failure
	copyIdle     = 10 * time.Second // interval without new entries, so that a holder that lost its disk is resynchronised
	copyCallMax  = 5 * time.Second
	copyFailover = 30 * time.Second // time until a second holder is used, which needs the whole log
	copyLastMax  = time.Second      // timeout for the last entries, when the process stops
)

// auditPeers are the processes of this subsystem at the other carrier, in the order in which
// they serve as witness and as holder of the copy.
func (b *Base) auditPeers() []string {
	var names []string
	for _, carrier := range b.Topology.Others(b.Config.Carrier) {
		for _, p := range b.Current().Select(carrier, b.Config.Subsystem) {
			names = append(names, p.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	self, _ := b.Topology.Find(b.Config.Name)
	at := max(self.Ordinal-1, 0) % len(names)
	return append(names[at:], names[:at]...)
}

// copyLog sends each new entry to the other carrier until ctx ends.
func (b *Base) copyLog(ctx context.Context) {
	peers := b.auditPeers()
	if len(peers) == 0 {
		return
	}
	lastGood, warned := b.Clock.Elapsed(), false
	for {
		if current := b.auditPeers(); len(current) > 0 {
			peers = current
		}
		holders := peers[:1]
		if b.Clock.Elapsed()-lastGood >= copyFailover {
			holders = peers
		}
		var err error
		for i, holder := range holders {
			if err = b.copyTo(ctx, holder); err == nil {
				if warned = false; i == 0 {
					lastGood = b.Clock.Elapsed()
				}
				break
			}
		}
		pause := copyIdle
		if err != nil {
			pause = copyRetry
			if !warned && b.Clock.Elapsed()-lastGood >= copyFailover {
				b.Log.Warn("new entries of the audit log have no copy at the other carrier", "error", err)
				warned = true
			}
		}
		select {
		case <-b.audit.records.Written():
		case <-b.Clock.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

// copyTo brings one holder up to date.
func (b *Base) copyTo(ctx context.Context, holder string) (err error) {
	send := b.sendCopy(ctx, holder)
	b.audit.copyPositions[holder], err = b.audit.log.CopyTo(b.Config.Name, b.audit.records.Until(), b.audit.copyPositions[holder], func(batch *audit.Batch) (audit.Position, error) {
		batch.Holds = b.audit.copies.Held(b.Clock.Now().UTC())
		return send(batch)
	})
	return err
}

func (b *Base) sendCopy(ctx context.Context, holder string) func(*audit.Batch) (audit.Position, error) {
	return func(batch *audit.Batch) (p audit.Position, err error) {
		raw, err := json.Marshal(batch)
		if err != nil {
			return p, err
		}
		ctx, cancel := context.WithTimeout(ctx, copyCallMax)
		defer cancel()
		if raw, err = b.Calls.Call(ctx, holder, methodCopy, raw); err != nil {
			return p, err
		}
		return p, json.Unmarshal(raw, &p)
	}
}

// serveHandOver answers member.HandOver.
func (b *Base) serveHandOver(ctx context.Context, req []byte) ([]byte, error) {
	h := new(member.HandOver)
	if err := member.Read(req, h); err != nil {
		return nil, err
	}
	b.audit.records.Flush()
	b.audit.successor.Store(h)
	return nil, b.handOver(ctx, h)
}

func (b *Base) handOver(ctx context.Context, h *member.HandOver) error {
	stays := func(process string) bool { return slices.Contains(h.Staying, process) }
	return b.audit.copies.HandOver(b.Config.Name, b.audit.log, b.audit.records.Until(), stays, b.sendCopy(ctx, h.To))
}

// serveLostLog answers member.LostLog.
func (b *Base) serveLostLog(_ context.Context, req []byte) ([]byte, error) {
	var lost member.LostLog
	if err := member.Read(req, &lost); err != nil {
		return nil, err
	}
	noted, err := b.audit.copies.End(lost.Process, b.Clock.Now().UTC(), lost.Whole)
	if err != nil {
		return nil, err
	}
	return json.Marshal(noted)
}

// serveCopy answers a process of the other carrier that keeps the copy of its log here.
func (b *Base) serveCopy(_ context.Context, req []byte) ([]byte, error) {
	var batch audit.Batch
	if err := json.Unmarshal(req, &batch); err != nil {
		return nil, problem.New(problem.Malformed, "not entries of an audit log", "check that both processes run versions that belong together")
	}
	p, err := b.audit.copies.Take(&batch, b.Clock.Now().UTC())
	if err != nil {
		return nil, err
	}
	return json.Marshal(&p)
}
