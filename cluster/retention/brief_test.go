package retention

import "testing"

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

func TestOneWishHasBriefFactsExpireForGood(t *testing.T) {
	shard := votesOnly{}
	for _, b := range []Ballot{{Now: 20000 * Day, Brief: true}, {Now: 20009 * Day}, {Now: 20019 * Day, Orders: Orders{Days: map[Class]int{Tests: 30}, Confirmed: 20010 * Day}}} {
		b.Carrier, b.Carriers = "a", []string{"a"}
		v, err := b.Next(shard)
		if err != nil || v == nil || v.Horizons[Brief] != b.Now-zone || v.Horizons[Tests] != 0 {
			t.Fatalf("%+v: %+v, %v", b, v, err)
		}
		shard[string(key(keyVotes, []byte("a")))] = v.Fact()
	}
}
