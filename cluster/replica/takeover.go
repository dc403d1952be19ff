package replica

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"

	"qianma/cluster/fact"
	"qianma/cluster/replica/state"
)

// takeOver makes this replica the only voter of its group, when the quorum is permanently lost.
func (n *raftNode) takeOver(ctx context.Context) error {
	done := make(chan error, 1)
	select {
	case n.instanceOps <- func() { done <- n.rewrite() }:
	case <-ctx.Done():
		return ctx.Err()
	case <-n.ctx.Done():
		return errClosing
	}
	return <-done
}

// rewrite replaces the end of the log while raft is stopped.
func (n *raftNode) rewrite() error {
	ra := n.currentRaft()
	if ra == nil {
		return errNotLeader
	}
	members := ra.GetConfiguration().Configuration().Servers
	n.stopInstance()
	entries, err := n.recoveryEntries(members)
	if err == nil {
		err = n.logs.StoreLogs(entries) // replaces the old tail in the same write
	}
	if startErr := n.start(); startErr != nil {
		n.fatal(startErr)
		return startErr
	}
	if err != nil {
		return err
	}
	n.log.Warn("most replicas have lost their disks; this one goes on and takes them in again", "entries", len(entries))
	return nil
}

// recoveryEntries returns the new tail of the log, starting at the first unapplied entry. The tail
// makes this replica the only voter. It ends the origin, whose next addresses the lost members may
// have assigned. And it keeps every command of the old tail, which may have been acknowledged.
func (n *raftNode) recoveryEntries(members []raft.Server) ([]*raft.Log, error) {
	var conf raft.Configuration
	for _, m := range members {
		if m.Suffrage = raft.Nonvoter; m.ID == n.self {
			m.Suffrage = raft.Voter
		}
		conf.Servers = append(conf.Servers, m)
	}
	out := []*raft.Log{{Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(conf)}}
	if own, ok := n.fsm.Own(); ok {
		h := n.header(state.KindReincarnate)
		out = append(out, &raft.Log{Type: raft.LogCommand, Data: appendIncarnations(h.Append(nil), own, n.cfg.Clock.Now())})
	}
	at := n.applied()
	last, err := n.logs.LastIndex()
	if err != nil {
		return nil, err
	}
	own, _ := n.fsm.Own()
	old := &state.OldLog{Incarnation: own.Incarnation, Seq: n.fsm.Marks()[own].Seq}
	for i := at + 1; i <= last; i++ {
		l := new(raft.Log)
		if err := n.logs.GetLog(i, l); err != nil {
			return nil, err
		}
		if l.Type != raft.LogCommand {
			continue
		}
		if keep, err := old.Keeps(l); err != nil {
			return nil, err
		} else if keep {
			out = append(out, l)
		}
	}
	term, err := n.logs.GetUint64([]byte("CurrentTerm"))
	for i, l := range out {
		l.Index, l.Term = at+1+uint64(i), term
	}
	return out, err
}

// appendIncarnations adds the payload of state.KindReincarnate: the incarnations to end and to begin.
func appendIncarnations(dst []byte, from fact.Origin, now time.Time) []byte {
	dst = binary.BigEndian.AppendUint64(dst, from.Incarnation)
	return binary.BigEndian.AppendUint64(dst, max(uint64(now.UnixNano()), from.Incarnation+1))
}
