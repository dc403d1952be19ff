package crowd

import (
	"slices"
	"time"
)

// Outcome is what a person had after Patience.
type Outcome int

const (
	Unanswered Outcome = iota
	Served             // a fresh code that a gate accepts
	Useless            // a code that a gate does not accept
	Refused            // 429 from the proxy
	Shed               // 429 from a process, which costs it about half an answer
	Failed             // any other status
	outcomes
)

// Visit is one person's attempt to show a code.
type Visit struct {
	At      time.Duration // when the person was due, from the start of the run
	Lag     time.Duration // how late the generator sent them
	Wait    time.Duration // from At to the outcome
	Urgent  bool
	Outcome Outcome
}

// Visits is the result of a run.
type Visits []Visit

// Count sums up the people who arrived in a period.
type Count struct {
	People, Urgent, UrgentServed int
	Outcomes                     [outcomes]int
	P99                          time.Duration // of the people who were served
	LagP99                       time.Duration
}

// WithCode returns how many people could show a code: a fresh code, or their usable saved code.
func (c Count) WithCode() int { return c.People - c.Urgent + c.UrgentServed }

// Between counts the people who arrived from one time up to another.
func (visits Visits) Between(from, to time.Duration) (c Count) {
	var waits, lags []time.Duration
	for _, v := range visits {
		if v.At < from || v.At >= to {
			continue
		}
		c.People++
		c.Outcomes[v.Outcome]++
		lags = append(lags, v.Lag)
		if v.Urgent {
			c.Urgent++
		}
		if v.Outcome != Served {
			continue
		}
		waits = append(waits, v.Wait)
		if v.Urgent {
			c.UrgentServed++
		}
	}
	c.P99, c.LagP99 = p99(waits), p99(lags)
	return c
}

func p99(all []time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)*99/100]
}
