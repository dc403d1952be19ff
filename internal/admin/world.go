// Package admin is the administrative client of a running province. It works through
// the supervisor's socket, the public status of each process, and the control
// of its links.
//
// It reports the system's current state and caches nothing between calls, so the system itself confirms that a fault is
// undone. Every call ends within its context or its own timeout. The package makes no decisions.
package admin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/api/nodeapi"
	"qianma/internal/netfault/link"
	"qianma/internal/netfault/wire"
	"qianma/services/client"
)

// Process is one process as its supervisor sees it.
type Process struct {
	Name      string    `json:"name"`
	Carrier   string    `json:"carrier"`
	Subsystem string    `json:"subsystem"`
	PID       int       `json:"pid"`
	State     string    `json:"state"`
	Since     time.Time `json:"since"`
	Restarts  int       `json:"restarts"`
	Reason    string    `json:"reason"`
	RSS       int64     `json:"rss"`
	HTTP      string    `json:"http"`
	Log       string    `json:"log"`
	Dir       string    `json:"dir"`
}

// Ready is the state of a process that serves.
const Ready = "ready"

// Selector picks processes; an empty field matches all.
type Selector struct {
	Name      string `json:"name,omitempty"`
	Carrier   string `json:"carrier,omitempty"`
	Subsystem string `json:"subsystem,omitempty"`
}

// Hold stops the supervisor from restarting the selected processes.
type Hold struct {
	Selector
	Until time.Time `json:"until,omitzero"`
}

// Report is the supervisor's view of its processes.
type Report struct {
	Province  string    `json:"province"`
	PID       int       `json:"pid"` // of the supervisor
	Closing   bool      `json:"closing"`
	Holds     []Hold    `json:"holds"`
	Processes []Process `json:"processes"`
}

// Mark is a process's watermark for the facts of one origin.
type Mark struct {
	Seq    uint64 `json:"seq"`
	Digest string `json:"digest"`
}

// Shard is a process's view of one of its raft groups.
type Shard struct {
	Shard   int    `json:"shard"`
	Role    string `json:"role"`
	Leader  string `json:"leader"`
	Term    uint64 `json:"term"`
	Applied uint64 `json:"applied"`
}

// Marks is GET /v1/marks of a process.
type Marks struct {
	Process string          `json:"process"`
	Origins map[string]Mark `json:"origins"`
	Shards  []Shard         `json:"shards"`
	Moving  []int           `json:"moving,omitempty"`
}

// World is a client for one province, on this machine or deployed from it. It is safe for concurrent use.
type World struct {
	Data     string
	Topology *topology.Topology
	Hosts    []*Host // nil if this machine runs all processes
	control  *http.Client
	public   *http.Client
	proxy    *http.Client // for the link proxy's control API
	links    string       // base URL of the links' control; "" when links are direct
	wire     wire.Line    // between the carriers' namespaces; nil when they have none
}

// Request timeouts.
const (
	askMax  = 3 * time.Second
	ruleMax = 20 * time.Second
	verbMax = 70 * time.Second
)

// Open finds the province of a data directory. It need not run yet.
func Open(data string) (*World, error) {
	data, err := filepath.Abs(data)
	if err == nil {
		data, err = filepath.EvalSymlinks(data)
	}
	if err != nil {
		return nil, absent(err, data)
	}
	t, err := topology.Load(filepath.Join(data, "topology.json"))
	if err != nil {
		return nil, absent(err, data)
	}
	w := &World{Data: data, Topology: t}
	if w.Hosts, err = hostsOf(data); err != nil {
		return nil, err
	}
	if w.links, err = linksOf(data); err != nil {
		return nil, err
	}
	if w.wire, err = wireOf(data); err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return dialControl(ctx, data) }
	w.control = &http.Client{Timeout: verbMax, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	w.public = &http.Client{Timeout: askMax, Transport: &http.Transport{MaxIdleConnsPerHost: 2, IdleConnTimeout: 10 * time.Second}}
	w.proxy = &http.Client{Timeout: ruleMax, Transport: w.public.Transport}
	w.public.Transport = (&access.Passes{Data: data}).Transport(w.public.Transport)
	// A hung process is part of a drill and must not block an observer, so askMax is short. ruleMax is long, because the
	// link proxy never hangs, and a rule whose request timed out may take effect anyway.
	return w, nil
}

func absent(err error, data string) error {
	return problem.Wrap(err, problem.NotFound, "there is no province in "+data, "start one with: qianma up --data "+data)
}

func linksOf(data string) (string, error) {
	cfg, err := link.Load(filepath.Join(data, "links.json"))
	if errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	return "http://" + cfg.HTTP, err
}

func wireOf(data string) (wire.Line, error) {
	cfg, err := wire.Load(filepath.Join(data, "wire.json"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return cfg.Open(), nil
}

// dialControl connects to the supervisor's socket through /proc/self/fd, because its full path may be too long for a socket
// address.
func dialControl(ctx context.Context, data string) (net.Conn, error) {
	dir, err := os.Open(data)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return (&net.Dialer{}).DialContext(ctx, "unix", fmt.Sprintf("/proc/self/fd/%d/control.sock", dir.Fd()))
}

// Close closes idle connections.
func (w *World) Close() {
	w.control.CloseIdleConnections()
	w.public.CloseIdleConnections()
}

// Report asks the supervisor for everything it sees.
func (w *World) Report(ctx context.Context) (Report, error) {
	if w.Hosts != nil {
		return w.reports(ctx)
	}
	var r Report
	err := w.command(ctx, "", http.MethodGet, "/processes", nil, &r)
	return r, err
}

// Process returns one process as it is now.
func (w *World) Process(ctx context.Context, name string) (Process, error) {
	var r Report
	if err := w.command(ctx, name, http.MethodGet, "/processes?name="+url.QueryEscape(name), nil, &r); err != nil {
		return Process{}, err
	}
	if len(r.Processes) != 1 {
		return Process{}, problem.New(problem.NotFound, "no process is called "+name, "qianma processes lists the names")
	}
	return r.Processes[0], nil
}

// Do applies a verb of the supervisor (kill, pause, resume, start, stop,
// restart) to a process.
func (w *World) Do(ctx context.Context, name, verb string) error {
	return w.command(ctx, name, http.MethodPost, "/processes/"+url.PathEscape(name)+"/"+verb, nil, nil)
}

// Hold keeps a process down once it dies, at most for d.
func (w *World) Hold(ctx context.Context, name string, d time.Duration) error {
	return w.command(ctx, name, http.MethodPost, "/hold", map[string]string{"name": name, "for": d.String()}, nil)
}

// Release ends the hold on a process.
func (w *World) Release(ctx context.Context, name string) error {
	return w.command(ctx, name, http.MethodPost, "/release", Selector{Name: name}, nil)
}

// command sends a request to the supervisor of a process.
func (w *World) command(ctx context.Context, process, method, path string, in, out any) error {
	if h := w.hostOf(process); h != nil {
		return call(ctx, h.client, method, "http://supervisor"+path, in, out)
	}
	err := call(ctx, w.control, method, "http://supervisor"+path, in, out)
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" || errors.Is(err, os.ErrNotExist) {
		return problem.Wrap(err, problem.Unavailable, "no supervisor runs on "+w.Data, "start it with: qianma up --data "+w.Data)
	}
	return err
}

// HasLinks reports whether faults can be injected into links.
func (w *World) HasLinks() bool { return w.links != "" || w.Hosts != nil }

// SetRule injects a fault into links for at most d.
func (w *World) SetRule(ctx context.Context, r link.Rule, d time.Duration) error {
	if w.Hosts != nil {
		return w.cut(ctx, r, d)
	}
	return call(ctx, w.proxy, http.MethodPost, w.links+"/rules", link.Request{Rule: r, For: d.String()}, nil)
}

// RemoveRule removes a link fault. A rule that does not exist is not an error.
func (w *World) RemoveRule(ctx context.Context, id string) error {
	if w.Hosts != nil {
		return w.healCut(ctx, id)
	}
	return call(ctx, w.proxy, http.MethodDelete, w.links+"/rules/"+url.PathEscape(id), nil, nil)
}

// Rules returns the link faults in force.
func (w *World) Rules(ctx context.Context) ([]link.Rule, error) {
	if w.Hosts != nil {
		return w.cuts(ctx)
	}
	if w.links == "" {
		return nil, nil
	}
	var out []link.Rule
	err := call(ctx, w.proxy, http.MethodGet, w.links+"/rules", nil, &out)
	return out, err
}

// Wire returns the link between the carriers' network namespaces, for injecting packet faults, or nil if there is none.
func (w *World) Wire() wire.Line { return w.wire }

// Marks fetches a process's watermarks.
func (w *World) Marks(ctx context.Context, name string) (Marks, error) {
	var m Marks
	err := w.Get(ctx, name, nodeapi.ShowMarks().Request().Path, &m)
	return m, err
}

// Text asks a process for a text page, as in /metrics.
func (w *World) Text(ctx context.Context, name, path string) ([]byte, error) {
	p, ok := w.Topology.Find(name)
	if !ok {
		return nil, fmt.Errorf("no process is called %s", name)
	}
	res, err := client.Send(ctx, w.public, p.Base(), client.Request{Path: path})
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}

// Get asks a process for a JSON page.
func (w *World) Get(ctx context.Context, name, path string, out any) error {
	p, ok := w.Topology.Find(name)
	if !ok {
		return fmt.Errorf("no process is called %s", name)
	}
	return call(ctx, w.public, http.MethodGet, p.Base()+path, nil, out)
}

// HTTP returns the client that asks the processes. It trusts the province's CA.
func (w *World) HTTP() *http.Client { return w.public }

// Post sends a process JSON.
func (w *World) Post(ctx context.Context, name, path string, in any) error {
	p, ok := w.Topology.Find(name)
	if !ok {
		return fmt.Errorf("no process is called %s", name)
	}
	return call(ctx, w.public, http.MethodPost, p.Base()+path, in, nil)
}

// Leader is the leader of a group, as most of its members say; "" if they
// name none.
func (w *World) Leader(ctx context.Context, carrier, subsystem string, shard int) string {
	return w.Leaders(ctx, carrier, subsystem)[shard]
}

// call sends a JSON request and decodes the response. The supervisor and the link proxy may return errors in plain text.
func call(ctx context.Context, c *http.Client, method, url string, in, out any) error {
	res, err := client.Send(ctx, c, url, client.Request{Method: method, Body: in})
	if e, ok := errors.AsType[*client.Error](err); ok && e.Foreign() {
		return fmt.Errorf("status %d: %.200s", res.Status, bytes.TrimSpace(res.Body))
	} else if err != nil {
		return err
	}
	return res.Decode(out)
}
