package replica

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// process is the state that all groups of this process share. Once they run, only dying, sealed and
// layout change.
type process struct {
	cfg     Config
	life    string // life of Config.Dir
	started time.Time
	disk    *raftlog.Store   // the logs of all groups
	fail    *raftlog.Failure // records a failure of any group's state store
	cache   *pebble.Cache
	metrics *metrics
	purging chan struct{} // semaphore: one group purges at a time
	dying   atomic.Bool   // Config.Fatal was called

	sealed atomic.Pointer[time.Time] // no write is committed here until this time

	maxLevel func() state.Level // newest versions that this build supports
	layout   atomic.Pointer[Layout]
	layoutMu sync.Mutex // held to replace layout, or to act while it cannot be replaced
}

// fatal stops this node, once. Requests in flight are answered with "unknown".
func (p *process) fatal(err error) {
	if !p.dying.CompareAndSwap(false, true) {
		return
	}
	if p.fail != nil {
		p.fail.Refuse(err)
	}
	go p.cfg.Fatal(fmt.Errorf("replica: this node must stop: %w", err))
}

// failed returns the reason why this node must stop, or nil while it is healthy.
func (p *process) failed() error {
	if err := p.disk.Failed(); err != nil {
		return err
	}
	return p.fail.Err()
}

// greeting is the part of a hello that needs no group.
func (p *process) greeting() hello {
	l := p.layout.Load()
	return hello{version: l.Version, nonvoter: l.isNonvoter(p.cfg.Name)}
}
