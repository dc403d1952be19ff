package supervise

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/host/cgroup"
	"qianma/services/qianma/internal/host/control"
)

// Spec describes a process to supervise.
type Spec struct {
	Name       string
	Carrier    string
	Subsystem  string
	Path       string   // program
	Args       []string // before --config
	ConfigFile string   // absolute; passed last, as --config, which lets Find recognise the process
	Dir        string   // its data directory; when it is deleted the process is started again, empty
	Log        string   // file for its output
	HTTP       string   // host:port where /readyz answers
	Listen     string   // behind NAT: the private IP address at which this host reaches HTTP
	Stage      int      // stages stop from the highest to the lowest
	Early      bool     // starts before the other processes, in the order of Stage
	Wrap       []string // command that the program is started under, e.g. in a network namespace
	Env        []string // added to ours
	Nice       int      // niceness, for both CPU and the OOM killer
	Idle       bool     // stays down until somebody starts it
	// Prepare makes everything the process needs on disk. It runs before every
	// start and must be safe to repeat.
	Prepare func() error
	// MemoryLimit returns the number of bytes above which the process is killed. It is called after each start or
	// adoption. Nil or 0 means no limit.
	MemoryLimit func() int64
}

// Tuning holds the supervisor's timeouts and limits. Zero fields get defaults.
type Tuning struct {
	BackoffMin time.Duration // first restart delay, which leaves time to delete a directory after a kill; 0: 1 s
	BackoffMax time.Duration // longest restart delay; 0: 15 s
	Steady     time.Duration // uptime after which the backoff is reset; 0: 10 s
	Grace      time.Duration // between SIGTERM and SIGKILL; 0: 15 s
	FirstWait  time.Duration // longest wait for Early processes to be ready; 0: 20 s
	ProbeFast  time.Duration // between /readyz while not ready; 0: 100 ms
	ProbeSlow  time.Duration // between /readyz once ready; 0: 2 s
	Tick       time.Duration // between looks at directories, logs and CPU; 0: 1 s
	LogMax     int64         // bytes at which a log is rotated; 0: 16 MiB
	LogKeep    int           // rotated logs kept for a process; 0: 2
}

func (t Tuning) withDefaults() Tuning {
	t.BackoffMin = cmp.Or(t.BackoffMin, time.Second)
	t.BackoffMax = cmp.Or(t.BackoffMax, 15*time.Second)
	t.Steady = cmp.Or(t.Steady, 10*time.Second)
	t.Grace = cmp.Or(t.Grace, 15*time.Second)
	t.FirstWait = cmp.Or(t.FirstWait, 20*time.Second)
	t.ProbeFast = cmp.Or(t.ProbeFast, 100*time.Millisecond)
	t.ProbeSlow = cmp.Or(t.ProbeSlow, 2*time.Second)
	t.Tick = cmp.Or(t.Tick, time.Second)
	t.LogMax = cmp.Or(t.LogMax, 16<<20)
	t.LogKeep = cmp.Or(t.LogKeep, 2)
	return t
}

// Config configures a Supervisor.
type Config struct {
	Province  string
	Specs     []Spec
	NoRestart bool         // begin with a hold on everything
	Logger    *slog.Logger // receives process events; nil discards them
	Clock     clock.Clock  // nil: the machine's
	// Time, if not nil, receives the clock offsets of the supervised processes.
	Time   *clock.Common
	Tuning Tuning
	// Cgroup is an enabled tree in which each process gets a subgroup; empty: none.
	Cgroup cgroup.Tree
}

// Supervisor starts, monitors and restarts processes. It is safe for concurrent use.
type Supervisor struct {
	cfg     Config
	clock   clock.Clock
	log     *slog.Logger
	tune    Tuning
	since   time.Time
	keepers []*keeper
	http    *http.Client
	ctx     context.Context // cancelled by Close and Leave
	cancel  context.CancelFunc
	wg      sync.WaitGroup
	closed  sync.Once

	mu      sync.Mutex // protects the fields below
	holds   []control.Hold
	closing bool
	changed chan struct{}
}

// Open adopts the processes that are already running, and starts no others until Start. The caller must hold the
// data directory's lock.
func Open(cfg Config) (*Supervisor, error) {
	running, err := Find(configs(cfg.Specs))
	if err != nil {
		return nil, err
	}
	s := &Supervisor{cfg: cfg, clock: cfg.Clock, log: cfg.Logger, tune: cfg.Tuning.withDefaults(), changed: make(chan struct{})}
	if s.clock == nil {
		s.clock = clock.Real
	}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	s.since = s.clock.Now()
	s.http = &http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 1}}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if cfg.NoRestart {
		s.holds = []control.Hold{{}}
	}
	for _, spec := range cfg.Specs {
		s.keepers = append(s.keepers, newKeeper(s, spec))
	}
	for _, k := range s.keepers {
		k.adopt(running)
		s.wg.Go(k.run)
	}
	s.wg.Go(s.housekeeping)
	return s, nil
}

func configs(specs []Spec) map[string]string {
	m := make(map[string]string, len(specs))
	for _, spec := range specs {
		m[spec.ConfigFile] = spec.Name
	}
	return m
}

// Start starts all processes that are neither idle nor stopped. Early processes go first, stage by stage, for at
// most Tuning.FirstWait. Start does not wait for the remaining processes; use Wait for that.
func (s *Supervisor) Start(ctx context.Context) error {
	bounded, cancel := context.WithTimeout(ctx, s.tune.FirstWait)
	defer cancel()
	stages := s.stages()
	slices.Reverse(stages)
	for _, stage := range stages {
		inStage := func(k *keeper) bool { return k.spec.Early && k.spec.Stage == stage }
		s.enableMatching(inStage)
		if err := s.Wait(bounded, func(p control.Process) bool { return inStage(s.find(p.Name)) }); err != nil && ctx.Err() != nil {
			return ctx.Err()
		}
	}
	s.enableMatching(func(*keeper) bool { return true })
	return nil
}

func (s *Supervisor) enableMatching(pick func(*keeper) bool) {
	for _, k := range s.keepers {
		if pick(k) && !k.spec.Idle {
			k.enable()
		}
	}
}

// Wait blocks until every process that pick selects is ready or stopped, or ctx ends. A nil pick selects all.
func (s *Supervisor) Wait(ctx context.Context, pick func(control.Process) bool) error {
	return s.waitFor(ctx, func() bool {
		for _, p := range s.List() {
			if (pick == nil || pick(p)) && p.State != control.Ready && p.State != control.Stopped {
				return false
			}
		}
		return true
	})
}

// waitFor blocks until the condition holds or ctx ends. It checks again after every state change.
func (s *Supervisor) waitFor(ctx context.Context, holds func() bool) error {
	for {
		changed := s.Changed()
		if holds() {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Changed returns a channel that is closed at the next change of any process's state.
func (s *Supervisor) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *Supervisor) broadcastChange() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.changed)
	s.changed = make(chan struct{})
}

// List returns every process, in the order of the specs.
func (s *Supervisor) List() []control.Process { return snapshots(s.keepers) }

// snapshots reads /proc once for each keeper.
func snapshots(keepers []*keeper) []control.Process {
	out := make([]control.Process, 0, len(keepers))
	for _, k := range keepers {
		out = append(out, k.snapshot())
	}
	return out
}

// Report returns the selected processes, with the supervisor's own state and holds.
func (s *Supervisor) Report(sel control.Selector) control.Report {
	ps := snapshots(s.pick(sel))
	s.mu.Lock()
	defer s.mu.Unlock()
	return control.Report{
		Province: s.cfg.Province, PID: os.Getpid(), Since: s.since, Closing: s.closing,
		Holds: s.activeHoldsLocked(), Processes: ps,
	}
}

func (s *Supervisor) find(name string) *keeper {
	i := slices.IndexFunc(s.keepers, func(k *keeper) bool { return k.spec.Name == name })
	if i < 0 {
		return nil
	}
	return s.keepers[i]
}

func (s *Supervisor) pick(sel control.Selector) []*keeper {
	var out []*keeper
	for _, k := range s.keepers {
		if sel.Match(k.spec.Name, k.spec.Carrier, k.spec.Subsystem) {
			out = append(out, k)
		}
	}
	return out
}

// Close stops all processes, stage by stage from the highest, and waits for them. If ctx ends first, it kills the
// remaining processes at once.
func (s *Supervisor) Close(ctx context.Context) error {
	var err error
	s.closed.Do(func() {
		s.mu.Lock()
		s.closing = true
		s.mu.Unlock()
		for _, stage := range s.stages() {
			err = errors.Join(err, s.stopStage(ctx, stage))
		}
		s.cancel()
		s.http.CloseIdleConnections()
	})
	s.wg.Wait()
	return err
}

// Leave stops supervising. The processes keep running, for another supervisor to adopt.
func (s *Supervisor) Leave() {
	s.closed.Do(func() {
		s.cancel()
		s.http.CloseIdleConnections()
	})
	s.wg.Wait()
}

// stages returns the stage numbers in use, highest first.
func (s *Supervisor) stages() []int {
	var out []int
	for _, k := range s.keepers {
		out = append(out, k.spec.Stage)
	}
	slices.Sort(out)
	out = slices.Compact(out)
	slices.Reverse(out)
	return out
}

func (s *Supervisor) stopStage(ctx context.Context, stage int) error {
	var wg sync.WaitGroup
	errs := make([]error, len(s.keepers))
	for i, k := range s.keepers {
		if k.spec.Stage == stage {
			wg.Go(func() {
				if err := k.stop(ctx); err != nil {
					errs[i] = fmt.Errorf("%s: %w", k.spec.Name, err)
				}
			})
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}
