// Package status reports the health of a province: each process's role and watermarks, and the circuit breakers that
// are not closed.
//
// A report takes a few seconds even during an outage, because processes are queried concurrently and with a timeout.
// The package also works without a supervisor, and remotely with only the endpoints.
package status

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/clock"
	"qianma/display/displaypb"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/host/supervise"
	"qianma/services/qianma/internal/province"
)

const (
	requestTimeout = 2 * time.Second  // for one answer
	insistTimeout  = 20 * time.Second // for one answer to Insist
	maxConcurrent  = 16
)

// Report is the state of all processes. Its fields are stable.
type Report struct {
	Province   string      `json:"province"`
	Data       string      `json:"data,omitempty"`
	At         time.Time   `json:"at"`
	Healthy    bool        `json:"healthy"` // see Report.evaluate and Overview.diagnose
	Supervisor *Supervisor `json:"supervisor"`
	Hosts      int         `json:"hosts,omitempty"` // number of hosts; omitted for a single-machine province
	Processes  []Process   `json:"processes"`
	Groups     []Group     `json:"groups"`
	Origins    []Origin    `json:"origins"`
	Breakers   []Breaker   `json:"breakers"`       // only those that are not closed
	Away       []Away      `json:"away,omitempty"` // unreachable external NATS and etcd servers
	Losses     []Loss      `json:"losses,omitempty"`
	Missing    []string    `json:"missing,omitempty"`   // subsystems with facts that no process holds any more
	Restoring  bool        `json:"restoring,omitempty"` // a restore into this directory is not finished
	// Upgrading is set if some raft group still writes the format of an older build.
	Upgrading bool  `json:"upgrading,omitempty"`
	Ends      []End `json:"ends"` // expiries of certificates and keys, soonest first
	// Closing is the pending order to close the province, if any.
	Closing *displaypb.ClosingStatus `json:"closing,omitempty"`

	healthyExceptLag bool              // Healthy, if replication lag is ignored
	held             map[string]uint64 // by origin: the facts that the data directory has recorded
}

// Supervisor describes the supervisor. It is null in a report if no supervisor responds.
type Supervisor struct {
	PID   int            `json:"pid"` // 0 if each host has its own supervisor
	Since time.Time      `json:"since"`
	Holds []control.Hold `json:"holds"`
}

// Process combines what a process and its supervisor report.
type Process struct {
	Name      string    `json:"name"`
	Carrier   string    `json:"carrier"`
	Subsystem string    `json:"subsystem"`
	URL       string    `json:"url"`
	State     string    `json:"state"` // as the supervisor reports it, or else "running" or "down"
	PID       int       `json:"pid"`
	Started   time.Time `json:"started,omitzero"`
	Restarts  int       `json:"restarts"`
	RSS       int64     `json:"rss"`
	CPU       float64   `json:"cpu"`
	Answers   bool      `json:"answers"` // over HTTP
	Ready     bool      `json:"ready"`
	Checks    []Check   `json:"checks,omitempty"`
	Reason    string    `json:"reason,omitempty"`
	Version   string    `json:"version,omitempty"`
	Shards    []Shard   `json:"shards,omitempty"`
	Nonvoter  bool      `json:"nonvoter,omitempty"`
	Lag       uint64    `json:"lag"` // number of facts by which the process is behind
	Marks     Marks     `json:"origins,omitempty"`
	Backbone  *Backbone `json:"backbone,omitempty"` // only for a backbone
	// Status is the process's unmodified response to GET /v1/status.
	Status json.RawMessage `json:"status,omitempty"`
	// Placement has the holders of each shard of the process's cluster. If it is nil, every process holds every shard.
	Placement [][]string `json:"-"`

	replicas    []replica
	late        bool          // it neither answered nor refused the connection in time
	hostAnswers bool          // some process at its address has answered
	inOverload  bool          // its carrier is overloaded, and still answers; set by Overview.diagnose
	refused     bool          // it rejected the access token
	unlisted    bool          // a supervisor knows it, and the topology does not
	upgrading   bool          // it reads a newer format than its groups write
	clockOffset time.Duration // the process's clock minus ours
	alarms      []string      // the alarms of the etcd that it uses

	closing *displaypb.ClosingStatus // only from a display
}

// Check is one named check of /readyz.
type Check struct {
	Name   string `json:"name"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail,omitempty"`
}

// Shard is a process's view of one raft group.
type Shard struct {
	Shard   int    `json:"shard"`
	Role    string `json:"role"`
	Leader  string `json:"leader"`
	Term    uint64 `json:"term"`
	Applied uint64 `json:"applied"`
}

// Marks holds a process's watermarks, by origin.
type Marks map[string]Mark

// Backbone is the status of a backbone's NATS, etcd and links to the other carrier.
type Backbone struct {
	NATS struct {
		Running bool `json:"running"`
		Streams []struct {
			Name string `json:"name"`
			Lag  uint64 `json:"lag"` // behind the stream it is sourced from
		} `json:"streams"`
	} `json:"nats"`
	Etcd struct {
		Ready  bool     `json:"ready"`
		Leader bool     `json:"leader"`
		Alarms []string `json:"alarms,omitempty"` // nospace: it takes no writes
	} `json:"etcd"`
	Links []struct {
		Other     string `json:"other"`
		Connected bool   `json:"connected"`
		QuietMS   int64  `json:"quiet_ms"`
	} `json:"links"`
}

// Mark is a sequence number and the digest there.
type Mark struct {
	Seq    uint64 `json:"seq"`
	Digest string `json:"digest"`
}

// Origin summarises the replication of one origin.
type Origin struct {
	Origin  string            `json:"origin"`
	Newest  uint64            `json:"newest"`
	Holders int               `json:"holders"` // the reachable processes that should hold the origin
	Level   int               `json:"level"`   // holders that are up to date
	Lag     map[string]uint64 `json:"lag"`     // by process, for the holders that are behind
}

// Breaker is a breaker that is not closed.
type Breaker struct {
	Process  string `json:"process"`
	Peer     string `json:"peer"`
	Kind     string `json:"kind"`
	State    string `json:"state"`
	Fallback string `json:"fallback,omitempty"`
}

// Late reports whether the process neither answered nor refused the connection in time. It may be healthy but slow, or
// its machine may be gone.
func (p *Process) Late() bool { return p.late }

// Release returns the two numbers of a version such as 0.6+c0ffee1, or nil if the version names no release.
func (p *Process) Release() []int {
	var major, minor int
	if _, err := fmt.Sscanf(p.Version, "%d.%d+", &major, &minor); err != nil {
		return nil
	}
	return []int{major, minor}
}

// Gather queries all processes once.
func Gather(ctx context.Context, p *province.Province) Report { return gather(ctx, p, requestTimeout) }

// Insist is like Gather, but if a process times out, it repeats the query with a longer timeout. Use it before
// acting on which processes are down.
func Insist(ctx context.Context, p *province.Province) Report {
	r := Gather(ctx, p)
	if slices.ContainsFunc(r.Processes, func(p Process) bool { return p.late }) {
		return gather(ctx, p, insistTimeout)
	}
	return r
}

func gather(ctx context.Context, p *province.Province, timeout time.Duration) Report {
	r := Report{Province: p.Name, Data: p.Data, At: time.Now()}
	r.listProcesses(p)
	r.addSupervisorState(ctx, p, timeout)
	client := p.Client(&http.Transport{IdleConnTimeout: timeout}) // one TLS handshake with each process, which may be short of CPU
	defer client.CloseIdleConnections()
	client.Timeout = timeout
	slots := make(chan struct{}, maxConcurrent)
	var wg sync.WaitGroup
	for i := range r.Processes {
		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			r.Processes[i].query(ctx, client)
			r.Processes[i].askClosing(ctx, client)
		})
	}
	wg.Wait()
	for _, proc := range r.Processes {
		if r.Closing == nil {
			r.Closing = proc.closing
		}
	}
	r.Ends = externalExpiries(p, r.At)
	r.readDirectory(p.Data)
	r.evaluate()
	return r
}

// listProcesses adds an entry for every process, from the topology if there is one, and otherwise from the endpoints.
func (r *Report) listProcesses(p *province.Province) {
	if t, err := p.Topology(); err == nil && t != nil {
		for _, proc := range t.Processes {
			m, _ := t.Placement(proc.Carrier, proc.Subsystem)
			r.Processes = append(r.Processes, Process{Name: proc.Name, Carrier: proc.Carrier, Subsystem: proc.Subsystem, URL: proc.Base(), Nonvoter: proc.Nonvoter, Placement: m.Holders})
		}
		return
	}
	for _, carrier := range p.Names() {
		for _, subsystem := range province.Subsystems {
			for _, url := range p.URLs(carrier, subsystem) {
				r.Processes = append(r.Processes, Process{Name: url, Carrier: carrier, Subsystem: subsystem, URL: url})
			}
		}
	}
}

// addSupervisorState adds the supervisor's view of each process. Without a supervisor it reads /proc.
func (r *Report) addSupervisorState(ctx context.Context, p *province.Province, timeout time.Duration) {
	if p.Data == "" {
		return
	}
	if _, err := os.Stat(p.Data); err != nil {
		return // the data directory is on another machine
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	supervisor, err := fleet.Find(p.Data)
	if err != nil {
		return
	}
	hosts, deployed := supervisor.(*fleet.Fleet)
	if deployed {
		r.Hosts = len(hosts.Hosts)
	}
	if c, err := supervisor.Processes(ctx, control.Selector{}); err == nil {
		r.Supervisor = &Supervisor{PID: c.PID, Since: c.Since, Holds: c.Holds}
		for _, s := range c.Processes {
			r.addSupervised(s)
		}
		return
	}
	if !deployed {
		r.addUnsupervised(p)
	}
}

func (r *Report) addSupervised(s control.Process) {
	i := slices.IndexFunc(r.Processes, func(p Process) bool { return p.Name == s.Name })
	if i < 0 { // the proxy for links is not in the topology
		i = len(r.Processes)
		r.Processes = append(r.Processes, Process{Name: s.Name, Carrier: s.Carrier, Subsystem: s.Subsystem, URL: "http://" + s.HTTP, unlisted: true})
	}
	p := &r.Processes[i]
	p.State, p.PID, p.Started, p.Restarts, p.RSS, p.CPU, p.Reason = string(s.State), s.PID, s.Started, s.Restarts, s.RSS, s.CPU, s.Reason
}

func (r *Report) addUnsupervised(p *province.Province) {
	t, err := p.Topology()
	if err != nil {
		return
	}
	l, err := province.At(p.Data)
	if err != nil {
		return
	}
	found, err := supervise.Find(province.Configs(l, t))
	if err != nil {
		return
	}
	for i := range r.Processes {
		p := &r.Processes[i]
		p.State = "down"
		if id, ok := found[p.Name]; ok {
			p.State, p.PID, p.Started, p.RSS = "running", id.PID, id.Started(), id.RSS()
		}
	}
}

// query fetches the process's readiness, watermarks and status.
func (p *Process) query(ctx context.Context, client *http.Client) {
	code, body, header := p.get(ctx, client, "/readyz?verbose")
	p.Answers, p.Ready = code != 0, code == http.StatusOK
	p.Checks = readChecks(body)
	if reported, err := time.Parse(time.RFC3339Nano, header.Get("Qianma-Time")); err == nil {
		p.clockOffset = reported.Sub(time.Now().Round(0))
	}
	if !p.Answers {
		if p.State == "" {
			p.State = "silent"
		}
		return
	}
	if p.State == "" {
		p.State = "running"
	}
	if code, body, _ := p.get(ctx, client, nodeapi.ShowMarks().Request().Path); code == http.StatusOK {
		p.readMarks(body)
	}
	code, body, _ = p.get(ctx, client, nodeapi.ShowStatus().Request().Path)
	p.refused = code == http.StatusUnauthorized || code == http.StatusForbidden
	if code == http.StatusOK && json.Valid(body) {
		p.Status = body
		p.readStatus()
	}
}

// readStatus copies fields from the raw Status into p.
func (p *Process) readStatus() {
	var v struct {
		Process string   `json:"process"`
		Version string   `json:"version"`
		Alarms  []string `json:"etcd_alarms"`
		Shards  []replica
	}
	if json.Unmarshal(p.Status, &v) == nil {
		p.Name, p.Version, p.alarms, p.replicas = cmp.Or(v.Process, p.Name), v.Version, v.Alarms, v.Shards
		for _, s := range v.Shards {
			if s.Format < s.FormatKnown && s.Applied > 0 { // an empty replica has no format yet
				p.upgrading = true
			}
		}
	}
	if b := new(Backbone); p.Subsystem == "backbone" && json.Unmarshal(p.Status, b) == nil {
		p.Backbone = b
	}
}

func (p *Process) readMarks(body []byte) {
	var m struct {
		Process string     `json:"process"`
		Origins Marks      `json:"origins"`
		Shards  []Shard    `json:"shards"`
		Holders [][]string `json:"holders"`
	}
	if json.Unmarshal(body, &m) != nil {
		return
	}
	p.Marks, p.Shards = m.Origins, m.Shards
	if p.Placement == nil {
		p.Placement = m.Holders
	}
	if m.Process != "" {
		p.Name = m.Process
	}
}

// get requests a path from the process. code is 0 if there was no response.
func (p *Process) get(ctx context.Context, hc *http.Client, path string) (code int, body []byte, header http.Header) {
	res, err := client.Send(ctx, hc, p.URL, client.Request{Path: path})
	if res == nil {
		p.late = p.late || os.IsTimeout(errors.Unwrap(err))
		return 0, nil, nil
	}
	return res.Status, res.Body, res.Header
}

// readChecks reads the lines of /readyz?verbose: "[+]leader ok",
// "[-]broker failed: cannot be reached".
func readChecks(body []byte) []Check {
	var out []Check
	lines := bufio.NewScanner(strings.NewReader(string(body)))
	for lines.Scan() {
		line := lines.Text()
		ok := strings.HasPrefix(line, "[+]")
		if !ok && !strings.HasPrefix(line, "[-]") {
			continue
		}
		name, detail, _ := strings.Cut(strings.TrimSpace(line[3:]), " ")
		detail = strings.TrimPrefix(detail, "failed: ")
		if ok {
			detail = ""
		}
		out = append(out, Check{Name: strings.TrimSuffix(name, ":"), OK: ok, Detail: detail})
	}
	return out
}

// evaluate derives the province-wide fields from the processes. Healthy requires that: every process that should run is
// ready, and no other runs; no shard is halted; no replica is behind; no breaker is open, unless a stop or a start
// explains it; no external server is unusable; no facts are missing; no restore is unfinished; and nothing expires
// within badDays. Overview.diagnose also requires that no alert pages.
func (r *Report) evaluate() {
	r.compareOrigins()
	r.healthyExceptLag = true
	behind := false
	for i := range r.Processes {
		p := &r.Processes[i]
		p.hostAnswers = slices.ContainsFunc(r.Processes, func(other Process) bool { return other.Answers && other.host() == p.host() })
		r.Breakers = append(r.Breakers, p.openBreakers()...)
		r.addLosses(p)
		r.Upgrading = r.Upgrading || p.upgrading
		r.Ends = append(r.Ends, p.readExpiries(r.At)...)
		behind = behind || p.Lag > 0
		if p.State != string(control.Stopped) && !p.Ready {
			r.healthyExceptLag = false
		}
	}
	r.Ends = soonest(r.Ends)
	r.Away = unusableServers(r.Processes)
	r.Missing, r.Groups = r.missing(), r.ByShard()
	faults := len(r.failingPeers()) + len(r.Away) + len(r.Missing) + len(r.unsupervised()) + len(r.Halted())
	expiresSoon := slices.ContainsFunc(r.Ends, func(e End) bool { return e.Days < badDays })
	if faults > 0 || r.Restoring || expiresSoon {
		r.healthyExceptLag = false
	}
	r.Healthy = r.healthyExceptLag && !behind
}

// unsupervised names the processes that run although they were stopped, so that nobody would restart them.
func (r *Report) unsupervised() (names []string) {
	for _, p := range r.Processes {
		if p.isStopped() && p.Answers {
			names = append(names, p.Name)
		}
	}
	return names
}

// compareOrigins fills in Origins, and each process's Lag.
func (r *Report) compareOrigins() {
	newest := map[string]uint64{}
	for _, p := range r.Processes {
		for o, m := range p.Marks {
			newest[o] = max(newest[o], m.Seq)
		}
	}
	for o, seq := range newest {
		r.Origins = append(r.Origins, r.origin(o, seq))
	}
	slices.SortFunc(r.Origins, func(a, b Origin) int { return cmp.Compare(a.Origin, b.Origin) })
}

// Current is like Gather, but tolerates the lag that ongoing writes cause. The province counts as healthy if all
// replicas reach the first report's highest watermarks within catchUpTimeout.
func Current(ctx context.Context, p *province.Province) Report {
	r := Gather(ctx, p)
	before := r.Origins
	for until := time.Now().Add(catchUpTimeout); r.healthyExceptLag && !r.Healthy && time.Now().Before(until); {
		if !clock.Wait(ctx, clock.Real, pollInterval) {
			return r
		}
		r = Gather(ctx, p)
		if r.healthyExceptLag && r.caughtUpTo(before) {
			r.Healthy = true
		}
	}
	return r
}

const (
	catchUpTimeout = 3 * time.Second
	pollInterval   = 200 * time.Millisecond
)

// caughtUpTo reports whether every replica has reached the highest watermarks of an earlier report.
func (r *Report) caughtUpTo(before []Origin) bool {
	for _, was := range before {
		for _, o := range r.Origins {
			for _, lag := range o.Lag {
				if o.Origin == was.Origin && o.Newest-lag < was.Newest {
					return false
				}
			}
		}
	}
	return true
}

// origin compares the replicas of an origin, and adds to each process's Lag.
func (r *Report) origin(name string, newest uint64) Origin {
	o := Origin{Origin: name, Newest: newest, Lag: map[string]uint64{}}
	for i := range r.Processes {
		p := &r.Processes[i]
		if p.Marks == nil || !p.shouldHold(name) {
			continue
		}
		o.Holders++
		if lag := newest - p.Marks[name].Seq; lag > 0 {
			o.Lag[p.Name] = lag
			p.Lag += lag
		} else {
			o.Level++
		}
	}
	return o
}

func (p *Process) openBreakers() []Breaker {
	var s struct {
		Breakers []Breaker `json:"breakers"`
	}
	if p.Status == nil || json.Unmarshal(p.Status, &s) != nil {
		return nil
	}
	var out []Breaker
	for _, b := range s.Breakers {
		if b.State != "" && b.State != "closed" {
			b.Process = p.Name
			out = append(out, b)
		}
	}
	return out
}
