package feed_test

import (
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/feed"
	"qianma/cluster/feed/feedtest"
)

// Goal: an idle shard publishes at once. Shards that became busy at different times then publish together.
func TestManyShardsPublishInRounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		round, o := feed.RoundFor(12), feedtest.Origin("unicom", 0, 1)
		time.Sleep(time.Until(time.Now().Truncate(round).Add(round)))
		var shards []*feed.Publisher
		for range 3 {
			store := feedtest.NewStore()
			store.Lead(o, true)
			shards = append(shards, publisher(t, feed.PublisherConfig{Outbox: store, Broker: feed.NewMemory(0), Round: round}))
			growth(store, o, 1)
			time.Sleep(round / 4)
			growth(store, o, 1)
		}
		for _, want := range []uint64{2, 4} {
			synctest.Wait()
			for i, p := range shards {
				if got := p.Status().Facts; got != want {
					t.Errorf("shard %d has published %d facts, want %d", i, got, want)
				}
			}
			time.Sleep(round / 4)
		}
	})
}
