package drill

import (
	"fmt"
	"time"

	"qianma/loadtest"
	"qianma/loadtest/console"
	"qianma/loadtest/drive"
)

// Stage is a point that a drill, or one of its steps, has reached.
type Stage int

// The stages, in their order.
const (
	Loaded    Stage = iota // the traffic flows
	Injecting              // a step's fault begins
	Undoing                // the fault's time is over
	Undone                 // the undo has been verified
	CaughtUp               // every replica has caught up after it; only in a paced drill
	Calm                   // the traffic has ended
)

func (r *run) reportStage(stage Stage, step int) {
	if r.o.Reached != nil {
		r.o.Reached(stage, step)
	}
}

// Progress is a drill after one more second of traffic.
type Progress struct {
	Elapsed, Length time.Duration
	Carriers        []string // a line for each: its processes, and the tests and codes that it answers
}

func (r *run) showProgress(v loadtest.View) {
	if r.o.Live == nil {
		return
	}
	p := Progress{Elapsed: time.Duration(v.Second) * time.Second, Length: v.Length}
	tests, codes := v.Streams[0], v.Streams[1]
	for i, carrier := range v.Carriers {
		ready, all := r.watch.Ready(carrier)
		line := fmt.Sprintf("%-7s %2d/%d up  tests %s %6s/s  codes %s %3s/s", carrier, ready, all,
			spark(tests, i), console.Count(last(tests.ByCarrier[i].Answered)), spark(codes, i), console.Count(last(codes.ByCarrier[i].Answered)))
		if last(codes.ByCarrier[i].Old) > 0 {
			line += ", aged"
		}
		p.Carriers = append(p.Carriers, line)
	}
	r.o.Live(p)
}

// spark draws a carrier's last seconds. A full cell is the most that both were offered in those seconds.
func spark(s *drive.Stream, carrier int) string {
	const seconds = 10
	var offered float64
	for _, second := range s.Series[max(0, len(s.Series)-seconds):] {
		offered = max(offered, second.Asked)
	}
	return console.Spark(s.ByCarrier[carrier].Answered, offered, seconds)
}

func last(series []float64) float64 { return series[len(series)-1] }
