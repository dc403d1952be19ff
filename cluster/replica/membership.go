package replica

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/replica/state"
)

// configuration is the part of raftNode that membership uses. Raft calls a group's members its
// configuration.
type configuration interface {
	leadership
	members() []Member
	isMember() bool
	bootstrap([]Member) error
	addNonvoter(name, life string) error
	addVoter(name, life string) error
	demote(name, life string) error
	removeServer(name, life string) error
	apply(state.Kind, []byte) (any, error)
	snapshot(trailing uint64) error
	watchMembers()
	takeOver(context.Context) error
}

// otherCopy counts the facts of this carrier that would be lost with its disks.
type otherCopy interface{ lacks() uint64 }

// membership adds and removes members. It also runs the group's periodic work: raising versions,
// taking snapshots, and rotating generations of idempotency keys.
type membership struct {
	*shared
	raft         configuration
	carrier      otherCopy
	lost         atomic.Pointer[member.Loss] // set if the quorum is permanently lost
	checkingLoss atomic.Bool                 // a check for such a loss is running
	changing     atomic.Bool                 // a membership change is running
	asked        atomic.Bool                 // a process waits for its place in a placed group
	snapshotting atomic.Bool                 // a snapshot or a key rotation is running
	raising      atomic.Bool                 // others are being asked whether they know newer rules

	unanswered atomic.Pointer[time.Time] // when a member of the new group first failed to report its versions

	mu         sync.Mutex // protects the fields below
	rotated    time.Time  // when this process last saw keys rotate
	seenKeys   uint32     // the last generation of keys seen; 0: none
	mismatches mismatchReports
}

// mismatchReports lists the replicas that validated one entry differently from this leader.
type mismatchReports struct {
	entry uint64
	by    map[string]bool
}

func newMembership(s *shared, raft configuration, carrier otherCopy) *membership {
	return &membership{shared: s, raft: raft, carrier: carrier, rotated: time.Now()}
}
