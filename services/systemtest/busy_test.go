//go:build system

package systemtest

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// rate is how many tests a second are uploaded while something is changed, and how many
// codes are shown.
var rate = cmp.Or(os.Getenv("QIANMA_RATE"), "100")

// someDone matches the progress of a load that has had answers.
var someDone = regexp.MustCompile(`done +[1-9]\d*/s`)

// busy is a step during which tests are uploaded and codes are shown. Everything that was
// acknowledged has to be there afterwards, and every code to be answered.
func (r *realm) busy(name string, do func()) {
	r.step(name, func() {
		r.types(fmt.Sprintf("{ QIANMA_HARM_USERS=true qianma load day --rate %s --displays %[1]s --people 100000 --seed %d --duration 1h --read-back=-1 --shared --out load/%s >%[3]s.txt 2>&1 & echo $! >load.pid; }",
			rate, len(r.loads)+1, name))
		eventually(r.t, "the load has begun", func() bool {
			progress, _ := os.ReadFile(filepath.Join(r.desk.disk, "root", name+".txt"))
			return someDone.Match(progress)
		})
		r.watch(do)
		r.types("kill $(cat load.pid)")
		result := filepath.Join(r.desk.disk, "root/load", name, "result.json")
		eventually(r.t, "the load has ended", func() bool { _, err := os.Stat(result); return err == nil })
		r.loads = append(r.loads, name)
		r.judge(name, result)
		r.types("qianma load check load/" + name)
	})
}

// judge wants all to have been served, and says how long somebody waited at most.
func (r *realm) judge(name, path string) {
	r.t.Helper()
	var result struct {
		Streams []struct {
			Name  string
			Units struct{ Asked, Acked, Failed, Unknown, Dropped int }
			Kinds map[string]struct{ Codes map[string]int }
		}
		Gaps []struct {
			MS      float64
			From    float64 `json:"from_s"`
			Carrier string
		} `json:"write_gaps"`
		Start time.Time
	}
	readJSON(r.t, path, &result)
	for _, s := range result.Streams {
		r.t.Logf("%s: %+v; tries that did not succeed: %v", s.Name, s.Units, s.Kinds)
		if u := s.Units; u.Acked == 0 || u.Failed+u.Unknown+u.Dropped > 0 {
			r.t.Errorf("not all %s were served", s.Name)
		}
	}
	for _, g := range result.Gaps {
		r.t.Logf("no upload at %s for %.0f ms from %s on", g.Carrier, g.MS, result.Start.Add(time.Duration(g.From*float64(time.Second))).Format("15:04:05.000"))
	}
	if len(result.Gaps) > 0 {
		r.gaps = append(r.gaps, fmt.Sprintf("%s %.0f ms", name, result.Gaps[0].MS))
	}
}

// shown is somebody whose colour is known.
type shown struct{ person, colour string }

// watch looks at codes all the while: at every display, as soon as it has answered. None
// may show a wrong colour at any time, and at each carrier one has to answer.
func (r *realm) watch(do func()) {
	client := r.desk.client(filepath.Join(r.desk.disk, "root/data"))
	end := make(chan struct{})
	var eyes sync.WaitGroup
	var faults []string
	looks := 0
	lookAtAll := func() {
		for _, p := range r.people {
			n, wrong := r.look(client, p)
			looks += n
			if wrong != "" {
				faults = append(faults, time.Now().Format(time.TimeOnly)+" "+wrong)
			}
		}
	}
	eyes.Go(func() {
		defer lookAtAll() // a step can end before the first pause does
		for {
			select {
			case <-end:
				return
			case <-time.After(200 * time.Millisecond):
				lookAtAll()
			}
		}
	})
	defer func() {
		close(end)
		eyes.Wait()
		r.t.Logf("%d codes were looked at meanwhile", looks)
		if looks == 0 || len(faults) > 0 {
			r.t.Errorf("%d looks showed something wrong:\n%s", len(faults), strings.Join(faults[:min(8, len(faults))], "\n"))
		}
	}()
	do()
}

// look asks every display for somebody's code.
func (r *realm) look(client *http.Client, p shown) (answers int, wrong string) {
	var ends struct {
		Carriers map[string]map[string][]string `json:"carriers"`
	}
	raw, err := os.ReadFile(filepath.Join(r.desk.disk, "root/data/endpoints.json"))
	if err != nil || json.Unmarshal(raw, &ends) != nil {
		return 0, "" // it is being replaced
	}
	for carrier, subsystems := range ends.Carriers {
		here := 0
		for _, base := range subsystems["display"] {
			var a struct{ Colour, Level string }
			if get(client, base+"/v1/code?person="+p.person, &a) != nil {
				continue // whoever asked goes to the next one
			}
			here++
			if a.Colour != p.colour {
				wrong = fmt.Sprintf("%s at %s shows %+v to somebody who is %s", base, carrier, a, p.colour)
			}
		}
		if answers += here; here == 0 {
			wrong = "no display of " + carrier + " answers"
		}
	}
	return answers, wrong
}

func get(client *http.Client, url string, into any) error {
	res, err := client.Get(url)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s", res.Status)
	}
	return json.NewDecoder(res.Body).Decode(into)
}

// phone asks as people do, with a pass.
type phone struct {
	pass string // the file that it is in
	next http.RoundTripper
}

func (p phone) RoundTrip(r *http.Request) (*http.Response, error) {
	if raw, err := os.ReadFile(p.pass); err == nil {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(raw)))
	}
	return p.next.RoundTrip(r)
}

// client returns an HTTPS client in the machine's network namespace, with the CA and the officer's token of a data directory.
func (m *machine) client(data string) *http.Client {
	dial := func(ctx context.Context, network, address string) (c net.Conn, err error) {
		authority, err := os.ReadFile(filepath.Join(data, "ca", "ca.pem")) // at each dial, because the CA may be replaced
		if err != nil {
			return nil, err
		}
		dialer := tls.Dialer{Config: &tls.Config{RootCAs: x509.NewCertPool()}}
		dialer.Config.RootCAs.AppendCertsFromPEM(authority)
		err = m.inside(func() error {
			c, err = dialer.DialContext(ctx, network, address)
			return err
		})
		return c, err
	}
	return &http.Client{Timeout: 2 * time.Second, Transport: phone{filepath.Join(data, "secrets", "passes", "officer.pass"), &http.Transport{DialTLSContext: dial}}}
}

// inside does something in the machine's network. A thread that cannot come back is kept:
// with it the machines that it has started would end.
func (m *machine) inside(do func() error) error {
	runtime.LockOSThread()
	here, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		runtime.UnlockOSThread()
		return err
	}
	defer here.Close()
	there, err := os.Open("/proc/" + m.pid() + "/ns/net")
	if err != nil {
		runtime.UnlockOSThread()
		return err
	}
	defer there.Close()
	if err := unix.Setns(int(there.Fd()), unix.CLONE_NEWNET); err != nil {
		runtime.UnlockOSThread()
		return err
	}
	failed := do()
	if err := unix.Setns(int(here.Fd()), unix.CLONE_NEWNET); err != nil {
		panic(err)
	}
	runtime.UnlockOSThread()
	return failed
}

// known uploads the test of somebody new, and remembers the colour that follows.
func (r *realm) known(number, outcome, colour string) {
	r.t.Helper()
	now, n := time.Now().UTC().Format(time.RFC3339), len(r.people)+1
	document := `{"kind":"resident","number":"` + number + `"}`
	r.file(r.desk, "root/swab.json", fmt.Sprintf(`{"tube":"T%04d","pool":1,"site":"gy-001","sampled_at":%q,"document":%s}`, n, now, document))
	r.file(r.desk, "root/result.json", fmt.Sprintf(`{"tube":"T%04d","lab":"lab-1","outcome":%q,"tested_at":%q,"reported_at":%[3]q}`, n, outcome, now))
	r.types("qianma upload registrations swab.json --carrier unicom")
	r.types("qianma upload results result.json --carrier mobile")
	var both struct {
		Carriers map[string]struct{ Person string } `json:"carriers"`
	}
	out := r.types("qianma code show " + number + " -o json")
	if err := json.Unmarshal([]byte(out), &both); err != nil {
		r.t.Fatal(err)
	}
	p := shown{both.Carriers["unicom"].Person, colour}
	r.people = append(r.people, p)
	client := r.desk.client(filepath.Join(r.desk.disk, "root/data"))
	eventually(r.t, "every display shows "+colour, func() bool { n, wrong := r.look(client, p); return n == 6 && wrong == "" })
}
