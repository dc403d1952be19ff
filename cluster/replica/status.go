package replica

import "time"

// Status is the state of a group on this process, for operators.
type Status struct {
	Shard       int
	Role        string // leader, follower, candidate, stopped
	Leader      string // process; "" while none is known
	Term        uint64
	Commit      uint64
	Applied     uint64
	Snapshot    uint64    // index of the last snapshot
	AsOf        time.Time // proposer's time of the newest entry applied
	Swept       time.Time `json:",omitzero"` // when the last sweep ended
	SweepStuck  time.Time `json:",omitzero"` // at the leader: since when every sweep has left facts that are due
	Purged      time.Time `json:",omitzero"` // the last sweep whose deletions are in no file; zero after a start
	Queue       int       // callers that wait
	Quarantined uint64    // facts that this build did not understand
	Format      uint32    // the newest entry format that the log may hold
	FormatKnown uint32    // the newest that this build reads; above Format: an upgrade is not finished
	Rules       uint32    // rules version that validates commands
	RulesKnown  uint32    // the newest that this build has
	Differs     uint64    // samples that this replica validated differently from a leader of the same build
	Members     []Member
	MoveWaits   string   `json:",omitempty"` // why this copy, or the group that it leads, cannot follow the map yet
	Lost        []string // members that came back without their disks, if they are a majority
	Failed      string   // why this node must stop; "" while it is healthy
}
