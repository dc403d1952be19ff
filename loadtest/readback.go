package loadtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
)

// readback queries every carrier for each acknowledged test, as a phone would, and for the swabs in each tube. It works
// in passes: the questions whose answers fall short are asked again in the next pass.
type readback struct {
	d            *drive.Driver
	audit        *ledger.Audit
	names        []string // of carriers
	settle       time.Duration
	width        int // questions in flight
	todo         []question
	missed       []question
	fewestMisses int // misses of the best pass so far
	since        time.Duration
	waiting      bool
	step         int  // the sampling step for people and tubes
	tubes        int  // the number of tubes sampled
	noTubes      bool // the target cannot say what is in a tube
	asked        int
	say          func(string)  // prints progress; may be nil
	reportedAt   time.Duration // when progress was last reported
	draw         func(share float64)
	notes        []string
	own          time.Duration // see Reading
	err          error         // why the audit has no result
}

type question struct {
	n        uint32 // the person's index in the audit, or the tube's ordinal
	carrier  uint8
	tube     bool
	seen     ledger.Seen
	swabs    int
	borrowed bool // the answer does not count: see Reading.Own
}

// Reading holds the options of ReadBack.
type Reading struct {
	Sample int           // people to ask about at most, evenly spread; 0: all
	Settle time.Duration // stop looking for missing tests after this long without progress; 0: defaultSettle
	Absent time.Duration // how long a carrier may leave everything unanswered; 0: absentMost
	Own    time.Duration // how long to wait for a carrier's own middle stores; 0: answers from elsewhere count
	Say    func(text string)
	// Progress, if set, receives the progress instead of Say. It is called a few times a second.
	Progress func(share float64)
}

const defaultSettle = 15 * time.Second

// ReadBack audits a ledger against a target, and asks again for tests that have not arrived yet. It returns a *Silent if
// a carrier answers nothing for too long: the audit could then prove nothing, and every question would wait for its full
// timeout.
func ReadBack(ctx context.Context, t drive.Target, l *ledger.Ledger, how Reading) (ledger.Report, []string, error) {
	r := &readback{audit: l.Audit(), names: l.Head.Carriers, settle: cmp.Or(how.Settle, defaultSettle), width: 128, say: how.Say, draw: how.Progress, own: how.Own}
	reading, giveUp := context.WithCancel(ctx)
	defer giveUp()
	e := newSilenceDetector(t, r.names, how, giveUp)
	r.d = drive.New(drive.Config{Tries: 100, Patience: time.Minute, Drain: 24 * time.Hour, KeepRefused: true}, e)
	e.now = r.d.Now
	r.plan(how.Sample)
	r.fewestMisses = len(r.todo) + 1
	if err := r.d.Run(reading, time.Now(), r.fill); err != nil {
		return ledger.Report{}, nil, err
	}
	if e.silent != nil {
		return ledger.Report{}, nil, e.silent
	}
	if r.err != nil {
		return ledger.Report{}, nil, r.err
	}
	if err := ctx.Err(); err != nil {
		return ledger.Report{}, nil, errors.New("reading back was interrupted")
	}
	report := r.audit.Close(r.step, !r.noTubes)
	report.Tubes = int64(r.tubes)
	if r.noTubes {
		report.Tubes = 0
		r.notes = append(r.notes, "the target cannot say what is in a tube: repeats inside a tube were not looked for")
	}
	return report, r.notes, nil
}

// plan lists the questions.
func (r *readback) plan(sample int) {
	persons := r.audit.Persons()
	r.step = 1
	if sample > 0 && persons > sample {
		r.step = (persons + sample - 1) / sample
	}
	ask := func(n uint32, tube bool) {
		for c := range r.names {
			r.todo = append(r.todo, question{n: n, carrier: uint8(c), tube: tube})
		}
	}
	for q := 0; q < persons; q += r.step {
		ask(uint32(q), false)
	}
	for i, t := range r.audit.Tubes() {
		if i%r.step == 0 {
			r.tubes++
			ask(t, true)
		}
	}
}

// fill keeps the questions flowing; the driver calls it when nothing is open.
func (r *readback) fill() bool {
	if r.d.Halted() {
		return false // else everybody would be asked about once more
	}
	started := false
	for r.d.Open() < r.width && r.next() {
		started = true
	}
	if started || r.waiting {
		return true
	}
	return r.endPass()
}

// endPass runs when every question has been asked. It schedules another pass over the misses, or returns false.
func (r *readback) endPass() bool {
	if r.err != nil {
		return false
	}
	now := r.d.Now()
	if len(r.missed) < r.fewestMisses {
		r.fewestMisses, r.since = len(r.missed), now
	}
	if len(r.missed) == 0 || r.noTubes && r.onlyTubes() {
		return false
	}
	switch i := slices.IndexFunc(r.missed, func(q question) bool { return q.borrowed }); {
	case i < 0 && now-r.since > r.settle:
		r.recordLosses()
		return false
	case i >= 0 && now-r.since > max(r.settle, r.own):
		r.err = fmt.Errorf("the tests were not read back at %s: its displays answered without its own middle stores; start those (see qianma status) and check again",
			r.names[r.missed[i].carrier])
		return false
	}
	r.waiting = true
	r.d.After(200*time.Millisecond, func() {
		r.waiting = false
		r.todo, r.missed, r.asked = r.missed, nil, 0
		r.fill()
	})
	return true
}

func (r *readback) onlyTubes() bool {
	for _, q := range r.missed {
		if !q.tube {
			return false
		}
	}
	return true
}

// recordLosses records everything that is still missing as lost.
func (r *readback) recordLosses() {
	for _, q := range r.missed { // people first, because they explain the swabs that a tube lacks
		if !q.tube {
			r.audit.Seen(int(q.n), r.names[q.carrier], q.seen)
		}
	}
	for _, q := range r.missed {
		if q.tube && !r.noTubes {
			r.audit.SeenTube(q.n, r.names[q.carrier], q.swabs)
		}
	}
	r.missed = nil
}

func (r *readback) next() bool {
	for r.asked < len(r.todo) && !r.d.Halted() {
		q := r.todo[r.asked]
		r.asked++
		if q.tube && r.noTubes {
			continue
		}
		op := r.d.Op(drive.Display, int(q.carrier))
		if q.tube {
			op.Kind, op.TubeNo = drive.Tube, r.audit.Number(q.n)
		} else {
			op.Person = r.audit.Person(int(q.n))
		}
		r.d.Ask(op, func(op *drive.Op) { r.answered(q, op) })
		return true
	}
	return false
}

func (r *readback) answered(q question, op *drive.Op) {
	if q.tube && op.Outcome == drive.Rejected && op.Code != "not_found" && op.Code != "unknown_tube" {
		r.noTubes = true
	}
	q.seen = ledger.Seen{Found: op.View.Found, Sampled: op.View.Sampled, Status: op.View.Status}
	q.swabs, q.borrowed = op.View.Swabs, r.own > 0 && !q.tube && op.View.Borrowed
	if lostResult := q.tube && op.View.Status == "pending" && r.audit.Reported(q.n); lostResult {
		q.swabs = 0 // none of its tests is complete
	}
	satisfied := false
	if q.tube {
		satisfied = r.audit.TubePleases(q.n, q.swabs)
	} else {
		satisfied = r.audit.Pleases(int(q.n), q.seen) || r.audit.Overtaken(int(q.n), q.seen)
	}
	if !satisfied || q.borrowed {
		r.missed = append(r.missed, q)
	}
	r.progress(r.d.Now())
	r.next()
}

// The intervals between progress reports.
const (
	sayEvery  = 10 * time.Second
	drawEvery = 250 * time.Millisecond
)

// progress reports periodically, because reading everybody back takes minutes.
func (r *readback) progress(now time.Duration) {
	switch {
	case r.draw != nil && now-r.reportedAt >= drawEvery:
		r.reportedAt = now
		r.draw(float64(r.asked) / float64(len(r.todo)))
	case r.draw == nil && r.say != nil && now-r.reportedAt >= sayEvery:
		r.reportedAt = now
		r.say(fmt.Sprintf("asked %d of %d questions, %d of them to be asked again", r.asked, len(r.todo), len(r.missed)))
	}
}
