package replica

import (
	"fmt"
	"reflect"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"qianma/cluster/replica/state"
)

// raftInstance is one raft.Raft and the resources that it owns. The guards replace it when the
// library is stuck.
type raftInstance struct {
	raft    *raft.Raft
	started time.Time
	trans   *transport
	notify  chan bool // reports gaining and losing leadership
	obs     *raft.Observer
	seen    chan raft.Observation
	done    chan struct{}
	wait    sync.WaitGroup
	uses    int           // calls that wait for an answer of raft; guarded by raftNode.mu
	idle    chan struct{} // closed when uses has come to 0 after the instance was retired
}

// raftConfig is for all instances of a group.
func raftConfig(t *Tuning, self raft.ServerID) *raft.Config {
	conf := raft.DefaultConfig()
	conf.LocalID = self
	conf.HeartbeatTimeout, conf.ElectionTimeout = t.Election, t.Election
	conf.LeaderLeaseTimeout = t.Lease
	conf.CommitTimeout = t.CommitTimeout
	conf.MaxAppendEntries = messageEntries
	conf.BatchApplyCh = true
	conf.ShutdownOnRemove = false
	conf.TrailingLogs = t.TrailingLogs
	conf.SnapshotThreshold = t.SnapshotEntries
	conf.SnapshotInterval = 30 * time.Second
	conf.NoSnapshotRestoreOnStart = true // the state is on disk
	conf.NoLegacyTelemetry = true
	return conf
}

// newInstance starts raft on a log and a state.
func newInstance(conf *raft.Config, logs *heldLog, votes raft.StableStore, fsm *state.FSM, l *streamLayer, timeout time.Duration, f *followers, resume resumer, rate func(raft.ServerID) int64) (*raftInstance, error) {
	in := &raftInstance{started: time.Now(), notify: make(chan bool, 64), seen: make(chan raft.Observation, 16),
		done: make(chan struct{}), idle: make(chan struct{})}
	conf.NotifyCh = in.notify
	in.trans = newTransport(l, timeout, conf.Logger, f, logs)
	in.trans.resume, in.trans.rate = resume, rate
	var err error
	in.raft, err = raft.NewRaft(conf, fsm, logs, votes, fsm.Snapshots(), in.trans)
	if err != nil {
		in.trans.Close()
		return nil, fmt.Errorf("replica: start raft: %w", err)
	}
	in.obs = raft.NewObserver(in.seen, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	})
	in.raft.RegisterObserver(in.obs)
	return in, nil
}

// await returns the error of a future, or raft.ErrRaftShutdown once the instance has stopped. Raft
// never completes futures that are still queued at shutdown. Its futures have a ShutdownCh field
// for this purpose, but it sets the field only for snapshots.
func (in *raftInstance) await(f raft.Future) error {
	if v := reflect.ValueOf(f); v.Kind() == reflect.Pointer {
		if ended := v.Elem().FieldByName("ShutdownCh"); ended.CanSet() && ended.IsNil() {
			ended.Set(reflect.ValueOf(in.done))
		}
	}
	return f.Error()
}

// stop ends the instance and waits for everything it started. The instance must have no users left.
func (in *raftInstance) stop() error {
	in.raft.DeregisterObserver(in.obs)
	in.trans.endSnapshots()
	err := in.raft.Shutdown().Error()
	in.trans.Close()
	close(in.done)
	in.wait.Wait()
	return err
}
