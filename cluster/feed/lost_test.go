package feed_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/feed/feedtest"
)

// host is a source whose disk can be exchanged.
type host struct {
	disk atomic.Pointer[feedtest.Store]
}

func (h *host) Catalog(ctx context.Context) (fact.Catalog, error) { return h.disk.Load().Catalog(ctx) }

func (h *host) Pull(ctx context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	return h.disk.Load().Pull(ctx, o, after, maxBytes)
}

func TestAFollowerStopsWaitingOnlyForLostFacts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := feedtest.Origin("unicom", 0, 1), feedtest.Origin("unicom", 0, 2)
		announcing, down, empty := feedtest.NewStore(), feedtest.NewStore(), feedtest.NewStore()
		rebuilt, recovered := feedtest.NewStore(), feedtest.NewStore()
		announcing.Fail = func(call string) bool { return call == "pull" }
		down.Fail = func(string) bool { return true }
		recovered.Give(announcing.Grow(first, 5, 10))
		rebuilt.Grow(second, 1, 10)

		var source host
		source.disk.Store(announcing)
		f, err := feed.OpenFollower(feed.FollowerConfig{
			Topics: topics(first), Sink: feedtest.NewStore(), Sources: []feed.Peer{peer("a", "unicom", &source)}, Clock: simulated,
		})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for _, step := range []struct {
			carrier     string
			disk        *feedtest.Store
			held, known uint64
		}{
			{"announces facts", announcing, 0, 5},
			{"is down", down, 0, 5},
			{"has no new incarnation yet", empty, 0, 5},
			{"is rebuilt", rebuilt, 0, 0},
			{"offers the retired origin again", announcing, 0, 5},
			{"delivers it", recovered, 5, 5},
		} {
			source.disk.Store(step.disk)
			<-time.After(time.Minute)
			if lag := f.Status().Of(first); lag.Held != step.held || lag.Known != step.known {
				t.Errorf("the carrier %s: %d of %d facts are held, want %d of %d", step.carrier, lag.Held, lag.Known, step.held, step.known)
			}
		}
	})
}

// A growing age would keep QianmaBehind firing at a rebuilt carrier.
func TestARebuiltCarriersFormerOriginDoesNotAge(t *testing.T) {
	former := feedtest.Origin("unicom", 0, 1)
	for carrier, wantAge := range map[string]bool{"unicom": false, "mobile": true} {
		synctest.Test(t, func(t *testing.T) {
			source, metrics := feedtest.NewStore(), prometheus.NewRegistry()
			source.Grow(former, 5, 10)
			f, err := feed.OpenFollower(feed.FollowerConfig{
				Topics: topics(former), Sink: feedtest.NewStore(), Sources: []feed.Peer{peer("a", "unicom", source)}, Clock: simulated,
				Metrics: metrics, Own: func() (fact.Origin, bool) { return feedtest.Origin(carrier, 0, 2), true },
			})
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			<-time.After(time.Minute)
			families, err := metrics.Gather()
			if err != nil {
				t.Fatal(err)
			}
			hasAge := false
			for _, family := range families {
				hasAge = hasAge || family.GetName() == "qianma_feed_age_seconds"
			}
			if hasAge != wantAge {
				t.Errorf("at %s, the age is exported: %t, want %t", carrier, hasAge, wantAge)
			}
		})
	}
}
