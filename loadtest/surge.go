package loadtest

import (
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
	"qianma/loadtest/report"
)

// recoveredP99MS is the highest p99 latency at which a second counts as recovered.
const recoveredP99MS = 250.0 // ms, p99 of every stream

// closing is the last part of a run, in which all booths close their tubes at once. The
// resulting burst of lab reports is left out when measuring recovery.
const closing = time.Second

// surge computes the peak throughput and the recovery time from the per-second series.
func (r *run) surge() *report.Surge {
	c := r.profile.Cyc
	out := &report.Surge{RecoveryS: -1, HeightPerS: map[string]float64{}}
	refusal := hist.New()
	for _, s := range r.driver.Streams() {
		out.HeightPerS[s.Name] = mean(s.Series, c.Hold, c.Fall)
		for k, t := range s.Kinds {
			refusal.Merge(t.Refusal)
			out.WithoutHint += t.NoHint
			switch drive.Kind(k) {
			case drive.Display:
				out.DisplayRefused += t.Refused
				out.DisplayOld += t.Stale
			case drive.Register:
				out.BindingRefused += t.Refused
			}
		}
		switch s.Name {
		case "displays":
			out.DisplayUnserved = unserved(s, drive.Display)
		case "tests":
			out.BindingUnserved = unserved(s, drive.Register)
		}
	}
	out.RefusalMS = refusal.Summary()
	out.GoodputPerS = mean(r.profile.Main.Series, c.Hold, c.Fall)
	out.RecoveryS = recovery(r.driver.Streams(), c.Fall, c.End)
	return out
}

// unserved returns how many of a stream's arrivals got no successful answer before their deadline,
// for any reason: refused, lost, timed out, or dropped by the generator before they were sent.
func unserved(s *drive.Stream, arrival drive.Kind) int64 {
	t := s.Kinds[arrival]
	return s.Units.Asked - (t.OK - t.Overdue)
}

// mean returns the average units completed a second between two offsets.
func mean(series []drive.Second, from, to time.Duration) float64 {
	var sum, n float64
	for _, s := range series {
		if at := time.Duration(s.At) * time.Second; at+time.Second/2 >= from && at+time.Second/2 < to {
			sum += s.Done
			n++
		}
	}
	if n == 0 {
		return 0
	}
	return sum / n
}

// recovery returns the seconds from fall to the start of the final unbroken run of calm
// seconds, or -1 if the last second is not calm.
func recovery(streams []*drive.Stream, fall, end time.Duration) float64 {
	last := int((end - closing) / time.Second)
	first := int(fall / time.Second)
	calmFrom := -1
	for at := last - 1; at >= first && allCalm(streams, at); at-- {
		calmFrom = at
	}
	if calmFrom < 0 {
		return -1
	}
	return max(0, (time.Duration(calmFrom)*time.Second - fall).Seconds())
}

func allCalm(streams []*drive.Stream, at int) bool {
	for _, s := range streams {
		if at >= len(s.Series) || !s.Series[at].Calm(recoveredP99MS) {
			return false
		}
	}
	return true
}
