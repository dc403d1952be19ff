package replica

import "time"

// Status is what operators see of a group on this process.
type Status struct {
	Shard       int
	Role        string // leader, follower, candidate, stopped
	Leader      string // process; "" while none is known
	Term        uint64
	Commit      uint64
	Applied     uint64
	Snapshot    uint64    // index of the last recorded one
	AsOf        time.Time // proposer's time of the newest entry applied
	Swept       time.Time `json:",omitzero"` // when the last sweep ended
	SweepStuck  time.Time `json:",omitzero"` // at the leader: since when every sweep has left facts that are due
	Purged      time.Time `json:",omitzero"` // the last sweep whose deletions are in no file; zero after a start
	Queue       int       // callers that wait
	Quarantined uint64    // facts that this build did not understand
	Format      uint32    // of log entries: the newest that the log may hold
	FormatKnown uint32    // the newest that this build reads; above Format: an upgrade is not finished
	Rules       uint32    // version that commands are judged by
	RulesKnown  uint32    // the newest that this build has
	Differs     uint64    // samples that the leader judged otherwise than this replica, of the same build
	Members     []Member
	MoveWaits   string   `json:",omitempty"` // what keeps this copy, or the group that it leads, from following the map
	Lost        []string // members that came back without their disks, when those were most; else none
	Failed      string   // why this node must stop; "" while it is well
}
