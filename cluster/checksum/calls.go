package checksum

import (
	"context"
	"encoding/json"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
)

// Methods of every process that has a store.
const (
	MethodPin = "checksum.pin"
	MethodSum = "checksum.sum"
)

const (
	callLimit = 10 * time.Second
	pollWait  = time.Second // for the sums, within one call
	pollTries = 5           // in a row that may fail
)

// Pinned names the snapshots that a process holds.
type Pinned struct {
	ID     uint64  `json:"id"`
	Shards []Basis `json:"shards"`
	// Numbers says which shard each of Shards is. Older builds have all, and do not say.
	Numbers []int `json:"numbers,omitempty"`
}

// Pin makes a process take a snapshot of each shard, which replaces its earlier snapshots.
func Pin(ctx context.Context, c member.Calls, process string) (p Pinned, err error) {
	err = call(ctx, c, process, MethodPin, 0, &p)
	return p, err
}

// Sum asks until the process has summed them all.
func (p Pinned) Sum(ctx context.Context, c member.Calls, process string) (shards []Sums, err error) {
	for failed := 0; len(shards) < len(p.Shards); {
		if err = call(ctx, c, process, MethodSum, p.ID, &shards); err == nil {
			failed = 0
			continue
		}
		if failed++; failed == pollTries || !problem.Is(err, problem.Unavailable) && !problem.Is(err, problem.Unknown) && !problem.Is(err, problem.Overloaded) {
			return nil, err
		}
		select {
		case <-time.After(pollWait):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return shards, nil
}

func call(ctx context.Context, c member.Calls, process, method string, id uint64, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	req, _ := json.Marshal(id) // a number
	raw, err := c.Call(ctx, process, method, req)
	if err != nil {
		return err
	}
	return member.Read(raw, answer)
}
