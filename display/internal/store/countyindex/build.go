package countyindex

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/display/internal/jobs"
	"qianma/display/rules"
)

// stepRows is how many rows one step of the job reads.
const stepRows = 50_000

// Job indexes the stored rows after a start, and whenever the replica was replaced.
func (x *Index) Job(replica machine.Proposer) jobs.Job {
	return jobs.Job{Name: "counties", Every: 10 * time.Second, Share: 0.1, Begin: func() jobs.Step {
		x.mu.Lock()
		defer x.mu.Unlock()
		if x.complete {
			return func(context.Context) (bool, error) { return true, nil }
		}
		return (&build{index: x, replica: replica, generation: x.generation}).step
	}}
}

// build is a pass over all shards.
type build struct {
	index      *Index
	replica    machine.Proposer
	generation int // Index.generation when the pass began
	shard      int
	next       []byte // where the shard's scan continues
}

func (b *build) step(ctx context.Context) (done bool, err error) {
	view, err := b.replica.View(ctx, b.shard, false)
	if err != nil {
		return false, err
	}
	next := rules.ScanDivisions(view, b.next, stepRows, b.index.Add)
	if err := view.Close(); err != nil {
		return false, err
	}
	b.next = next
	if next == nil {
		b.shard++
	}
	if b.shard < b.replica.Shards() {
		return false, nil
	}
	b.index.mu.Lock()
	defer b.index.mu.Unlock()
	b.index.complete = b.generation == b.index.generation
	return true, nil
}
