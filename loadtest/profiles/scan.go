package profiles

import (
	"slices"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
	"qianma/loadtest/schedule"
)

// tube is one tube from its first swab to its result.
type tube struct {
	ordinal uint32
	number  uint64
	carrier int
	pool    uint8
	outcome uint8
	tests   []uint32      // indexes in the ledger
	watched []uint32      // the tests whose visibility is timed
	open    int           // registrations that have not ended
	closed  bool          // no more swabs go in
	held    time.Duration // since when its result has waited for a fuller batch
	due     time.Duration // when its result was due, which is when its last swab was due
}

func (p *Profile) newTube(carrier int) *tube {
	t := &tube{ordinal: p.tubeSeq, carrier: carrier, outcome: ledger.Negative}
	p.tubeSeq++
	t.number = p.Ledger.Head.TubeNumber(t.ordinal)
	t.pool = population.PoolOf(p.Settings.Mix, p.Settings.Seed, t.number)
	if float64(population.Mix(p.Settings.Seed^0x706f73, t.number)>>11)/(1<<53) < p.Settings.Positive {
		t.outcome = ledger.Positive
	}
	return t
}

// swab puts the next person into the tube. In a very small population that person may be in
// the tube already. swab then closes the tube as it is, and returns false.
func (p *Profile) swab(t *tube, at time.Duration) (s drive.Sample, ok bool) {
	who := p.person(t.outcome)
	if p.holds(t, who) {
		t.closed = true
		return s, false
	}
	p.advancePerson(t.outcome)
	e := ledger.Entry{
		Person:  who,
		Tube:    t.ordinal,
		Sampled: uint32(max(at, 0) / time.Millisecond),
		Carrier: uint8(t.carrier),
		Pool:    t.pool,
		Outcome: t.outcome,
	}
	i := p.Ledger.Add(e)
	t.tests = append(t.tests, i)
	t.due = max(at, 0)
	if p.watch.picks(at) {
		t.watched = append(t.watched, i)
	}
	t.closed = len(t.tests) == int(t.pool)
	return drive.Sample{Test: i, Person: e.Person, Tube: t.number, Pool: e.Pool, Sampled: p.Ledger.Head.SampledAt(&e)}, true
}

// holds reports whether a person is in the tube. That is impossible until everybody has been swabbed once.
func (p *Profile) holds(t *tube, who uint32) bool {
	return p.hasWrapped() && slices.ContainsFunc(t.tests, func(i uint32) bool { return p.Ledger.At(i).Person == who })
}

// scan models booths at work: a registration at each arrival, and a result whenever a tube
// is full and all its registrations have ended.
type scan struct {
	p      *Profile
	s      *drive.Stream
	booths [][]*tube // by carrier: the tube that each booth is filling
}

func (p *Profile) scan(plan schedule.Plan) *drive.Stream {
	w := &scan{p: p}
	for range p.shares {
		w.booths = append(w.booths, make([]*tube, max(1, p.Settings.Booths/len(p.shares))))
	}
	w.s = p.stream("tests", "tests", plan, 1, w.arrive)
	p.flushes = append(p.flushes, w.flush)
	return w.s
}

// arrive lets the next person step up to a booth. Booths are drawn, not taken
// in turn, so that their tubes do not all fill at the same moment.
func (w *scan) arrive(s *drive.Stream, at time.Duration) {
	p := w.p
	carrier := p.carrier()
	booth := &w.booths[carrier][p.rand.IntN(len(w.booths[carrier]))]
	t, sample := w.swab(*booth, carrier, at)
	*booth = t
	if t.closed {
		*booth = nil
	}
	op := p.d.Op(drive.Register, carrier)
	op.Key, op.Device = p.key(), p.device(carrier)
	op.Samples = append(op.Samples, sample)
	t.open++
	p.d.Go(s, op, at, func(op *drive.Op) { w.registered(t, op) })
}

// swab takes the next person's swab into the booth's tube, or into a new one.
func (w *scan) swab(t *tube, carrier int, at time.Duration) (*tube, drive.Sample) {
	if t != nil {
		if sample, ok := w.p.swab(t, at); ok {
			return t, sample
		}
		t.due = max(at, 0) // until now, the tube was waiting for another person
		w.reportIfReady(t)
	}
	t = w.p.newTube(carrier)
	sample, _ := w.p.swab(t, at) // an empty tube takes anybody
	return t, sample
}

func (w *scan) registered(t *tube, op *drive.Op) {
	w.p.registered(w.s, op, op.Samples[0].Test, "")
	t.open--
	w.reportIfReady(t)
}

// reportIfReady uploads the tube's result once the tube is closed and its registrations have ended.
// The result is due at that moment, so any wait of the lab counts against the system.
func (w *scan) reportIfReady(t *tube) {
	if !t.closed || t.open > 0 {
		return
	}
	p := w.p
	if !p.hasRegistration(t) {
		p.watch.giveUpTube(t)
		return
	}
	now := p.d.Now()
	op := p.d.Op(drive.Report, t.carrier)
	op.Key = p.key()
	op.Results = append(op.Results, drive.Result{Tube: t.number, Outcome: t.outcome, At: p.d.Wall(now)})
	p.d.Go(w.s, op, now, func(op *drive.Op) {
		p.reported(w.s, t, op, "")
	})
}

// flush closes the tubes that never filled.
func (w *scan) flush() bool {
	flushed := false
	for _, booths := range w.booths {
		for i, t := range booths {
			if t != nil {
				booths[i] = nil
				t.closed, flushed = true, true
				t.due = w.p.d.Now() // until now, the tube was waiting for more swabs
				w.reportIfReady(t)
			}
		}
	}
	return flushed
}

// registered records the outcome of a test's registration. fault is its row's error code, if
// the request succeeded but the row was not accepted.
func (p *Profile) registered(s *drive.Stream, op *drive.Op, test uint32, fault string) {
	e := p.Ledger.At(test)
	if op.First > 0 {
		s.Units.Sent++
	}
	switch {
	case op.Outcome == drive.OK && fault == "":
		e.State = ledger.Registered
	case op.Outcome == drive.Unknown:
		e.State = ledger.Unknown
		s.Units.Unknown++
	case op.Outcome == drive.Dropped:
		e.State = ledger.Failed
		s.Units.Dropped++
	default:
		e.State = ledger.Failed
		s.Units.Failed++
	}
}

// hasRegistration reports whether any registration in the tube was acknowledged.
func (p *Profile) hasRegistration(t *tube) bool {
	for _, i := range t.tests {
		if p.Ledger.At(i).State == ledger.Registered {
			return true
		}
	}
	return false
}

// reported records the outcome of uploading a tube's result, which completes the tube's tests.
func (p *Profile) reported(s *drive.Stream, t *tube, op *drive.Op, fault string) {
	for _, i := range t.tests {
		e := p.Ledger.At(i)
		if e.State != ledger.Registered {
			continue
		}
		switch {
		case op.Outcome == drive.OK && fault == "":
			e.State = ledger.Acked
			s.Units.Acked++
		case op.Outcome == drive.Unknown:
			e.State = ledger.Unknown
			s.Units.Unknown++
		default: // the registration stands, the test is not complete
			s.Units.Failed++
		}
	}
	p.watch.begin(t, op.Carrier)
}
