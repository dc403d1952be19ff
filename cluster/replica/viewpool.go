package replica

import (
	"sync"
	"time"

	"qianma/cluster/machine"
)

const (
	idleViewsMax = 64
	// viewLife bounds how long a view is reused. An open view holds memtables and compacted files,
	// and a purge waits for it.
	viewLife = 200 * time.Millisecond
)

// viewPool reuses the views of a state while the state does not change. Opening a snapshot and its
// iterators costs several times as much as reading one person's rows. It is safe for concurrent use.
type viewPool struct {
	open func() (machine.View, error)

	mu       sync.Mutex
	current  *viewSet // nil until a view is taken
	changing bool
}

// viewSet holds views of one version of the state.
type viewSet struct {
	idle   []fallibleView
	expiry *time.Timer
}

// fallibleView reports its first failed read while it is still open.
type fallibleView interface {
	machine.View
	Err() error
}

// take returns a view of the state as it is now. Closing the view returns it to the pool.
func (p *viewPool) take() (machine.View, error) {
	set, idle := p.takeIdle()
	if idle != nil {
		return &pooledView{idle, p, set}, nil
	}
	opened, err := p.open()
	if v, ok := opened.(fallibleView); ok && set != nil {
		return &pooledView{v, p, set}, nil
	}
	return opened, err
}

// takeIdle returns the current set and one of its views, if it has any. During a change there is no set.
func (p *viewPool) takeIdle() (set *viewSet, v fallibleView) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changing {
		return nil, nil
	}
	if p.current == nil {
		p.current = &viewSet{expiry: time.AfterFunc(viewLife, p.expire)}
	}
	set = p.current
	if last := len(set.idle) - 1; last >= 0 {
		v, set.idle = set.idle[last], set.idle[:last]
	}
	return set, v
}

// put reports whether the pool has kept the view.
func (p *viewPool) put(set *viewSet, v fallibleView) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if set != p.current || len(set.idle) == idleViewsMax {
		return false
	}
	set.idle = append(set.idle, v)
	return true
}

// expire ends the reuse of all views that are open.
func (p *viewPool) expire() {
	p.mu.Lock()
	set := p.current
	p.current = nil
	p.mu.Unlock()
	if set == nil {
		return
	}
	set.expiry.Stop()
	for _, v := range set.idle {
		_ = v.Close() // a view reports a failed read to its store's owner
	}
}

// change calls fn, which writes or closes the state. No view is reused meanwhile, because readers can
// learn of a write before fn returns. Calls must not overlap.
func (p *viewPool) change(fn func()) {
	p.setChanging(true)
	defer p.setChanging(false)
	p.expire()
	fn()
}

func (p *viewPool) setChanging(changing bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.changing = changing
}

// pooledView is one use of a view.
type pooledView struct {
	fallibleView // nil once it is back in the pool
	pool         *viewPool
	set          *viewSet
}

// Err implements fallibleView.
func (v *pooledView) Err() error {
	if v.fallibleView == nil {
		return nil
	}
	return v.fallibleView.Err()
}

// Close implements machine.View. It may be called twice.
func (v *pooledView) Close() error {
	if v.fallibleView == nil {
		return nil
	}
	if v.set != nil && v.Err() == nil && v.pool.put(v.set, v.fallibleView) {
		v.fallibleView = nil
		return nil
	}
	v.set = nil
	return v.fallibleView.Close()
}
