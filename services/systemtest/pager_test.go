//go:build system

package systemtest

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var pagerSpeed = flag.Int("pager.speed", 0, "run TestPager, with Prometheus, Alertmanager and the probe this many times as fast as shipped")

// TestPager causes each incident on a province of its own, under light traffic.
//
// Goal: the first page or ticket names the cause, status and /ops name it too, at most two pages
// arrive, and none arrives after the repair. Method: Prometheus and Alertmanager run with the shipped
// rules and routes, and notify the test. How soon a page comes is tested on simulated time, in package alerts.
func TestPager(t *testing.T) {
	if *pagerSpeed == 0 {
		t.Skip("it takes minutes: make pager")
	}
	for _, in := range []struct {
		name, alert string
		start       func(*testing.T) *world
		cause       func(*testing.T, *world) (repair func())
	}{
		{"process", "QianmaProcessDown", upWith(), killed("unicom-nucleic-1")},
		{"host", "QianmaHostDown", fourHosts, hostDown},
		{"carrier", "QianmaCarrierDown", upWith(), killed("--carrier", "unicom")},
		{"quorum-after-repair", "QianmaNoLeader", upWith(), killed("unicom-nucleic-1", "unicom-nucleic-2")},
		{"partition", "QianmaPartition", upWith("--links", "proxied"), cutCarriers},
		{"middle-stores", "QianmaMiddleStoresDown", upWith(), killed("--subsystem", "middlestore")},
		{"nucleic", "QianmaSubsystemDown", upWith(), killed("--subsystem", "nucleic")},
		{"places", "QianmaSubsystemDown", upWith("--with", "places"), killed("--subsystem", "places")},
		{"full-disk", "QianmaDiskFull", upOnSmallDisk, diskFilled},
		{"gateway", "QianmaGatewayFails", upWith(), gatewayDead},
		{"rejected-rows", "QianmaRowsRejected", upWith(), rowsRejected},
		{"overload", "QianmaOverloaded", upWith(), overloaded},
	} {
		t.Run(in.name, func(t *testing.T) {
			w := in.start(t)
			b, ops := browse(t), w.url("mobile-display-1")+"/ops"
			b.signIn(w, ops, "sre-1", "--role", "sre")
			b.open("about:blank") // an open page would load the processes
			w.keepLoading("day", "--rate", "3")
			p := startPager(t, w)
			p.await("the probe is scraped", func() string { return unless(len(p.query("qianma_probe_success == 1")) == 2, "not yet") })
			p.awaitNo("calm before the fault", `ALERTS{severity="critical"}`, 45*time.Second)
			if strings.HasSuffix(in.name, "-after-repair") {
				p.outlive(killed("--carrier", "unicom")(t, w))
			}

			caused := time.Now()
			repair := in.cause(t, w)
			p.await("a page or ticket", func() string { return unless(len(p.received()) > 0, "none has come") })
			if first := p.received(); len(first) > 0 && first[0].alert != in.alert {
				t.Errorf("the first notification is %s, want %s", first[0].alert, in.alert)
			}
			p.await("status names the cause", func() string { return w.statusLacks(in.alert) })
			b.open(ops)
			p.await("/ops names the cause", func() string { return b.opsLacks(in.alert) })
			if said := eval[string](b, `$("causes").textContent`); in.name == "places" && (!strings.Contains(said, "--subsystem places") || strings.Contains(said, "nucleic")) {
				t.Errorf("/ops does not tell of places alone: %s", said)
			}
			b.open("about:blank")
			p.awaitNo("symptoms have had time to page", `ALERTS{alertstate="pending", severity="critical"}`, 45*time.Second)

			repaired := time.Now()
			repair()
			p.awaitNo("calm after the repair", `ALERTS{severity="critical"}`, 150*time.Second) // a symptom may outlast its cause by two minutes
			pages := 0
			for _, n := range p.received() {
				t.Logf("%s: %s, %s after the fault", n.receiver, n.alert, n.at.Sub(caused).Round(time.Second))
				if n.receiver != "on-call" {
					continue
				}
				if pages++; pages > 2 || n.at.After(repaired) {
					t.Errorf("%s is page %d, and the repair began %s after the fault", n.alert, pages, repaired.Sub(caused).Round(time.Second))
				}
			}
		})
	}
}

func upWith(args ...string) func(*testing.T) *world {
	return func(t *testing.T) *world { return start(t, args...) }
}

func killed(which ...string) func(*testing.T, *world) func() {
	return func(_ *testing.T, w *world) func() {
		w.must(append([]string{"kill", "--hold"}, which...)...)
		return func() { w.must("release", "--all") }
	}
}

// fourHosts deploys three hosts of unicom and one of mobile, on loopback addresses.
func fourHosts(t *testing.T) *world {
	root := t.TempDir()
	w := &world{t: t, data: filepath.Join(root, "data"), enforced: true}
	text := "province: trial\ndivision: \"520000\"\nssh: me\nhosts:\n"
	for i, name := range []string{"unicom1", "unicom2", "unicom3", "mobile1"} {
		host := w.host(name)
		text += fmt.Sprintf("  %s: {carrier: %s, address: 127.45.%d.%d, folder: %s}\n", name, name[:6], os.Getpid()%250, i+1, host.data)
		t.Cleanup(func() { host.must("down", "--wait", patience.String()) })
	}
	file, login := filepath.Join(root, "hosts.yaml"), filepath.Join(root, "login")
	write(t, file, text)
	if err := os.WriteFile(login, []byte("#!/bin/sh\nshift\nexec sh -c \"$1\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	w.deployByGuide(file, login)
	return w
}

func (w *world) host(name string) *world { return &world{t: w.t, data: w.data + "-" + name} }

func hostDown(_ *testing.T, w *world) func() {
	host := w.host("unicom2")
	host.must("down", "--wait", patience.String())
	return func() { host.must("host", "--detach") }
}

// upOnSmallDisk gives all of unicom a file system of its own.
func upOnSmallDisk(t *testing.T) *world {
	data := filepath.Join(t.TempDir(), "data")
	disk := filepath.Join(data, "unicom")
	if err := os.MkdirAll(disk, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := unix.Mount("tmpfs", disk, "tmpfs", 0, "size=1g"); err != nil {
		t.Skipf("only root can mount a file system: %v", err)
	}
	t.Cleanup(func() { _ = unix.Unmount(disk, unix.MNT_DETACH) })
	w := &world{t: t, data: data, enforced: true}
	t.Cleanup(w.end)
	w.up()
	return w
}

func diskFilled(t *testing.T, w *world) func() {
	ballast, err := os.Create(filepath.Join(w.data, "unicom", "ballast"))
	if err != nil {
		t.Fatal(err)
	}
	for block := make([]byte, 1<<20); err == nil; {
		_, err = ballast.Write(block)
	}
	if !errors.Is(err, unix.ENOSPC) {
		t.Fatal(err)
	}
	return func() {
		if err := errors.Join(ballast.Close(), os.Remove(ballast.Name())); err != nil {
			t.Fatal(err)
		}
	}
}

func gatewayDead(_ *testing.T, w *world) func() {
	gateway := w.connectGateway()
	gateway.failing.Store(true)
	w.approveListWithPhones(100)
	return func() { gateway.failing.Store(false) }
}

func rowsRejected(_ *testing.T, w *world) func() {
	var rows []map[string]any
	for i := range 100 {
		rows = append(rows, map[string]any{"tube": fmt.Sprintf("ODD-%04d", i), "lab": "lab-1", "outcome": "NEG?", "tested_at": time.Now(), "reported_at": time.Now()})
	}
	var receipt any
	w.post("unicom-nucleic-1", "/v1/results/batch", map[string]any{"rows": rows}, &receipt)
	return func() {}
}

func overloaded(_ *testing.T, w *world) func() {
	return w.keepLoading("day", "--rate", "15000")
}

// keepLoading sends traffic until it is stopped, or the test ends.
func (w *world) keepLoading(args ...string) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	load := w.command(ctx, slices.Concat([]string{"load"}, args, []string{"--duration", "30m", "--shared", "--harm-users", "--quiet"})...)
	load.Stderr = os.Stderr
	if err := load.Start(); err != nil {
		w.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		cancel()
		if err := load.Wait(); load.ProcessState.Exited() {
			w.t.Errorf("the traffic has ended by itself: %v", err)
		}
	})
	w.t.Cleanup(stop)
	return stop
}

// isAboutMachine reports whether an alert may be true of the machine that runs the test, whatever the incident.
func isAboutMachine(alert string) bool {
	return alert == "QianmaHostBusy" || alert == "QianmaDiskFills"
}

// unless returns the complaint if a fact does not hold.
func unless(holds bool, complaint string) string {
	if holds {
		return ""
	}
	return complaint
}

// statusLacks returns what status says, unless that begins with the alert.
func (w *world) statusLacks(alert string) string {
	out, _ := w.try("status", "-o", "json") // it exits with 1 during an incident
	var status struct {
		Alerts   []struct{ Name string }
		Problems []struct{ What string }
	}
	if err := json.Unmarshal([]byte(out), &status); err != nil {
		return err.Error()
	}
	alerts := slices.DeleteFunc(status.Alerts, func(a struct{ Name string }) bool { return isAboutMachine(a.Name) })
	return unless(len(alerts) > 0 && alerts[0].Name == alert, fmt.Sprint(alerts, status.Problems))
}

// opsLacks returns what /ops says, unless that begins with the alert. Processes wait in real time,
// so an alert that Prometheus has fired may still be pending there.
func (b *browser) opsLacks(alert string) string {
	names := eval[[]string](b, `Array.from(document.querySelectorAll("#alerts [data-alert]"), (finding) => finding.dataset.alert)`)
	names = slices.DeleteFunc(names, isAboutMachine)
	return unless(len(names) > 0 && names[0] == alert, fmt.Sprint(names))
}

// pager is the monitoring of a control machine, and the webhooks that it notifies.
type pager struct {
	t          *testing.T
	prometheus string // its URL

	mu            sync.Mutex
	announced     map[string]bool // by fingerprint and start
	notifications []notification
}

type notification struct {
	receiver, alert string
	at              time.Time
}

func scaled(d time.Duration) time.Duration { return d / time.Duration(*pagerSpeed) }

var (
	waitOrWindow = regexp.MustCompile(`(for: |interval: |group_wait: |\[)((?:\d+[hms])+)`)
	ageLimit     = regexp.MustCompile(`(qianma_probe_timestamp_seconds [<>] |scrape_duration_seconds\{job="qianma"\} > |> time\(\) - )(\d+)`)
)

// speedUp divides all waits, windows and intervals of a configuration by the speed.
func speedUp(config string) string {
	config = waitOrWindow.ReplaceAllStringFunc(config, func(match string) string {
		parts := waitOrWindow.FindStringSubmatch(match)
		d, _ := time.ParseDuration(parts[2]) // the pattern admits nothing else
		return fmt.Sprintf("%s%dms", parts[1], scaled(d).Milliseconds())
	})
	return ageLimit.ReplaceAllString(config, fmt.Sprintf("${1}${2} / %d", *pagerSpeed))
}

func shipped(t *testing.T, name string) string {
	raw, err := os.ReadFile(filepath.Join("..", "package", "watch", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// alertmanagerConfig is what set-up-monitoring writes, with a webhook for each receiver.
func alertmanagerConfig(t *testing.T, webhook string) string {
	config := regexp.MustCompile(`(?ms)^route:.*?\nEOF`).FindString(shipped(t, "set-up-monitoring"))
	return os.Expand(strings.TrimSuffix(config, "EOF"), func(variable string) string {
		if strings.HasPrefix(variable, "heartbeat") {
			return ""
		}
		return webhook
	})
}

func startPager(t *testing.T, w *world) *pager {
	p, dir := &pager{t: t, announced: map[string]bool{}}, t.TempDir()
	mux := http.NewServeMux()
	mux.HandleFunc("POST /notify", p.receive)
	mux.Handle("GET /metrics", textfileCollector(w.data))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	routes, rules, config := filepath.Join(dir, "alertmanager.yaml"), filepath.Join(dir, "alerts.yaml"), filepath.Join(dir, "prometheus.yaml")
	write(t, routes, speedUp(alertmanagerConfig(t, server.URL+"/notify")))
	alertmanager := startMonitor(t, "prometheus-alertmanager", "--config.file="+routes, "--storage.path="+dir, "--cluster.listen-address=")
	write(t, rules, speedUp(shipped(t, "alerts.yaml")))
	paths := strings.NewReplacer("/srv/province/data", w.data, "/usr/share/qianma", dir)
	write(t, config, speedUp(paths.Replace(shipped(t, "prometheus.yaml"))+fmt.Sprintf(`  - job_name: node
    static_configs: [{targets: ['%s']}]
global: {scrape_interval: 15s}
alerting: {alertmanagers: [{static_configs: [{targets: ['%s']}]}]}
`, server.Listener.Addr(), alertmanager)))
	p.prometheus = "http://" + startMonitor(t, "prometheus", "--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"))

	var probing sync.WaitGroup
	probing.Go(func() {
		for timer := time.Tick(scaled(time.Minute)); t.Context().Err() == nil; <-timer {
			_ = w.command(t.Context(), "probe", "--timeout", scaled(30*time.Second).String()).Run() // its metrics tell how it went
		}
	})
	t.Cleanup(probing.Wait)
	return p
}

// receive keeps a notification if it has an alert that no earlier one had.
func (p *pager) receive(_ http.ResponseWriter, r *http.Request) {
	var message struct {
		Receiver    string
		GroupLabels struct{ Alertname string }
		Alerts      []struct{ Status, Fingerprint, StartsAt string }
	}
	if err := json.NewDecoder(io.LimitReader(r.Body, 1<<20)).Decode(&message); err != nil {
		p.t.Errorf("a notification: %v", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	known := len(p.announced)
	for _, a := range message.Alerts {
		if a.Status == "firing" {
			p.announced[a.Fingerprint+a.StartsAt] = true
		}
	}
	if len(p.announced) > known && !isAboutMachine(message.GroupLabels.Alertname) {
		p.notifications = append(p.notifications, notification{message.Receiver, message.GroupLabels.Alertname, time.Now()})
	}
}

// outlive repairs an earlier fault once it has paged, and forgets that page.
func (p *pager) outlive(repair func()) {
	p.await("the earlier fault pages", func() string { return unless(len(p.received()) > 0, "none has come") })
	repair()
	p.await("it is repaired", func() string {
		return unless(len(p.query(`up == 0 or qianma_replica_has_leader == 0`)) == 0, "not yet")
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notifications = p.notifications[min(1, len(p.notifications)):]
}

func (p *pager) received() []notification {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.notifications)
}

// await waits until nothing is lacking, and logs each change of what is.
func (p *pager) await(what string, lacking func() string) {
	p.t.Helper()
	deadline, last := time.Now().Add(patience/2+scaled(8*time.Minute)), ""
	for looks := time.Tick(2 * time.Second); ; <-looks {
		now := lacking()
		if now == "" {
			return
		}
		if now != last {
			p.t.Logf("%s %s: %s", time.Now().Format(time.TimeOnly), what, now)
		}
		if last = now; time.Now().After(deadline) {
			p.t.Errorf("never true: %s; notified: %v", what, p.received())
			return
		}
	}
}

// query returns the labels of the series that Prometheus finds, in order, or else its error.
func (p *pager) query(expr string) (found []string) {
	var answer struct {
		Data struct {
			Result []struct{ Metric map[string]string }
		}
	}
	if err := get(client, p.prometheus+"/api/v1/query?query="+url.QueryEscape(speedUp(expr)), &answer); err != nil {
		return []string{err.Error()}
	}
	for _, series := range answer.Data.Result {
		found = append(found, fmt.Sprint(series.Metric))
	}
	slices.Sort(found)
	return found
}

// awaitNo waits until no alert has matched a selector for a while of Prometheus's time.
func (p *pager) awaitNo(what, selector string, while time.Duration) {
	p.t.Helper()
	earliest := time.Now().Add(scaled(while))
	p.await(what, func() string {
		found := p.query(fmt.Sprintf(`group by (alertname, alertstate) (last_over_time(%s[%s]))`, selector, while))
		return unless(len(found) == 0 && time.Now().After(earliest), fmt.Sprint(found))
	})
}
