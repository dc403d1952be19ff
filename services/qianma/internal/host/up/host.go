package up

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/cgroup"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/netcheck"
	"qianma/services/qianma/internal/host/supervise"
	"qianma/services/qianma/internal/operate/doctor"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

// Host is `qianma host`, the supervisor of one host in a deployed province. It runs the processes named in the
// host's parcel, and accepts remote commands from clients with an operator certificate.
type Host struct {
	Data   string `help:"Data directory of the host." default:"/var/lib/qianma" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Take   string `help:"Take up the delivery in this folder, and leave." placeholder:"DIR" type:"path"`
	Detach bool   `short:"d" help:"Return when the supervisor is at work; it goes on running."`

	Bin        string `hidden:"" type:"path" help:"Directory of the daemons." env:"QIANMA_BIN"`
	Background bool   `hidden:"" help:"This is the process that --detach leaves behind."`

	Cgroups        bool `hidden:"" help:"systemd has delegated the service's cgroup: give each process a subgroup." env:"QIANMA_CGROUPS"`
	ReleaseCgroups bool `hidden:"" help:"Lift the limits of those subgroups, and leave."`
}

func (c *Host) Run(ctx context.Context, out *term.Output, version Version) error {
	if c.Take != "" {
		return c.installParcel(ctx)
	}
	if c.ReleaseCgroups {
		releaseCgroups()
		return nil
	}
	var err error
	if c.Bin, err = findPrograms(c.Bin); err != nil {
		return err
	}
	if c.Detach && !c.Background {
		return c.detach(ctx)
	}
	if err := os.MkdirAll(province.Layout(c.Data).Logs(), 0o755); err != nil {
		return err
	}
	log, events, err := openLog(province.Layout(c.Data).SupervisorLog())
	if err != nil {
		return err
	}
	defer log.Close()
	printCtx, stopPrinting := context.WithCancel(context.Background())
	var printer sync.WaitGroup
	printer.Go(func() { newConsole(out, events, time.Now()).untilEnd(printCtx) })
	defer printer.Wait()
	defer stopPrinting()
	leave := make(chan os.Signal, 1)
	signal.Notify(leave, syscall.SIGUSR1, syscall.SIGUSR2)
	defer signal.Stop(leave)
	k := &hostRunner{bin: c.Bin, data: c.Data, version: string(version), log: log.Logger, leave: leave, stopped: map[string]bool{}}
	if c.Cgroups {
		k.cgroup = enableCgroups(k.log)
		defer releaseCgroups() // the systemd unit does this too, unless a downgrade has replaced the unit
	}
	for {
		if reload, err := k.superviseParcel(ctx); !reload || err != nil {
			return err
		}
	}
}

// Version is the build's name, as --version prints it.
type Version string

// installParcel sends a parcel to the local supervisor, or stores the parcel if no supervisor is running.
func (c *Host) installParcel(ctx context.Context) error {
	digest, err := province.Digest(c.Take)
	if err != nil {
		return problem.Wrap(err, problem.NotFound, "there is no delivery in "+c.Take, "name the folder parcel that qianma apply wrote for this host")
	}
	var parcel bytes.Buffer
	if err := province.Send(&parcel, c.Take); err != nil {
		return err
	}
	err = control.NewClient(c.Data).Deliver(ctx, digest, bytes.NewReader(parcel.Bytes()))
	if problem.Is(err, control.NotRunning) {
		return province.Receive(c.Data, digest, &parcel)
	}
	return err
}

// detach starts the supervisor in the background, and waits until it responds.
func (c *Host) detach(ctx context.Context) error {
	l := province.Layout(c.Data)
	if err := os.MkdirAll(l.Logs(), 0o755); err != nil {
		return err
	}
	outputFile := l.SupervisorLog() + ".out"
	cmd, err := startInBackground(outputFile)
	if err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	for {
		if r, err := control.NewClient(c.Data).Processes(ctx, control.Selector{}); err == nil && r.PID == cmd.Process.Pid {
			return nil
		}
		select {
		case <-time.After(refreshInterval):
		case <-exited:
			raw, _ := os.ReadFile(outputFile)
			return problem.New(problem.Unavailable, "the supervisor left: "+strings.TrimSpace(string(raw)), "look at "+l.SupervisorLog())
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// hostRunner holds the state that lasts from one delivery to the next.
type hostRunner struct {
	bin, data, version string
	log                *slog.Logger
	cgroup             cgroup.Tree
	leave              <-chan os.Signal
	stopped            map[string]bool // processes stopped on request, which a delivery must not start
}

// drainTimeout limits the wait for requests in progress when the control servers stop.
const drainTimeout = 10 * time.Second

// superviseParcel supervises the processes of the current parcel. It returns reload = true when a new parcel has
// arrived, and leaves the processes running in that case.
func (k *hostRunner) superviseParcel(ctx context.Context) (reload bool, err error) {
	t, err := province.OpenTenant(k.data)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, t.Close()) }()
	strays, err := k.strays(t)
	if err != nil {
		return false, err
	}
	s, err := supervise.Open(supervise.Config{Province: t.Topology.Province, Specs: append(k.specs(t), strays...), Logger: k.log, Cgroup: k.cgroup})
	if err != nil {
		return false, err
	}
	api := &hostAPI{t: t, s: s, bin: k.bin, version: k.version, log: k.log, delivered: make(chan struct{}, 1), shutdown: make(chan struct{}, 1)}
	stop, err := api.open()
	if err != nil {
		s.Leave()
		return false, err
	}
	starting, cancel := context.WithCancel(ctx)
	var work sync.WaitGroup
	work.Go(func() { doctor.Watch(starting, t.Layout, api.processes()) })
	work.Go(func() {
		for _, stray := range strays {
			_, _ = s.Do(starting, stray.Name, control.Stop) // failures are logged
		}
		_ = s.Start(starting)
	})
	_, _ = daemon.SdNotify(false, daemon.SdNotifyReady)
	k.log.Info(fmt.Sprintf("host %s of %s: keeping %d processes, commanded at %s", t.Host.Name, t.Topology.Province, len(t.Host.Processes), t.Host.Control))
	if t.IsClosed() {
		k.log.Info("the province was closed: no process starts")
	}
	reload, handOver := k.awaitEvent(ctx, api)
	cancel()
	work.Wait()
	stop()
	if len(api.shutdown) > 0 { // an acknowledged shutdown overrides a concurrent delivery or signal
		reload, handOver = false, false
	}
	if reload || handOver {
		k.rememberStopped(s)
		s.Leave()
		if handOver {
			err = errLeft
		}
		return reload, err
	}
	_, _ = daemon.SdNotify(false, daemon.SdNotifyStopping)
	return false, s.Close(context.Background())
}

// awaitEvent blocks until a delivery or SIGUSR2 asks for a reload, SIGUSR1 asks the supervisor to exit without stopping its
// processes, or the host shuts down. Both results are false for a shutdown.
func (k *hostRunner) awaitEvent(ctx context.Context, d *hostAPI) (reload, handOver bool) {
	select {
	case <-d.delivered:
		return true, false
	case s := <-k.leave:
		return s == syscall.SIGUSR2, s == syscall.SIGUSR1
	case <-d.shutdown:
	case <-ctx.Done():
	}
	return false, false
}

// errLeft is returned when the supervisor exits and leaves its processes running. The failure makes systemd start a
// new supervisor, possibly from a newer package.
var errLeft = problem.New(problem.Unavailable, "left the processes running, for the next supervisor", "start it, if nothing does: qianma host")

// rememberStopped records the stopped processes for the next reload.
func (k *hostRunner) rememberStopped(s *supervise.Supervisor) {
	k.stopped = map[string]bool{}
	for _, p := range s.List() {
		k.stopped[p.Name] = p.State == control.Stopped
	}
}

func (k *hostRunner) specs(t *province.Tenant) (out []supervise.Spec) {
	for _, name := range t.Host.Processes {
		p, ok := t.Topology.Find(name)
		if !ok {
			continue
		}
		s := spec(t.Layout, p)
		s.Path = t.Program(name)
		s.Idle = k.stopped[name] || t.IsClosed()
		s.Env = []string{"NOTIFY_SOCKET="} // only the supervisor may notify systemd
		s.Prepare = func() error { return t.Prepare(p, k.bin) }
		out = append(out, s)
	}
	return out
}

// strays returns specs for the running processes that the parcel no longer lists.
func (k *hostRunner) strays(t *province.Tenant) (out []supervise.Spec, err error) {
	dirs, err := filepath.Glob(filepath.Join(string(t.Layout), "*", "*-*-*"))
	if err != nil {
		return nil, err
	}
	specs := map[string]supervise.Spec{}
	configs := map[string]string{}
	for _, dir := range dirs {
		name := filepath.Base(dir)
		p := topology.Process{Name: name, Carrier: filepath.Base(filepath.Dir(dir)), Subsystem: province.SubsystemOf(name)}
		if slices.Contains(t.Host.Processes, name) || p.Subsystem == "" || !slices.Contains(province.Carriers, p.Carrier) {
			continue
		}
		s := spec(t.Layout, p)
		s.Idle = true
		specs[name], configs[s.ConfigFile] = s, name
	}
	running, err := supervise.Find(configs)
	for name := range running {
		out = append(out, specs[name])
	}
	return out, err
}

// hostAPI serves the control API, on the local socket and over mutual TLS.
type hostAPI struct {
	t         *province.Tenant
	s         *supervise.Supervisor
	bin       string
	version   string
	log       *slog.Logger
	delivered chan struct{}
	shutdown  chan struct{}
}

// open starts serving the API, and returns a function that stops it.
func (d *hostAPI) open() (stop func(), err error) {
	local, err := control.Listen(string(d.t.Layout))
	if err != nil {
		return nil, err
	}
	config, err := pki.Server(d.t.SupervisorFiles(d.t.Host.Name))
	if err != nil {
		return nil, errors.Join(err, local.Close())
	}
	remote, err := net.Listen("tcp", topology.Bind(d.t.Host.Listen, d.t.Host.Control))
	if err != nil {
		return nil, errors.Join(problem.Wrap(err, problem.Unavailable, "the supervisor cannot listen: "+err.Error(),
			"check the host's address and port in province.yaml, and set listen if it is behind NAT; this is "+d.t.Host.Name), local.Close())
	}
	handler := d.handler()
	servers := []*http.Server{
		{Handler: handler, ReadHeaderTimeout: 5 * time.Second},
		{Handler: requireOperator(handler), ReadHeaderTimeout: 5 * time.Second, TLSConfig: config, ErrorLog: slog.NewLogLogger(d.log.Handler(), slog.LevelDebug)},
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = servers[0].Serve(local) })
	serving.Go(func() { _ = servers[1].ServeTLS(remote, "", "") })
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
		defer cancel()
		for _, s := range servers {
			if s.Shutdown(ctx) != nil {
				_ = s.Close()
			}
		}
		serving.Wait()
		_ = control.Remove(string(d.t.Layout))
	}, nil
}

// requireOperator rejects clients without the operator's certificate. Checking the CA is not enough, because it also
// signs the processes' certificates.
func requireOperator(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name := pki.PeerName(*r.TLS); name != province.OperatorName {
			supervise.Answer(w, nil, problem.New(problem.Unauthenticated, fmt.Sprintf("%q is no operator", name), "use the certificate in the directory operator, which qianma apply makes"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (d *hostAPI) handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", d.s.Handler(func() { signalOnce(d.shutdown) }))
	mux.Handle("/closing/", teardown.Handler(d.directory()))
	d.serveMishaps(mux)
	mux.HandleFunc("GET /host", func(w http.ResponseWriter, _ *http.Request) { supervise.Answer(w, d.hostState(), nil) })
	mux.HandleFunc("GET /doctor", func(w http.ResponseWriter, _ *http.Request) {
		supervise.Answer(w, doctor.Look(d.t.Layout, d.processes()), nil)
	})
	mux.HandleFunc("POST /reach", serveReach)
	mux.HandleFunc("GET /logs/{name}", d.serveLog)
	mux.HandleFunc("GET /profiles/{name}", d.serveProfile)
	mux.HandleFunc("GET /state/{name}", func(w http.ResponseWriter, r *http.Request) {
		v, err := localState(d.t, r.PathValue("name"), r.URL.Query())
		supervise.Answer(w, v, err)
	})
	mux.HandleFunc("PUT /builds/{build}", func(w http.ResponseWriter, r *http.Request) {
		supervise.Answer(w, struct{}{}, d.t.Unpack(r.Context(), r.PathValue("build"), r.Body))
	})
	mux.HandleFunc("POST /processes/{name}/build/{build}", d.serveUseBuild)
	mux.HandleFunc("DELETE /stores/{name}", func(w http.ResponseWriter, r *http.Request) {
		supervise.Answer(w, struct{}{}, d.resetBackbone(r.Context(), r.PathValue("name")))
	})
	mux.HandleFunc("DELETE /retired/{name}", func(w http.ResponseWriter, r *http.Request) {
		supervise.Answer(w, struct{}{}, d.retire(r.PathValue("name")))
	})
	mux.HandleFunc("GET /parcel", func(w http.ResponseWriter, _ *http.Request) {
		m, err := province.ReadManifest(d.t.Layout.Parcel())
		supervise.Answer(w, m, err)
	})
	mux.HandleFunc("GET /keys", func(w http.ResponseWriter, _ *http.Request) {
		f, err := province.Layout(d.t.Layout.Parcel()).Fingerprints()
		supervise.Answer(w, f, err)
	})
	mux.HandleFunc("DELETE /parcel", d.serveDismiss)
	mux.HandleFunc("PUT /parcels/{digest}", d.serveDelivery)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			d.log.Info("asked for "+r.Method+" "+r.URL.Path, "from", r.RemoteAddr)
		}
		mux.ServeHTTP(w, r)
	})
}

// reachBytesMax has room for the ports of some hundred hosts.
const reachBytesMax = 256 << 10

func serveReach(w http.ResponseWriter, r *http.Request) {
	var targets []netcheck.Target
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, reachBytesMax)).Decode(&targets); err != nil {
		supervise.Answer(w, nil, problem.Wrap(err, problem.Malformed, "the list of ports cannot be read", "use qianma doctor"))
		return
	}
	supervise.Answer(w, netcheck.Reach(r.Context(), targets), nil)
}

func (d *hostAPI) serveLog(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	if name != "supervisor" && !slices.Contains(d.t.Host.Processes, name) {
		supervise.Answer(w, nil, problem.New(problem.NotFound, "no process here is called "+name, "qianma processes lists the names"))
		return
	}
	supervise.Answer(w, control.Tail(filepath.Join(d.t.Logs(), name+".log")), nil)
}

func (d *hostAPI) serveProfile(w http.ResponseWriter, r *http.Request) {
	p, known := d.t.Topology.Find(r.PathValue("name"))
	if !known || !slices.Contains(d.t.Host.Processes, p.Name) {
		supervise.Answer(w, nil, problem.New(problem.NotFound, "no process here has that name", "qianma processes lists the names"))
		return
	}
	profile, err := control.Profile(r.Context(), d.t.Layout.Process(p))
	supervise.Answer(w, profile, err)
}

// serveUseBuild switches a process to another build, and restarts the process if its files have changed.
func (d *hostAPI) serveUseBuild(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	err := problem.New(problem.NotFound, "no process here is called "+name, "qianma processes lists the names")
	if !slices.Contains(d.t.Host.Processes, name) {
		supervise.Answer(w, nil, err)
		return
	}
	if err := d.t.Run(name, r.PathValue("build"), d.bin); err != nil {
		supervise.Answer(w, nil, err)
		return
	}
	verb := control.Restart
	if p, ok := d.t.Topology.Find(name); ok && !d.t.Stale(p) {
		verb = control.Start // the process already runs that program
	}
	p, doErr := d.s.Do(r.Context(), name, verb)
	supervise.Answer(w, p, doErr)
}

// serveDismiss removes the parcel, so that nothing starts at the next boot, and shuts the host down.
func (d *hostAPI) serveDismiss(w http.ResponseWriter, _ *http.Request) {
	err := os.Remove(d.t.Layout.Parcel())
	supervise.Answer(w, struct{}{}, err)
	if err == nil {
		signalOnce(d.shutdown)
	}
}

// serveDelivery stores a new parcel, and makes the supervisor reload.
func (d *hostAPI) serveDelivery(w http.ResponseWriter, r *http.Request) {
	err := province.Receive(string(d.t.Layout), r.PathValue("digest"), r.Body)
	supervise.Answer(w, struct{}{}, err)
	if err == nil {
		signalOnce(d.delivered)
	}
}

// resetBackbone restarts a backbone with an empty store. A backbone only transports facts, and never has their only
// copy.
func (d *hostAPI) resetBackbone(ctx context.Context, name string) error {
	p, ok := d.t.Topology.Find(name)
	if !ok || !slices.Contains(d.t.Host.Processes, name) {
		return problem.New(problem.NotFound, "no process here is called "+name, "qianma processes lists the names")
	}
	if p.Subsystem != "backbone" {
		return problem.New(problem.Invalid, "the store of "+name+" may be the only one that has its facts", "leave it to the process: it is filled by its peers if it is damaged")
	}
	if _, err := d.s.Do(ctx, name, control.Stop); err != nil {
		return err
	}
	if err := os.RemoveAll(d.t.Process(p)); err != nil {
		return err
	}
	_, err := d.s.Do(ctx, name, control.Start)
	return err
}

// retire answers control.Client.Retire.
func (d *hostAPI) retire(name string) error {
	if slices.ContainsFunc(d.s.List(), func(p control.Process) bool { return p.Name == name && p.State != control.Stopped }) {
		return problem.New(problem.Conflict, name+" is not stopped, and keeps its stores", "take it out of province.yaml, then qianma apply")
	}
	return teardown.Retire(string(d.t.Layout), name)
}

func signalOnce(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// processes returns this host's processes.
func (d *hostAPI) processes() (out []topology.Process) {
	for _, name := range d.t.Host.Processes {
		if p, ok := d.t.Topology.Find(name); ok {
			out = append(out, p)
		}
	}
	return out
}

func (d *hostAPI) hostState() control.Host {
	h := control.Host{Name: d.t.Host.Name, Folder: d.t.Host.Folder, Province: d.t.Topology.Province, Version: d.version, Time: time.Now(), Parcel: d.t.Parcel, Builds: map[string]string{}, Subsystems: catalog.Names(), Reload: []string{}}
	h.Disk = control.DiskOf(string(d.t.Layout))
	for _, p := range d.s.List() {
		proc, ok := d.t.Topology.Find(p.Name)
		if !ok {
			continue
		}
		if p.PID != 0 && d.t.Stale(proc) {
			h.Stale = append(h.Stale, p.Name)
			if d.t.Reloads(proc) {
				h.Reload = append(h.Reload, p.Name)
			}
		}
		h.Builds[p.Name] = d.t.Runs(p.Name)
	}
	return h
}
