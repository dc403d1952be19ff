package profiles

import (
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/schedule"
)

// batch models sites and labs that upload in batches. Each arrival is a batch of registrations
// that ends at a tube boundary. The results of the accepted tubes follow in batches too.
type batch struct {
	p        *Profile
	s        *drive.Stream
	held     [][]*tube // by carrier: tubes whose results wait for a fuller request
	hasTimer []bool    // by carrier: a timer will send them

	resultsMax  int                     // in one request
	refusalWait func(int) time.Duration // of the labs, as in drive.Op
}

// linger is how long a result waits for a fuller batch.
const linger = 100 * time.Millisecond

func (p *Profile) batch(plan schedule.Plan) *drive.Stream { return p.newBatch(plan).s }

func (p *Profile) newBatch(plan schedule.Plan) *batch {
	n := len(p.shares)
	w := &batch{p: p, held: make([][]*tube, n), hasTimer: make([]bool, n), resultsMax: p.Settings.Batch}
	w.s = p.stream("tests", "tests", plan, p.Settings.Batch, w.arrive)
	p.flushes = append(p.flushes, w.flush)
	return w
}

func (w *batch) arrive(s *drive.Stream, at time.Duration) {
	op, tubes := w.fill(at)
	w.p.d.Go(s, op, at, func(op *drive.Op) { w.registered(tubes, op) })
}

// fill swabs people for one request, and returns the request and its tubes.
func (w *batch) fill(at time.Duration) (*drive.Op, []*tube) {
	p := w.p
	carrier := p.carrier()
	op := p.d.Op(drive.RegisterBatch, carrier)
	op.Key, op.Device = p.key(), p.device(carrier)
	return op, w.swab(op, at)
}

// swab adds the people of one arrival to a request, and returns their tubes.
func (w *batch) swab(op *drive.Op, at time.Duration) (tubes []*tube) {
	p, end := w.p, len(op.Samples)+w.p.Settings.Batch
	for len(op.Samples) < end {
		t := p.newTube(op.Home)
		tubes = append(tubes, t)
		for !t.closed && len(op.Samples) < end {
			if sample, ok := p.swab(t, at); ok {
				op.Samples = append(op.Samples, sample)
			}
		}
	}
	return tubes
}

func (w *batch) registered(tubes []*tube, op *drive.Op) {
	carrier, faults := op.Home, faultsOf(op)
	for i := range op.Samples {
		w.p.registered(w.s, op, op.Samples[i].Test, faults[i])
	}
	for _, t := range tubes {
		if !w.p.hasRegistration(t) {
			w.p.watch.giveUpTube(t)
			continue
		}
		t.held = w.p.d.Now()
		w.held[carrier] = append(w.held[carrier], t)
	}
	w.send(carrier, w.p.Settings.Batch)
	if len(w.held[carrier]) > 0 && !w.hasTimer[carrier] {
		w.hasTimer[carrier] = true
		w.p.d.After(linger, func() {
			w.hasTimer[carrier] = false
			w.send(carrier, 1)
		})
	}
}

func faultsOf(op *drive.Op) map[int]string {
	if len(op.Row) == 0 {
		return nil
	}
	out := map[int]string{}
	for _, r := range op.Row {
		out[r.Row] = r.Code
	}
	return out
}

// send uploads held results while at least minRows remain, and reports whether it sent any.
func (w *batch) send(carrier, minRows int) bool {
	p, sent := w.p, false
	for len(w.held[carrier]) >= max(1, minRows) {
		n := min(len(w.held[carrier]), w.resultsMax)
		tubes := append([]*tube(nil), w.held[carrier][:n]...)
		w.held[carrier] = append(w.held[carrier][:0], w.held[carrier][n:]...)
		now := p.d.Now()
		op := p.d.Op(drive.ReportBatch, carrier)
		op.Key, op.RefusalWait = p.key(), w.refusalWait
		for _, t := range tubes {
			t.due += now - t.held // that wait was the lab's own choice
			op.Results = append(op.Results, drive.Result{Tube: t.number, Outcome: t.outcome, At: p.d.Wall(now)})
		}
		p.d.Go(w.s, op, now, func(op *drive.Op) {
			faults := faultsOf(op)
			for i, t := range tubes {
				p.reported(w.s, t, op, faults[i])
			}
		})
		sent = true
	}
	return sent
}

func (w *batch) flush() bool {
	flushed := false
	for c := range w.held {
		flushed = w.send(c, 1) || flushed
	}
	return flushed
}
