package forget

import (
	"context"
	"sync/atomic"
	"time"

	"qianma/cluster/retention"
	"qianma/display/internal/jobs"
	"qianma/display/source"
)

// Job returns a job that sweeps data which the state machine cannot, such as files and indexes in memory.
// It makes a pass after a start, once a day, and whenever the erasures or horizons change. begin returns
// the steps of one pass.
func (r Replica) Job(name string, begin func(*retention.Terms) jobs.Step) jobs.Job {
	var cache retention.TermsCache
	var lastSweptKey string
	return jobs.Job{Name: name, Every: 5 * time.Second, Share: 0.1, Deferrable: true, Deadline: 6 * time.Hour, Begin: func() jobs.Step {
		var step jobs.Step
		var passKey string
		return func(ctx context.Context) (done bool, err error) {
			if step == nil {
				v, err := r.Proposer.View(ctx, firstShard, false)
				if err != nil {
					return true, err
				}
				t := cache.Of(v)
				if err := v.Close(); err != nil {
					cache = retention.TermsCache{}
					return true, err
				}
				passKey = passKeyOf(t)
				if passKey == lastSweptKey {
					return true, nil
				}
				step = begin(t)
			}
			if done, err = step(ctx); done && err == nil {
				lastSweptKey = passKey
			}
			return done, err
		}
	}}
}

// AnybodyJob returns a job that keeps erased set to whether anybody has been erased. The hot path checks
// the flag to save a read for each code.
func (r Replica) AnybodyJob(erased *atomic.Bool) jobs.Job {
	return jobs.Job{Name: "erasures", Every: 5 * time.Second, Begin: jobs.Single(func(context.Context) error {
		first := &peeker{from: r.Proposer, shard: firstShard}
		erased.Store(retention.HeadOf(first).Erasures > 0)
		return first.err
	})}
}

// SourceJob returns the Job that sweeps the last-known copy of tests.
func (r Replica) SourceJob(s *source.Source, assaysFrom func(midnight int64) map[string]int64) jobs.Job {
	return r.Job("sweep-last-known", func(t *retention.Terms) jobs.Step { return s.Sweep(t, assaysFrom(t.Horizons[retention.Brief])) })
}

// passKeyOf returns a string that changes when another pass is due. Unlike Terms.Round, it ignores what is
// preserved, because that changes throughout the day.
func passKeyOf(t *retention.Terms) string {
	return (&retention.Terms{At: t.At, Horizons: t.Horizons, ErasedSum: t.ErasedSum}).Round()
}
