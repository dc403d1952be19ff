package codepath

import (
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// The calls between displays and code servers. Each takes and returns JSON.
const (
	// MethodCheckpoint returns a process's Checkpoint.
	MethodCheckpoint = "display.Checkpoint"
	// MethodNewest is MethodCheckpoint with every write that the display's carrier has acknowledged.
	MethodNewest = "display.NewestCheckpoint"
	// MethodLooks searches a process's record of lookups by gates and booths.
	MethodLooks = "display.Looks"
)

// Checkpoint says which facts a process has, and how current they are. A code server has no raft leader to
// tell it the age of its data. Instead it fetches a display's Checkpoint: once it has the same facts, it is
// at least as current. The fields are ages and not times, so the two clocks need not agree.
type Checkpoint struct {
	// Facts is the number of facts of each origin, in all shards.
	Facts map[string]uint64 `json:"facts"`
	// Known is false while the process is empty, starting or being restored. It then has no ages.
	Known bool `json:"known"`
	// Age is how long ago these were all the facts of the process's carrier.
	Age time.Duration `json:"age_ns"`
	// OthersAge is the same for the other carriers; 0 if there are none.
	OthersAge time.Duration `json:"others_age_ns"`
	Floor     Floor         `json:"floor"`
}

// Floor is a lower bound on the test data in the province, by which a process detects a middle store that
// has lost data.
type Floor struct {
	// Tests is the number of facts, by pb.OriginKey, below which a middle store has lost data.
	Tests map[uint64]uint64 `json:"tests,omitempty"`
	// Retired is source.Config.Retired.
	Retired map[uint64]bool `json:"retired,omitempty"`
}

// Marks is Tests in the form of source.Config.Floor.
func (f Floor) Marks() (marks pb.Marks) {
	for origin, seq := range f.Tests {
		marks = append(marks, pb.Mark{Origin: origin, Seq: seq})
	}
	return marks
}
