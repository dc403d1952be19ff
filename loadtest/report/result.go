// Package report turns a finished run into output for people and programs: a verdict, stable
// JSON, one HTML file that works offline, and a comparison.
//
// The JSON fields of Result are stable: fields are added, never renamed. A report contains only
// what it was given. An invalid run is never hidden: its numbers are shown, marked as invalid.
package report

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/loadtest/cost"
	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
	"qianma/loadtest/ledger"
)

// Result is a finished run.
type Result struct {
	Profile      string       `json:"profile"`
	Target       string       `json:"target"`
	OfferedPerS  float64      `json:"offered_per_s"`
	AchievedPerS float64      `json:"achieved_per_s"`
	DurationS    float64      `json:"duration_s"`
	Sent         int64        `json:"sent"`
	Acked        int64        `json:"acked"`
	Failed       int64        `json:"failed"`
	Unknown      int64        `json:"unknown"`
	Dropped      int64        `json:"dropped"`
	Valid        bool         `json:"valid"`
	Invalid      []string     `json:"invalid"`       // why not valid
	ResponseMS   hist.Summary `json:"response_ms"`   // of the slowest kind of the main stream: see Stream
	ResponseKind string       `json:"response_kind"` // the name of that kind
	ServiceMS    hist.Summary `json:"service_ms"`
	VisibleMS    hist.Summary `json:"visible_ms"`
	Lost         int64        `json:"lost"`
	Wrong        int64        `json:"wrong"`
	Repeated     int64        `json:"repeated"`
	// RepeatedChecked reports whether duplicates were looked for. If the run wrote nothing, or
	// the target cannot list a tube's swabs, Repeated means nothing.
	RepeatedChecked bool `json:"repeated_checked"`
	// One operation is one unit of any stream: a test, or a fresh code. -1: not
	// measured.
	CPUPerOp  float64 `json:"cpu_us_per_op"`
	DiskPerOp float64 `json:"disk_bytes_per_op"`
	// CPUPerOpSettled is CPUPerOp including the backlog at the last answer. It is read once all
	// replicas have caught up; -1: not measured.
	CPUPerOpSettled float64 `json:"cpu_us_per_op_settled"`
	SettledS        float64 `json:"settled_s"` // from the last answer until the replicas caught up; -1: timed out
	// The number of retries, and the number of tries that were refused.
	Retries  int64 `json:"retries"`
	Refusals int64 `json:"refusals"`
	// Shares of the successful displays; -1: there were none.
	FoundShare float64 `json:"found_share"` // showed a test
	StaleShare float64 `json:"stale_share"` // were marked as stale
	// WriteGaps lists the longest periods in which the clients of one carrier had no write acknowledged,
	// the longest first. With several generators, each generator's gaps are found separately.
	WriteGaps []Gap `json:"write_gaps,omitempty"`
	// NotMeasured lists the objectives that were not measured, and so not judged.
	NotMeasured    []string `json:"not_measured"`
	GeneratorShare float64  `json:"generator_cpu_share"` // of all processes' time
	Machine        Machine  `json:"machine"`
	Commit         string   `json:"commit"`
	Version        string   `json:"version,omitempty"` // the measured release; empty in reports of 0.1

	PartyCPU PartyCPU         `json:"cpu_us_per_op_by_party"`
	Requests map[string]int64 `json:"page_requests,omitempty"` // by method and path

	WarmS    float64        `json:"warm_s"` // length of the warm-up, which percentiles omit
	Unit     string         `json:"unit"`   // what offered, achieved, acked count
	Closed   bool           `json:"closed"`
	Start    time.Time      `json:"start"`
	Settings map[string]any `json:"settings"`
	Carriers []string       `json:"carriers"`
	Streams  []Stream       `json:"streams"`
	Roles    []cost.Usage   `json:"roles"`
	Settled  []cost.Usage   `json:"roles_settled,omitempty"` // as Roles, once the replicas had caught up
	BusyCPU  float64        `json:"machine_busy_s"`          // of all processes on the machine
	Seconds  []Moment       `json:"seconds"`
	Ledger   *ledger.Report `json:"ledger"`
	Unseen   int64          `json:"unseen"` // watched tests that were not acknowledged, or that the other carrier did not show in time
	Facts    *Facts         `json:"facts,omitempty"`
	Surge    *Surge         `json:"surge,omitempty"`
	Late     int64          `json:"late"`
	LagMS    hist.Summary   `json:"lag_ms"`
	Checks   []Check        `json:"checks"`
	Visible  *hist.Hist     `json:"visible_hist,omitempty"`
	Lag      *hist.Hist     `json:"lag_hist,omitempty"`
	Parts    int            `json:"parts"` // generators merged into this
	Notes    []string       `json:"notes"`
}

// MarshalJSON writes empty lists as [] rather than null, for the fields that programs inspect.
func (r Result) MarshalJSON() ([]byte, error) {
	type plain Result
	for _, list := range []*[]string{&r.Invalid, &r.NotMeasured, &r.Notes} {
		if *list == nil {
			*list = []string{}
		}
	}
	return json.Marshal(plain(r))
}

// Gap is a time without an acknowledged write.
type Gap struct {
	MS      float64 `json:"ms"`
	FromS   float64 `json:"from_s"`  // from the start of the run
	Carrier string  `json:"carrier"` // whose clients waited
}

// gapsKept is how many gaps a result lists.
const gapsKept = 5

// addGaps adds gaps, and keeps only the longest.
func (r *Result) addGaps(more []Gap) {
	r.WriteGaps = append(r.WriteGaps, more...)
	slices.SortStableFunc(r.WriteGaps, func(a, b Gap) int { return cmp.Compare(b.MS, a.MS) })
	r.WriteGaps = r.WriteGaps[:min(len(r.WriteGaps), gapsKept)]
}

// Gaps adds a stream's write gaps to the result.
func (r *Result) Gaps(s *drive.Stream) {
	for _, g := range s.Gaps() {
		r.addGaps([]Gap{{hist.Millis(g.For), g.From.Seconds(), r.Carriers[g.Carrier]}})
	}
}

// Stream is one source of arrivals.
type Stream struct {
	Name         string      `json:"name"`
	Unit         string      `json:"unit"`
	OfferedPerS  float64     `json:"offered_per_s"`
	AchievedPerS float64     `json:"achieved_per_s"` // acknowledged and not stale, from the first intended start to the last end
	InTime       int64       `json:"in_time"`        // units acknowledged within half a second of the last arrival
	Units        drive.Units `json:"units"`
	// These are for the kind of operation with the highest p99, weighted by rows. A test has a
	// registration and a result, and the faster kind must not hide the slower.
	ResponseMS hist.Summary            `json:"response_ms"`
	ServiceMS  hist.Summary            `json:"service_ms"`
	Slowest    string                  `json:"slowest_kind"`
	ByKind     map[string]hist.Summary `json:"response_by_kind_ms"`
	Kinds      map[string]*drive.Tally `json:"kinds"`
	Series     []drive.Second          `json:"series"`
	ByCarrier  []drive.CarrierSeries   `json:"by_carrier,omitempty"` // in the order of Result.Carriers
}

// Moment is one second's sample of the system's state.
type Moment struct {
	At       int                `json:"at"`
	CPU      map[string]float64 `json:"cpu,omitempty"`      // cores, by role
	Lag      map[string]int64   `json:"lag,omitempty"`      // a carrier's facts that the other carrier still lacks
	Breakers int                `json:"breakers,omitempty"` // not closed
	// BreakersKnown says that some display was asked for its breakers in this second, and answered.
	BreakersKnown bool `json:"breakers_known,omitempty"`
}

// Facts compares what was acknowledged with what the origins committed.
type Facts struct {
	Acknowledged int64  `json:"acknowledged"`
	Committed    int64  `json:"committed"`            // by all nucleic origins, between before and after
	Excused      int64  `json:"excused"`              // rows that may be stored without an acknowledgement
	Unmeasured   string `json:"unmeasured,omitempty"` // why Committed is not valid for this run
}

// OfOnePart is the reason why facts are not measured for one of several generators. The merged result measures them.
const OfOnePart = "the other generators of the run wrote too"

// Excess returns how many more facts were committed than the run can account for.
func (f *Facts) Excess() int64 {
	if f == nil || f.Unmeasured != "" {
		return 0
	}
	return max(0, f.Committed-f.Acknowledged-f.Excused)
}

// Surge describes how the system handled a tenfold load.
type Surge struct {
	GoodputPerS    float64            `json:"goodput_per_s"` // at the peak, for the first stream
	HeightPerS     map[string]float64 `json:"height_per_s"`  // the same for each stream, by name
	RefusalMS      hist.Summary       `json:"refusal_ms"`
	WithoutHint    int64              `json:"refused_without_retry_after"`
	RecoveryS      float64            `json:"recovery_s"` // after the fall until the objectives hold again; -1: never
	DisplayRefused int64              `json:"display_refused"`
	BindingRefused int64              `json:"binding_refused"` // swabs bound to people
	// These count all arrivals of the run that were refused, failed, unknown, dropped, or
	// answered after the client's deadline.
	DisplayUnserved int64 `json:"display_unserved"`
	BindingUnserved int64 `json:"binding_unserved"`
	DisplayOld      int64 `json:"display_old"` // answered, with an old code
}

// Machine is where the run took place.
type Machine struct {
	CPU       string  `json:"cpu"`
	Cores     int     `json:"cores"`
	MemoryMiB int64   `json:"memory_mib"`
	Kernel    string  `json:"kernel"`
	OS        string  `json:"os"`
	Go        string  `json:"go"`
	FsyncUS   float64 `json:"fsync_us"` // median of a 4 KiB write and fsync
	Load1     float64 `json:"load_1m"`  // when the run began
	Generator string  `json:"generator_priority"`
}

// Sum summarises a driver's stream.
func Sum(s *drive.Stream, took time.Duration) Stream {
	out := Stream{Name: s.Name, Unit: s.Unit, Units: s.Units, InTime: s.InTime, Series: s.Series, ByCarrier: s.ByCarrier, Kinds: map[string]*drive.Tally{}}
	for k, t := range s.Kinds {
		if t.Started > 0 {
			out.Kinds[drive.Kind(k).String()] = t
		}
	}
	out.OfferedPerS = s.Plan.Arrivals() / s.Plan.Duration().Seconds()
	out.summarize(took)
	return out
}

// summarize computes the stream's summaries and achieved rate from its counts.
func (s *Stream) summarize(took time.Duration) {
	s.ByKind = map[string]hist.Summary{}
	for _, name := range sorted(s.Kinds) {
		t := s.Kinds[name]
		sum := t.Response.Summary()
		if s.ByKind[name] = sum; s.Slowest == "" || sum.P99 > s.ResponseMS.P99 {
			s.Slowest, s.ResponseMS, s.ServiceMS = name, sum, t.Service.Summary()
		}
	}
	if took > 0 {
		s.AchievedPerS = float64(s.Units.Acked-s.stale()) / took.Seconds()
	}
}

// stale returns how many of the stream's codes were stale. They were answered, but do not count as achieved.
func (s *Stream) stale() int64 { return s.Count(func(t *drive.Tally) int64 { return t.Stale }) }

// Count sums a counter over the kinds.
func (s *Stream) Count(of func(*drive.Tally) int64) int64 {
	var n int64
	for _, t := range s.Kinds {
		n += of(t)
	}
	return n
}

// Main returns the stream that supplies the headline numbers.
func (r *Result) Main() *Stream { return &r.Streams[0] }

// Headline copies the main stream's numbers to the top.
func (r *Result) Headline() {
	m := r.Main()
	r.Unit, r.OfferedPerS, r.AchievedPerS = m.Unit, m.OfferedPerS, m.AchievedPerS
	r.Sent, r.Acked, r.Failed, r.Unknown, r.Dropped = m.Units.Sent, m.Units.Acked, m.Units.Failed, m.Units.Unknown, m.Units.Dropped
	r.ResponseMS, r.ServiceMS, r.ResponseKind = m.ResponseMS, m.ServiceMS, m.Slowest
	if r.Visible != nil {
		r.VisibleMS = r.Visible.Summary()
	}
	if r.Lag != nil {
		r.LagMS = r.Lag.Summary()
	}
	if r.Ledger != nil {
		r.Lost, r.Wrong, r.Repeated, r.RepeatedChecked = r.Ledger.Lost, r.Ledger.Wrong, r.Ledger.Repeated, r.Ledger.RepeatedChecked
	}
	r.Retries, r.Refusals = 0, 0
	for i := range r.Streams {
		r.Retries += r.Streams[i].Count(func(t *drive.Tally) int64 { return t.Retries })
		r.Refusals += r.Streams[i].Count(func(t *drive.Tally) int64 { return t.Refusal.Count() })
	}
	_, r.FoundShare = r.displayShare(func(t *drive.Tally) int64 { return t.Found })
	_, r.StaleShare = r.displayShare(func(t *drive.Tally) int64 { return t.Stale })
	r.computeCost()
}

// OthersShare is the share of the machine that other programs used during the run; 0 if unknown.
func (r *Result) OthersShare() float64 {
	rest, whole := r.BusyCPU, r.DurationS*float64(r.Machine.Cores)
	for _, u := range r.Roles {
		rest -= u.CPU
	}
	if onlyGenerator := len(r.Roles) < 2; onlyGenerator || whole == 0 {
		return 0
	}
	return min(max(rest/whole, 0), 1)
}

// RepeatedText returns the number of duplicates, or "n/a" if they were not looked for.
func (r *Result) RepeatedText() string {
	if !r.RepeatedChecked {
		return "n/a"
	}
	return count(r.Repeated)
}

// displayShare returns a count over the successful displays, and its share of them.
func (r *Result) displayShare(of func(*drive.Tally) int64) (n int64, share float64) {
	var all int64
	for i := range r.Streams {
		if t := r.Streams[i].Kinds[drive.Display.String()]; t != nil {
			n, all = n+of(t), all+t.OK
		}
	}
	if all == 0 {
		return 0, -1
	}
	return n, float64(n) / float64(all)
}

// computeCost computes the cost per operation.
func (r *Result) computeCost() {
	r.CPUPerOp, r.DiskPerOp, r.GeneratorShare, r.CPUPerOpSettled = -1, -1, -1, -1
	r.PartyCPU = r.partyCPU()
	ops := r.ops()
	var cpu, generator float64
	var written int64
	system := false
	for _, u := range r.Roles {
		cpu += u.CPU
		if u.Role == cost.Generator {
			generator += u.CPU
			continue
		}
		system = true
		if u.Written < 0 || written < 0 {
			written = -1
			continue
		}
		written += u.Written
	}
	if cpu > 0 {
		r.GeneratorShare = generator / cpu
	}
	if ops == 0 || !system {
		return
	}
	r.CPUPerOp = cpu * 1e6 / float64(ops)
	if len(r.Settled) > 0 {
		var settled float64 // summed first, as cpu is, so that equal usage rounds alike
		for _, u := range r.Settled {
			settled += u.CPU
		}
		r.CPUPerOpSettled = settled * 1e6 / float64(ops)
	}
	if written >= 0 {
		r.DiskPerOp = float64(written) / float64(ops)
	}
}

// ops returns how many tests and displays were done. Stale codes cost less, so they are not counted.
func (r *Result) ops() int64 {
	var n int64
	for i := range r.Streams {
		n += r.Streams[i].Units.Acked - r.Streams[i].stale()
	}
	return n
}

// CPUOf returns a role's CPU time in µs per operation, or -1 if there were no operations.
func (r *Result) CPUOf(u cost.Usage) float64 {
	ops := r.ops()
	if ops == 0 {
		return -1
	}
	return u.CPU * 1e6 / float64(ops)
}

// Save writes the result as JSON. A program that waits for the file finds it whole.
func (r *Result) Save(path string) error {
	raw, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Replace(path, append(raw, '\n'), 0o644)
}

// Load reads a result, or result.json in a directory.
func Load(path string) (*Result, error) {
	if st, err := os.Stat(path); err == nil && st.IsDir() {
		path = filepath.Join(path, "result.json")
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r := new(Result)
	if err := json.Unmarshal(raw, r); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(r.Streams) == 0 {
		return nil, fmt.Errorf("%s is not the result of a load run", path)
	}
	return r, nil
}
