package admin

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/internal/netfault/link"
)

// Host is one machine of a province that runs on several, as `qianma apply` records it.
type Host struct {
	Name      string   `json:"name"`
	Carrier   string   `json:"carrier"`
	Address   string   `json:"address"`
	Control   string   `json:"control"`
	SSH       string   `json:"ssh"`
	SSHPort   int      `json:"ssh_port"`
	Processes []string `json:"processes"`

	client *http.Client // of its supervisor
}

// hostMax is the timeout for connecting to a host.
const hostMax = 3 * time.Second

// hostsOf loads the hosts of a province. It returns none if the province runs on one machine.
func hostsOf(data string) (all []*Host, err error) {
	raw, err := os.ReadFile(filepath.Join(data, "hosts.json"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &all)
	}
	if err != nil {
		return nil, err
	}
	operator := filepath.Join(data, "operator", "operator")
	files := pki.Files{CA: filepath.Join(data, "ca", "ca.pem"), Cert: operator + ".pem", Key: operator + ".key"}
	for _, h := range all {
		config, err := pki.ClientOf(files, "host-"+h.Name)
		if err != nil {
			return nil, err
		}
		dialer := &tls.Dialer{NetDialer: &net.Dialer{Timeout: hostMax}, Config: config}
		h.client = &http.Client{Timeout: verbMax, Transport: &http.Transport{DisableKeepAlives: true,
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
				return dialer.DialContext(ctx, "tcp", h.Control)
			}}}
	}
	return all, nil
}

// hostOf returns the host that runs a process, or nil.
func (w *World) hostOf(process string) *Host {
	for _, h := range w.Hosts {
		if slices.Contains(h.Processes, process) {
			return h
		}
	}
	return nil
}

// reports merges the reports of all hosts' supervisors. The processes of a host that does not answer get the state
// "unreached".
func (w *World) reports(ctx context.Context) (out Report, err error) {
	answers, faults := make([]Report, len(w.Hosts)), make([]error, len(w.Hosts))
	var wg sync.WaitGroup
	for i, h := range w.Hosts {
		wg.Go(func() {
			faults[i] = call(ctx, h.client, http.MethodGet, "http://supervisor/processes", nil, &answers[i])
		})
	}
	wg.Wait()
	for i, h := range w.Hosts {
		if faults[i] == nil {
			out.Province = answers[i].Province
			out.Holds = append(out.Holds, answers[i].Holds...)
			out.Processes = append(out.Processes, answers[i].Processes...)
			continue
		}
		for _, name := range h.Processes {
			p, _ := w.Topology.Find(name)
			out.Processes = append(out.Processes, Process{Name: name, Carrier: p.Carrier, Subsystem: p.Subsystem, State: "unreached", Reason: "host " + h.Name + " does not answer"})
		}
	}
	if !slices.Contains(faults, nil) {
		return out, problem.Wrap(errors.Join(faults...), problem.Unavailable, "no host of the province answers", "qianma doctor says more")
	}
	return out, nil
}

// Scripts that partition the carriers with blackhole routes on the hosts themselves. Each host removes its own routes when
// the time is up, even if the caller is gone by then.
const (
	cutThere = `set -e; mkdir -p "$4"; cd "$4"; echo "$2" >"$1"; for a in $2; do ip route replace blackhole "$a"; done
(sleep "$3"; [ -e "$1" ] && for a in $2; do ip route del blackhole "$a"; done; rm -f "$1") </dev/null >/dev/null 2>&1 &`
	mendThere = `cd "$2" 2>/dev/null || exit 0; [ -e "$1" ] || exit 0; for a in $(cat "$1"); do ip route del blackhole "$a" || true; done; rm -f "$1"`
	cutsThere = `ls "$1" 2>/dev/null || true`
	loginMax  = 20 * time.Second
)

// cutDir has a file on each host for each rule in force, with the addresses.
var cutDir = "/run/qianma-cuts"

// ErrLogin is the cause of a failure to run a script on a host.
var ErrLogin = errors.New("ssh failed")

// run runs a script on the host over ssh, as `qianma apply` does.
func (h *Host) run(ctx context.Context, script string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, loginMax)
	defer cancel()
	login := h.SSH
	if !strings.Contains(login, "@") {
		login += "@" + h.Address
	}
	line := "sh -c '" + script + "' drill"
	for _, a := range args {
		line += " '" + a + "'"
	}
	var said bytes.Buffer
	options := []string{"-o", "BatchMode=yes", "-o", "ConnectTimeout=5"}
	if h.SSHPort != 0 {
		options = append(options, "-p", fmt.Sprint(h.SSHPort))
	}
	c := exec.CommandContext(ctx, "ssh", append(options, login, line)...)
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &said
	if err := c.Run(); err != nil {
		return "", problem.Wrap(errors.Join(ErrLogin, err, ctx.Err()), problem.Unavailable, "host "+h.Name+" did not do its part: "+strings.TrimSpace(said.String()), "cutting a line takes root on the hosts, by ssh: look at the field ssh of province.yaml")
	}
	return out.String(), nil
}

// onHosts calls do concurrently for every host that has an ssh login.
func (w *World) onHosts(do func(h *Host) error) error {
	faults := make([]error, len(w.Hosts))
	var wg sync.WaitGroup
	for i, h := range w.Hosts {
		if h.SSH != "" {
			wg.Go(func() { faults[i] = do(h) })
		}
	}
	wg.Wait()
	return errors.Join(faults...)
}

// CheckCut returns why the hosts of a deployed province cannot enforce a rule.
func (w *World) CheckCut(r link.Rule) error {
	if want := (link.Rule{ID: r.ID, From: link.Selector{Carrier: r.From.Carrier}, To: link.Selector{Carrier: r.To.Carrier}, Both: r.Both, Cut: true}); r != want || r.From.Carrier == "" || r.To.Carrier == "" {
		return problem.New(problem.Unsupported, "on several hosts only the whole line between two carriers is cut", "run this drill on a province of one machine: qianma up --links proxied")
	}
	if i := slices.IndexFunc(w.Hosts, func(h *Host) bool { return h.SSH == "" }); i >= 0 {
		return problem.New(problem.Unsupported, "a line is cut over ssh, and province.yaml names none for host "+w.Hosts[i].Name, "write ssh into the file, and apply it")
	}
	return nil
}

// cut partitions whole carriers for d, by adding blackhole routes on their hosts.
func (w *World) cut(ctx context.Context, r link.Rule, d time.Duration) error {
	if err := w.CheckCut(r); err != nil {
		return err
	}
	return w.onHosts(func(h *Host) error {
		other := ""
		switch {
		case h.Carrier == r.From.Carrier:
			other = r.To.Carrier
		case h.Carrier == r.To.Carrier && r.Both:
			other = r.From.Carrier
		default:
			return nil
		}
		var away []string
		for _, o := range w.Hosts {
			if _, err := netip.ParseAddr(o.Address); err == nil && o.Carrier == other {
				away = append(away, o.Address)
			}
		}
		_, err := h.run(ctx, cutThere, url.PathEscape(r.ID), strings.Join(away, " "), fmt.Sprint(int(d.Seconds())+1), cutDir)
		return err
	})
}

func (w *World) healCut(ctx context.Context, id string) error {
	return w.onHosts(func(h *Host) error {
		_, err := h.run(ctx, mendThere, url.PathEscape(id), cutDir)
		return err
	})
}

// cuts returns the partitions that any host still has in force.
func (w *World) cuts(ctx context.Context) (out []link.Rule, err error) {
	var mu sync.Mutex
	err = w.onHosts(func(h *Host) error {
		names, err := h.run(ctx, cutsThere, cutDir)
		mu.Lock()
		defer mu.Unlock()
		for _, id := range strings.Fields(names) {
			if !slices.ContainsFunc(out, func(r link.Rule) bool { return r.ID == id }) {
				out = append(out, link.Rule{ID: id, Cut: true})
			}
		}
		return err
	})
	return out, err
}
