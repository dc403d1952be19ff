package status

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"qianma/cluster/leaktest"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

// daemon answers as one would.
func daemon(t *testing.T, ready string, marks, status string) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/readyz":
			if ready != "" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			fmt.Fprintf(w, "[+] disk ok (5µs)\n%snot ready\n", ready)
		case "/v1/marks":
			fmt.Fprint(w, marks)
		case "/v1/status":
			fmt.Fprint(w, status)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func marks(name, role string, seqs map[string]int) string {
	var o []string
	for origin, seq := range seqs {
		o = append(o, fmt.Sprintf(`%q:{"seq":%d,"digest":"d%d"}`, origin, seq, seq))
	}
	return fmt.Sprintf(`{"process":%q,"origins":{%s},"shards":[{"shard":0,"role":%q,"leader":"unicom-nucleic-1","term":4,"applied":17}]}`, name, strings.Join(o, ","), role)
}

const origin = "unicom/nucleic/0/1f"

// town is a province with one leader, a follower that lags, a backbone whose
// line is down, and a display that is dead.
func town(t *testing.T) *province.Province {
	return &province.Province{Name: "test", Carriers: map[string]map[string][]string{"unicom": {
		"nucleic": {
			daemon(t, "", marks("unicom-nucleic-1", "leader", map[string]int{origin: 9}),
				`{"version":"0.2+c0ffee1","breakers":[{"peer":"mobile-nucleic-1","kind":"pull","state":"open","fallback":"broker"},{"peer":"x","kind":"y","state":"closed"}]}`),
			daemon(t, "[-] leader: none is known\n", marks("unicom-nucleic-2", "follower", map[string]int{origin: 6}),
				`{"shards":[{"Shard":0,"Lost":["unicom-nucleic-3","unicom-nucleic-4"]}]}`),
		},
		"middlestore": {daemon(t, "", `{"process":"unicom-middlestore-1","origins":{}}`, `{}`)},
		"backbone": {daemon(t, "", `{}`,
			`{"process":"unicom-backbone-1","nats":{"running":true,"streams":[{"name":"IN_mobile","lag":3}]},"etcd":{"ready":true,"leader":true,"alarms":["nospace"]},"links":[{"other":"mobile","connected":false,"quiet_ms":20000},{"other":"held by another member","connected":false,"quiet_ms":3000}]}`)},
		"display": {"http://127.0.0.1:1"},
	}}}
}

func TestTheReportSaysWhatIsWrong(t *testing.T) {
	r := Insist(context.Background(), town(t))
	if r.Healthy {
		t.Error("healthy")
	}
	if len(r.Origins) != 1 || r.Origins[0].Newest != 9 || r.Origins[0].Holders != 3 || r.Origins[0].Level != 1 ||
		r.Origins[0].Lag["unicom-nucleic-2"] != 3 || r.Origins[0].Lag["unicom-middlestore-1"] != 9 {
		t.Errorf("origins %+v", r.Origins)
	}
	if len(r.Breakers) != 1 || r.Breakers[0].Process != "unicom-nucleic-1" || r.Breakers[0].Fallback != "broker" {
		t.Errorf("breakers %+v", r.Breakers)
	}
	for _, p := range r.Processes {
		dead := p.Subsystem == "display"
		if p.Answers == dead {
			t.Errorf("%s answers: %v", p.Name, p.Answers)
		}
	}
}

// TestLateIsNotDown has a process leave its first request unanswered, beside one whose port is
// closed.
func TestLateIsNotDown(t *testing.T) {
	var hang atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if hang.Swap(false) {
			<-r.Context().Done()
		}
	}))
	defer s.Close()
	p := &province.Province{Carriers: map[string]map[string][]string{"unicom": {"nucleic": {s.URL, "http://127.0.0.1:1"}}}}
	hang.Store(true)
	if slow := Gather(t.Context(), p).Processes[0]; slow.Ready || !slow.Late() {
		t.Errorf("a process that did not answer: %+v", slow)
	}
	hang.Store(true)
	r := Insist(t.Context(), p)
	if slow, dead := r.Processes[0], r.Processes[1]; !slow.Ready || slow.Late() || dead.Ready || dead.Late() {
		t.Errorf("slow: %+v\ndead: %+v", slow, dead)
	}
}

func TestTheTableShowsIt(t *testing.T) {
	lines := Lines(&term.Output{}, Insist(context.Background(), town(t)))
	for i, line := range lines {
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	text := strings.Join(lines, "\n")
	if !strings.HasSuffix(lines[0], "; 0.2+c0ffee1") {
		t.Errorf("the first line does not end with the build: %s", lines[0])
	}
	for _, want := range []string{
		"test: not healthy, 3 of 5 processes ready",
		"nucleic at unicom: unicom-nucleic-3 and unicom-nucleic-4 have lost their disks, so nobody can lead shard 0; go on with: qianma recover --carrier unicom --subsystem nucleic",
		"unicom-nucleic-1 ready leader 4 17 0",
		"unicom-nucleic-2 not ready follower 4 17 3",
		"leader: none is known",
		"silent",
		"unicom-backbone-1 ready leader - - - - - - - etcd's alarm: nospace; no line to mobile; IN_mobile is 3 behind",
		"unicom/nucleic/0/1f 9 1 of 3 unicom-middlestore-1 9, unicom-nucleic-2 3",
		"unicom-nucleic-1 mobile-nucleic-1 pull open broker",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	if strings.Contains(text, "held by another member") {
		t.Error("a line that carries heartbeats is said to be missing")
	}
	if strings.Contains(text, "\x1b") {
		t.Error("colours without a terminal")
	}
}

func TestScriptsReadOneObject(t *testing.T) {
	var b bytes.Buffer
	c := &Command{Output: "json", Check: true}
	c.Endpoint = []string{"unicom/nucleic=" + daemon(t, "", marks("unicom-nucleic-1", "leader", map[string]int{origin: 9}), `{}`)}
	if err := c.Run(context.Background(), term.New(&b, &b)); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(b.String(), `"healthy": true`) || !strings.Contains(b.String(), `"name": "unicom-nucleic-1"`) {
		t.Errorf("%s", b.String())
	}
}

func TestStoppedProcessesAreCounted(t *testing.T) {
	var byHand, stopped Process
	byHand.State, byHand.Ready, stopped.State = "stopped", true, "stopped"
	if got := headline(&term.Output{}, Report{Processes: []Process{byHand, stopped}}); !strings.Contains(got, "1 of 2 processes ready") {
		t.Error(got)
	}
}

func TestAStoppedProcessThatRunsIsUnhealthy(t *testing.T) {
	r := Report{Processes: []Process{{Name: "b", Carrier: "unicom", Subsystem: "nucleic", State: "stopped", Answers: true, Ready: true}}}
	r.evaluate()
	if text := strings.Join(Lines(&term.Output{}, r), "\n"); r.Healthy || !strings.Contains(text, "but running: b") {
		t.Error(text)
	}
}
