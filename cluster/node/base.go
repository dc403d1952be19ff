package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access/desk"
	"qianma/cluster/breaker"
	"qianma/cluster/broker"
	"qianma/cluster/clock"
	"qianma/cluster/feed"
	"qianma/cluster/mishap"
	"qianma/cluster/monitor"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/registry"
	"qianma/cluster/release"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/cluster/trace"
	"qianma/cluster/web"
)

// Version is the commit, stamped by the build.
var Version = "dev"

// Build names the release and the commit of this build.
func Build() string { return release.Of(Version) }

// Base holds the parts that every daemon has. The daemon may use its fields, but only Close may
// close them.
type Base struct {
	Config   Config
	Topology *topology.Topology // as at the start; see Current
	Log      *slog.Logger
	Clock    clock.Clock // the time that the peers agree on
	FS       vfs.FS      // the file system of every store of this process
	Web      *web.Server
	RPC      *rpc.Server
	Calls    *rpc.Pool
	Dialer   *mux.Dialer
	Mux      *mux.Mux
	Breakers *breaker.Set
	Registry *registry.Registry
	Broker   feed.Broker   // nil: facts are pulled
	Traces   *trace.Tracer // nil: tracing is off

	live       liveTopology
	access     desk.Desk
	audit      auditing
	jetStream  *broker.JetStream
	kit        *mishap.Kit // nil unless the process was started for drills
	common     *clock.Common
	clockCalls clockCalls
	wg         sync.WaitGroup
	stopLoops  context.CancelFunc // stops the background loops that Serve starts; nil before Serve
	fatal      chan error
	closed     sync.Once
	err        error

	monitor  *monitor.Monitor
	sampling sync.WaitGroup

	doorsVersion atomic.Pointer[string]
}

// OpenBase opens the parts. Nothing is served until Serve.
func OpenBase(cfg Config) (_ *Base, err error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, err
	}
	b := &Base{Config: cfg, Log: logger(cfg), fatal: make(chan error, 1)}
	defer func() {
		if err != nil {
			err = errors.Join(err, b.Close())
		}
	}()
	if cfg.Drills {
		if b.kit, err = mishap.Open(cfg.Dir, b.Log); err != nil {
			return nil, err
		}
	}
	b.useCommonClock(b.kit.Clock())
	b.FS = b.kit.FS(vfs.Default)
	if b.Topology, err = topology.Load(cfg.Topology); err != nil {
		return nil, err
	}
	return b, b.open()
}

func (b *Base) open() (err error) {
	var serverTLS, clientTLS *tls.Config
	files := pki.Files{CA: b.Config.CA, Cert: b.Config.Cert, Key: b.Config.Key, Clock: b.Clock}
	if !b.Config.Insecure {
		if serverTLS, err = pki.Server(files); err != nil {
			return err
		}
		if clientTLS, err = pki.Client(files); err != nil {
			return err
		}
	}
	if b.Traces, err = trace.Open(trace.Config{
		Endpoint: b.Config.Traces, Ratio: b.Config.TracesRatio, Subject: b.Config.Subject,
		Carrier: b.Config.Carrier, Subsystem: b.Config.Subsystem, Process: b.Config.Name, Version: Build(), Logger: b.Log,
	}); err != nil {
		return err
	}
	metrics := prometheus.NewRegistry()
	if err := b.openAccess(metrics); err != nil {
		return err
	}
	if err := b.openWeb(files, metrics); err != nil {
		return err
	}
	b.Web.Permit(Rules)
	if !b.Config.Insecure {
		b.Web.Ends("certificate", func() (time.Time, error) { return pki.Expiry(files) })
		b.Web.Ends("authority", func() (time.Time, error) { return pki.AuthorityExpiry(files) })
	}
	b.Web.Metrics().MustRegister(diskCollector{b.FS, b.Config.Dir})
	b.serveDoors()
	b.openMonitor()
	b.serveMishaps()
	if b.Registry, err = registry.Open(registry.Config{
		Carrier: b.Config.Carrier, Name: b.Config.Name, Topology: b.Topology, Endpoints: b.Config.Etcd, TLS: clientTLS,
		File: filepath.Join(b.Config.Dir, "registry.json"), Clock: b.Clock, Logger: b.Log, Metrics: b.Web.Metrics(),
	}); err != nil {
		return err
	}
	b.registerContextMetrics()
	b.Dialer = &mux.Dialer{TLS: clientTLS, Resolve: b.resolve, From: b.Config.DialFrom, Wrap: b.kit.Link}
	b.Calls = rpc.NewPool(b.Dialer, rpc.PoolConfig{Metrics: b.Web.Metrics()})
	if err = b.openClockCalls(files); err != nil {
		return err
	}
	b.Breakers = breaker.NewSet(breaker.Config{Metrics: b.Web.Metrics(), Logger: b.Log})
	b.RPC = rpc.NewServer(rpc.ServerConfig{Logger: b.Log, Metrics: b.Web.Metrics(), Self: b.caller(), Who: b.who})
	b.RPC.Permit(callersOf(b.Config.Subsystem))
	b.serveTime()
	if err := b.shareAccess(); err != nil {
		return err
	}
	if err := b.openAudit(); err != nil {
		return err
	}
	if b.Config.Listen != "" {
		if b.Mux, err = mux.ListenFor(b.Config.Listen, serverTLS, b.admits); err != nil {
			return fmt.Errorf("listening for other processes on %s: %w", b.Config.Listen, err)
		}
	}
	if len(b.Config.NATS) > 0 {
		if b.jetStream, err = broker.Connect(broker.Config{
			URLs: b.Config.NATS, Carrier: b.Config.Carrier, Others: b.Topology.Others(b.Config.Carrier),
			TLS: clientTLS, Name: b.Config.Name, Logger: b.Log, Metrics: b.Web.Metrics(),
		}); err != nil {
			return err
		}
		b.Broker = b.jetStream
	}
	return nil
}

// resolve returns the address at which this process reaches another. It prefers a fault proxy on
// the link, then the registry, then the topology file.
func (b *Base) resolve(name string) (string, error) {
	if via, ok := b.Config.Via[name]; ok {
		return via, nil
	}
	addr, err := b.Registry.Resolve(name)
	if p, ok := b.Current().Find(name); ok && p.Carrier == b.Config.Carrier {
		addr = topology.Inside(p.Listen, addr)
	}
	return addr, err
}

// Serve opens the listeners: RPC first, because peers need it to form a quorum, then the public
// HTTP API. The process is in the registry from then on.
func (b *Base) Serve() {
	if b.Mux != nil {
		b.wg.Go(func() { b.stopOn(b.RPC.Serve(b.Mux.RPC())) })
	}
	if err := b.Web.Open(); err != nil {
		b.Fatal(err)
		return
	}
	b.wg.Go(func() { b.stopOn(b.Web.Serve()) })
	ctx, cancel := context.WithCancel(context.Background())
	b.stopLoops = cancel
	b.wg.Go(func() { b.compareClocks(ctx) })
	b.wg.Go(func() { b.watchTopology(ctx) })
	b.wg.Go(func() { b.access.Guard.Watch(ctx, b.Log) })
	b.wg.Go(func() { b.runWitness(ctx) })
	b.runMonitor(ctx)
	b.audit.copying.Go(func() { b.copyLog(ctx) })
	b.audit.copying.Go(func() { b.followAuditHorizon(ctx) })
	b.access.Lines.Run()
	b.Registry.Register(b.self())
}

func (b *Base) self() topology.Process {
	if p, ok := b.Topology.Find(b.Config.Name); ok {
		return p
	}
	return topology.Process{Name: b.Config.Name, Carrier: b.Config.Carrier, Subsystem: b.Config.Subsystem, Node: b.Config.Listen, HTTP: b.Config.HTTP}
}

// Fatal ends the process: a disk failed, or data contradicts itself. Only the first error is
// returned by Wait. Fatal never blocks.
func (b *Base) Fatal(err error) {
	b.Log.Error("this process must stop", "error", err)
	if b.Config.Stopping != nil {
		b.Config.Stopping(err)
	}
	select {
	case b.fatal <- err:
	default:
	}
}

func (b *Base) stopOn(err error) {
	if err != nil {
		b.Fatal(err)
	}
}

// Wait returns nil when ctx ends, or the error for which the process must stop.
func (b *Base) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case err := <-b.fatal:
		return err
	}
}

// shutdownGrace is how long requests in flight may take to finish.
const shutdownGrace = 3 * time.Second

// Close closes the inbound parts, then the outbound parts. It is safe to call twice.
func (b *Base) Close() error { return b.CloseAround(func() error { return nil }) }

// CloseAround closes in three steps. First it closes the inbound parts: public requests, then the
// registry, so that no more callers are sent here, then calls from peers. Next it calls middle,
// which closes the daemon's own parts. Last it closes the outbound parts (our own calls and the
// broker) and the port.
func (b *Base) CloseAround(middle func() error) error {
	b.closed.Do(func() { b.err = errors.Join(b.closeInbound(), middle(), b.closeOutbound()) })
	return b.err
}

func (b *Base) closeInbound() (err error) {
	if b.stopLoops != nil {
		b.stopLoops()
	}
	if b.Web != nil {
		ctx, cancel := context.WithTimeout(context.Background(), shutdownGrace)
		defer cancel()
		err = b.Web.Close(ctx)
	}
	b.sampling.Wait()
	if b.Registry != nil {
		err = errors.Join(err, b.Registry.Close())
	}
	if b.RPC != nil {
		err = errors.Join(err, b.RPC.Close())
	}
	if b.access.Lines != nil {
		err = errors.Join(err, b.access.Lines.Close())
	}
	return errors.Join(err, b.closeAudit())
}

func (b *Base) closeOutbound() (err error) {
	if b.Calls != nil {
		err = errors.Join(err, b.Calls.Close())
	}
	if b.clockCalls.expired != nil {
		err = errors.Join(err, b.clockCalls.expired.Close())
	}
	if b.jetStream != nil {
		err = errors.Join(err, b.jetStream.Close())
	}
	if b.Mux != nil {
		err = errors.Join(err, b.Mux.Close())
	}
	b.wg.Wait()
	b.Traces.Close()
	b.kit.Close()
	return err
}

func logger(cfg Config) *slog.Logger {
	var level slog.Level
	if cfg.LogLevel != "" && level.UnmarshalText([]byte(cfg.LogLevel)) != nil {
		level = slog.LevelInfo
	}
	return slog.New(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: level})).With("process", cfg.Name)
}
