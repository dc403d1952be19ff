package checksum

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/rpc"
)

// idleLimit is how long snapshots are held while nobody asks: they keep deleted rows on the disk.
const idleLimit = time.Minute

// Server answers for one process. It runs one job at a time, and is safe for concurrent use.
type Server struct {
	Shards int
	Open   func(shard int) (Snapshot, error)
	Holds  func(shard int) bool // nil: all

	mu     sync.Mutex
	job    *job
	closed bool
}

// job holds snapshots until they are summed, or it is cancelled.
type job struct {
	id     uint64
	start  func()
	cancel func()
	idle   *time.Timer
	done   chan struct{} // closed when the snapshots are closed and the fields below are set
	sums   []Sums
	err    error
}

// Register puts the methods on a server of calls.
func (s *Server) Register(r *rpc.Server) {
	r.Handle(MethodPin, s.pin)
	r.Handle(MethodSum, s.sum)
}

// Close ends the job. It comes before the stores are closed.
func (s *Server) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.end()
}

func (s *Server) end() {
	if j := s.job; j != nil {
		j.idle.Stop()
		j.cancel()
		<-j.done
	}
	s.job = nil
}

func (s *Server) pin(context.Context, []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.end(); s.closed {
		return nil, ended()
	}
	out := Pinned{ID: rand.Uint64()}
	var shards []Snapshot
	for shard := range s.Shards {
		if s.Holds != nil && !s.Holds(shard) {
			continue
		}
		out.Numbers = append(out.Numbers, shard)
		snap, err := s.Open(shard)
		if err != nil {
			for _, open := range shards {
				err = errors.Join(err, open.Close())
			}
			return nil, err
		}
		shards, out.Shards = append(shards, snap), append(out.Shards, snap.Basis())
	}
	ctx, cancel := context.WithCancel(context.Background())
	waiting, start := context.WithCancel(ctx)
	s.job = &job{id: out.ID, start: start, cancel: cancel, idle: time.AfterFunc(idleLimit, cancel), done: make(chan struct{})}
	go s.job.run(ctx, waiting.Done(), shards)
	return json.Marshal(out)
}

func (j *job) run(ctx context.Context, started <-chan struct{}, shards []Snapshot) {
	defer close(j.done)
	<-started
	j.sums, j.err = make([]Sums, len(shards)), ctx.Err()
	for i, snap := range shards {
		if j.err == nil {
			j.sums[i], j.err = snap.Sum(ctx)
		}
		j.err = errors.Join(j.err, snap.Close())
	}
}

// sum answers with the sums of all shards, or of none while it works.
func (s *Server) sum(ctx context.Context, raw []byte) ([]byte, error) {
	var id uint64
	if err := member.Read(raw, &id); err != nil {
		return nil, err
	}
	s.mu.Lock()
	j := s.job
	s.mu.Unlock()
	if j == nil || j.id != id {
		return nil, ended()
	}
	j.idle.Reset(idleLimit)
	j.start()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(pollWait):
		return json.Marshal([]Sums{})
	case <-j.done:
	}
	switch {
	case errors.Is(j.err, context.Canceled):
		return nil, ended()
	case j.err != nil:
		return nil, problem.Wrap(j.err, problem.Internal, "the store cannot be read to its end", "see the process's log")
	}
	return json.Marshal(j.sums)
}

func ended() error {
	return problem.New(problem.NotFound, "the snapshot is gone: the process was stopped, or another comparison began", "run one comparison at a time")
}
