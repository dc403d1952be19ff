package store_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/fact"
	"qianma/middle-store/store"
)

func TestAStoreThatMissedARetentionPeriodStartsEmpty(t *testing.T) {
	for name, c := range map[string]struct {
		days                            int64 // between the last vote that the store holds, and the next
		restarted, compacted, keepsData bool
	}{
		"down for a period":          {days: 33, restarted: true, compacted: true},
		"down for less":              {days: 32, restarted: true, compacted: true, keepsData: true},
		"the logs have lost nothing": {days: 33, restarted: true, keepsData: true},
		"a new store replays logs":   {days: 33, compacted: true, keepsData: true},
	} {
		t.Run(name, func(t *testing.T) {
			fs, f, stops := vfs.NewMem(), newFeeds(), 0
			countStops := func(c *store.Config) { c.Fatal = func(error) { stops++ } }
			s := open(t, fs, sweeping, countStops)
			mustFold(t, s, append([]fact.Block{f[0].cut(daily(0, 32)...)}, f.all(votes(0))...)...)
			if c.restarted {
				_ = s.Close()
				s = open(t, fs, sweeping, countStops)
			}
			missed := f[0].cut(daily(32, 34)...)
			if c.compacted {
				missed, _ = missed.Compact(func(uint64, []byte) []byte { return nil })
			}

			err := s.Fold(ctx, append([]fact.Block{missed}, f.all(votes(c.days))...))
			if (err == nil) != c.keepsData || (stops == 0) != c.keepsData {
				t.Fatalf("folding gave %v, and stopped the process %d times", err, stops)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if facts := open(t, fs, sweeping).Facts(); (facts > 0) != c.keepsData {
				t.Fatalf("the next start finds %d facts", facts)
			}
		})
	}
}
