// Package drive starts operations at the times that a schedule gives.
//
// A Driver is one goroutine that owns the schedule, the clock, the retries and the counters; a Target performs
// the operations. An operation starts on time whether or not earlier operations have ended. Its response time
// counts from its intended start, through every retry. Arrivals that the generator starts late count against
// the generator. A write that may have been applied is retried with the same key; if the driver gives up, its
// outcome is unknown, never failed. Operations in flight, waiting operations and retries are all bounded.
//
// The package does not know what operations mean: profiles decide what happens at an arrival and at a completion.
package drive

import (
	"cmp"
	"container/heap"
	"context"
	"slices"
	"time"

	"qianma/loadtest/hist"
	"qianma/loadtest/schedule"
)

// Config bounds a run. The zero value has good defaults.
type Config struct {
	Tries       int              // most tries of one operation; 0: 8
	Patience    time.Duration    // from the intended start until an operation is given up; 0: 30 s
	Backoff     time.Duration    // before the second try, doubled each time up to 1 s; 0: 20 ms
	KeepRefused bool             // retry refused operations too
	Open        int              // most units in flight or waiting, but at least 64 operations; 0: 100,000
	Drain       time.Duration    // wait for open operations after the last arrival; 0: 60 s
	Warm        time.Duration    // operations due before this are counted, but left out of percentiles
	Quantum     time.Duration    // arrivals within this window start together; 0: 1 ms
	Closed      int              // above 0: no schedule; this many operations are kept in flight
	Tick        func(second int) // called once a second, may be nil
	Carriers    int              // of the target; 0: streams have no ByCarrier
}

func (c Config) withDefaults() Config {
	c.Patience = cmp.Or(c.Patience, 30*time.Second)
	c.Backoff = cmp.Or(c.Backoff, 20*time.Millisecond)
	c.Drain = cmp.Or(c.Drain, time.Minute)
	c.Quantum = cmp.Or(c.Quantum, time.Millisecond)
	c.Tries = cmp.Or(c.Tries, 8)
	c.Open = cmp.Or(c.Open, 100_000)
	return c
}

// Stream is one source of arrivals with its own counts.
type Stream struct {
	Name   string
	Unit   string        // "tests", "displays"
	Weight int           // units in one arrival; 0: 1
	Most   int64         // the stream ends after this many units, whatever its plan says; 0: no limit
	Plan   schedule.Plan // for reports
	Times  *schedule.Schedule
	// Arrive starts the work of one arrival. It must call Count at once or when the operation ends.
	Arrive func(at time.Duration)

	Units   Units
	InTime  int64 // units acknowledged within Grace of the end of the plan
	Kinds   [kinds]*Tally
	Series  []Second
	next    time.Duration
	over    bool
	timed   bool              // InTime is known
	windows [kinds]*hist.Hist // of this second; nil: nothing of that kind yet
	served  int64
	old     int64
	last    Units
	failed  int64
	refused int64
	gaps    gaps

	ByCarrier []CarrierSeries // by the carrier that answered
	answers   []answers       // of this second, by carrier
}

func (s *Stream) weight() int64 { return int64(max(1, s.Weight)) }

// Grace is how long after the end of its plan a stream's answers still count as in time. Even a system that
// keeps up has some requests in flight at the last arrival, whereas an overloaded system has a longer backlog.
const Grace = 500 * time.Millisecond

// Driver runs streams against a target. Make one with New.
type Driver struct {
	cfg           Config
	target        Target
	streams       []*Stream
	start         time.Time
	open          int
	wake          timers
	seq           int
	free          []*Op
	second        int
	Pace          Pace
	ended         time.Duration // when the last operation that counts ended
	halted        bool
	abandoned     bool          // draining is over: the driver no longer waits for answers
	interruptedAt time.Duration // when the run was interrupted; 0: it was not
}

// New returns a driver that has not begun.
func New(cfg Config, t Target) *Driver {
	return &Driver{cfg: cfg.withDefaults(), target: t, Pace: Pace{Lag: hist.New()}}
}

// Config returns the driver's configuration, with defaults filled in.
func (d *Driver) Config() Config { return d.cfg }

// Add adds a stream before Run.
func (d *Driver) Add(s *Stream) {
	for k := range s.Kinds {
		s.Kinds[k] = NewTally()
	}
	s.ByCarrier, s.answers = make([]CarrierSeries, d.cfg.Carriers), make([]answers, d.cfg.Carriers)
	d.streams = append(d.streams, s)
}

// Streams returns the streams that were added.
func (d *Driver) Streams() []*Stream { return d.streams }

// Now is the run's clock.
func (d *Driver) Now() time.Duration { return time.Since(d.start) }

// Wall is an instant of the run's clock in Unix milliseconds.
func (d *Driver) Wall(at time.Duration) int64 { return d.start.Add(at).UnixMilli() }

// Ended is when the last counted operation ended, or when the run was
// interrupted if that was later.
func (d *Driver) Ended() time.Duration { return max(d.ended, d.interruptedAt) }

// Interrupted reports whether the run was cancelled early. Operations that were open then say nothing about the system.
func (d *Driver) Interrupted() bool { return d.interruptedAt > 0 }

// Open is how many operations are in flight, waiting, or between two tries.
func (d *Driver) Open() int { return d.open }

// Arriving says whether some stream still has arrivals to come.
func (d *Driver) Arriving() bool {
	return slices.ContainsFunc(d.streams, func(s *Stream) bool { return !s.over })
}

// Halted says whether the run was told to end early.
func (d *Driver) Halted() bool { return d.halted }

// Abandoned reports whether the time for draining is over, so that no further operation may start.
func (d *Driver) Abandoned() bool { return d.abandoned }

// Halt ends the arrivals early. Open operations are drained.
func (d *Driver) Halt() {
	for _, s := range d.streams {
		s.over = true
	}
	d.halted = true
}

// EndPlans ends the arrivals as if every plan had been written to end now. Open operations are drained.
func (d *Driver) EndPlans() {
	for _, s := range d.streams {
		if !s.over {
			s.over, s.Plan = true, s.Plan.Until(d.Now())
		}
	}
}

// interruptDrainMax bounds the draining after an interruption. It is long enough for a request to find
// that its node is dead, and to be answered by another node.
const interruptDrainMax = 10 * time.Second

// Run follows the schedules to their end and drains. The streams' clocks count from start, which
// may be slightly in the future. flush may start operations that were held back. It is called
// after the last arrival, and again whenever all operations have ended, until it returns false.
func (d *Driver) Run(ctx context.Context, start time.Time, flush func() bool) error {
	d.start = start
	d.target.Begin(start)
	for _, s := range d.streams {
		s.next, s.over = 0, false
		d.advance(s)
	}
	arriving := true
	var drainUntil time.Duration
	for {
		now := d.Now()
		if ctx.Err() != nil && !d.halted {
			d.interruptedAt = max(now, 1)
			d.Halt()
			drainUntil = min(drainUntil, now+interruptDrainMax)
		}
		next, more := d.arrivals(now)
		if arriving && !more {
			arriving, drainUntil = false, now+d.cfg.Drain
			if d.interruptedAt > 0 {
				drainUntil = now + min(interruptDrainMax, d.cfg.Drain)
			}
			flush()
		}
		due := d.wake.run(now)
		d.tick(now)
		d.recordInTime(now)
		if !arriving && d.open == 0 && len(d.wake) == 0 && !flush() && d.open == 0 {
			d.recordInTime(1 << 62)
			return nil
		}
		if !arriving && now > drainUntil {
			d.recordInTime(1 << 62)
			return d.abandon()
		}
		wait := 50 * time.Millisecond
		if more {
			wait = min(wait, max(next-now, d.cfg.Quantum))
		}
		if at, ok := d.wake.next(); ok {
			wait = min(wait, max(at-now, d.cfg.Quantum))
		}
		if due {
			wait = 0
		}
		if err := d.target.Poll(wait, d.finished); err != nil {
			return err
		}
	}
}

// arrivals starts the arrivals that are due, and returns the time of the next arrival.
func (d *Driver) arrivals(now time.Duration) (next time.Duration, more bool) {
	if d.cfg.Closed > 0 {
		return d.refill(now)
	}
	for _, s := range d.streams {
		for n := 0; !s.over && s.next <= now; n++ {
			if n%64 == 63 {
				now = d.Now() // a long catch-up is lag, and must be measured as such
			}
			d.startArrival(s, now)
		}
		if !s.over && (!more || s.next < next) {
			next, more = s.next, true
		}
	}
	return next, more
}

// recordInTime records each stream's InTime once its grace period is over.
func (d *Driver) recordInTime(now time.Duration) {
	for _, s := range d.streams {
		if !s.timed && now > s.Plan.Duration()+Grace {
			s.timed, s.InTime = true, s.Units.Acked
		}
	}
}

// minOpen is how many operations may always be open, however many units each has.
const minOpen = 64

func (d *Driver) startArrival(s *Stream, now time.Duration) {
	lag := now - s.next
	d.Pace.Arrivals++
	d.Pace.Lag.Record(lag)
	if lag > Tolerance {
		d.Pace.Late++
	}
	at := s.next
	d.advance(s)
	s.Units.Asked += s.weight()
	if d.open >= max(minOpen, d.cfg.Open/int(s.weight())) {
		s.Units.Dropped += s.weight()
		s.failed++
		return
	}
	s.Arrive(at)
}

func (d *Driver) advance(s *Stream) {
	at, ok := s.Times.Next()
	s.next = at
	s.over = s.over || !ok
}

// refill keeps a fixed number of operations in flight: the closed model.
func (d *Driver) refill(now time.Duration) (time.Duration, bool) {
	more := false
	for _, s := range d.streams {
		s.over = s.over || now >= s.Plan.Duration()
		for ; !s.over && d.open < d.cfg.Closed; s.over = s.Most > 0 && s.Units.Asked >= s.Most {
			before := d.open
			s.Units.Asked += s.weight()
			d.Pace.Arrivals++
			d.Pace.Lag.Record(0)
			s.Arrive(now)
			if d.open == before {
				break
			}
		}
		more = more || !s.over
	}
	return now + 10*time.Millisecond, more
}

// Op returns an operation to fill in.
func (d *Driver) Op(k Kind, carrier int) *Op {
	var op *Op
	if n := len(d.free); n > 0 {
		op, d.free = d.free[n-1], d.free[:n-1]
		op.reset()
	} else {
		op = new(Op)
	}
	op.Kind, op.Carrier, op.Home = k, carrier, carrier
	return op
}

// Go starts an operation for a stream. done is called once, after the last try.
func (d *Driver) Go(s *Stream, op *Op, intended time.Duration, done func(*Op)) {
	op.stream, op.Intended, op.done = s, intended, done
	s.Kinds[op.Kind].Started++
	d.open++
	d.try(op)
}

// Ask starts an operation that no stream counts.
func (d *Driver) Ask(op *Op, done func(*Op)) {
	op.stream, op.Intended, op.done, op.uncounted = nil, d.Now(), done, true
	d.open++
	d.try(op)
}

func (d *Driver) try(op *Op) {
	op.Tries++
	op.Outcome, op.Code, op.RetryAfter, op.Sent = OK, "", -1, false
	d.target.Start(op)
}

// finished handles the end of one try: it schedules a retry or completes the operation.
func (d *Driver) finished(op *Op) {
	if op.stream != nil {
		op.stream.Kinds[op.Kind].tried(op)
	}
	op.mayBeApplied = op.mayBeApplied || op.Outcome == Unknown
	if op.Outcome == Unknown || op.Outcome == OK {
		op.reached |= 1 << op.Carrier
	}
	if wait, again := d.again(op); again {
		d.After(wait, func() { d.try(op) })
		return
	}
	if op.mayBeApplied && op.Outcome != OK {
		op.Outcome = Unknown // an earlier try may have been applied
	}
	d.open--
	d.count(op)
	op.done(op)
	d.free = append(d.free, op)
}

func (d *Driver) count(op *Op) {
	s := op.stream
	if s == nil {
		return
	}
	d.ended = max(d.ended, op.Ended)
	s.Kinds[op.Kind].ended(op, op.Intended >= d.cfg.Warm, d.cfg.Patience)
	if op.Outcome == OK {
		s.answered(op)
		if op.Kind.Write() {
			s.gaps.acknowledged(op.Home, op.Ended)
		}
		return
	}
	s.failed++
	if op.Outcome == Refused {
		s.refused++
	}
}

// again decides whether to retry, and after how long. It moves the operation to the next
// carrier once all nodes of the current carrier have been tried.
func (d *Driver) again(op *Op) (time.Duration, bool) {
	switch op.Outcome {
	case OK, Rejected, Dropped:
		return 0, false
	case Refused:
		if op.HoldsBack && op.Overloaded() {
			return 0, false
		}
		if !d.cfg.KeepRefused || op.shed() && !op.uncounted {
			return 0, false
		}
	}
	now := d.Now()
	wait := min(d.cfg.Backoff<<min(op.Tries-1, 10), time.Second)
	if op.RetryAfter > 0 {
		wait = max(wait, min(op.RetryAfter, 5*time.Second))
	}
	isKept := op.RefusalWait != nil
	isSpent := op.Tries >= d.cfg.Tries || now+wait > op.Intended+d.cfg.Patience
	if d.abandoned || isSpent && !isKept {
		return 0, false
	}
	if isKept && op.Overloaded() {
		op.refusals++
		return max(wait, op.RefusalWait(op.refusals-1)), true
	}
	if op.toldToWait() {
		return wait, true
	}
	nodes := max(1, d.target.Nodes(op.Home, op.Kind))
	if !op.uncounted && d.target.Carriers() > 1 {
		op.Carrier = (op.Home + op.Tries/nodes) % d.target.Carriers()
	}
	if op.Tries < nodes {
		wait = min(wait, time.Millisecond) // another node may well be up
	}
	return wait, true
}

// abandon ends the run when the time for draining is over. Unanswered operations count as
// unknown, and their callbacks are still called.
func (d *Driver) abandon() error {
	d.halted, d.abandoned = true, true
	d.wake.run(1 << 62) // operations that wait for a retry must end too
	return d.target.Close()
}

// After calls fn later, from the driver's own goroutine.
func (d *Driver) After(wait time.Duration, fn func()) {
	d.seq++
	at := wait // before Run, wait counts from the start of the run
	if !d.start.IsZero() {
		at += d.Now()
	}
	heap.Push(&d.wake, timer{at, d.seq, fn})
}

// tick appends each completed second to the streams' series.
func (d *Driver) tick(now time.Duration) {
	for now >= time.Duration(d.second+1)*time.Second {
		for _, s := range d.streams {
			s.Series = append(s.Series, s.second(d.second, d.open))
		}
		d.second++
		if d.cfg.Tick != nil {
			d.cfg.Tick(d.second)
		}
	}
}

// answered records a successful operation in the current second.
func (s *Stream) answered(op *Op) {
	if s.windows[op.Kind] == nil {
		s.windows[op.Kind] = hist.New()
	}
	s.windows[op.Kind].RecordN(op.Ended-op.Intended, op.rows())
	switch {
	case op.Kind == Display && op.View.Stale:
		s.old++
		s.countAt(op.Carrier, answers{all: 1, old: 1})
	case op.Kind != Report && op.Kind != ReportBatch: // lab results are not arrivals of their own
		taken := op.rows() - int64(len(op.Row))
		s.served += taken
		s.countAt(op.Carrier, answers{all: taken})
	}
}

func (s *Stream) countAt(carrier int, more answers) {
	if carrier < len(s.answers) {
		s.answers[carrier].all += more.all
		s.answers[carrier].old += more.old
	}
}

// slowest returns the highest q-quantile among the kinds of operation. Lab results are few,
// so the kinds are kept apart and results do not distort the quantile of registrations.
func (s *Stream) slowest(q float64) float64 {
	var most time.Duration
	for _, w := range s.windows {
		if w != nil {
			most = max(most, w.Quantile(q))
		}
	}
	return hist.Millis(most)
}

func (s *Stream) second(at, open int) Second {
	u := s.Units
	out := Second{
		At:      at,
		Asked:   float64(u.Asked - s.last.Asked),
		Done:    float64(u.Acked - s.last.Acked - s.old),
		Failed:  float64(s.failed),
		Refused: s.refused,
		P50:     s.slowest(.5),
		P99:     s.slowest(.99),
		Max:     s.slowest(1),
		Open:    open,
		Served:  float64(s.served),
	}
	s.last, s.failed, s.refused, s.served, s.old = u, 0, 0, 0, 0
	for i, a := range s.answers {
		c := &s.ByCarrier[i]
		c.Answered, c.Old = append(c.Answered, float64(a.all)), append(c.Old, float64(a.old))
	}
	clear(s.answers)
	for _, w := range s.windows {
		if w != nil && w.Count() > 0 {
			w.Reset()
		}
	}
	return out
}

type timer struct {
	at  time.Duration
	seq int
	fn  func()
}

// timers is a heap ordered by time, then by order of creation.
type timers []timer

func (t timers) Len() int { return len(t) }
func (t timers) Less(i, j int) bool {
	return t[i].at < t[j].at || (t[i].at == t[j].at && t[i].seq < t[j].seq)
}
func (t timers) Swap(i, j int) { t[i], t[j] = t[j], t[i] }
func (t *timers) Push(x any)   { *t = append(*t, x.(timer)) }
func (t *timers) Pop() any {
	old := *t
	x := old[len(old)-1]
	*t = old[:len(old)-1]
	return x
}

func (t *timers) next() (time.Duration, bool) {
	if len(*t) == 0 {
		return 0, false
	}
	return (*t)[0].at, true
}

func (t *timers) run(now time.Duration) bool {
	ran := false
	for len(*t) > 0 && (*t)[0].at <= now {
		heap.Pop(t).(timer).fn()
		ran = true
	}
	return ran
}
