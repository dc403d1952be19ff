// Package up is `qianma up`, which starts and supervises a province on this machine, and `qianma host`.
package up

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/netfault/wire"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/supervise"
	"qianma/services/qianma/internal/operate/doctor"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma up`.
type Command struct {
	province.Flags
	Carrier   []string          `help:"Start only this carrier; the other stays down until 'qianma start --carrier'. Repeatable." placeholder:"NAME"`
	Backbone  int               `help:"Backbones (NATS and etcd) per carrier: 1 or 3." placeholder:"N"`
	Shards    map[string]int    `help:"Raft groups per subsystem, such as nucleic=2,vaccine=1." placeholder:"NAME=N" mapsep:","`
	Memory    map[string]int    `help:"MiB for each process of a subsystem, such as display=1024,middlestore=2048. The province keeps the setting." placeholder:"NAME=MIB" mapsep:","`
	With      []string          `help:"Optional subsystems, which the province then keeps: places, for the trip card and visits; codeserver, for a province that was made without code servers." placeholder:"NAME"`
	Insecure  bool              `help:"No TLS between nodes. Only for tests."`
	NoDrills  bool              `help:"Do not let drills break processes from inside (panics, disk faults, power cuts, wrong clocks)."`
	Links     string            `help:"How processes reach one another: direct; proxied, so that drills can partition them; or namespaces, so that drills can drop or damage packets between carriers (needs root)." placeholder:"KIND"`
	NATS      []string          `name:"nats" help:"Use this NATS server instead of our own: [CARRIER=]URL. Repeatable." placeholder:"URL" sep:"none"`
	Etcd      []string          `help:"Use this etcd instead of our own: [CARRIER=]URL. Repeatable." placeholder:"URL" sep:"none"`
	Host      map[string]string `help:"Address a carrier's processes listen on, such as unicom=10.7.1.1." placeholder:"CARRIER=IP" mapsep:","`
	NetNS     map[string]string `name:"netns" help:"Network namespace a carrier's processes run in." placeholder:"CARRIER=NAME" mapsep:","`
	Name      string            `help:"Name of the province." placeholder:"NAME"`
	Division  string            `help:"The province's own code of GB/T 2260: a restriction that holds in another province colours nobody here. 520000 where no --name is given." placeholder:"CODE"`
	Access    string            `help:"observe admits callers without a valid access token, and counts them. It is for trials on loopback, and holds for this start only." enum:"observe,enforce" default:"enforce" placeholder:"MODE"`
	Grants    string            `help:"Whether a grant of officer, approver or operator takes one-operator or two-operators. A new province takes one." enum:",one-operator,two-operators" default:"" placeholder:"HOW"`
	Limits    map[string]int    `name:"hourly-limits" help:"How many people, outsiders and sign_in_codes a grant may have in an hour, such as outsiders=5000; 0 lifts a limit." placeholder:"WHAT=N" mapsep:","`
	Traces    string            `help:"Collector that spans of single tubes are sent to, OTLP over HTTP, such as http://127.0.0.1:4318; off ends it." placeholder:"URL"`
	Ratio     float64           `name:"traces-ratio" help:"Share of the tubes that --traces follows." default:"0.001" placeholder:"N"`
	NoRestart bool              `help:"Do not start processes again when they die, until 'qianma start' or 'qianma release --all'."`
	Detach    bool              `short:"d" help:"Return when the province is ready; it goes on running."`
	Wait      time.Duration     `help:"How long to wait for all processes to be ready." default:"60s"`

	Bin        string `hidden:"" type:"path" help:"Directory of the daemons."`
	Background bool   `hidden:"" help:"This is the process that --detach leaves behind."`
}

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	if len(c.Endpoint) > 0 || c.Endpoints != "" {
		return problem.New(problem.Invalid, "up makes a province in a directory; endpoints name one that is elsewhere", "use --data DIR")
	}
	var err error
	if c.Bin, err = findPrograms(c.Bin, c.With...); err != nil {
		return err
	}
	if c.Detach && !c.Background {
		return c.detach(ctx, out, c.Data)
	}
	w, err := c.requestedSettings()
	if err != nil {
		return err
	}
	home, err := province.OpenHome(c.Data, w, running)
	if err != nil {
		return err
	}
	defer home.Close()
	return c.run(ctx, out, home)
}

// running returns the names of the processes that an earlier supervisor has left running.
func running(configs map[string]string) (map[string]bool, error) {
	found, err := supervise.Find(configs)
	m := map[string]bool{}
	for name := range found {
		m[name] = true
	}
	return m, err
}

// findPrograms checks that bin contains all daemons, and returns it. The default is this executable's directory.
func findPrograms(bin string, with ...string) (string, error) {
	if bin == "" {
		self, err := os.Executable()
		if err != nil {
			return "", err
		}
		bin = filepath.Dir(self)
	}
	for _, s := range catalog.With(append(catalog.Defaults(), with...)...) {
		path := filepath.Join(bin, s.Program())
		if _, err := os.Stat(path); err != nil {
			return "", problem.Wrap(err, problem.NotFound, "the daemon "+path+" is missing", "build all binaries with: make build")
		}
	}
	return bin, nil
}

func (c *Command) requestedSettings() (province.Wish, error) {
	nats, err := byCarrier(c.NATS)
	if err != nil {
		return province.Wish{}, err
	}
	etcd, err := byCarrier(c.Etcd)
	if err != nil {
		return province.Wish{}, err
	}
	for _, carrier := range c.Carrier {
		if !slices.Contains(province.Carriers, carrier) {
			return province.Wish{}, problem.New(problem.Invalid, "there is no carrier "+carrier, "the carriers are "+strings.Join(province.Carriers, " and "))
		}
	}
	var traces *province.Traces
	switch c.Traces {
	case "":
	case "off":
		traces = new(province.Traces)
	default:
		traces = &province.Traces{To: c.Traces, Ratio: c.Ratio}
	}
	return province.Wish{Name: c.Name, Backbone: c.Backbone, Shards: c.Shards, Insecure: c.Insecure, NoDrills: c.NoDrills, Links: c.Links, Division: c.Division, Observe: c.Access == string(access.Observe), Grants: c.Grants,
		With: c.With, Memory: c.Memory, HourlyLimits: c.Limits, Traces: traces, NATS: nats, Etcd: etcd, Host: c.Host, NetNS: c.NetNS}, nil
}

// byCarrier parses [CARRIER=]URL values. A URL without a carrier applies to both carriers.
func byCarrier(urls []string) (map[string][]string, error) {
	if len(urls) == 0 {
		return nil, nil
	}
	m := map[string][]string{}
	for _, u := range urls {
		carrier, url, named := strings.Cut(u, "=")
		switch {
		case !named || strings.Contains(carrier, ":"):
			for _, all := range province.Carriers {
				m[all] = append(m[all], u)
			}
		case slices.Contains(province.Carriers, carrier):
			m[carrier] = append(m[carrier], url)
		default:
			return nil, problem.New(problem.Invalid, "there is no carrier "+carrier, "the carriers are "+strings.Join(province.Carriers, " and "))
		}
	}
	return m, nil
}

// specs returns the processes to supervise.
func (c *Command) specs(home *province.Home) []supervise.Spec {
	var out []supervise.Spec
	for _, p := range home.Topology.Processes {
		out = append(out, c.spec(home, p))
	}
	if l := home.Links(); l != nil {
		out = append(out, supervise.Spec{
			Name: province.LinksName, Subsystem: province.LinksName, Early: true, Stage: province.Stage(province.LinksName),
			Path: filepath.Join(c.Bin, "qianma"), Args: []string{"links"}, ConfigFile: home.Layout.Links(),
			Log: filepath.Join(home.Logs(), "links.log"), HTTP: l.HTTP,
		})
	}
	if w := home.Wire(); w != nil && w.Kind == wire.Own {
		out = append(out, supervise.Spec{
			Name: province.WireName, Subsystem: province.WireName, Early: true, Stage: province.Stage(province.WireName),
			Path: filepath.Join(c.Bin, "qianma"), Args: []string{"wire"}, ConfigFile: home.Layout.Wire(),
			Log: filepath.Join(home.Logs(), "wire.log"), HTTP: w.HTTP,
		})
	}
	return out
}

func (c *Command) spec(home *province.Home, p topology.Process) supervise.Spec {
	s := spec(home.Layout, p)
	s.Path = filepath.Join(c.Bin, province.Program(p.Subsystem))
	s.Idle = len(c.Carrier) > 0 && !slices.Contains(c.Carrier, p.Carrier)
	s.Prepare = func() error { return home.Prepare(p) }
	if ns := home.NetNS(p.Carrier); ns != "" {
		s.Wrap = []string{"ip", "netns", "exec", ns}
	}
	return s
}

// spec returns the part of a process's Spec that `qianma up` and `qianma host` share.
func spec(l province.Layout, p topology.Process) supervise.Spec {
	s := catalog.Of(p.Subsystem)
	return supervise.Spec{
		Name: p.Name, Carrier: p.Carrier, Subsystem: p.Subsystem, ConfigFile: l.Config(p),
		Dir: l.Process(p), Log: l.Log(p), HTTP: p.HTTP, Listen: p.Listen, Stage: s.Stage, Early: s.Kind == catalog.Transport, Nice: s.Nice,
		MemoryLimit: func() int64 { return l.MemoryLimit(p, supervise.HostMiB()) },
	}
}

// run supervises the province until ctx ends or a shutdown is requested. The control socket closes last, so that the
// client can watch the shutdown.
func (c *Command) run(ctx context.Context, out *term.Output, home *province.Home) error {
	began := time.Now()
	log, events, err := openLog(home.SupervisorLog())
	if err != nil {
		return err
	}
	defer log.Close()
	listener, err := control.Listen(string(home.Layout))
	if err != nil {
		return err
	}
	defer control.Remove(string(home.Layout))
	now := clock.NewCommon(clock.Real)
	home.Clock = now
	s, err := supervise.Open(supervise.Config{
		Province: home.Plan.Name, Specs: c.specs(home), NoRestart: c.NoRestart, Logger: log.Logger, Time: now,
	})
	if err != nil {
		return errors.Join(err, listener.Close())
	}
	// Keep running if standard output is closed, as in `qianma up | head`.
	pipe := make(chan os.Signal, 1)
	signal.Notify(pipe, syscall.SIGPIPE)
	defer signal.Stop(pipe)
	ctx, shutdown := context.WithCancel(ctx)
	defer shutdown()
	server := &http.Server{Handler: s.Handler(shutdown), ReadHeaderTimeout: 5 * time.Second}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })

	console := newConsole(out, events, began)
	console.logged = c.Background
	announceChanges(console, home)
	var starting sync.WaitGroup
	starting.Go(func() { _ = s.Start(ctx) })
	starting.Go(func() { renew(ctx, home, log.Logger) })
	starting.Go(func() { doctor.Watch(ctx, home.Layout, home.Topology.Processes) })
	console.untilReady(ctx, func() control.Report { return s.Report(control.Selector{}) }, s.Changed, c.Wait, home.Layout)
	console.untilEnd(ctx)
	starting.Wait()
	err = c.close(s, console)
	_ = server.Close()
	serving.Wait()
	return errors.Join(err, province.Dismantle(home.Layout))
}

// announceChanges prints how opening the data directory has changed the province's ports and subsystems.
func announceChanges(console *console, home *province.Home) {
	if home.Moved {
		console.printEvent("the remembered ports were taken by others: the province has moved to new ones")
	}
	if len(home.Gained) > 0 {
		console.printEvent("the province gains " + province.And(home.Gained))
	}
	if len(home.Postponed) > 0 {
		console.printEvent("parts of the province run: it gains " + province.And(home.Postponed) + " after qianma down and qianma up")
	}
}

// close stops all processes in stages. A second signal kills the remaining processes.
func (c *Command) close(s *supervise.Supervisor, console *console) error {
	console.printEvent("stopping: " + stopOrder() + " (again Ctrl-C kills)")
	graceful, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	done := make(chan error, 1)
	go func() { done <- s.Close(graceful) }()
	err := console.untilClosed(done)
	if err != nil {
		return fmt.Errorf("not everything stopped in order: %w", err)
	}
	console.printEvent("stopped")
	return nil
}

// stopOrder describes the order in which the subsystems stop.
func stopOrder() string {
	var stages []string
	for stage := catalog.StageLast; stage > 0; stage-- {
		names := slices.DeleteFunc(catalog.Names(), func(s string) bool {
			offByDefault := catalog.Of(s).Optional && !catalog.Of(s).Default
			return province.Stage(s) != stage || offByDefault
		})
		stages = append(stages, province.And(names))
	}
	return strings.Join(stages, ", then ")
}
