package drill

import (
	"fmt"
	"slices"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
	"qianma/loadtest/drive"
)

// slowLatency is the latency above which a request counts as affected by a fault.
const slowLatency = time.Second

// measure computes the report's figures from the load's requests. from is when the first fault began, on the history's
// clock; until is when the drill stopped its probes.
func measure(r *report.Report, tries []traffic.Try, changes []traffic.Change, from, until time.Duration) {
	r.DetectedMS, r.RecoveredMS = -1, 0
	r.Failed = map[string]int{}
	detected := time.Duration(-1)
	noteSymptom := func(at time.Duration) {
		if at >= from && (detected < 0 || at < detected) {
			detected = at
		}
	}
	var last time.Duration
	for i := range tries {
		t := &tries[i]
		if t.Surge {
			continue
		}
		if !t.OK() {
			r.Failed[t.Code]++
		}
		late := t.OK() && t.Took > slowLatency
		if t.End < from || t.OK() && !late {
			continue
		}
		noteSymptom(t.End)
		if late || !t.Again { // a failure does no harm if the client retries at another node
			last = max(last, t.End)
		}
	}
	for _, c := range changes {
		noteSymptom(c.At)
	}
	if detected >= 0 {
		r.DetectedMS = millis(detected - from)
	}
	if last > from {
		r.RecoveredMS = millis(last - from)
	}
	r.LongestWriteGap = millis(longestWriteGap(tries, from, min(until, loadEnd(tries))))
}

// loadEnd returns when the load's last request ended, with any outcome. The load has a fixed
// duration, so it ends before the drill does if a fault is slow to inject or to undo.
func loadEnd(tries []traffic.Try) (end time.Duration) {
	for i := range tries {
		if !tries[i].Surge {
			end = max(end, tries[i].End)
		}
	}
	return end
}

// requireLoad fails the objective of the write gap if a fault began only after the load had ended.
// end counts from the start of traffic, as the faults' times do.
func requireLoad(r *report.Report, end time.Duration) {
	if r.Objectives.WriteGap == 0 {
		return
	}
	for i, f := range r.Faults {
		if f.From > millis(end) {
			why := fmt.Sprintf("step %d began after the load had ended; raise --for", i+1)
			r.Findings = append(r.Findings, check.Finding{Name: "write_gap", Looked: 1, Unsure: why})
		}
	}
}

func millis(d time.Duration) float64 { return float64(d.Milliseconds()) }

// longestWriteGap is the longest time in which the clients of one carrier saw no write
// succeed, from the first fault until traffic ended.
func longestWriteGap(tries []traffic.Try, from, until time.Duration) (longest time.Duration) {
	ends := map[int][]time.Duration{}
	for i := range tries {
		if t := &tries[i]; t.Write && t.OK() && !t.Surge {
			ends[t.Home] = append(ends[t.Home], t.End)
		}
	}
	for _, list := range ends {
		slices.Sort(list)
		last := from
		for _, at := range append(list, until) {
			if at > from && at <= until {
				longest = max(longest, at-last)
				last = at
			}
		}
	}
	return longest
}

// copyLoadResults copies the success rates and the other results of the load into the report.
func copyLoadResults(r *report.Report, l *traffic.Load) {
	for _, s := range l.Result.Streams {
		r.Streams = append(r.Streams, report.Stream{Name: s.Name, Units: s.Units, Series: s.Series, ByCarrier: s.ByCarrier})
		share := 100 * float64(s.Units.Acked) / float64(max(1, s.Units.Asked))
		if s.Name == "displays" {
			r.DisplaySuccess, r.DisplayP99 = share, s.ResponseMS.P99
		} else {
			r.UploadSuccess = uploadSuccess(s.Kinds)
		}
	}
	r.Moments, r.Machine, r.Commit, r.Version = l.Result.Seconds, l.Result.Machine, l.Result.Commit, l.Result.Version
	r.Carriers, r.Ledger, r.OthersShare = l.Result.Carriers, l.Result.Ledger, l.Result.OthersShare()
	r.Lost, r.Repeated = l.Result.Lost+l.Result.Wrong, l.Result.Repeated
	if b := l.Result.Ledger; b != nil {
		for _, x := range b.First {
			r.LostRefs = append(r.LostRefs, refText(x))
		}
	}
}

// uploadSuccess returns the percentage of upload requests that were acknowledged.
func uploadSuccess(kinds map[string]*drive.Tally) float64 {
	var started, ok int64
	for name, t := range kinds {
		if name != drive.Display.String() && name != drive.Verify.String() && name != drive.Tube.String() {
			started, ok = started+t.Started, ok+t.OK
		}
	}
	return 100 * float64(ok) / float64(max(1, started))
}
