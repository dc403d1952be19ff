package client

import (
	"testing"
	"time"
)

func TestALoopWakesLessOftenOnlyWhileAnswersAreSlow(t *testing.T) {
	const ms, gather = time.Millisecond, 500 * time.Microsecond
	for name, c := range map[string]struct{ typical, wait, gather, longest, shortest time.Duration }{
		"fast answers":       {typical: ms, wait: ms, gather: gather, longest: ms, shortest: gather},
		"codes":              {typical: 12 * ms, wait: 2 * ms, gather: gather, longest: 2 * ms, shortest: 3 * ms},
		"uploads":            {typical: 200 * ms, wait: ms, gather: gather, longest: 2 * ms, shortest: 5 * ms},
		"an overload":        {typical: 3 * time.Second, wait: ms, gather: gather, longest: 5 * ms, shortest: 5 * ms},
		"something is due":   {typical: 3 * time.Second, gather: gather, shortest: gather},
		"gathering is unset": {typical: 3 * time.Second, wait: ms, longest: ms},
	} {
		t.Run(name, func(t *testing.T) {
			var p pacing
			p.answered(time.Minute) // a stall long ago
			for range 2000 {
				p.answered(c.typical)
			}
			longest, shortest := p.sleep(c.wait, c.gather)
			if longest.Round(gather) != c.longest || shortest.Round(gather) != c.shortest {
				t.Errorf("it sleeps for %v to %v, want %v to %v", shortest, longest, c.shortest, c.longest)
			}
		})
	}
}
