//go:build system

package systemtest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// hurried has the rules of alerts.yaml look at seconds where they look at minutes: what
// takes hours there is seen here at once.
var hurried = []struct {
	rule *regexp.Regexp
	with string
}{
	{regexp.MustCompile(`for: \d+[mh]\w*`), "for: 8s"},
	{regexp.MustCompile(`for: \d\ds`), "for: 5s"},
	{regexp.MustCompile(`qianma_drill_under_way\) == 1`), "qianma_drill_under_way) == 2"},     // drills cause some of the faults here
	{regexp.MustCompile(`cpu_seconds_total\[2m\]\)\) < 0.05`), "cpu_seconds_total[2m])) < 0"}, // a busy machine is none of them
	{regexp.MustCompile(`\[5m\]\)\) < 15`), "[5m])) < 0"},
	{regexp.MustCompile(`interval: 15s`), "interval: 2s"},
	{regexp.MustCompile(`\[\d+[mh]\]`), "[30s]"},
	{regexp.MustCompile(`/ 86400 > 0\) < 4`), "> 0) < 480"}, // sixteen times what is looked at, as there
	{regexp.MustCompile(`qianma_feed_age_seconds > 300`), "qianma_feed_age_seconds > 15"},
}

// watcher is Prometheus on this machine, with the rules that packages bring.
type watcher struct {
	t          *testing.T
	url, rules string
	client     http.Client
}

// startMonitor starts Prometheus or Alertmanager on loopback, and returns its address.
func startMonitor(t *testing.T, name string, args ...string) string {
	t.Helper()
	program, err := exec.LookPath(name)
	if err != nil {
		t.Skipf("there is no %s here: install Debian's package of that name", name)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := l.Addr().String()
	l.Close()
	c := exec.Command(program, append(args, "--web.listen-address="+addr, "--log.level=warn")...)
	c.Stdout, c.Stderr = os.Stderr, os.Stderr
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Process.Kill()
		_ = c.Wait()
	})
	return addr
}

// textfileCollector serves the metrics that backups and the probe write to files, as node_exporter does.
func textfileCollector(data string) http.HandlerFunc {
	return func(out http.ResponseWriter, _ *http.Request) {
		files, _ := filepath.Glob(filepath.Join(data, "metrics", "*.prom"))
		for _, file := range files {
			raw, _ := os.ReadFile(file)
			_, _ = out.Write(raw)
		}
	}
}

func watchOver(t *testing.T, data string) *watcher {
	t.Helper()
	dir := t.TempDir()
	p := &watcher{t: t, rules: filepath.Join(dir, "alerts.yaml"), client: http.Client{Timeout: 5 * time.Second}}
	p.rule("", "")
	config := filepath.Join(dir, "prometheus.yaml")
	exporter := httptest.NewServer(textfileCollector(data))
	t.Cleanup(exporter.Close)
	write(t, config, fmt.Sprintf(`global: {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 2s}
rule_files: [%s]
scrape_configs:
  - {job_name: qianma, file_sd_configs: [{files: [%s]}]}
  - {job_name: node, static_configs: [{targets: ['%s']}]}
`, p.rules, filepath.Join(data, "targets.json"), exporter.Listener.Addr()))
	p.url = "http://" + startMonitor(t, "prometheus", "--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.enable-lifecycle")
	return p
}

// rule writes the rules, one of them with another bound.
func (p *watcher) rule(is, becomes string) {
	p.t.Helper()
	raw, err := os.ReadFile("../package/watch/alerts.yaml")
	if err != nil {
		p.t.Fatal(err)
	}
	text := string(raw)
	if !strings.Contains(text, is) {
		p.t.Fatalf("no rule has %s", is)
	}
	text = strings.Replace(text, is, becomes, 1)
	for _, h := range hurried {
		if !h.rule.MatchString(text) {
			p.t.Fatalf("no rule has %s", h.rule)
		}
		text = h.rule.ReplaceAllString(text, h.with)
	}
	write(p.t, p.rules, text)
}

// firing are the alerts that fire now.
func (p *watcher) firing() (names []string, err error) {
	var a struct {
		Data struct {
			Alerts []struct {
				State  string
				Labels struct{ Alertname, Severity string }
			}
		}
	}
	err = get(&p.client, p.url+"/api/v1/alerts", &a)
	for _, one := range a.Data.Alerts {
		if one.State == "firing" && one.Labels.Severity != "none" && !slices.Contains(names, one.Labels.Alertname) {
			names = append(names, one.Labels.Alertname)
		}
	}
	slices.Sort(names)
	return names, err
}

// TestAlerts causes what the alerts are for that TestPager leaves out: each fires, and is silent before and after.
func TestAlerts(t *testing.T) {
	if os.Getenv("QIANMA_ALERTS") == "" {
		t.Skip("it takes minutes: make alert-drills")
	}
	w := startObserving(t)
	dir := w.day(300, 1)
	for _, kind := range dayFiles {
		w.must("upload", kind, filepath.Join(dir, kind+".csv"))
	}
	p := watchOver(t, w.data)
	eventually(t, "everything is watched", func() bool {
		var a struct {
			Data struct{ Result []struct{ Value []any } }
		}
		return get(&p.client, p.url+"/api/v1/query?query=count(up==1)", &a) == nil && len(a.Data.Result) == 1 && a.Data.Result[0].Value[1] == fmt.Sprint(targets(t, w)+1) // and the exporter
	})
	var rehearsal *background
	// drill has one fault last until the alert has been seen, or half a minute.
	drill := func(step string) func() {
		return func() {
			file := filepath.Join(t.TempDir(), "drill.yaml")
			write(t, file, "name: alert\nsays: an alert is to fire\nrow: one node of any cluster, or several minority nodes at once\nsteps:\n  - {at: 1s, "+step+", for: 30s}\n")
			rehearsal = w.background("drill", "run", file)
		}
	}
	over := func() {
		<-rehearsal.done // the next drill is refused while this one looks whether all is well again
		eventually(t, "no drill runs", func() bool { _, err := w.try("drill", "recover", "--verify"); return err == nil })
	}
	types := func(args ...string) func() { return func() { w.must(args...) } }
	// destroyed have no disk when they come back.
	destroyed := func(names ...string) func() {
		return func() {
			w.must(append([]string{"stop"}, names...)...)
			for _, name := range names {
				carrier, _, _ := strings.Cut(name, "-")
				if err := os.RemoveAll(filepath.Join(w.data, carrier, name)); err != nil {
					t.Fatal(err)
				}
			}
			w.must(append([]string{"start"}, names...)...)
		}
	}
	ballast := filepath.Join(w.data, "ballast")
	eventually(t, "only QianmaBackupUnknown fires before the first backup", func() bool {
		now, _ := p.firing()
		return slices.Equal(now, []string{"QianmaBackupUnknown"})
	})
	w.must("backup", w.backups())
	w.must("backup", w.backups(), "--verify")
	p.quiet("in the beginning", 30)
	for _, c := range []struct {
		alert       string
		cause, undo func()
		meanwhile   func()
	}{
		{"QianmaNoLeader", types("stop", "unicom-nucleic-2", "unicom-nucleic-3"), types("start", "unicom-nucleic-2", "unicom-nucleic-3"), nil},
		{"QianmaLostMajority", destroyed("mobile-vaccine-1", "mobile-vaccine-3"), types("recover", "--carrier", "mobile", "--subsystem", "vaccine"), nil},
		{"QianmaElections", func() {}, func() {}, func() { _, _ = w.try("restart", w.leader("mobile", "vaccine")) }},
		{"QianmaVoteMissing", types("member", "remove", "unicom-vaccine-3"), types("member", "add", "unicom-vaccine-3"), nil},
		{"QianmaClockOff", drill("fault: clock-jump, target: mobile-nucleic-2, jump: 2h"), over, nil},
		{"QianmaSyncSlow", drill("fault: disk-slow, target: unicom-nucleic-1, delay: 1s"), over, nil},
		// A province renews what ends: a certificate that is over is seen for seconds.
		{"QianmaEndsSoon", func() { p.rule("/ 86400 < 60", "/ 86400 < 300"); p.again() }, func() { p.rule("", ""); p.again() }, nil},
		{"QianmaDiskLow", func() { p.rule("qianma_disk_size_bytes) < 0.1", "qianma_disk_size_bytes) < 1.1"); p.again() }, func() { p.rule("", ""); p.again() }, nil},
		{"QianmaDiskFills", func() {
			p.rule("qianma_disk_free_bytes / (0 -", fmt.Sprintf("(qianma_disk_free_bytes - %d) / (0 -", free(t, w.data)-4<<30))
			p.again()
		}, func() {
			if err := os.Remove(ballast); err != nil {
				t.Fatal(err)
			}
			p.rule("", "")
			p.again()
		}, func() { grow(t, ballast, 2<<20) }},
		{"QianmaUnequalLevels", func() { unequal(w, "orange", "yellow") }, func() {}, nil}, // the last: it goes when the restrictions end
	} {
		t.Run(c.alert, func(t *testing.T) {
			whole := p.t
			w.t, p.t = t, t
			defer func() { w.t, p.t = whole, whole }()
			begun := time.Now()
			c.cause()
			var now []string
			eventually(t, c.alert+" fires", func() bool {
				if c.meanwhile != nil {
					c.meanwhile()
				}
				now, _ = p.firing()
				return slices.Contains(now, c.alert)
			})
			t.Logf("%s fires after %s, with %v", c.alert, time.Since(begun).Round(time.Second), now)
			if c.undo(); c.alert != "QianmaUnequalLevels" {
				p.quiet("after "+c.alert, 10)
			}
		})
	}
}

// free is what is left of a folder's disk, in bytes.
func free(t *testing.T, dir string) int64 {
	t.Helper()
	var disk unix.Statfs_t
	if err := unix.Statfs(dir, &disk); err != nil {
		t.Fatal(err)
	}
	return int64(disk.Bavail) * disk.Bsize
}

// grow has a file take so many bytes more of its disk.
func grow(t *testing.T, name string, by int64) {
	t.Helper()
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err == nil {
		err = unix.Fallocate(int(f.Fd()), 0, size, by)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// unequal has one office put people under different levels on the same evidence.
func unequal(w *world, levels ...string) {
	w.t.Helper()
	at := time.Now().UTC()
	for i, level := range levels {
		var done any
		w.post("unicom-display-1", "/v1/restrictions", map[string]any{
			"document": map[string]string{"kind": "passport", "number": fmt.Sprintf("E%08d", i), "country": "DEU"}, "level": level,
			"reason": "close_contact", "evidence": "flight 17", "source": "520100", "operator": "a-1", "approver": "b-2", "at": at,
		}, &done)
	}
}

// targets is how many processes are to be watched.
func targets(t *testing.T, w *world) (n int) {
	t.Helper()
	var groups []struct{ Targets []string }
	readJSON(t, filepath.Join(w.data, "targets.json"), &groups)
	for _, g := range groups {
		n += len(g.Targets)
	}
	return n
}

// again has Prometheus read its rules.
func (p *watcher) again() {
	p.t.Helper()
	res, err := p.client.Post(p.url+"/-/reload", "", nil)
	if err != nil {
		p.t.Fatal(err)
	}
	res.Body.Close()
}

// quiet waits until none fires in so many looks in a row, a second apart.
func (p *watcher) quiet(when string, calm int) {
	p.t.Helper()
	silent, last := 0, []string{}
	look := time.NewTicker(time.Second)
	defer look.Stop()
	eventually(p.t, "no alert fires "+when, func() bool {
		<-look.C
		now, err := p.firing()
		if silent++; err != nil || len(now) > 0 {
			silent = 0
		}
		if !slices.Equal(now, last) {
			p.t.Logf("%s: %v", when, now)
			last = now
		}
		return silent >= calm
	})
}
