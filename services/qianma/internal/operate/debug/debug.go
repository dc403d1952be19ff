// Package debug implements `qianma debug`, which writes a support bundle. The bundle contains no personal data: no
// secret is read, and document numbers, telephone numbers and pseudonyms are redacted from every text.
package debug

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/topology"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/doctor"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma debug`.
type Command struct {
	province.Flags
	Out string `help:"File to write." default:"qianma-debug.tar.gz" placeholder:"FILE" type:"path"`
}

func (c *Command) Run(ctx context.Context, out *term.Output) (err error) {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(c.Out, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	z := gzip.NewWriter(f)
	b := &bundle{t: tar.NewWriter(z), http: p.Client(nil)}
	b.http.Timeout = requestTimeout
	b.addProvince(ctx, p)
	if err := errors.Join(b.err, b.t.Close(), z.Close()); err != nil {
		return err
	}
	out.Printf("%s: %d files, no person's data\n", c.Out, b.files)
	return nil
}

// Limits on each request to a process.
const (
	requestTimeout   = 5 * time.Second
	maxResponseBytes = 4 << 20
)

type bundle struct {
	t     *tar.Writer
	http  *http.Client
	files int
	err   error // once set, no more files are written
}

func (b *bundle) addProvince(ctx context.Context, p *province.Province) {
	r := status.Gather(ctx, p)
	b.addJSON("status.json", r)
	for _, process := range r.Processes {
		for page, path := range map[string]string{"metrics.txt": "/metrics", "ready.txt": "/readyz?verbose"} {
			b.add("processes/"+process.Name+"/"+page, b.fetch(ctx, process.URL+path))
		}
	}
	if p.Data == "" {
		return
	}
	l := province.Layout(p.Data)
	t, err := topology.Load(l.Topology())
	if err != nil {
		return // only the endpoints of a remote province are known
	}
	b.addJSON("topology.json", t)
	if plan, err := l.ReadPlan(); err == nil {
		b.addJSON("province.json", plan)
	}
	hosts, err := fleet.Open(l)
	if err != nil || hosts == nil {
		b.addLocal(ctx, l, t)
		b.addProfiles(t.Processes, func(p topology.Process) ([]byte, error) { return control.Profile(ctx, l.Process(p)) })
		return
	}
	b.addFile("hosts.json", l.HostsFile())
	for _, h := range hosts.Hosts {
		b.addHost(ctx, l, t, h, hosts.Host(h.Name))
	}
	b.addProfiles(t.Processes, func(p topology.Process) ([]byte, error) {
		i := slices.IndexFunc(hosts.Hosts, func(h province.Host) bool { return slices.Contains(h.Processes, p.Name) })
		if i < 0 {
			return nil, errors.New("no host runs it")
		}
		return hosts.Host(hosts.Hosts[i].Name).Profile(ctx, p.Name)
	})
}

// addProfiles records all processes' CPU profiles concurrently. A profile has only call stacks, so it needs no
// redaction.
func (b *bundle) addProfiles(processes []topology.Process, record func(topology.Process) ([]byte, error)) {
	profiles, errs := make([][]byte, len(processes)), make([]error, len(processes))
	var wg sync.WaitGroup
	for i, p := range processes {
		wg.Go(func() { profiles[i], errs[i] = record(p) })
	}
	wg.Wait()
	for i, p := range processes {
		if errs[i] != nil {
			b.add("processes/"+p.Name+"/no-profile.txt", errs[i].Error())
		} else {
			b.write("processes/"+p.Name+"/cpu.pprof", string(profiles[i]))
		}
	}
}

// addLocal adds the files of a province that runs on this machine.
func (b *bundle) addLocal(ctx context.Context, l province.Layout, t *topology.Topology) {
	b.addJSON("doctor.json", doctor.Look(l, t.Processes))
	for _, proc := range t.Processes {
		b.add("logs/"+proc.Name+".log", control.Tail(l.Log(proc)))
		b.addFile("processes/"+proc.Name+"/config.json", l.Config(proc))
		b.add("processes/"+proc.Name+"/goroutines.txt", b.fetch(ctx, proc.Base()+"/debug/pprof/goroutine?debug=1"))
	}
	b.add("logs/supervisor.log", control.Tail(l.SupervisorLog()))
}

// addHost adds the configuration, the doctor's findings and the logs of one host.
func (b *bundle) addHost(ctx context.Context, l province.Layout, t *topology.Topology, h province.Host, supervisor *control.Client) {
	for _, name := range h.Processes {
		proc, _ := t.Find(name)
		b.addFile("processes/"+name+"/config.json", province.Layout(filepath.Join(l.HostFolder(h.Name), "parcel")).Config(proc))
	}
	found, err := supervisor.Doctor(ctx)
	if err != nil {
		b.add("hosts/"+h.Name+"/silent.txt", err.Error())
		return
	}
	b.addJSON("hosts/"+h.Name+"/doctor.json", found)
	for _, name := range append([]string{"supervisor"}, h.Processes...) {
		text, err := supervisor.Log(ctx, name)
		if err != nil {
			text = err.Error()
		}
		b.add("hosts/"+h.Name+"/"+name+".log", text)
	}
}

// fetch returns the response body, or the text of the error.
func (b *bundle) fetch(ctx context.Context, url string) string {
	res, err := client.Send(ctx, b.http, url, client.Request{})
	if res == nil {
		return fmt.Sprintf("%v (%v)", err, errors.Unwrap(err))
	}
	return string(res.Body[:min(len(res.Body), maxResponseBytes)])
}

// addFile adds a local file, or the text of the error.
func (b *bundle) addFile(name, path string) {
	raw, err := os.ReadFile(path)
	if err != nil {
		raw = []byte(err.Error())
	}
	b.add(name, string(raw))
}

func (b *bundle) addJSON(name string, v any) {
	raw, err := json.MarshalIndent(v, "", "  ")
	b.err = errors.Join(b.err, err)
	b.add(name, string(raw))
}

func (b *bundle) add(name, text string) { b.write(name, Clean(text)) }

func (b *bundle) write(name, text string) {
	if b.err != nil {
		return
	}
	b.files++
	b.err = b.t.WriteHeader(&tar.Header{Name: "qianma-debug/" + name, Mode: 0o600, Size: int64(len(text)), ModTime: time.Now()})
	if b.err == nil {
		_, b.err = io.WriteString(b.t, text)
	}
}

// personal matches identity documents of all supported kinds, telephone numbers and pseudonyms.
var personal = regexp.MustCompile(`(?i)\b(?:[1-9]\d{5}(?:19|20)\d{9}[\dX]|[1-9]\d{14}|1[3-9]\d{9}|[HMCEDGPS][A-Z]?\d{7,10}|\d{8}[A-Z]?\([\dA-Z]\)|p_[a-z2-7]{20,})\b`)

// metricValue matches a decimal number that is a metric's value or a histogram bucket's bound.
var metricValue = regexp.MustCompile(`(?m)(?:\ble="|\} |^[a-z_]+ )-?\d{1,10}\.\d+`)

// Clean redacts personal identifiers, and credentials in URLs. It keeps the fractional digits of metric values,
// which can look like identifiers.
func Clean(text string) string {
	text = province.Redact(text)
	var out strings.Builder
	at := 0
	for _, found := range metricValue.FindAllStringIndex(text, -1) {
		point := strings.LastIndexByte(text[:found[1]], '.')
		out.WriteString(personal.ReplaceAllString(text[at:point], redacted) + text[point:found[1]])
		at = found[1]
	}
	return out.String() + personal.ReplaceAllString(text[at:], redacted)
}

const redacted = "(taken out)"
