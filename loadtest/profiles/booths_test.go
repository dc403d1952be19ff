package profiles

import (
	"testing"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
	"qianma/loadtest/schedule"
)

// Goal: a booth whose first request is refused more often than the driver would try loses no tube, and sends
// the tubes that filled meanwhile in a few large requests.
func TestABoothKeepsARefusedTubeAndBatchesItsBacklog(t *testing.T) {
	const tubes, refusals = 41, 3
	var taken []int
	d := drive.New(drive.Config{KeepRefused: true, Tries: 2}, &instantTarget{answer: func(op *drive.Op) {
		switch {
		case op.Kind != drive.RegisterBatch:
		case len(taken) == 0 && op.Tries <= refusals:
			refuse(op)
		default:
			taken = append(taken, len(op.Samples))
		}
	}})
	s := Settings{Profile: "booth", Booths: 1, Plan: schedule.Constant(tubes*peakPool*1000, time.Millisecond), People: population.New(1, 1000), Watches: -1}
	p, err := Build(s, d, 1, ledger.Head{})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Run(t.Context(), time.Now().Add(-time.Second), p.Flush); err != nil { // every tube is due
		t.Fatal(err)
	}
	if units := p.Main.Units; units.Acked != tubes*peakPool || len(taken) != 3 || taken[1] != backlogTubes*peakPool {
		t.Errorf("%+v, in requests of %v rows", units, taken)
	}
}
