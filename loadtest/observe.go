package loadtest

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/loadtest/cost"
	"qianma/loadtest/internal/crash"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
	"qianma/services/client"
)

// observer monitors the system during a run: the resource usage of its processes, and the lag
// between carriers. It has its own goroutine, so that reading /proc never makes an arrival late.
type observer struct {
	meter     *cost.Meter
	endpoints *province.Endpoints // nil: no watermarks to read
	carriers  []string
	http      *http.Client
	stop      context.CancelFunc
	wg        sync.WaitGroup

	mu      sync.Mutex
	moments []report.Moment
	known   report.Moment // the latest sample with lag and breakers, which are not read every second
	last    []cost.Usage
	notes   []string
}

func observe(meter *cost.Meter, e *province.Endpoints, carriers []string) *observer {
	ctx, cancel := context.WithCancel(context.Background())
	o := &observer{meter: meter, endpoints: e, carriers: carriers, stop: cancel,
		http: &http.Client{Timeout: 2 * time.Second}}
	if e != nil {
		o.http.Transport = e.Passes().Transport(&http.Transport{TLSClientConfig: e.TLS()}, access.SRE)
	}
	o.last = meter.Usage()
	o.wg.Go(func() {
		defer crash.Guard()
		o.run(ctx)
	})
	return o
}

func (o *observer) run(ctx context.Context) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	start := time.Now()
	for second := 1; ; second++ {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		at := int(time.Since(start).Seconds()) // a process that hangs makes the ticker skip seconds
		m := o.moment(ctx, second)
		m.At = at
		o.mu.Lock()
		o.moments = append(o.moments, m)
		if o.endpoints != nil && second%2 == 0 {
			o.known = m
		}
		o.mu.Unlock()
	}
}

func (o *observer) moment(ctx context.Context, second int) report.Moment {
	m := report.Moment{CPU: map[string]float64{}}
	o.mu.Lock()
	if err := o.meter.Sample(); err != nil {
		o.note("processes could not be metered in some seconds: " + err.Error())
	}
	before := map[string]float64{}
	for _, u := range o.last {
		before[u.Role] = u.CPU
	}
	o.last = o.meter.Usage()
	for _, u := range o.last {
		m.CPU[u.Role] = max(0, u.CPU-before[u.Role])
	}
	o.mu.Unlock()
	if o.endpoints != nil && second%2 == 0 {
		m.Lag = lag(o.marks(ctx), o.carriers)
		m.Breakers, m.BreakersKnown = o.breakers(ctx)
	}
	return m
}

// breakers counts the circuit breakers that are not closed, as reported by each carrier's display.
func (o *observer) breakers(ctx context.Context) (open int, known bool) {
	for _, c := range o.carriers {
		var status struct {
			Breakers []struct {
				State string `json:"state"`
			} `json:"breakers"`
		}
		for _, base := range o.endpoints.Carriers[c]["display"] {
			if o.get(ctx, base+"/v1/status", &status) == nil {
				known = true
				break
			}
		}
		for _, b := range status.Breakers {
			if b.State != "closed" {
				open++
			}
		}
	}
	return open, known
}

func (o *observer) note(text string) {
	for _, n := range o.notes {
		if n == text {
			return
		}
	}
	o.notes = append(o.notes, text)
}

// marks reads each carrier's watermark for each nucleic origin.
func (o *observer) marks(ctx context.Context) map[string]map[string]uint64 {
	out := map[string]map[string]uint64{}
	for _, c := range o.carriers {
		for _, base := range o.endpoints.Carriers[c]["nucleic"] {
			seen, err := o.marksOf(ctx, base)
			if err != nil {
				continue // another node has the same watermarks
			}
			if out[c] = highestMarks([]watermarks{{seqs: out[c]}, seen}); seen.holders == nil {
				break
			}
		}
	}
	return out
}

// watermarks holds one process's watermark for each nucleic origin.
type watermarks struct {
	process string
	seqs    map[string]uint64
	holders [][]string // the replicas of each shard; nil: the process has all shards
}

func (h watermarks) shouldHold(origin string) bool {
	o, err := fact.ParseOrigin(origin)
	return err != nil || int(o.Shard) >= len(h.holders) || slices.Contains(h.holders[o.Shard], h.process)
}

func (o *observer) marksOf(ctx context.Context, base string) (watermarks, error) {
	var answer struct {
		Process string     `json:"process"`
		Holders [][]string `json:"holders"`
		Origins map[string]struct {
			Seq uint64 `json:"seq"`
		} `json:"origins"`
	}
	if err := o.get(ctx, base+"/v1/marks", &answer); err != nil {
		return watermarks{}, err
	}
	seen := map[string]uint64{}
	for origin, m := range answer.Origins {
		if strings.Contains(origin, "/nucleic/") {
			seen[origin] = m.Seq
		}
	}
	return watermarks{answer.Process, seen, answer.Holders}, nil
}

// allMarks reads the watermarks of every process of a subsystem, and omits processes that
// do not answer. why names a carrier at which no process answered.
func (o *observer) allMarks(ctx context.Context, subsystem string) (all []watermarks, why string) {
	for _, c := range o.carriers {
		before := len(all)
		for _, base := range o.endpoints.Carriers[c][subsystem] {
			if seen, err := o.marksOf(ctx, base); err == nil {
				all = append(all, seen)
			}
		}
		if len(all) == before {
			why = "no " + subsystem + " node of " + c + " said what it has committed"
		}
	}
	return all, why
}

// committed returns the number of facts in all origins, using each origin's highest watermark, or why it is unknown.
func (o *observer) committed(ctx context.Context) (n int64, why string) {
	all, why := o.allMarks(ctx, "nucleic")
	for _, seq := range highestMarks(all) {
		n += int64(seq)
	}
	return n, why
}

func highestMarks(all []watermarks) map[string]uint64 {
	most := map[string]uint64{}
	for _, h := range all {
		for origin, seq := range h.seqs {
			most[origin] = max(most[origin], seq)
		}
	}
	return most
}

// isCaughtUp reports whether every nucleic replica and middle store that answers holds every fact.
func (o *observer) isCaughtUp(ctx context.Context) bool {
	all, why := o.allMarks(ctx, "nucleic")
	stores, _ := o.allMarks(ctx, "middlestore")
	all = append(all, stores...)
	most := highestMarks(all)
	for _, h := range all {
		for origin, seq := range most {
			if h.seqs[origin] < seq && h.shouldHold(origin) {
				return false
			}
		}
	}
	return why == ""
}

func (o *observer) get(ctx context.Context, url string, into any) error {
	return client.Call(ctx, o.http, url, client.Request{}, into)
}

// lag returns, for each carrier, how many of its facts the other carriers still lack.
func lag(marks map[string]map[string]uint64, carriers []string) map[string]int64 {
	out := map[string]int64{}
	for _, c := range carriers {
		for _, other := range carriers {
			if other == c || marks[c] == nil || marks[other] == nil {
				continue
			}
			var behind int64
			for origin, seq := range marks[c] {
				if strings.HasPrefix(origin, c+"/") {
					behind += max(0, int64(seq)-int64(marks[other][origin]))
				}
			}
			out[c] = max(out[c], behind)
		}
	}
	return out
}

// seen returns the newest sample, completed with the last known lag and breakers, and all samples unchanged.
func (o *observer) seen() (newest report.Moment, all []report.Moment) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if n := len(o.moments); n > 0 {
		newest = o.moments[n-1]
	}
	newest.Lag, newest.Breakers = o.known.Lag, o.known.Breakers
	return newest, o.moments
}

func (o *observer) Close() {
	o.stop()
	o.wg.Wait()
	o.http.CloseIdleConnections()
}
