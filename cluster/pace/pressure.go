package pace

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// A host is under pressure while any of its processes serves vital requests. Load alone would be the wrong
// signal: a dozen sweeps on a quiet host would hold one another back for nobody's sake.
const (
	servingRate    = 10              // requests a second, in one process
	pressureLasts  = 2 * time.Second // after the last sign of it
	sampleInterval = 250 * time.Millisecond

	// Under pressure, the allowance is between these parts of the process's processors. It starts at the
	// minimum, because all processes of a host begin to sweep at the same moment.
	allowanceMin, allowanceMax = 0.02, 0.25
	// The allowance grows while it holds work back and enough of the host is idle. Otherwise it shrinks.
	idleMin        = 1.0 / 3
	growth, shrink = 1.2, 0.6

	// maxCharge bounds the charge for one step. A longer step was waiting, or its process was paused.
	maxCharge = 250 * time.Millisecond
)

var process atomic.Pointer[pacer]

// Start makes the process notice pressure. All processes of a host name the same marker, an empty file
// whose modification time says when any of them last served.
func Start(marker string) {
	process.Store(&pacer{marker: marker, processors: float64(runtime.GOMAXPROCS(0)), ticks: HostTicks, started: time.Now()})
}

// Serving counts a vital request, and notes whether the process is refusing requests. It never blocks.
func Serving(overloaded bool) {
	if p := process.Load(); p != nil {
		p.serving(overloaded)
	}
}

type pacer struct {
	marker     string
	processors float64
	ticks      func() (idle, total int64)
	started    time.Time

	requests                                   atomic.Int64
	countedAt, servedAt, overloadedAt, touchAt atomic.Int64 // as elapsed; 0: never

	mu                   sync.Mutex // protects the fields below
	allowance            float64    // in processors; 0: there is no pressure
	holdsBack            bool       // work has waited for the allowance since the last sample
	charged, paid        float64    // nanoseconds of work; time pays at the rate of the allowance
	paidAt, sampledAt    time.Time
	idleTicks, hostTicks int64
}

func (p *pacer) elapsed() int64 { return int64(time.Since(p.started) + pressureLasts) }

func (p *pacer) isRecent(at *atomic.Int64) bool { return p.elapsed()-at.Load() < int64(pressureLasts) }

func (p *pacer) serving(overloaded bool) {
	if overloaded {
		p.overloadedAt.Store(p.elapsed())
	}
	if p.requests.Add(1)%servingRate != 0 {
		return
	}
	now := p.elapsed()
	if now-p.countedAt.Swap(now) > int64(time.Second) {
		return
	}
	p.servedAt.Store(now)
	// The next touch is planned when this touch has ended, so a stalled disk holds one goroutine.
	if due := p.touchAt.Load(); now >= due && p.touchAt.CompareAndSwap(due, 1<<62) {
		go func() {
			if os.Chtimes(p.marker, time.Time{}, time.Now()) != nil {
				_ = os.WriteFile(p.marker, nil, 0o600) // without the marker, a process yields only to its own requests
			}
			p.touchAt.Store(p.elapsed() + int64(sampleInterval))
		}()
	}
}

// charge queues a step for payment, and returns the total at which it is paid. A step that cannot wait
// for so long stays out of the queue, so guaranteed shares never starve the other work.
func (p *pacer) charge(took, longest time.Duration) (turn float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.advance()
	work := float64(min(took, maxCharge))
	turn = max(p.charged, p.paid-work*p.allowance) + work
	if turn-p.paid <= float64(longest)*p.allowance {
		p.charged = turn
	}
	return turn
}

// until returns how long it takes to pay up to turn at the present allowance.
func (p *pacer) until(turn float64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.advance(); p.allowance == 0 || turn <= p.paid {
		return 0
	}
	p.holdsBack = true
	return time.Duration((turn - p.paid) / p.allowance)
}

// advance pays for the time that has passed, and adjusts the allowance if a sample is due.
func (p *pacer) advance() {
	now := time.Now()
	p.paid, p.paidAt = p.paid+float64(now.Sub(p.paidAt))*p.allowance, now
	age := now.Sub(p.sampledAt)
	if age < sampleInterval {
		return
	}
	p.sampledAt = now
	if !p.isRecent(&p.servedAt) && !p.othersServe() {
		p.allowance, p.charged, p.paid = 0, 0, 0
		return
	}
	idle, total := p.ticks()
	hasRoom := float64(idle-p.idleTicks) >= idleMin*float64(total-p.hostTicks)
	factor := shrink
	if age > pressureLasts || p.isRecent(&p.overloadedAt) {
		factor = 0
	} else if hasRoom && p.holdsBack {
		factor = growth
	}
	p.allowance = min(max(p.allowance*factor, allowanceMin*p.processors), allowanceMax*p.processors)
	p.idleTicks, p.hostTicks, p.holdsBack = idle, total, false
}

func (p *pacer) othersServe() bool {
	marker, err := os.Stat(p.marker)
	return err == nil && time.Since(marker.ModTime()).Abs() < pressureLasts
}

// HostTicks reads the host's idle and total time, which every Linux kernel has, unlike PSI.
// Elsewhere both stay 0, and the host counts as having room.
func HostTicks() (idle, total int64) {
	stat, _ := os.ReadFile("/proc/stat")
	var user, nice, system, iowait, irq, softirq, steal int64
	_, _ = fmt.Sscanf(string(stat), "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal)
	return idle + iowait, user + nice + system + idle + iowait + irq + softirq + steal
}
