package jobs

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
)

// run runs jobs for a time of the test's bubble, and returns what was logged.
func run(t *testing.T, d time.Duration, check func(*Runner), jobs ...Job) string {
	t.Helper()
	var log bytes.Buffer
	r := NewRunner(clock.Real, slog.New(slog.NewTextHandler(&log, nil)))
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	r.Run(ctx, jobs...)
	if check != nil {
		check(r)
	}
	return log.String()
}

func value(t *testing.T, c prometheus.Collector) float64 {
	t.Helper()
	reg := prometheus.NewRegistry()
	reg.MustRegister(c)
	all, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	return all[0].Metric[0].GetCounter().GetValue() + all[0].Metric[0].GetGauge().GetValue()
}

func TestAJobKeepsToItsShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		steps := 0
		run(t, 100*time.Second-time.Millisecond, nil, Job{Name: "scan", Share: 0.05, Begin: func() Step {
			return func(context.Context) (bool, error) {
				time.Sleep(100 * time.Millisecond)
				steps++
				return false, nil
			}
		}})
		if steps != 50 {
			t.Errorf("%d steps of a tenth of a second in 100 s, at a share of a twentieth", steps)
		}
	})
}

func TestALongPassEndsWithinItsTime(t *testing.T) {
	for name, c := range map[string]struct {
		steps  int // of a second each
		urgent bool
		want   time.Duration
	}{
		"short, at its share": {steps: 10, want: 1000 * time.Second},
		"long, in its time":   {steps: 900, want: time.Hour},
		"at the most":         {steps: 3600, want: 2 * time.Hour},
		"urgent":              {steps: 10, urgent: true, want: 20 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := NewRunner(clock.Real, slog.New(slog.DiscardHandler))
			done, began := 0, time.Now()
			progress := func() float64 { return float64(done) / float64(c.steps) }
			if c.urgent {
				progress = nil
			}
			r.Run(t.Context(), Job{Name: "scan", Urgent: c.urgent, Within: time.Hour, Progress: progress, Begin: func() Step {
				return func(context.Context) (bool, error) {
					if done == c.steps {
						return true, nil
					}
					time.Sleep(time.Second)
					done++
					return false, nil
				}
			}})
			if took := time.Since(began).Round(time.Second); took != c.want {
				t.Errorf("%s: %v on the test's clock, want %v", name, took, c.want)
			}
		})
	}
}

func TestAPassFollowsAChangingTarget(t *testing.T) {
	var target time.Duration
	j := &Job{Share: DefaultShare, WithinNow: func() time.Duration { return target }}
	for _, target = range []time.Duration{24 * time.Hour, time.Hour} {
		if got, _ := j.share(time.Second, 1.0/1024).Rests(time.Second); got != target/1024-time.Second {
			t.Errorf("within %v: a rest of %v", target, got)
		}
	}
}

// A pass meets a panic, an error and its deadline, and still takes each piece once.
func TestAPassKeepsItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var taken []int
		calls := 0
		log := run(t, time.Hour, func(r *Runner) {
			if panics, errs := value(t, r.failures.WithLabelValues("scan", causePanic)), value(t, r.failures.WithLabelValues("scan", causeError)); panics != 1 || errs != 2 {
				t.Errorf("%v panics and %v errors are counted", panics, errs)
			}
			if n := value(t, r.passes.WithLabelValues("scan")); n != 1 {
				t.Errorf("%v passes", n)
			}
		}, Job{Name: "scan", Begin: func() Step {
			at := 0
			return func(ctx context.Context) (bool, error) {
				switch calls++; calls {
				case 2:
					panic("11010519491231002X")
				case 4:
					return true, errors.New("no middle store answers")
				case 6:
					<-ctx.Done()
					return false, ctx.Err()
				}
				taken, at = append(taken, at), at+1
				return at == 4, nil
			}
		}})
		if !slices.Equal(taken, []int{0, 1, 2, 3}) {
			t.Errorf("taken: %v", taken)
		}
		if !strings.Contains(log, "TestAPassKeepsItsPlace") || strings.Contains(log, "11010519491231002X") {
			t.Errorf("the log has no stack, or has the panic's value:\n%s", log)
		}
	})
}

func TestAPassThatAlwaysFailsIsBegunAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := 0
		run(t, 2*time.Minute+maxFailures*retryPause+time.Second, nil, Job{Name: "scan", Every: time.Minute, Begin: func() Step {
			begun++
			panic("at the beginning")
		}})
		if begun != 2 {
			t.Errorf("begun %d times", begun)
		}
	})
}

func TestAStepThatNeverReturnsStopsItsJobAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		never := make(chan struct{})
		defer close(never)
		entered := make(chan struct{}, 10)
		var minutes []int
		time.Sleep(10 * time.Second)
		run(t, 3*time.Minute, func(r *Runner) {
			if value(t, r.stuck.WithLabelValues("endless")) != 1 || value(t, r.stuck.WithLabelValues("minutes")) != 0 {
				t.Error("the metric does not say which job is stuck")
			}
		}, Job{Name: "endless", Every: time.Second, Begin: Single(func(context.Context) error {
			entered <- struct{}{}
			<-never
			return nil
		})}, Job{Name: "minutes", Every: time.Minute, Aligned: true, Begin: Single(func(context.Context) error {
			minutes = append(minutes, time.Now().Minute()*60+time.Now().Second())
			return nil
		})})
		if len(entered) != 1 || !slices.Equal(minutes, []int{60, 120, 180}) {
			t.Errorf("%d endless steps; the other job ran at %v", len(entered), minutes)
		}
	})
}

// Goal: a job counts as failing for as long as it makes no headway, also when each run's first step succeeds.
func TestAJobThatKeepsFailingSaysSo(t *testing.T) {
	for failures, want := range map[int]float64{1: 0, 1 << 30: 1} {
		synctest.Test(t, func(t *testing.T) {
			job := Job{Name: "scan", Every: time.Minute, Begin: func() Step {
				steps := 0
				return func(context.Context) (bool, error) {
					if steps++; steps > 1 && failures > 0 {
						failures--
						return false, errors.New("the store does not answer")
					}
					time.Sleep(time.Second)
					return false, nil
				}
			}}
			run(t, time.Hour, func(r *Runner) {
				if got := value(t, r.failing); got != want {
					t.Errorf("failing is %v, want %v", got, want)
				}
			}, job)
		})
	}
}

// Goal: after an outage that made it abandon passes, a job stops failing long before its next pass ends.
func TestARepairedJobStopsFailing(t *testing.T) {
	for _, outage := range []int{maxFailures, 3 * maxFailures} {
		synctest.Test(t, func(t *testing.T) {
			steps := 0
			job := Job{Name: "scan", Every: time.Minute, Begin: func() Step {
				return func(context.Context) (bool, error) {
					if steps++; 20 < steps && steps <= 20+outage {
						return false, errors.New("the store does not answer")
					}
					time.Sleep(time.Second)
					return false, nil
				}
			}}
			run(t, time.Hour, func(r *Runner) {
				if value(t, r.failing) != 0 || steps <= 20+outage {
					t.Errorf("after %d failures in %d steps, failing is %v", outage, steps, value(t, r.failing))
				}
			}, job)
		})
	}
}
