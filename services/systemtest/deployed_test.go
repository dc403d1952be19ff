//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

const (
	unicomHost, unicomProxy, unicomOrigin = "10.188.1.11", "10.188.1.5", "https://a.code.example"
	mobileHost, mobileProxy, mobileOrigin = "10.188.2.11", "10.188.2.5", "https://b.code.example"
)

// TestDeployed has the shape that is deployed: hosts at addresses of their own, apply, enforced
// access, nginx with TLS under a name, Prometheus and Chromium. After the grants nobody has a
// terminal. The pages do a day's work; again two days later; and again without the carrier
// that they were loaded from. A web view at the name that both carriers share keeps its code throughout.
func TestDeployed(t *testing.T) {
	needChromium(t)
	for program, pack := range map[string]string{"ip": "iproute2", "nginx": "nginx-light", "prometheus": "prometheus"} {
		need(t, program, pack)
	}
	if !isolated(t) {
		return
	}
	w, trusted := deploy(t)
	flags := []chromedp.ExecAllocatorOption{chromedp.Flag("ignore-certificate-errors-spki-list", trusted), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP a.code.example "+unicomProxy+", MAP b.code.example "+mobileProxy+", MAP code.example "+sharedAddress)}
	b := browse(t, flags...)
	kept := func() {
		b.holds("the page is kept", `navigator.serviceWorker.controller && doors.list.length && caches.match(location.pathname)`)
	}
	b.signInBooth(w, unicomOrigin, "tablet")
	b.holds("pages use the public addresses alone", `doors.list.length && doors.list.every((d) => /^https:\/\/[ab]\.code\.example\//.test(d.url))`)
	kept()
	for name, prepare := range map[string]func(*browser){"browser": func(*browser) {}, "web view": (*browser).asWebView} {
		commuter := newResident()
		slip := b.issueSlip(commuter)
		b.do(chromedp.Navigate("about:blank")) // nothing else may use the network
		t.Run("restarted "+name, func(t *testing.T) {
			reopen(t, unicomProxy, unicomOrigin, func(phone *browser) { phone.ask(commuter, slip) }, prepare, flags)
		})
		b.open(unicomOrigin + "/booth")
		b.holds("the booth is at work", `$("setup").hidden && time.base`)
	}
	w.scrape()
	citizen := newResident()
	slip := b.issueSlip(citizen)
	for _, page := range [][]string{
		{unicomOrigin + "/lab", "lab-7", "--role", "lab", "--unit", "lab-7"},
		{unicomOrigin + "/gate", "gate-1", "--role", "gate"},
		{unicomOrigin + "/ops", "sre-1", "--role", "sre"},
		{unicomOrigin + "/office", "wang", "--role", "officer", "--division", "520103"},
		{mobileOrigin + "/office", "li", "--role", "approver", "--division", "520103"},
	} {
		b.signIn(w, page[0], page[1], page[2:]...)
		kept()
	}
	b.open(unicomOrigin + "/")
	b.ask(citizen, slip)
	b.holds("the citizen is signed in", `people.length === 1 && current().last`)
	kept()

	view := b.signInWebView()

	work := func(day string, carriers int, arrived ...string) {
		began, tube, contact := time.Now(), "TUBE-"+day, newResident()
		b.open(unicomOrigin + "/booth")
		b.swab(tube, citizen, arrived...)
		b.open(unicomOrigin + "/lab")
		b.reportNegative(tube)
		b.open(unicomOrigin + "/")
		b.showsNegative(began)
		b.open(unicomOrigin + "/office")
		b.sendList("LIST-"+day, contact)
		b.open(mobileOrigin + "/office")
		b.approveList(carriers)
		b.open(unicomOrigin + "/gate")
		b.checkCard(citizen, "green")
		b.checkCard(contact, "red")
		b.open(unicomOrigin + "/ops")
		b.seesCarriers(carriers)
		w.scraped(carriers)
		t.Logf("day %s took %s", day, time.Since(began).Round(time.Second))
	}
	work("0001", 2, "both")
	w.jumpHosts(48 * time.Hour)
	work("0003", 2, "both")
	view.opensLive()
	w.checkProxyLog("unicom")
	w.run("code server hangs", view.outlivesCodeServer)
	powerOff(t, unicomProxy)
	powerOff(t, unicomHost)
	view.outlivesUnicom(w)
	work("0003B", 1, "safe")
}

// deploy applies a province of two hosts, each behind its nginx. trusted is for Chromium.
func deploy(t *testing.T) (w *world, trusted string) {
	t.Helper()
	root := t.TempDir()
	w = &world{t: t, data: filepath.Join(root, "data"), enforced: true}
	t.Cleanup(func() { // the test's folder cannot be removed while processes write to it
		if t.Failed() {
			w.explain()
		}
		_ = exec.Command("sh", "-c", `for n in $(ip netns list | cut -d' ' -f1); do while p=$(ip netns pids $n); [ -n "$p" ]; do kill -9 $p; done; done`).Run()
	})
	for _, address := range []string{unicomHost, unicomProxy, mobileHost, mobileProxy} {
		plugIn(t, address)
	}
	file := writeFile(t, filepath.Join(root, "province.yaml"), fmt.Sprintf(`province: guizhou
division: 520000
ssh: me
drills: true          # to put the clocks ahead
grants: one-operator
public: {unicom: %q, mobile: %q}
names: [code.example]
proxy: {ipv6: true, reserved: {unicom: [`+unicomProxy+`]}}
proxies: [%s, %s, `+deskAddress+`]  # the last is this test, which asks over plain HTTP
hosts:
  u1: {carrier: unicom, address: %s, folder: %[7]s/unicom}
  m1: {carrier: mobile, address: %[6]s, folder: %[7]s/mobile}
`, unicomOrigin, mobileOrigin, unicomProxy, mobileProxy, unicomHost, mobileHost, root))
	login := writeFile(t, filepath.Join(root, "login"), "#!/bin/sh\nexec ip netns exec \"${1#*@}\" sh -c \"$2\"\n")
	t.Setenv("QIANMA", filepath.Join(bin, "qianma"))
	w.must("apply", file, "--ssh", login, "--wait", patience.String())
	certificate := filepath.Join(root, "certificate")
	trusted = publicCertificate(t, certificate, "a.code.example", "b.code.example", "code.example")
	for carrier, address := range map[string]string{"unicom": unicomProxy, "mobile": mobileProxy} {
		startNginx(t, filepath.Join(root, "nginx-"+carrier), address, filepath.Join(w.data, "public", carrier), certificate)
	}
	pointSharedName(t, unicomProxy)
	return w, trusted
}

// jumpHosts puts the clocks of a deployed province ahead.
func (w *world) jumpHosts(by time.Duration) {
	w.t.Helper()
	order, err := json.Marshal(map[string]any{"id": "later", "kind": "clock-jump", "jump": by.String(), "at": time.Now().Add(-time.Second), "until": time.Now().Add(time.Hour)})
	if err != nil {
		w.t.Fatal(err)
	}
	var processes []string
	for _, name := range w.processes() {
		if carrier, _, _ := strings.Cut(name, "-"); strings.HasSuffix(name, "-1") {
			dir := filepath.Join(filepath.Dir(w.data), carrier, carrier, name, "mishaps")
			runScript(w.t, `mv $1/.later $1/later.json`, filepath.Dir(writeFile(w.t, filepath.Join(dir, ".later"), string(order))))
			processes = append(processes, name)
		}
	}
	for _, name := range processes {
		base := strings.Replace(w.url(name), "https:", "http:", 1)
		eventually(w.t, name+" is ahead", func() bool {
			if res, err := w.client().Get(base + "/v1/mishaps"); err == nil { // it looks for orders when asked
				res.Body.Close()
			}
			res, err := w.client().Get(base + "/readyz")
			if err != nil {
				return false
			}
			defer res.Body.Close()
			now, err := time.Parse(time.RFC3339Nano, res.Header.Get("Qianma-Time"))
			return err == nil && time.Until(now) > by/2
		})
	}
}

const prometheusAddress = "127.0.0.1:9090"

// scrape starts Prometheus with the configuration that the package ships.
func (w *world) scrape() {
	w.t.Helper()
	shipped, err := os.ReadFile("../package/watch/prometheus.yaml")
	if err != nil {
		w.t.Fatal(err)
	}
	dir := w.t.TempDir()
	config := writeFile(w.t, filepath.Join(dir, "prometheus.yaml"), strings.NewReplacer("/srv/province/data", w.data, "15s", "3s").Replace(string(shipped)))
	c := exec.Command("prometheus", "--config.file", config, "--storage.tsdb.path", dir, "--web.listen-address", prometheusAddress)
	if err := c.Start(); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _, _ = c.Process.Kill(), c.Wait() })
}

// scraped waits until Prometheus has, from now on, scraped every process of so many carriers.
func (w *world) scraped(carriers int) {
	w.t.Helper()
	query := url.QueryEscape(fmt.Sprintf("count(up == 1 and timestamp(up) > %d) * 2 == %d * count(up)", time.Now().Unix()+1, carriers))
	eventually(w.t, "Prometheus scrapes", func() bool {
		res, err := client.Get("http://" + prometheusAddress + "/api/v1/query?query=" + query)
		if err != nil {
			return false
		}
		defer res.Body.Close()
		var answer struct{ Data struct{ Result []any } }
		return json.NewDecoder(res.Body).Decode(&answer) == nil && len(answer.Data.Result) == 1
	})
}
