package profiles

import (
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/schedule"
)

// backlogTubes is how many tubes the booth's page sends in one request at most.
const backlogTubes = 20

// booth models the booth's page. It has one request in flight, keeps every tube until the server acknowledges it, and waits
// after a refusal. Tubes that fill meanwhile go into one request. It stays with the carrier that answered last.
type booth struct {
	device  uint32
	carrier int
	backlog []time.Duration // when each unsent tube became full
	sending bool
}

// queueingBooths fills a tube at each booth in turn. A run has fewer and faster booths than a province, so
// the page's waits are shortened in proportion.
func (p *Profile) queueingBooths(plan schedule.Plan) *drive.Stream {
	w, booths := p.newBatch(plan), make([]booth, p.Settings.Booths)
	for i := range booths {
		booths[i] = booth{device: uint32(i + 1), carrier: p.carrierAt((float64(i) + .5) / float64(len(booths)))}
	}
	p.rand.Shuffle(len(booths), func(i, j int) { booths[i], booths[j] = booths[j], booths[i] })
	speed := max(1, plan.Peak()/peakPool*tubeInterval.Seconds()/float64(len(booths)))
	w.resultsMax = backlogTubes * peakPool
	w.refusalWait = func(earlier int) time.Duration { return time.Duration(float64(p.boothWait(earlier)) / speed) }
	turn := 0
	w.s.Arrive = func(at time.Duration) {
		b := &booths[turn%len(booths)]
		turn++
		b.backlog = append(b.backlog, at)
		if !b.sending {
			b.send(w)
		}
	}
	return w.s
}

// send uploads the oldest tubes of the backlog, and runs again after the answer. Response time counts from when the oldest tube became full.
func (b *booth) send(w *batch) {
	p := w.p
	if p.d.Abandoned() {
		w.s.Units.Dropped += int64(len(b.backlog)) * peakPool
		b.backlog = nil
	}
	if b.sending = len(b.backlog) > 0; !b.sending {
		return
	}
	op := p.d.Op(drive.RegisterBatch, b.carrier)
	op.Key, op.Device, op.RefusalWait = p.key(), b.device, w.refusalWait
	due := b.backlog[:min(len(b.backlog), backlogTubes)]
	b.backlog = b.backlog[len(due):]
	var tubes []*tube
	for _, at := range due {
		tubes = append(tubes, w.swab(op, at)...)
	}
	p.d.Go(w.s, op, due[0], func(op *drive.Op) {
		b.carrier = op.Carrier
		w.registered(tubes, op)
		b.send(w)
	})
}
