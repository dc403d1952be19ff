package member

import (
	"context"
	"encoding/json"

	"qianma/cluster/problem"
)

// Methods on a replica's RPC server.
const (
	MethodLoss    = "member.loss"
	MethodRecover = "member.recover"
)

// OnlyCopy refuses a recovery from a replica that holds facts that no other process has.
const OnlyCopy problem.Code = "only_copy"

// Loss is the state of a group's voters, as one voter finds them. Only a process that still has the
// disk it voted with knows any voters.
type Loss struct {
	Shard  int      `json:"shard"`
	Leader string   `json:"leader"` // process; "" while none is known
	Kept   []string `json:"kept"`   // voters with the disks they voted with
	Lost   []string `json:"lost"`   // voters that came back without
	Away   []string `json:"away"`   // voters that do not answer: nothing is known of their disks
	Alone  uint64   `json:"alone"`  // facts that no other carrier is known to hold
}

// Final reports whether the quorum is lost for good, even if all processes are started.
func (l *Loss) Final() bool {
	return l.Leader == "" && len(l.Lost) >= (len(l.Kept)+len(l.Lost)+len(l.Away)+1)/2
}

// AskLoss asks a process for the state of a group's voters.
func AskLoss(ctx context.Context, c Calls, process string, shard int) (Loss, error) {
	raw, err := ask(ctx, c, process, MethodLoss, Group{shard})
	if err != nil {
		return Loss{}, err
	}
	var l Loss
	return l, json.Unmarshal(raw, &l)
}

// Recover has the last replica that has its disk go on without the others, and take
// them in again.
type Recover struct {
	Shard int  `json:"shard"`
	Force bool `json:"force"` // even if it holds the only copy of some facts
	Check bool `json:"check"` // only say whether it would
}

// Ask returns when the replica has taken the group over; it leads a moment later.
func (r Recover) Ask(ctx context.Context, c Calls, process string) error {
	_, err := ask(ctx, c, process, MethodRecover, r)
	return err
}
