package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"qianma/cluster/retention"
	"qianma/cluster/simulated/contract"
	"qianma/nucleic/nucleicpb"
)

// periodDays is the retention period of tests in a run with Schedule.Forgets.
const periodDays = 30

// preservedPerson is under a preservation order throughout.
var preservedPerson = person(1 << 40)

// calendar returns the true time for retention, in Unix milliseconds. A day passes in two seconds. The calendar stops
// before the run ends, and lies so far in the past that the other clients' facts never expire.
func (w *world) calendar() int64 {
	passed := min(w.now, w.schedule.calmAt()+recoveryMax*7/10)
	return epoch.AddDate(-1, 0, 0).UnixMilli() + passed.Milliseconds()*retention.Day/2000
}

// vote has a carrier cast retention votes repeatedly. A machine whose clock has jumped votes for a date months ahead. At
// the second carrier, the operators even confirm that wrong date.
func (t *traffic) vote(carrier string) {
	if t.ended {
		return
	}
	h, now := t.randomHost(carrier), t.w.calendar()
	b := retention.Ballot{Carrier: carrier, Carriers: []string{carrier}, Now: now, Orders: retention.Orders{
		Days: map[retention.Class]int{retention.Tests: periodDays}, Confirmed: now, Preserved: []retention.Preserved{{Person: preservedPerson}},
	}}
	if h.boot.Other != "" {
		b.Carriers = append(b.Carriers, h.boot.Other)
	}
	switch set := h.ahead.Abs() > time.Minute; {
	case set && slices.Contains(secondHosts, h.name):
		b.Now += 100 * retention.Day
		b.Confirmed = b.Now
	case set:
		b.Now += 200 * retention.Day
	}
	t.ask(h, contract.Request{Do: contract.Vote, Ballot: &b}, func(*contract.Answer) {})
	t.w.at(t.w.now+300*time.Millisecond, func() { t.vote(carrier) })
}

// writeOld sends swabs that expire within days or weeks, until the last fault is over.
func (t *traffic) writeOld(carrier string) {
	if t.w.now >= t.w.schedule.calmAt() {
		return
	}
	n := t.rng.Uint64()
	who, at := person(n), t.w.calendar()-periodDays*retention.Day+t.rng.Int64N(retention.Day<<t.rng.IntN(5))
	if n%4 == 0 {
		who = preservedPerson
	}
	swab := nucleicpb.Registered{Tube: fmt.Appendf(nil, "OLD%X", n), Person: who[:], Pool: nucleicpb.PoolTen, Site: []byte("S-1"), SampledAt: at, Channel: nucleicpb.ChannelCode}
	command := swab.AppendFact(nil)
	if who != preservedPerson {
		t.factTimes[string(command)] = at
	}
	t.ask(t.randomHost(carrier), contract.Request{Do: contract.Propose, Commands: [][]byte{command}}, func(out *contract.Answer) {
		if out != nil && out.Problem == "" && out.Receipt.Last != 0 {
			address := fmt.Sprintf("%s#%d", out.Receipt.Origin, out.Receipt.First)
			t.factAt[address] = string(command)
			t.recordLevel(carrier, address, out.Receipt.Level, out.Sent)
		}
	})
	t.later(200*time.Millisecond, func() { t.writeOld(carrier) })
}

// isExpired reports whether a fact's retention period is over.
func (t *traffic) isExpired(fact string) bool {
	at, old := t.factTimes[fact]
	return old && at < t.w.calendar()-periodDays*retention.Day
}

// overdue describes an expired fact that is still stored. It returns "" if there is none.
func (t *traffic) overdue(have map[string]string) string {
	for _, address := range slices.Sorted(maps.Keys(have)) {
		if at, old := t.factTimes[have[address]]; old && at < retention.HorizonAt(t.w.calendar(), periodDays) {
			return address + " has expired, and is still held"
		}
	}
	return ""
}
