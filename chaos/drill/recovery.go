package drill

import (
	"cmp"
	"slices"
	"time"

	"qianma/chaos/fault"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
	"qianma/loadtest/hist"
)

// calmFor is how long no request may fail or be slow before clients count as recovered.
const calmFor = 2 * time.Second

// measureFaults notes how clients fared before the faults and under each fault.
// begun is when the traffic began, on the history's clock.
func measureFaults(r *report.Report, tries []traffic.Try, begun, steady time.Duration) {
	requests := slices.DeleteFunc(slices.Clone(tries), func(t traffic.Try) bool {
		ofClient := t.Write || t.Phone // the load's own checks ask one carrier, even if it is dead
		return t.Again || !ofClient
	})
	slices.SortStableFunc(requests, func(a, b traffic.Try) int { return cmp.Compare(a.Due, b.Due) })
	at := func(ms float64) time.Duration { return begun + time.Duration(ms)*time.Millisecond }

	warmUp := steady / 5
	r.Steady = period(requests, begun+warmUp, begun+steady)
	for i := range r.Faults {
		f := &r.Faults[i]
		onset, injected, undoing := at(f.From), at(max(f.From, f.Injected)), at(cmp.Or(f.Undoing, f.To))
		if f.Spec.Fault == "power-cut" {
			onset += fault.CutAfter
		}
		f.During = period(requests, injected, undoing)
		f.RecoveredMS = millis(recovery(requests, onset, injected, undoing))
		f.UndoSlowestMS = millis(slowest(requests, undoing, at(f.To)))
		for carrier := range r.Carriers {
			own := slices.DeleteFunc(slices.Clone(requests), func(t traffic.Try) bool { return t.Home != carrier })
			f.Return = append(f.Return, period(own, undoing, at(cmp.Or(f.CaughtUp, f.To))))
		}
		f.FirstWriteMS = firstWrite(requests, undoing)
	}
}

// firstWrite returns the milliseconds from an instant until the next write was acknowledged, or -1.
func firstWrite(requests []traffic.Try, after time.Duration) float64 {
	first := time.Duration(-1)
	for i := range requests {
		t := &requests[i]
		if wait := t.End - after; t.Write && t.OK() && wait >= 0 && (first < 0 || wait < first) {
			first = wait
		}
	}
	if first < 0 {
		return -1
	}
	return millis(first)
}

// slowest returns the highest latency of the requests that were due in [from, to).
func slowest(requests []traffic.Try, from, to time.Duration) (longest time.Duration) {
	for i := range requests {
		if t := &requests[i]; t.Due >= from && t.Due < to {
			longest = max(longest, t.Took)
		}
	}
	return longest
}

// suffered reports whether a request failed in the end, or was slow.
func suffered(t *traffic.Try) bool { return !t.OK() || t.Took > slowLatency }

// recovery returns the time from a fault's onset until the end of the last request that was interrupted, failed or was
// slow. It stops at the first gap of calmFor between such requests, so a slow request long after that, as when a carrier
// returns, does not prolong the failover.
func recovery(requests []traffic.Try, onset, injected, undoing time.Duration) time.Duration {
	recovered, calmAt := onset, undoing+calmFor
	for i := range requests {
		t := &requests[i]
		if t.Due > calmAt {
			break
		}
		interrupted := t.Retried && t.Due <= injected
		if t.End > onset && (interrupted || suffered(t)) {
			recovered = max(recovered, t.End)
			calmAt = recovered + calmFor
		}
	}
	return recovered - onset
}

// period summarises the requests that were due in [from, to).
func period(requests []traffic.Try, from, to time.Duration) report.Period {
	var swabs, codes tally
	lastCurrent := from
	for i := range requests {
		switch t := &requests[i]; {
		case t.Due < from || t.Due >= to:
		case t.Swabs > 0:
			swabs.add(t, t.Swabs)
		case t.Phone:
			codes.add(t, 1)
			if t.OK() && !t.Old {
				lastCurrent = t.Due
			}
		}
	}
	return report.Period{Seconds: max(0, to-from).Seconds(), Tests: swabs.sum(), Codes: codes.sum(), OldAfterMS: millis(lastCurrent - from)}
}

type tally struct {
	report.Answers
	requests int
	took     []time.Duration // latencies of the answered requests
}

func (c *tally) add(t *traffic.Try, units int) {
	c.requests++
	c.Asked += units
	if !t.OK() {
		return
	}
	c.took = append(c.took, t.Took)
	c.Answered += units
	if t.Took <= report.InTime {
		c.InTime += units
	}
	if t.Old {
		c.Old += units
	}
}

func (c *tally) sum() report.Answers {
	slices.Sort(c.took)
	percentile := func(p int) float64 {
		rank := (c.requests*p + 99) / 100
		if rank == 0 || rank > len(c.took) {
			return -1
		}
		return hist.Millis(c.took[rank-1])
	}
	c.P50MS, c.P99MS = percentile(50), percentile(99)
	if len(c.took) > 0 {
		c.MaxMS = hist.Millis(c.took[len(c.took)-1])
	}
	return c.Answers
}
