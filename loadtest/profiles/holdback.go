package profiles

import (
	"math"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
	"qianma/loadtest/schedule"
)

// This file models pages that stay open and hold back during an overload. A page learns of an
// overload only from the answer to its own request, so the number of pages matters. A run has as
// many pages as produce its peak rate at a real page's pace, and several pages share credentials.
//
// All times below are divided by Settings.HoldBack. The waits are those of app.js, src/booth/retries.ts and
// phone/opening.ts in internal/pages.
const (
	refreshInterval = 37500 * time.Millisecond // the mean of 30 to 45 s
	tubeInterval    = 90 * time.Second         // ten people, 9 s each
	tokenLife       = time.Minute              // only an overloaded server asks for a longer interval

	refusalWaitMin = 30 * time.Second
	phoneWaitMax   = 10 * time.Minute
	boothWaitMax   = 2 * time.Minute
)

// runTime converts a duration on the pages' clock to the run's clock.
func (p *Profile) runTime(d time.Duration) time.Duration {
	return time.Duration(float64(d) / p.Settings.HoldBack)
}

// jitter multiplies d by a random factor between low and high.
func (p *Profile) jitter(d time.Duration, low, high float64) time.Duration {
	return time.Duration(float64(d) * (low + (high-low)*p.rand.Float64()))
}

// refusalWait doubles with each earlier refusal in a row. The caller limits it.
func refusalWait(earlierRefusals int) time.Duration {
	return refusalWaitMin << min(earlierRefusals, 10)
}

// boothWait is how long a booth waits after a refusal, on the pages' clock.
func (p *Profile) boothWait(earlierRefusals int) time.Duration {
	return p.jitter(min(refusalWait(earlierRefusals), boothWaitMax), .5, 1.5)
}

// inTurn returns a function that yields pages round-robin. There are enough pages to produce rate if each
// page acts once per interval.
func inTurn[Page any](rate float64, interval time.Duration) func() *Page {
	pages := make([]Page, max(1, int(math.Ceil(rate*interval.Seconds()))))
	turn := -1
	return func() *Page {
		turn = (turn + 1) % len(pages)
		return &pages[turn]
	}
}

// phonePage is a phone with a saved green code and a valid offline token.
type phonePage struct {
	notBefore time.Duration
	refusals  int // in a row
}

// openingsHoldingBack models phones that skip refreshes after a refusal, or when an answer asks them to.
func (p *Profile) openingsHoldingBack(plan schedule.Plan) *drive.Stream {
	walk := population.NewWalk(p.Settings.People.N, p.Settings.Draw, p.part, p.parts)
	next := inTurn[phonePage](plan.Peak(), p.runTime(refreshInterval))
	return p.stream("openings", "openings", plan, 1, func(s *drive.Stream, at time.Duration) {
		page := next()
		if at < page.notBefore {
			s.Units.Held++
			return
		}
		op := p.phone(walk.Next())
		op.Device, op.HoldsBack = op.Person+1, true
		p.d.Go(s, op, at, func(op *drive.Op) {
			s.Units.Count(op)
			// A phone asks only at its turns. Always rounding its wait up would understate the load.
			page.notBefore = at + p.runTime(page.waitAfter(op, p)-p.jitter(refreshInterval, 0, 1))
		})
	})
}

// waitAfter returns how long the phone holds back after an opening.
func (page *phonePage) waitAfter(op *drive.Op, p *Profile) (wait time.Duration) {
	switch {
	case op.Overloaded():
		wait = min(p.jitter(refusalWait(page.refusals), 1, 4), phoneWaitMax)
		page.refusals++
	case op.Outcome == drive.OK:
		page.refusals = 0
		if op.View.RefreshAfter > tokenLife {
			wait = op.View.RefreshAfter
		}
	}
	return p.jitter(wait, 1, 1.5)
}

// boothPage is a booth that keeps scanning, and uploads its spool one tube at a time.
type boothPage struct {
	spooled  int  // tubes
	occupied bool // it awaits an answer, or the end of a wait
	refusals int  // in a row
}

// boothsHoldingBack models booths that keep a refused tube and wait before they send again.
func (p *Profile) boothsHoldingBack(plan schedule.Plan) *drive.Stream {
	w := p.newBatch(plan)
	next := inTurn[boothPage](plan.Peak()/peakPool, p.runTime(tubeInterval))
	w.s.Arrive = func(at time.Duration) {
		page := next()
		page.spool(w, 1)
		if !page.occupied {
			page.upload(w, at)
		}
	}
	return w.s
}

func (page *boothPage) spool(w *batch, tubes int) {
	page.spooled += tubes
	w.s.Units.Held += int64(tubes) * peakPool
}

// upload sends a spooled tube, and then the next. A refused tube is replaced by a new tube in the
// ledger, so that a spool is only a count.
func (page *boothPage) upload(w *batch, at time.Duration) {
	p, end := w.p, w.s.Plan.Duration()
	page.occupied = page.spooled > 0 && at <= end && !p.d.Halted()
	if !page.occupied {
		return
	}
	page.spool(w, -1)
	op, tubes := w.fill(at)
	op.HoldsBack = true
	p.d.Go(w.s, op, at, func(op *drive.Op) {
		if !op.Overloaded() {
			page.refusals = 0
			w.registered(tubes, op)
			page.upload(w, p.d.Now())
			return
		}
		for _, sample := range op.Samples {
			p.Ledger.At(sample.Test).State = ledger.Failed
		}
		for _, t := range tubes {
			p.watch.giveUpTube(t)
		}
		page.spool(w, 1)
		wait := p.runTime(p.boothWait(page.refusals))
		page.refusals++
		if due := p.d.Now() + wait; due <= end {
			p.d.After(wait, func() { page.upload(w, due) })
		}
	})
}
