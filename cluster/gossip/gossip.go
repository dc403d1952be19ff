// Package gossip keeps a set of lines that a group of processes all hold.
//
// A line that is added is on this process's disk when Add returns, and was sent to every other
// process of the group at once. Each asks the others in turn for new lines: every five seconds, and
// a second after one of them was out of reach. Lines are never changed; each has a time after which
// it does not matter and is dropped. There is no leader and no majority: any process takes lines
// and any two that can talk come to hold the same.
//
// A process that starts asks all others at once, and goes on asking the peers that have not
// answered: Settled and Complete say how far it has come.
//
// The package does not interpret lines: Take validates them. It suits small, rare and unordered
// records, such as grants, because every process holds all of them. A Set is safe for concurrent
// use.
package gossip

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/rpc"
)

// Bounds.
const (
	MaxLine       = 1 << 20
	maxLines      = 1 << 20         // number of lines from which Add refuses
	maxPart       = 4 << 20         // bytes of one answer
	pollInterval  = 5 * time.Second // polling interval while all peers answer
	retryInterval = time.Second     // the same after a call that failed
	pushMax       = time.Second     // how long an answer waits for all to have a line
	callMax       = 5 * time.Second // on a machine that is busy a second is too short
	settleTimeout = 5 * time.Second // how long a process that starts waits for most others
)

// Caller makes a call to a named process; *rpc.Pool does.
type Caller interface {
	Call(ctx context.Context, peer, method string, request []byte) ([]byte, error)
}

// Config configures a Set.
type Config struct {
	Name  string   // name of the set, the same at all processes
	File  string   // where the lines are kept
	Peers []string // the other processes
	Calls Caller
	Clock clock.Clock  // nil: the machine's
	Log   *slog.Logger // nil: no logging
	// Take validates and applies a line. It is called for each line that is not held, one at a
	// time, and returns until when the line matters. A line it refuses is not held.
	Take func(line string) (until time.Time, err error)
	// Needed lists lines that stay although their time may be over, and Void lists lines that are
	// dropped before their time, each once. Neither is called concurrently with Take, and both may
	// be nil.
	Needed func(horizon time.Time) []string
	Void   func() []string
	// Newest is when the latest line that was taken was made; zero: none was. It stands in for the time
	// of the last sweep where that is not known. Nil: the clock is believed then.
	Newest func() time.Time
}

// Set is the lines as this process holds them.
type Set struct {
	cfg   Config
	runID uint64 // random; positions of lines are valid only within one run
	start start

	mu         sync.Mutex
	lines      []entry
	last       uint64 // the last position that was given
	held       map[string]bool
	file       *os.File
	lastAnswer time.Duration // when a peer last answered, as elapsed; 0: none has

	damaged bool          // the file is to be written anew before anything is appended
	dropped bool          // it has lines that are no longer held
	swept   time.Duration // as elapsed
	forget  func(time.Time)

	positions         map[string][2]uint64 // by peer: its run, and how many of its lines were read
	asking            map[string]bool      // peers that have not answered yet
	compared          map[string]bool      // peers whose lines were all read at some time in this run
	settled, complete atomic.Bool
	reading           atomic.Int32    // pulls that have an answer, and have not ended
	missed            chan struct{}   // a peer that was asked is out of reach: so may this process be
	ctx               context.Context // ends with Close
	stop              context.CancelFunc
	wg                sync.WaitGroup
}

// Open reads the file. Nothing is asked or told until Run.
func Open(cfg Config) (*Set, error) {
	if cfg.Clock == nil {
		cfg.Clock = clock.Real
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	s := &Set{cfg: cfg, runID: rand.Uint64() | 1, held: map[string]bool{}, positions: map[string][2]uint64{}, asking: map[string]bool{}, missed: make(chan struct{}, 1)}
	s.ctx, s.stop = context.WithCancel(context.Background())
	s.swept = cfg.Clock.Elapsed()
	s.compared = map[string]bool{}
	s.updateProgress()
	return s, s.load()
}

// Register answers the other processes.
func (s *Set) Register(r *rpc.Server) {
	r.Handle(s.method("Push"), func(_ context.Context, req []byte) ([]byte, error) {
		_, err := s.take(strings.Split(string(req), "\n"))
		return nil, err
	})
	r.Handle(s.method("Pull"), func(_ context.Context, req []byte) ([]byte, error) { return s.servePull(string(req)) })
}

func (s *Set) method(name string) string { return "gossip." + s.cfg.Name + "." + name }

// Run asks the others, and drops lines that have ended, until Close.
func (s *Set) Run() {
	s.wg.Go(func() {
		began := s.cfg.Clock.Elapsed()
		for next := rand.IntN(max(1, len(s.Peers()))); ; next++ {
			s.sweep()
			if s.cfg.Clock.Elapsed()-began >= settleTimeout && s.reading.Load() == 0 {
				s.settled.Store(true)
			}
			// A peer that hangs delays no other.
			peers := s.Peers()
			for i, peer := range peers {
				if s.beginPull(peer, i == next%len(peers)) {
					s.wg.Go(func() { s.endPull(peer, s.pull(s.ctx, peer)) })
				}
			}
			select {
			case <-s.cfg.Clock.After(pollInterval):
			case <-s.missed:
				select {
				case <-s.cfg.Clock.After(retryInterval):
				case <-s.ctx.Done():
				}
			case <-s.ctx.Done():
			}
			if s.ctx.Err() != nil {
				return
			}
		}
	})
}

// Settled reports whether this process may act on its lines: since it started it has read the lines
// of a majority of the group, itself included, or has tried to for five seconds.
func (s *Set) Settled() bool { return s.settled.Load() }

// Complete reports whether it has read the lines of every other process since it started.
func (s *Set) Complete() bool { return s.complete.Load() }

// updateProgress derives Settled and Complete from the peers that were read. The caller holds mu.
func (s *Set) updateProgress() {
	maps.DeleteFunc(s.compared, func(peer string, _ bool) bool { return !slices.Contains(s.cfg.Peers, peer) })
	if 2*(len(s.compared)+1) > len(s.cfg.Peers)+1 {
		s.settled.Store(true)
	}
	s.complete.Store(len(s.compared) == len(s.cfg.Peers))
}

// beginPull reports whether to pull from a peer now, and if so marks the pull as running. A peer is due if it is its turn or
// it was never read completely, unless a pull from it is running.
func (s *Set) beginPull(peer string, turn bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.asking[peer] || s.compared[peer] && !turn {
		return false
	}
	s.asking[peer] = true
	return true
}

func (s *Set) endPull(peer string, answered bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.asking, peer)
	if !answered {
		select {
		case s.missed <- struct{}{}:
		default:
		}
	}
}

// Close stops the polling and closes the file. It may be called twice.
func (s *Set) Close() error {
	s.stop()
	s.wg.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		return nil
	}
	err := s.file.Close()
	s.file = nil
	return err
}

// Heard is how long ago another process answered; false: none has yet.
func (s *Set) Heard() (ago time.Duration, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Clock.Elapsed() - s.lastAnswer, s.lastAnswer != 0
}

// Peers are the other processes.
func (s *Set) Peers() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Peers
}

// SetPeers replaces the list of the other processes.
func (s *Set) SetPeers(peers []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cfg.Peers = peers
	s.updateProgress()
}

// Lines returns the number of lines held.
func (s *Set) Lines() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.lines)
}

// Add stores a line here, sends it to all peers, and returns the peers that have it so far. The others pull it later.
func (s *Set) Add(ctx context.Context, line string) (holders []string, err error) {
	if !s.holds(line) && s.Lines() >= maxLines { // a peer's line is never refused: it was acknowledged
		return nil, problem.New(problem.Unavailable, "this process holds as many records as it can; nothing was stored", "try again when older ones have ended")
	}
	return s.AddUrgent(ctx, line)
}

// AddUrgent is Add for a line that a full set takes too.
func (s *Set) AddUrgent(ctx context.Context, line string) (holders []string, err error) {
	if len(line) > MaxLine || strings.ContainsRune(line, '\n') {
		return nil, problem.New(problem.TooLarge, "this is too large to be shared by all processes", "send less at a time")
	}
	if err := s.takeOwn(line); err != nil {
		return nil, err
	}
	peers := s.Peers()
	acks := make(chan string, len(peers))
	for _, peer := range peers {
		s.wg.Go(func() { s.push(peer, line, acks) })
	}
	deadline := time.After(pushMax)
	for range peers {
		select {
		case peer := <-acks:
			if peer != "" {
				holders = append(holders, peer)
			}
		case <-deadline:
			return holders, nil
		case <-ctx.Done():
			return holders, nil
		}
	}
	return holders, nil
}

// push sends a line to a peer. After the first attempt it sends the peer's name to acks, or "" if that attempt failed.
// It then keeps retrying until callMax has passed.
func (s *Set) push(peer, line string, acks chan<- string) {
	ctx, cancel := context.WithTimeout(s.ctx, callMax)
	defer cancel()
	for tries := 0; ctx.Err() == nil; tries++ {
		_, err := s.cfg.Calls.Call(ctx, peer, s.method("Push"), []byte(line))
		switch {
		case err == nil && tries == 0:
			acks <- peer
		case tries == 0:
			acks <- ""
		}
		if err == nil {
			return
		}
		select {
		case <-s.cfg.Clock.After(retryInterval):
		case <-ctx.Done():
		}
	}
}

// take holds lines that are new, on disk before it returns.
func (s *Set) take(lines []string) (added int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		return 0, problem.New(problem.Unavailable, "this process is being stopped", "ask another one")
	}
	var fresh []entry
	now, taken := s.horizon(), map[string]bool{}
	for _, line := range lines {
		if line == "" || s.held[line] || taken[line] {
			continue
		}
		taken[line] = true
		if until, takeErr := s.cfg.Take(line); takeErr != nil {
			err = takeErr
		} else if until.After(now) {
			fresh = append(fresh, entry{text: line, until: until})
		}
	}
	if len(fresh) == 0 {
		return 0, err
	}
	if storeErr := s.store(fresh); storeErr != nil {
		return 0, storeErr
	}
	if s.dropVoid() {
		s.compact()
	}
	return len(fresh), err
}

// ErrEnded is Add's error for a line whose time has passed.
var ErrEnded error = problem.New(problem.Conflict, "this has ended already, and was not stored", "check the clock of this host, and send it again")

// takeOwn is take for a line that nobody else has.
func (s *Set) takeOwn(line string) error {
	if _, err := s.take([]string{line}); err != nil || s.holds(line) {
		return err
	}
	return ErrEnded
}

func (s *Set) holds(line string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.held[line]
}

// servePull answers "RUN POSITION" with "RUN POSITION" and the lines in between.
func (s *Set) servePull(req string) ([]byte, error) {
	run, after, err := position(req)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if run != s.runID || after > s.last {
		after = 0
	}
	rest := s.lines[sort.Search(len(s.lines), func(i int) bool { return s.lines[i].position > after }):]
	size, n, end := 0, 0, after
	for ; n < len(rest) && (n == 0 || size+len(rest[n].text) < maxPart); n++ {
		size, end = size+len(rest[n].text)+1, rest[n].position
	}
	out := make([]byte, 0, size+64)
	out = fmt.Appendf(out, "%d %d", s.runID, end)
	for _, l := range rest[:n] {
		out = append(append(out, '\n'), l.text...)
	}
	return out, nil
}

func position(s string) (run, at uint64, err error) {
	a, b, _ := strings.Cut(s, " ")
	run, err = strconv.ParseUint(a, 10, 64)
	if err == nil {
		at, err = strconv.ParseUint(b, 10, 64)
	}
	if err != nil {
		return 0, 0, problem.New(problem.Malformed, "not a question of this protocol", "check that both processes run versions that belong together")
	}
	return run, at, nil
}

// pull asks one process for the lines added since the last pull, and reports whether it answered.
func (s *Set) pull(ctx context.Context, peer string) (answered bool) {
	s.mu.Lock()
	at := s.positions[peer]
	s.mu.Unlock()
	for first := true; ; first = false {
		call, cancel := context.WithTimeout(ctx, callMax)
		raw, err := s.cfg.Calls.Call(call, peer, s.method("Pull"), fmt.Appendf(nil, "%d %d", at[0], at[1]))
		cancel()
		if err != nil {
			return false
		}
		if first {
			s.reading.Add(1)
			defer s.reading.Add(-1)
		}
		s.mu.Lock()
		s.lastAnswer = s.cfg.Clock.Elapsed()
		s.mu.Unlock()
		head, lines, _ := strings.Cut(string(raw), "\n")
		run, end, err := position(head)
		if err != nil {
			return true
		}
		done := at == [2]uint64{run, end}
		if !done {
			if _, err := s.take(strings.Split(lines, "\n")); err != nil {
				// It may be understood in a moment, once a new issuer's key is read here.
				s.cfg.Log.Info("a line of another process was refused", "set", s.cfg.Name, "peer", peer, "error", err)
				return true
			}
		}
		at = [2]uint64{run, end}
		s.mu.Lock()
		if s.positions[peer] = at; done {
			s.compared[peer] = true
			s.updateProgress()
		}
		s.mu.Unlock()
		if done {
			return true
		}
	}
}
