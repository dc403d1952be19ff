//go:build system

package systemtest

import (
	"encoding/json"
	"flag"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"qianma/services/systemtest/internal/peer"
)

var exchangeCut = flag.Duration("exchange.cut", 5*time.Minute, "how long the line between provinces is cut")

// fronts stand before a display of each carrier, and pass nothing while cut. It returns the flags of a card that names them.
func (w *peerWorld) fronts(cut *atomic.Bool) (args []string) {
	for _, carrier := range []string{"unicom", "mobile"} {
		target, err := url.Parse(w.url(carrier + "-display-2"))
		if err != nil {
			w.t.Fatal(err)
		}
		proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }}
		front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if cut.Load() {
				panic(http.ErrAbortHandler)
			}
			proxy.ServeHTTP(w, r)
		}))
		w.t.Cleanup(front.Close)
		args = append(args, "--url", front.URL)
	}
	return args
}

// cutCarriers has the proxy of a province's links cut them apart, and returns what heals that.
func cutCarriers(t *testing.T, w *world) (heal func()) {
	var links struct{ HTTP string }
	readJSON(t, filepath.Join(w.data, "links.json"), &links)
	order := func(method, rule string) {
		req, err := http.NewRequest(method, "http://"+links.HTTP+"/rules", strings.NewReader(rule))
		if err != nil {
			t.Fatal(err)
		}
		res, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		if res.Body.Close(); res.StatusCode != http.StatusOK {
			t.Fatalf("the links answer %s", res.Status)
		}
	}
	order("POST", `{"id":"apart","from":{"carrier":"unicom"},"to":{"carrier":"mobile"},"both":true,"refuse":true,"reset":true}`)
	return func() { order("DELETE", "") }
}

func (w *peerWorld) confirms(n int) {
	w.write("display", "/v1/restrictions", map[string]any{"document": travelDocument(n), "reason": "confirmed", "evidence": "case 7", "source": w.division[:2] + "0103"})
}

func (w *peerWorld) releases(n int) {
	var held struct{ Restrictions []struct{ ID string } }
	w.get("unicom-display-1", "/v1/restrictions?person="+w.pseudonym(n), &held)
	w.write("display", "/v1/releases", map[string]any{
		"document": travelDocument(n), "restrictions": []string{held.Restrictions[0].ID}, "reason": "recovered", "evidence": "case 7", "source": w.division[:2] + "0103",
	})
}

// hasHeard waits until every arrival of a person is answered, and counts what was stated.
func (w *peerWorld) hasHeard(person string) (tests, measures int) {
	var raw json.RawMessage
	eventually(w.t, "the arrivals are answered", func() bool {
		w.get("unicom-display-1", "/v1/arrivals?person="+person, &raw)
		return strings.Contains(string(raw), `"heard"`) && !strings.Contains(string(raw), `"asking"`)
	})
	return strings.Count(string(raw), `"outcome"`), strings.Count(string(raw), `"cause"`)
}

// isShown wants a colour at the first asking.
func (w *peerWorld) isShown(carrier, person, colour string) {
	w.t.Helper()
	var a answer
	if w.get(carrier+"-display-1", "/v1/code?person="+person, &a); a.Colour != colour || a.Token == "" {
		w.t.Fatalf("%s shows %s, want %s", carrier, a.gist(), colour)
	}
}

// Each of three provinces follows one case in both others.
func TestExchangeInARing(t *testing.T) {
	if testing.Short() {
		t.Skip("starts three provinces: make exchange")
	}
	ring := []*peerWorld{startPeer(t, "tianjin", "120000"), startPeer(t, "guizhou", "520000"), startPeer(t, "liaoning", "210000")}
	ring[0].confirms(1)
	for i, w := range ring {
		w.trusts(ring[(i+1)%3])
		w.trusts(ring[(i+2)%3])
	}
	ring[1].comesTo("mobile", ring[1].arrives(1, ring[0]), "red confirmed")
	if _, measures := ring[2].hasHeard(ring[2].arrives(1, ring[1])); measures > 0 {
		t.Error("what was heard is passed on")
	}
	ring[2].comesTo("mobile", ring[2].arrives(1, ring[0]), "red confirmed")
	ring[1].arrives(1, ring[2])
	ring[0].arrives(1, ring[1])
	if _, measures := ring[0].hasHeard(ring[0].arrives(1, ring[2])); measures > 0 {
		t.Error("a province's own measure has come back")
	}
	ring[0].releases(1)
	for _, w := range ring {
		w.comesTo("unicom", w.pseudonym(1), "green never_tested")
		w.comesTo("mobile", w.pseudonym(1), "green never_tested")
	}
}

// The line between two provinces is cut, then the sender's carriers, and then each loses one.
func TestExchangeUnderFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("cuts a line for minutes: make exchange")
	}
	tianjin, guizhou := startPeer(t, "tianjin", "120000", "--links", "proxied"), startPeer(t, "guizhou", "520000")
	var cut atomic.Bool
	tianjin.trusts(guizhou, guizhou.fronts(&cut)...)
	guizhou.trusts(tianjin, tianjin.fronts(&cut)...)
	tianjin.confirms(1)
	released, tested := guizhou.arrives(1, tianjin), guizhou.arrives(3, tianjin)
	guizhou.comesTo("mobile", released, "red confirmed")

	cut.Store(true)
	tianjin.releases(1)
	tianjin.confirms(2)
	stopped := guizhou.arrives(2, tianjin)
	guizhou.must("exchange", "end", stopped, strings.Fields(guizhou.saysSoon("asking", "exchange", "show", stopped))[1])
	for end := time.Now().Add(*exchangeCut); time.Now().Before(end); <-time.After(time.Second) {
		guizhou.isShown("mobile", released, "red")
		guizhou.isShown("unicom", stopped, "green")
	}
	cut.Store(false)
	guizhou.comesTo("mobile", released, "green never_tested")
	guizhou.comesTo("mobile", stopped, "red confirmed")

	heal := cutCarriers(t, tianjin.world)
	tianjin.swabs(3)
	tianjin.reports(3, 1, "positive")
	guizhou.comesTo("mobile", tested, "red positive")
	tianjin.post("mobile-nucleic-1", "/v1/registrations", map[string]any{"tube": "TUBE-LATER", "pool": 1, "site": "station", "document": travelDocument(3), "sampled_at": lately()}, new(any))
	eventually(t, "the carrier without the positive is heard too", func() bool { tests, _ := guizhou.hasHeard(tested); return tests == 2 })
	guizhou.isShown("unicom", tested, "red")
	heal()
	tianjin.equal()
	tianjin.reports(3, 2, "negative")
	guizhou.comesTo("mobile", tested, "green negative_valid")

	guizhou.must("kill", "--carrier", "unicom", "--hold")
	tianjin.must("kill", "--carrier", "mobile", "--hold")
	guizhou.isShown("mobile", stopped, "red")
	tianjin.releases(2)
	guizhou.comesTo("mobile", stopped, "green never_tested")
}

// Somebody is known by an arrival alone, and somebody by a peer's question alone. Both are exported and
// found, and a new province that is restored from the backup goes on with the same card.
func TestExchangeIsBackedUp(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two provinces: make exchange")
	}
	o := &outsider{peerWorld: startPeer(t, "guizhou", "520000")}
	o.ourCard = []byte(o.written("exchange", "card", "--name", "省", "--telephone", "12345"))
	o.Peer = o.newPeer()
	o.approves(o.proposesCard())
	o.write("display", "/v1/arrivals", map[string]any{"document": travelDocument(1), "from": []string{outsiderProvince}, "phone": secretPhone})
	came, left, q := o.pseudonym(1), o.pseudonym(2), o.Arrive(outsiderDocument(2))
	o.equal()
	o.exports()
	o.statement(1, restrictedOutside("m1", "confirmed"))
	o.imports(o.Export())
	o.shows(came, "red confirmed")
	o.must("backup", o.backups())

	m := newTable(t, o.world)
	for division, c := range map[string][]string{home.division: {came, secretPhone, "0571-120"}, away.division: {left, "peer:" + outsiderProvince, `"unasked"`}} {
		pass := m.pass("citizen", place{division: division, person: c[0]})
		o.mentions(o.saysSoon(c[1], "person", "export", c[0], "--partial", "--pass", o.saved(pass)), c[2])
	}
	copies, _ := (&epidemic{t: t, forgets: o.world}).scan([]string{came, left})
	for _, person := range []string{came, left} {
		o.mentions(strings.Join(copies[person], " "), "unicom-display", "mobile-display", "-backups")
	}

	o.must("down", "--wait", patience.String())
	restore := []string{"restore", o.backups(), "--key", filepath.Join(o.data, "ca", "backup.key"), "--wait", patience.String()}
	o.world = newWorld(t)
	o.enforced = true
	o.must(restore...)
	o.must("up", "--detach", "--division", o.division, "--wait", patience.String())
	o.must(restore...)
	o.shows(came, "red confirmed")
	o.mentions(o.exports(), q.Handle, outsiderDocument(1).Number)
	o.statement(1, peer.Records{Ended: []string{"m1"}})
	o.imports(o.Export())
	o.comesTo("mobile", came, "green never_tested")
}
