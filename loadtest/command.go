package loadtest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"qianma/loadtest/client"
	"qianma/loadtest/console"
	"qianma/loadtest/cost"
	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
	"qianma/loadtest/population"
	"qianma/loadtest/profiles"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
	"qianma/loadtest/schedule"
)

// Command is `qianma load`.
type Command struct {
	Run     RunCommand     `cmd:"" default:"withargs" help:"Run one profile (the default)."`
	FindMax FindMaxCommand `cmd:"" help:"Find the highest rate that keeps the objectives, confirmed three times."`
	Compare CompareCommand `cmd:"" help:"Put two results side by side."`
	Merge   MergeCommand   `cmd:"" help:"Join the results of several generators of one run."`
	Check   CheckCommand   `cmd:"" help:"Read a kept ledger back again."`
	Phones  PhonesCommand  `cmd:"" help:"Print the URLs that the display profile would request, one a line, for another load generator."`
}

// Shape holds the flags that describe the workload.
type Shape struct {
	Profile   string        `arg:"" optional:"" enum:"scan,batch,display,verify,day,surge,midnight,preload,signin,phone,booth,gate" default:"scan" help:"One of ${enum}."`
	Rate      float64       `help:"Tests (or codes) a second; 0: the profile's default." default:"0"`
	Displays  float64       `help:"Codes a second beside the tests. 0: twice the rate for day and surge, none for batch."`
	Duration  time.Duration `help:"How long requests are sent." default:"60s"`
	Warm      time.Duration `help:"Leave this much of the start out of the percentiles." default:"0s"`
	Plan      string        `help:"Phases instead of a constant rate: 1000:30s,1000-10000:60s,10000:2m."`
	Poisson   bool          `help:"Space requests at random (Poisson), not evenly."`
	People    uint32        `help:"Number of people." default:"1000000"`
	Carriers  []string      `help:"Carriers to use; empty: all."`
	Split     []float64     `help:"Share of each carrier; empty: equal."`
	Ack       string        `help:"What an upload waits for." enum:"committed,replicated" default:"committed"`
	Seed      uint64        `help:"The same seed gives the same people." default:"1"`
	Draw      uint64        `help:"The same draw gives the same order of people who refresh. 0: a new one in each run; the report names it." default:"0"`
	Batch     int           `help:"Rows in a request, for batch and preload." default:"500"`
	Format    string        `help:"Encoding of batches." enum:"binary,ndjson" default:"binary"`
	Booths    int           `help:"Tubes that fill at the same time, or gates; 0: chosen by the rate."`
	Positive  float64       `help:"Share of tubes that are positive." default:"0.001"`
	Mix       string        `help:"Pool sizes and the share of people in each; default: 20:.7,10:.2,5:.05,1:.05. Sizes: 20, 10, 5, 1."`
	Zipf      float64       `help:"Zipf exponent: how much more often some people refresh than others." default:"1.1"`
	Cold      float64       `help:"Share of codes that are requested for people chosen evenly from everybody." default:"0.1"`
	Roam      bool          `help:"Send each refresh of a phone to any node of any carrier. Without it a phone stays with one node while that is up."`
	Watch     float64       `help:"Tests a second that are timed until the other carrier shows them. 0: 20, and 600 in all; --watch=-1: none." default:"0"`
	Wave      time.Duration `help:"Midnight: the time within which everybody refreshes once." default:"10s"`
	Closed    int           `help:"Keep this many requests in flight instead of following a schedule. Latency objectives are then not checked."`
	Impatient bool          `help:"Booths send every tube at once, and a refused tube again as soon as the server allows. Without it, each booth has one request in flight, as the page does."`
	HoldBack  float64       `help:"Phones and booths hold back during an overload as the pages do, on a clock that is this many times as fast. 1: real time; 0: they never hold back." default:"0"`
}

// Reach holds the flags that select the target system and say how to connect to it.
type Reach struct {
	Target      string        `help:"qianma or postgres." enum:"qianma,postgres,jetstream-kv,etcd" default:"qianma"`
	Data        string        `help:"Data directory of the province." default:"./data" env:"QIANMA_DATA"`
	Endpoints   string        `help:"File with the endpoints of a province elsewhere." aliases:"endpoint"`
	Scheme      string        `help:"${enum}. auto: https for the pages' profiles, else as the endpoints say." enum:"auto,https,http" default:"auto"`
	Reconnect   bool          `help:"Open a new connection for every request, with a full TLS handshake."`
	ProxyPID    []int         `name:"proxy-pid" help:"Master processes of proxies on this machine, whose CPU is reported separately."`
	PeerDir     string        `help:"Data directory of the other system; empty: a temporary one."`
	PeerCopies  int           `help:"Durable copies that PostgreSQL keeps, from 3 to 9. A commit waits for two. 0: 3." default:"0"`
	PeerSet     []string      `help:"More settings of PostgreSQL, such as commit_delay=100."`
	Connections int           `help:"Most connections to each node, for booths, labs and phones each. 0: 1024 (128 for the pages' profiles), or as many as the limit of open files allows." default:"0"`
	PeerWorkers int           `help:"Most operations in flight at another system. 0: 12 for each processor." default:"0"`
	Shared      bool          `help:"Others write to the province too: do not check how many facts it commits."`
	Spread      bool          `help:"Send writes to all nodes in turn, not to the leader that answers name."`
	Quantum     time.Duration `help:"Send requests that are due within this time together. It saves wake-ups and counts as response time." default:"1ms"`
	Gather      time.Duration `help:"Read answers that arrive within this time together. It saves wake-ups and counts as response time." default:"500us"`
	Timeout     time.Duration `help:"Timeout of one try of a request." default:"5s"`
	Patience    time.Duration `help:"How long a caller waits in all, from when the request was due. 0: 30s, in a surge 5s."`
	Tries       int           `help:"Most tries of one request; writes are repeated with the same key." default:"8"`
	ReadBack    int           `help:"People whose tests are read back afterwards. 0: all; --read-back=-1: nobody." default:"0"`
	Settle      time.Duration `help:"Keep looking for what is missing until nothing new appears for this long." default:"15s"`
}

// Limits holds the objectives of a run. A nil field takes the profile's default.
type Limits struct {
	MaxP99      *time.Duration `name:"max-p99" help:"Objective: p99 response time of tests, or of codes in the display profile. 0: none."`
	MaxVisible  *time.Duration `help:"Objective: p99 time until the other carrier shows a test. 0: none."`
	MinAchieved *float64       `help:"Objective: share of requests acknowledged half a second after the last one was due."`
	MaxFailed   *float64       `help:"Objective: share that may fail, be unknown or be dropped. Below 0: any."`
	MaxCPU      *float64       `name:"max-cpu" help:"Objective: microseconds of CPU for each operation."`
	MinGoodput  *float64       `help:"Objective of a surge: tests a second at its height."`
}

// RunCommand is `qianma load run`.
type RunCommand struct {
	Shape
	Reach
	Limits
	Guards
	Out        string `help:"Directory for result.json, report.html and the ledger; empty: a new one under DATA/load."`
	Output     string `short:"o" help:"Output: ${enum}." enum:"text,json" default:"text"`
	Verbose    bool   `short:"v" help:"Print the whole report."`
	Quiet      bool   `short:"q" help:"Show no progress, and print the verdict in one line."`
	Generators int    `help:"Number of load generator processes. They share the rate, --closed and the people." default:"1"`
	Pprof      bool   `help:"Keep a CPU profile of every process beside the result."`

	Part      uint64 `hidden:""`
	Parts     uint64 `hidden:"" default:"1"`
	StartAt   int64  `hidden:"" help:"Unix ms."`
	TubeBase  uint64 `hidden:""`
	Unmetered bool   `hidden:""`
}

func (c *RunCommand) Run(ctx context.Context, k *kong.Context) (err error) {
	defer setExitCode(k.Stderr, &err)
	defer ignoreSIGPIPE()()
	if c.Out == "" {
		c.Out = filepath.Join(c.Data, "load", c.Profile+"-"+time.Now().UTC().Format("20060102-150405.000"))
	}
	if err := c.checkOutUnused(); err != nil {
		return err
	}
	system, stop, err := c.open(&c.Shape)
	if err != nil {
		return err
	}
	defer stop()
	if isBare(k) && console.IsTerminal(os.Stdin) && console.IsTerminal(k.Stderr) {
		if err := c.confirm(ctx, os.Stdin, k.Stderr, system); err != nil {
			return err
		}
	}
	if !c.Unmetered { // a generator is guarded by the process that started it
		var end func()
		if ctx, end, err = c.begin(ctx, system, c.Profile, k.Stderr); err != nil {
			return err
		}
		defer end()
	}
	if err := os.MkdirAll(c.Out, 0o755); err != nil {
		return err
	}
	o, err := c.options(system)
	if err != nil {
		return err
	}
	view := newLive(k.Stderr, c.Quiet)
	o.Live, o.Say, o.Progress = view.show, view.say, view.reading()
	finish := c.profileProcesses(ctx, system)
	var res *report.Result
	if c.Generators > 1 {
		res, err = c.runGenerators(ctx, o)
	} else {
		res, _, err = Run(ctx, o)
	}
	finish()
	view.done()
	if why := stopReason(ctx); why != nil && err != nil {
		err = fmt.Errorf("%s: %w", why[0], err)
	}
	if res == nil || c.Unmetered { // the parent process judges the merged result
		return err
	}
	return cmp.Or(c.print(k, res, err), c.readBackError(res))
}

// ignoreSIGPIPE ignores SIGPIPE until the returned function is called, so a write to a closed pipe
// only returns an error. Thus `qianma load scan | head` still writes its ledger and report.
func ignoreSIGPIPE() func() {
	gone := make(chan os.Signal, 1)
	signal.Notify(gone, syscall.SIGPIPE)
	return func() { signal.Stop(gone) }
}

// checkOutUnused refuses an output directory that already holds a run, because that run's ledger is the only
// proof of what was acknowledged. A child generator skips the check: its parent has emptied the directory.
func (c *RunCommand) checkOutUnused() error {
	for _, name := range outputFiles {
		if _, err := os.Lstat(filepath.Join(c.Out, name)); err == nil && !c.Unmetered {
			return usageError{fmt.Errorf("--out is %s: it holds a run already (%s); name another directory, or remove that one", c.Out, name)}
		}
	}
	return nil
}

// readBackError returns an error if the ledger should have been read back and could not be. Meeting
// the objectives then does not prove that the tests were stored.
func (c *RunCommand) readBackError(res *report.Result) error {
	if c.ReadBack < 0 || res.Ledger != nil || res.Settings["ledger"] != true || slices.Contains(res.Invalid, interrupted) {
		return nil
	}
	return runError{errors.New(res.Profile + ": the ledger could not be read back; the report's notes say why")}
}

// print shows the result even if it could not be saved. In that case it returns the error from saving.
func (c *RunCommand) print(k *kong.Context, res *report.Result, unwritten error) error {
	if c.Output == "json" {
		enc := json.NewEncoder(k.Stdout)
		enc.SetIndent("", " ")
		if err := enc.Encode(res); err != nil {
			return err
		}
	} else {
		if c.Quiet {
			fmt.Fprint(k.Stdout, res.Text(c.Verbose))
		} else {
			res.PrintSummary(k.Stdout, c.Verbose)
		}
		if unwritten == nil {
			fmt.Fprintf(k.Stdout, "report: %s\n", filepath.Join(c.Out, "report.html"))
		}
	}
	if unwritten != nil {
		return fmt.Errorf("%s: %s; not all of what came of it could be read back and written down: %w", res.Profile, res.Verdict(), unwritten)
	}
	if isSummary := c.Output != "json" && !c.Quiet; isSummary && res.Code() != report.Held {
		return verdictError{res.Code(), res.Profile + ": " + res.Outcome()}
	}
	return Outcome(res)
}

// defaultRates holds each profile's default rate.
var defaultRates = map[string]float64{"scan": 10_000, "batch": 50_000, "display": 30_000, "verify": 5_000, "day": 5_000,
	"surge": 20_000, "midnight": 1_000, "preload": 50_000, "signin": 1_000, "phone": 3_000, "booth": 10_000, "gate": 2_000}

func (s *Shape) settings() (profiles.Settings, error) {
	out := profiles.Settings{
		Profile: s.Profile, Rate: s.Rate, Displays: s.Displays, Duration: s.Duration, Poisson: s.Poisson, Seed: s.Seed, Draw: s.Draw,
		People: population.New(s.Seed, max(1, s.People)), Split: s.Split, Booths: s.Booths, Batch: s.Batch, Positive: s.Positive,
		Skew: s.Zipf, Cold: s.Cold, Roam: s.Roam, Watches: s.Watch, Wave: s.Wave, Warm: s.Warm,
		Impatient: s.Impatient, HoldBack: s.HoldBack,
	}
	if out.Rate == 0 {
		out.Rate = defaultRates[s.Profile]
	}
	if s.Mix != "" {
		mix, err := population.ParseMix(s.Mix)
		if err != nil {
			return out, err
		}
		out.Mix = mix
	}
	if s.Plan != "" {
		plan, err := schedule.Parse(s.Plan)
		if err != nil {
			return out, err
		}
		out.Plan, out.Duration = plan, plan.Duration()
	}
	if loadsEverybody(s.Profile) && s.Plan == "" {
		out.Duration = time.Duration(float64(s.People) / out.Rate * float64(time.Second))
		out.Watches = -1
	}
	return out, nil
}

// subsystemsNeeded returns the subsystems that a profile needs. Reading back a ledger has no profile, and needs only display.
func subsystemsNeeded(profile string) []string {
	switch profile {
	case "scan", "batch", "preload", "booth":
		return []string{"nucleic"}
	case "day", "surge":
		return []string{"nucleic", "display"}
	}
	return []string{"display"}
}

// open connects to the province, or starts the peer.
func (r *Reach) open(s *Shape) (System, func(), error) {
	return r.openFor(s, population.New(s.Seed, s.People))
}

func (r *Reach) openFor(s *Shape, people *population.People) (System, func(), error) {
	if r.Target != "qianma" {
		return r.peer(s)
	}
	e, err := province.LoadEndpoints(cmp.Or(r.Endpoints, r.Data))
	if err != nil {
		return System{}, nil, err
	}
	if err := reachable(e, s.Carriers, subsystemsNeeded(s.Profile)); err != nil {
		return System{}, nil, err
	}
	picked, err := e.Pick(s.Carriers)
	if err != nil {
		return System{}, nil, err
	}
	kinds := []drive.Kind{drive.Display, drive.Register, drive.Report}
	if mainStream(s.Profile) != "tests" {
		kinds = kinds[:1] // the profile uploads no tests
	}
	nodes := e.Nodes(picked, kinds...)
	connections, err := perNode(r.Connections, nodes)
	if err != nil {
		return System{}, nil, err
	}
	cfg := province.Config{
		People: people, Ack: s.Ack, Format: province.Format(s.Format), Passes: e.Passes(), Scheme: r.scheme(s.Profile),
		Client:      client.Config{PerNode: connections, Timeout: r.Timeout, Gather: r.Gather, Spread: r.Spread, TLS: e.TLS(), Reconnect: r.Reconnect},
		CodeServers: true,
	}
	if profiles.ImitatesPages(s.Profile) {
		cfg.Pages, cfg.Format = true, province.NDJSON
		cfg.Client.PerNode = cmp.Or(r.Connections, min(connections, pageConnections))
	}
	system, err := Province(e, s.Carriers, cfg)
	for _, pid := range r.ProxyPID {
		system.Processes = cost.With(system.Processes, cost.Process{Name: cost.Proxy, Role: cost.Proxy, PID: pid, Tree: true})
	}
	return system, func() {}, err
}

func (c *RunCommand) options(system System) (Options, error) {
	settings, err := c.settings()
	if err = errors.Join(err, c.checkSplit(system.Carriers)); err != nil {
		return Options{}, err
	}
	o := Options{
		Settings: settings, System: system, Out: c.Out, ReadBack: c.ReadBack, Settle: c.Settle,
		Drive:      drive.Config{Tries: c.Tries, Patience: c.Patience, Quantum: c.Quantum, Closed: c.share(c.Closed)},
		Objectives: c.objectives(c.Profile),
		Part:       c.Part, Parts: c.Parts, TubeBase: c.TubeBase, Unmetered: c.Unmetered, Shared: c.Shared, Command: redactedCommand(os.Args),
	}
	unpaced := c.Rate == 0 && c.Plan == ""
	if loadsEverybody(c.Profile) && unpaced {
		o.Drive.Closed, o.Duration = c.share(cmp.Or(c.Closed, inFlight[c.Profile])), 24*time.Hour
	}
	if c.StartAt > 0 {
		o.Start = time.UnixMilli(c.StartAt)
	}
	if c.Parts > 1 {
		share := 1 / float64(c.Parts)
		o.Booths = c.share(o.Booths)
		o.Rate, o.Displays, o.Plan = o.Rate*share, o.Displays*share, o.Plan.Scale(share)
	}
	return o, nil
}

// inFlight is how many requests the profiles that load everybody keep in flight without a rate.
var inFlight = map[string]int{"preload": 16, "signin": 768}

// loadsEverybody reports whether a profile lasts until each person has had a turn.
func loadsEverybody(profile string) bool { return inFlight[profile] > 0 }

func (l *Limits) objectives(profile string) report.Objectives {
	o := report.Usual(profile)
	if l.MaxP99 != nil {
		o.Response[mainStream(profile)] = hist.Millis(*l.MaxP99)
	}
	if l.MaxVisible != nil {
		o.Visible = hist.Millis(*l.MaxVisible)
	}
	for _, set := range []struct{ to, from *float64 }{
		{&o.Achieved, l.MinAchieved}, {&o.Failures, l.MaxFailed}, {&o.CPU, l.MaxCPU}, {&o.Goodput, l.MinGoodput},
	} {
		if set.from != nil {
			*set.to = *set.from
		}
	}
	return o
}

func mainStream(profile string) string {
	switch profile {
	case "display", "midnight":
		return "displays"
	case "phone":
		return "openings"
	case "signin":
		return "sign-ins"
	case "verify", "gate":
		return "verifications"
	}
	return "tests"
}

func itoa(n uint64) string { return strconv.FormatUint(n, 10) }
