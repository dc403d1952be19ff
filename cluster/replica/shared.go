package replica

import (
	"context"
	"iter"
	"log/slog"
	"time"

	"qianma/cluster/replica/state"
)

// shared is the state that all parts of a group share. Its fields do not change once the group
// runs, and the values that they point to have their own locks.
type shared struct {
	*process
	*tasks
	shard   int
	life    string // life of this copy: the process's, unless it has dropped a copy before
	log     *slog.Logger
	fsm     *state.FSM // nil in a proxy
	changed notifier   // commits, leadership, the other carrier's marks
}

func newShared(p *process, shard int) *shared {
	return &shared{process: p, tasks: newTasks(), shard: shard, log: p.cfg.Logger.With("subsystem", p.cfg.Subsystem, "shard", shard)}
}

// leadership reports the group's leader. Every part uses it.
type leadership interface {
	leader() (name string, self bool) // as far as this replica knows; "" if unknown
	leads() bool                      // this replica leads, and is ready
}

// applied is the index of the last entry in the state.
func (s *shared) applied() uint64 { return s.fsm.Meta().Index }

// activeLevel returns the format and rules version in force here.
func (s *shared) activeLevel() state.Level { return s.fsm.Meta().Level }

// request begins a call to this group on another process.
func (s *shared) request() *enc {
	e := newEnc()
	e.num(uint64(s.shard))
	return e
}

// askHello asks another process for the status of its replica of this group.
func (s *shared) askHello(ctx context.Context, process string) (hello, error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Tuning.RPCTimeout)
	defer cancel()
	raw, err := s.cfg.Calls.Call(ctx, process, methodHello, s.request().b)
	if err != nil {
		return hello{}, err
	}
	return decodeHello(raw)
}

// hellos asks processes concurrently, and yields the answers as they come. It is for the group's
// own goroutines.
func (s *shared) hellos(names []string, limit time.Duration) iter.Seq2[string, hello] {
	return func(yield func(string, hello) bool) {
		answers, errs, done := make([]hello, len(names)), make([]error, len(names)), make(chan int, len(names))
		for i, name := range names {
			s.fork(func() {
				ctx, cancel := context.WithTimeout(s.ctx, limit)
				defer cancel()
				answers[i], errs[i] = s.askHello(ctx, name)
				done <- i
			})
		}
		for range names {
			if i := <-done; errs[i] == nil && !yield(names[i], answers[i]) {
				return
			}
		}
	}
}

func namesOf(members []Member) (names []string) {
	for _, one := range members {
		names = append(names, one.Name)
	}
	return names
}
