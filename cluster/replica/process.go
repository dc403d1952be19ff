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

// process is what the groups of this process share. Nothing in it changes once they
// run, but for dying, sealed and layout.
type process struct {
	cfg     Config
	life    string // of Config.Dir
	started time.Time
	disk    *raftlog.Store   // the logs of all groups
	fail    *raftlog.Failure // of the states
	cache   *pebble.Cache
	metrics *metrics
	purging chan struct{} // holds one while a group purges
	dying   atomic.Bool   // Config.Fatal was called

	sealed atomic.Pointer[time.Time] // until when no write is committed here

	knows  func() state.Level // of this build
	layout atomic.Pointer[Layout]
	laying sync.Mutex // held to replace layout, or to act on its not being replaced
}

// fatal ends this node, once. What is under way is answered with "unknown".
func (p *process) fatal(err error) {
	if !p.dying.CompareAndSwap(false, true) {
		return
	}
	if p.fail != nil {
		p.fail.Refuse(err)
	}
	go p.cfg.Fatal(fmt.Errorf("replica: this node must stop: %w", err))
}

// failed is why this node must stop; nil while it is well.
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
