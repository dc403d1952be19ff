package profiles

import (
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
	"qianma/loadtest/schedule"
)

// displays returns a stream of phones that refresh their codes.
func (p *Profile) displays(plan schedule.Plan) *drive.Stream {
	return p.refreshStream("displays", plan, p.draw().Next)
}

// refreshStream returns a stream of code refreshes for the people that person picks.
func (p *Profile) refreshStream(name string, plan schedule.Plan, person func() uint32) *drive.Stream {
	return p.stream(name, "displays", plan, 1, func(s *drive.Stream, at time.Duration) {
		p.d.Go(s, p.phone(person()), at, func(op *drive.Op) { s.Units.Count(op) })
	})
}

// verify returns a stream of gates that scan QR tokens. Phones refresh alongside it, so that no token has expired.
func (p *Profile) verify(plan schedule.Plan) *drive.Stream {
	v := &gate{p: p, draw: p.draw()}
	v.fill()
	return p.stream("verifications", "verifications", plan, 1, v.arrive)
}

// tokens is how many phones queue at the gates, and renewal is how often each gets a new QR
// token: well within a token's lifetime of 60 s.
const (
	tokens  = 500
	renewal = 20 * time.Second
)

type gate struct {
	p            *Profile
	draw         *population.Draw
	queuedTokens [][]byte
	next         int
	early        []func() // verifications that are due before the first token is there
}

// fill renews one token after the other for as long as there are arrivals.
func (v *gate) fill() {
	v.p.d.After(0, func() { v.renew(tokens / 10) })
}

func (v *gate) renew(n int) {
	for range n {
		op := v.p.phone(v.draw.Next())
		op.WantToken = true
		v.p.d.Ask(op, v.addToken)
	}
	if v.p.d.Arriving() {
		v.p.d.After(renewal/tokens*10, func() { v.renew(10) })
	}
}

func (v *gate) addToken(op *drive.Op) {
	if op.Outcome == drive.OK && len(op.Token) > 0 {
		token := append([]byte(nil), op.Token...)
		if len(v.queuedTokens) < tokens {
			v.queuedTokens = append(v.queuedTokens, token)
		} else {
			v.queuedTokens[v.next%tokens] = token
			v.next++
		}
	}
	waiting := v.early
	v.early = nil
	for _, fn := range waiting {
		fn()
	}
}

func (v *gate) arrive(s *drive.Stream, at time.Duration) {
	if len(v.queuedTokens) == 0 && v.p.d.Arriving() {
		v.early = append(v.early, func() { v.check(s, at) })
		return
	}
	v.check(s, at)
}

func (v *gate) check(s *drive.Stream, at time.Duration) {
	if len(v.queuedTokens) == 0 {
		s.Units.Dropped++ // no phone had a token to show
		return
	}
	op := v.p.d.Op(drive.Verify, v.p.carrier())
	op.Device = v.p.device(op.Carrier)
	op.Token = append(op.Token, v.queuedTokens[v.p.rand.IntN(len(v.queuedTokens))]...)
	v.p.d.Go(s, op, at, func(op *drive.Op) { s.Units.Count(op) })
}

// watcher measures how long tests take to become visible at the other carrier. It picks the tests at their intended
// arrivals, before their outcome is known, because sampling acknowledged tests would omit those that the system delayed.
type watcher struct {
	p         *Profile
	carriers  int
	perSecond float64 // watches a second; below 0: none
	next      time.Duration
	open      int
}

const (
	maxOpenWatches = 2000                  // at once
	maxWatchLag    = time.Second           // how far the sample may be behind what arrives
	pollMin        = 10 * time.Millisecond // minimum time between two polls
	pollShare      = 5                     // also wait a fifth of the time so far, which bounds the overestimate
)

// picks reports whether to watch the test that arrives now.
func (w *watcher) picks(at time.Duration) bool {
	if w.perSecond < 0 || at < max(w.next, w.p.Settings.Warm) {
		return false
	}
	w.next = max(w.next+time.Duration(float64(time.Second)/w.perSecond), at-maxWatchLag)
	w.p.Watched++
	return true
}

// begin starts polling the other carrier for a tube's watched tests, once its result has
// been acknowledged. Their time counts from when that result was due.
func (w *watcher) begin(t *tube, carrier int) {
	for _, test := range t.watched {
		if w.p.Ledger.At(test).State != ledger.Acked || w.open >= maxOpenWatches {
			w.unseen(0) // also at the limit, which is reached only if tests do not become visible
			continue
		}
		w.open++
		w.poll(test, (carrier+1)%w.carriers, t.due)
	}
	t.watched = nil
}

// giveUpTube counts the watched tests of a tube without a result as unseen.
func (w *watcher) giveUpTube(t *tube) {
	for range t.watched {
		w.unseen(0)
	}
	t.watched = nil
}

// unseen records a test that was given up after waited. It counts among the slowest, however early it was given
// up, or the percentiles would cover only successes. A test that an interruption cut short is not counted at all.
func (w *watcher) unseen(waited time.Duration) {
	if w.p.d.Interrupted() && waited < w.p.Settings.Unseen {
		return
	}
	w.p.Unseen++
	w.p.Visible.Record(max(waited, w.p.Settings.Unseen))
}

func (w *watcher) poll(test uint32, carrier int, since time.Duration) {
	op := w.p.d.Op(drive.Display, carrier)
	op.Person = w.p.Ledger.At(test).Person
	w.p.d.Ask(op, func(op *drive.Op) {
		e := w.p.Ledger.At(test)
		at := w.p.Ledger.Head.SampledAt(e)
		// A newer test of the same person hides this test, so it counts as proof of arrival too.
		shown := op.Outcome == drive.OK && op.View.Found && op.View.Sampled >= at-at%1000 && op.View.Status != "pending"
		waited := op.Ended - since
		switch {
		case shown:
			w.p.Visible.Record(waited)
		case waited > w.p.Settings.Unseen, w.p.d.Halted():
			w.unseen(waited)
		default:
			w.p.d.After(max(pollMin, waited/pollShare), func() { w.poll(test, carrier, since) })
			return
		}
		w.open--
	})
}
