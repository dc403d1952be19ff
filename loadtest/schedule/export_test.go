package schedule

import "time"

// Ramp goes from one rate to another in a straight line.
func Ramp(from, to float64, d time.Duration) Plan { return Plan{{from, to, d}} }

// Steps climbs from one rate to another in n equal steps.
func Steps(from, to float64, n int, d time.Duration) Plan {
	var p Plan
	for i := range n {
		rate := from
		if n > 1 {
			rate += (to - from) * float64(i) / float64(n-1)
		}
		p = append(p, Phase{rate, rate, d / time.Duration(n)})
	}
	return p
}

// RateAt is the rate asked for at an offset.
func (p Plan) RateAt(at time.Duration) float64 {
	for _, ph := range p {
		if at < ph.For {
			return ph.From + (ph.To-ph.From)*at.Seconds()/ph.For.Seconds()
		}
		at -= ph.For
	}
	return 0
}
