package retention

import (
	"fmt"
	"testing"
)

// votesOnly is a shard with the vote of one carrier.
type votesOnly map[string][]byte

func (v votesOnly) Get(k []byte) ([]byte, bool) { raw, ok := v[string(k)]; return raw, ok }

func (v votesOnly) Scan(start, end []byte, fn func(k, value []byte) bool) {
	for k, raw := range v {
		if k >= string(start) && k < string(end) {
			fn([]byte(k), raw)
		}
	}
}

// Goal: without a policy, no jump of the clock expires a booking of today or an arrival that counts.
func TestAWrongClockHastensNoBookingOrArrival(t *testing.T) {
	const first = 20000
	shard, watch := votesOnly{}, Watch{}
	for i, c := range []struct {
		what                      string
		day, clock, brief, travel int64
		confirmed, paused         bool
	}{
		{"a start", 0, 0, -2, 0, false, false},
		{"a steady clock", 2, 2, 2, 2, false, false},
		{"two days ahead", 2, 4, 2, 4, false, false},
		{"years ahead", 3, 999, 2, 4, false, true},
		{"and steady there", 5, 1001, 2, 4, false, true},
		{"right again", 5, 5, 3, 5, false, false},
		{"steady again", 7, 7, 7, 7, false, false},
		{"after a long stop", 30, 30, 7, 7, false, true},
		{"people confirm the date", 30, 30, 30, 30, true, false},
	} {
		now := (first + c.clock) * Day
		b := Ballot{Carrier: "a", Carriers: []string{"a"}, Now: now, Orders: Orders{Travel: true}, Brief: i == 0, Steady: watch.Steady(now, c.day*Day)}
		if c.confirmed {
			b.Confirmed = now
		}
		v, err := b.Next(shard)
		if err != nil || v == nil || v.Paused() != c.paused || v.Horizons[Brief] != dayOf((first+c.brief)*Day) || v.Horizons[Travel] != HorizonAt((first+c.travel)*Day, TravelDays) {
			t.Fatalf("%s: %+v, %v", c.what, v, err)
		}
		shard[string(key(keyVotes, []byte("a")))] = v.Fact()
	}
}

func TestDaysThatMayBeSweptStayExpiredWhenTheClocksReturn(t *testing.T) {
	today := dayOf(20000 * Day)
	for ahead, want := range map[int64]int64{1: 1, 999: 3} {
		shard := votesOnly{string(keyHead): fmt.Appendf(nil, `{"horizons":{"%d":%d}}`, Brief, today+ahead*Day)}
		b := Ballot{Carrier: "a", Carriers: []string{"a"}, Now: today, Brief: true}
		if v, err := b.Next(shard); err != nil || v.Horizons[Brief] != today+want*Day {
			t.Errorf("%d days ahead: %+v, %v", ahead, v, err)
		}
	}
}
