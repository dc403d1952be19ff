package profiles

import (
	"testing"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/ledger"
	"qianma/loadtest/population"
)

// instantTarget ends each request at the next poll, as answer decides.
type instantTarget struct {
	drive.Target
	answer func(*drive.Op)
	open   []*drive.Op
}

func (*instantTarget) Begin(time.Time)      {}
func (t *instantTarget) Start(op *drive.Op) { t.open = append(t.open, op) }

func (t *instantTarget) Poll(_ time.Duration, done func(*drive.Op)) error {
	for ; len(t.open) > 0; t.open = t.open[1:] {
		t.answer(t.open[0])
		done(t.open[0])
	}
	return nil
}

func refuse(op *drive.Op) { op.Outcome, op.Code = drive.Refused, "overloaded" }

// offer gives each of 1,000 pages so many turns, without waiting for the time between turns.
func offer(t *testing.T, profile string, turns int, answer func(*drive.Op)) *drive.Stream {
	t.Helper()
	const pages = 1000
	interval, units := refreshInterval, 1.0
	if profile == "booth" {
		interval, units = tubeInterval, peakPool
	}
	d := drive.New(drive.Config{KeepRefused: true}, &instantTarget{answer: answer})
	s := Settings{Profile: profile, HoldBack: interval.Seconds(), Rate: pages * units, Duration: time.Duration(turns) * time.Second,
		People: population.New(1, 100), Watches: -1}
	p, err := Build(s, d, 2, ledger.Head{})
	if err != nil {
		t.Fatal(err)
	}
	// The driver is past the end of the schedule, and calls its flush function whenever nothing is open.
	var arrivals []time.Duration
	arrive := p.Main.Arrive
	p.Main.Arrive = func(at time.Duration) { arrivals = append(arrivals, at) }
	err = d.Run(t.Context(), time.Now().Add(-time.Hour), func() bool {
		turn := arrivals[:min(pages, len(arrivals))]
		arrivals = arrivals[len(turn):]
		for _, at := range turn {
			arrive(at)
		}
		return len(turn) > 0
	})
	if u := p.Main.Units; err != nil || u.Asked != u.Acked+u.Failed+u.Held {
		t.Fatalf("%+v, %v", u, err)
	}
	return p.Main
}

func TestPhonesHoldBackOnlyAfterTheirOwnAnswer(t *testing.T) {
	refreshAfter := func(d time.Duration) func(*drive.Op) {
		return func(op *drive.Op) { op.View.RefreshAfter = d }
	}
	for name, c := range map[string]struct {
		turns       int
		answer      func(*drive.Op)
		least, most int64
	}{
		"no overload":        {10, refreshAfter(30 * time.Second), 10_000, 10_000},
		"the first refresh":  {1, refuse, 1000, 1000},
		"a longer interval":  {40, refreshAfter(2 * time.Minute), 10_000, 11_000},
		"refused every time": {40, refuse, 4000, 5500},
	} {
		if sent := offer(t, "phone", c.turns, c.answer).Kinds[drive.Display].Started; sent < c.least || sent > c.most {
			t.Errorf("%s: %d requests, want %d to %d", name, sent, c.least, c.most)
		}
	}
}

func TestARefusedBoothKeepsItsTubes(t *testing.T) {
	if u := offer(t, "booth", 3, func(*drive.Op) {}).Units; u.Acked != 30_000 {
		t.Errorf("without an overload: %+v", u)
	}
	s := offer(t, "booth", 3, refuse)
	if sent := s.Kinds[drive.RegisterBatch].Started; sent != 1000 || s.Units.Held != 30_000 {
		t.Errorf("%d requests, want one from each booth; %+v", sent, s.Units)
	}
}
