package middlestore

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/nucleic/nucleicpb"
)

func newResultDelay() prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "qianma_middlestore_result_delay_seconds",
		Help:    "Seconds from a result's commit, at either carrier, until codes can read it from this store.",
		Buckets: []float64{.1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300},
	})
}

// timedSink measures how long results took to reach the store.
type timedSink struct {
	feed.Sink
	service *Service
}

// Fold implements feed.Sink.
func (t timedSink) Fold(ctx context.Context, blocks []fact.Block) error {
	if err := t.Sink.Fold(ctx, blocks); err != nil || !t.service.server.Ready() {
		return err // no code waits for a store that is still catching up
	}
	now := t.service.Clock.Now()
	for i := range blocks {
		delay := max(0, now.Sub(time.Unix(0, blocks[i].Stamp)).Seconds())
		_ = blocks[i].Facts(func(_ uint64, f []byte) bool { // the sink has already decoded the block
			if kind, _, _ := nucleicpb.Split(f); kind == nucleicpb.KindResulted || kind == nucleicpb.KindFound {
				t.service.resultDelay.Observe(delay)
			}
			return true
		})
	}
	return nil
}
