package guard

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/internal/metrictext"
)

// A run stops at the thresholds of the critical burn-rate alerts:
// 14.4 times the rates that 99.9% available and 99% within a second allow.
const (
	failedShareMax = 14.4 * 0.001
	slowShareMax   = 14.4 * 0.01
	badCodesMin    = 10 // fewer are no evidence

	sampleEvery   = 2 * time.Second
	windowSamples = 5
	// startSamples is how long a process that has restarted may hold a request and then refuse it.
	// A phone asks another process meanwhile.
	startSamples = 15
)

// codeCounts counts requests for codes.
type codeCounts struct {
	all, failed, slow float64

	declined   float64 // the part of all that a code server answered with 503; the proxy then asks a display
	atDisplays float64 // the part of all that displays answered

	unavailable  float64 // the part of failed that a display answered with 503 or 504
	withoutTests float64 // a display's lookups that no store answered; it may then have refused the request
	startedAt    float64 // of the process, in Unix seconds
}

// CodeSource is a process that serves codes.
type CodeSource struct {
	Name, Subsystem string
	Metrics         func(context.Context) ([]byte, error)
}

// Users watches the codes of a deployed province.
type Users struct {
	Sources []CodeSource
	// PhonesRun says that the run asks for codes all the time, so serving none is harm too.
	PhonesRun bool
}

// Check returns an error if no source can be read, so that harm would go unnoticed.
func (u Users) Check(ctx context.Context) error {
	if len(u.countCodes(ctx)) == 0 {
		return errors.New("no code server or display shows its metrics to this machine")
	}
	return nil
}

// AwaitHarm waits until codes miss their objectives, and says how. It returns nil when ctx ends.
func (u Users) AwaitHarm(ctx context.Context) error {
	window := codeWindow{last: u.countCodes(ctx), starting: map[string]int{}, mayIdle: !u.PhonesRun}
	for clock.Wait(ctx, clock.Real, sampleEvery) {
		counts := u.countCodes(ctx)
		if ctx.Err() != nil {
			break
		}
		if harm := window.add(counts); harm != nil {
			return harm
		}
	}
	return nil
}

// countCodes reads the counters of every source that answers.
func (u Users) countCodes(ctx context.Context) map[string]codeCounts {
	counts := map[string]codeCounts{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, s := range u.Sources {
		wg.Go(func() {
			if metrics, err := s.Metrics(ctx); err == nil {
				mu.Lock()
				defer mu.Unlock()
				counts[s.Name] = parseCodeCounts(s.Subsystem, string(metrics))
			}
		})
	}
	wg.Wait()
	return counts
}

func parseCodeCounts(subsystem, text string) (c codeCounts) {
	metrics := metrictext.Parse([]byte(text))
	requests := func(labels ...string) (sum float64) {
		for _, pattern := range codePatterns {
			sum += metrics.Sum("qianma_http_requests_total", append(labels, pattern)...)
		}
		return sum
	}
	c.startedAt, c.all = metrics.Sum("process_start_time_seconds"), requests()
	for _, pattern := range codePatterns {
		c.slow += metrics.Above("qianma_http_seconds", 1, pattern)
	}
	c.failed = requests("status=429")
	for status := 500; status <= 511; status++ {
		c.failed += requests(fmt.Sprint("status=", status))
	}
	if subsystem != catalog.Display { // a code server declines what it cannot answer
		c.declined = requests("status=503")
		c.failed -= c.declined
		return c
	}
	c.atDisplays, c.unavailable = c.all, requests("status=503")+requests("status=504")
	c.withoutTests = metrics.Sum("qianma_display_answers_total", "source=none")
	return c
}

// codePatterns are the labels of the routes that show a code.
var codePatterns = []string{"pattern=GET /v1/code", "pattern=GET /v1/opening"}

// codeWindow holds what the province answered in its last few samples.
type codeWindow struct {
	last     map[string]codeCounts // by process
	samples  []codeCounts
	starting map[string]int // by process: samples left of its start
	mayIdle  bool           // the run has no phones of its own
}

// add takes the counters of the processes, and returns how users are harmed, if they are.
func (w *codeWindow) add(counts map[string]codeCounts) error {
	var sample, sum codeCounts
	for name, now := range counts {
		before, seen := w.last[name]
		if restarted := now.all < before.all || now.startedAt > before.startedAt+1; restarted {
			before, w.starting[name] = codeCounts{}, startSamples
		}
		w.last[name] = now
		answered := now.since(before)
		if w.starting[name] > 0 {
			w.starting[name]--
			answered = answered.withoutStartup()
		}
		if seen {
			sample.add(answered)
		}
	}
	w.samples = append(w.samples[max(0, len(w.samples)+1-windowSamples):], sample)
	for _, s := range w.samples {
		sum.add(s)
	}
	// A declined request counts once, at its display. It has failed if no display answers.
	if sum.atDisplays > 0 {
		sum.all -= sum.declined
	} else {
		sum.failed += sum.declined
	}

	const stopped = "stopped to protect users: "
	switch {
	case sum.failed >= badCodesMin && sum.failed > failedShareMax*sum.all:
		return fmt.Errorf(stopped+"%.0f of %.0f codes failed", sum.failed, sum.all)
	case sum.slow >= badCodesMin && sum.slow > slowShareMax*sum.all:
		return fmt.Errorf(stopped+"%.0f of %.0f codes took over a second", sum.slow, sum.all)
	case sum.all == 0 && len(w.samples) == windowSamples && !w.mayIdle:
		return fmt.Errorf(stopped+"no code was served for %s", windowSamples*sampleEvery)
	}
	return nil
}

func (c *codeCounts) add(more codeCounts) {
	c.all += more.all
	c.failed += more.failed
	c.slow += more.slow
	c.declined += more.declined
	c.atDisplays += more.atDisplays
}

// since returns the increase from before. A lookup without tests may also be a failed request, so the larger
// of the two counts is taken as the failures.
func (c *codeCounts) since(before codeCounts) codeCounts {
	return codeCounts{
		all: c.all - before.all, failed: max(c.failed-before.failed, c.withoutTests-before.withoutTests), slow: c.slow - before.slow,
		declined: c.declined - before.declined, atDisplays: c.atDisplays - before.atDisplays,
		unavailable: c.unavailable - before.unavailable,
	}
}

// withoutStartup leaves out the 503s, the 504s and the waits. Every other failure still counts.
func (c *codeCounts) withoutStartup() codeCounts {
	return codeCounts{all: c.all - c.declined - c.unavailable, failed: c.failed - c.unavailable, atDisplays: c.atDisplays - c.unavailable}
}
