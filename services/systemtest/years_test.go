//go:build system

package systemtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// TestThreeYears puts the clocks of all processes ahead, a day at a time, for three
// years. Every month has its testing day, whose people both carriers know, and one
// process after another starts anew: it reaches its peers only with certificates
// that count. Codes are asked for without a pause, and each is answered. The short
// form goes past the end of the first certificates, two months at a time.
func TestThreeYears(t *testing.T) {
	w := startObserving(t)
	processes := w.processes()
	began := time.Now()
	first := w.day(20, 1)
	w.upload("registrations", filepath.Join(first, "registrations.csv"), "--carrier", "unicom")
	stop := w.asking(people(t, first, 1)[0])
	months, step := 36, 1
	if testing.Short() {
		months, step = 14, 2
	}
	for month := step; month <= months; month += step {
		for day := (month - step) * 30; day < month*30; day++ {
			w.setClocks(processes, day+1)
		}
		today := began.Add(time.Duration(month*30) * 24 * time.Hour)
		w.living(processes, today)
		// A month has room for what is renewed in its course.
		eventually(t, "certificates and keys are renewed", func() bool { return !w.late() })
		w.must("restart", processes[month%len(processes)])
		w.month(today, month)
	}
	stop()
	w.equal()
}

// month uploads a day's tests at one carrier, and has the other show them with a
// token that counts.
func (w *world) month(today time.Time, n int) {
	w.t.Helper()
	dir := w.day(20, n+1, "--day", today.Add(-24*time.Hour).Format(time.DateOnly))
	carrier := []string{"unicom", "mobile"}[n%2]
	accepted, duplicate, _, _, rows := totals(w.t, w.upload("registrations", filepath.Join(dir, "registrations.csv"), "--carrier", carrier))
	if accepted+duplicate != rows {
		w.t.Errorf("month %d: %d of %d registrations accepted", n, accepted, rows)
	}
	d := people(w.t, dir, 1)[0]
	eventually(w.t, "both carriers know the test, and each other's tokens", func() bool {
		both, err := w.code(d)
		if err != nil || len(both) != 2 || both["unicom"].Nucleic == nil || both["unicom"].gist() != both["mobile"].gist() {
			return false
		}
		return w.counts("mobile-display-1", both["unicom"].Token) && w.counts("unicom-display-1", both["mobile"].Token)
	})
}

// counts asks a display whether a token is good, by the province's time.
func (w *world) counts(display, token string) bool {
	body, err := json.Marshal(map[string]string{"token": token})
	if err != nil {
		w.t.Fatal(err)
	}
	res, err := client.Post(w.url(display)+"/v1/verify", "application/json", bytes.NewReader(body))
	if err != nil {
		return false
	}
	defer res.Body.Close()
	var v struct {
		Valid bool `json:"valid"`
	}
	return json.NewDecoder(res.Body).Decode(&v) == nil && v.Valid
}

// processes are those with a clock that can be put ahead.
func (w *world) processes() (names []string) {
	for _, subsystem := range []struct {
		name  string
		count int
	}{{"nucleic", 3}, {"display", 3}, {"vaccine", 3}, {"middlestore", 2}, {"places", 3}, {"codeserver", 1}} {
		optional := subsystem.name == "places" || subsystem.name == "codeserver"
		if _, err := os.Stat(filepath.Join(w.data, "unicom", "unicom-"+subsystem.name+"-1")); err != nil && optional {
			continue
		}
		for i := range subsystem.count {
			for _, carrier := range []string{"unicom", "mobile"} {
				names = append(names, fmt.Sprintf("%s-%s-%d", carrier, subsystem.name, i+1))
			}
		}
	}
	return names
}

// setClocks puts the clocks of all processes so many days ahead of the machine's.
func (w *world) setClocks(processes []string, days int) {
	w.t.Helper()
	order, err := json.Marshal(map[string]any{
		"id": "years", "kind": "clock-jump", "jump": fmt.Sprintf("%dh", days*24),
		"at": time.Now().Add(-time.Second), "until": time.Now().Add(time.Hour),
	})
	if err != nil {
		w.t.Fatal(err)
	}
	var wg sync.WaitGroup
	for _, name := range processes {
		wg.Go(func() {
			if err := w.order(name, order); err != nil {
				w.t.Errorf("%s: %v", name, err)
			}
		})
	}
	wg.Wait()
}

// order lays an order before a process, whole, and has it look. One that is just
// starting finds it by itself.
func (w *world) order(name string, order []byte) error {
	carrier, _, _ := strings.Cut(name, "-")
	dir := filepath.Join(w.data, carrier, name, "mishaps")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, ".years"), order, 0o600); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(dir, ".years"), filepath.Join(dir, "years.json")); err != nil {
		return err
	}
	if res, err := w.client().Get(w.url(name) + "/v1/mishaps"); err == nil {
		res.Body.Close()
	}
	return nil
}

// living waits until every process is ready and has come to the day.
func (w *world) living(processes []string, today time.Time) {
	w.t.Helper()
	for _, name := range processes {
		eventually(w.t, name+" is ready, and it is "+today.Format(time.DateOnly), func() bool {
			res, err := client.Get(w.url(name) + "/readyz")
			if err != nil {
				return false
			}
			defer res.Body.Close()
			now, err := time.Parse(time.RFC3339Nano, res.Header.Get("Qianma-Time"))
			return err == nil && res.StatusCode == http.StatusOK && now.After(today.Add(-time.Hour))
		})
	}
}

// late reports whether something should long have been renewed.
func (w *world) late() bool {
	out, err := w.try("status", "-o", "json")
	var r struct {
		Ends []struct {
			Late bool `json:"late"`
		} `json:"ends"`
	}
	if err != nil || json.Unmarshal([]byte(out), &r) != nil || len(r.Ends) == 0 {
		return true
	}
	for _, e := range r.Ends {
		if e.Late {
			return true
		}
	}
	return false
}

// asking asks both carriers for a person's code again and again, until the end is
// asked for, and wants an answer each time.
func (w *world) asking(d document) (end func()) {
	var over atomic.Bool
	var wg sync.WaitGroup
	asked := 0
	wg.Go(func() {
		for ; !over.Load(); asked++ {
			if both, err := w.code(d); err != nil || len(both) != 2 || both["unicom"].Colour == "" || both["mobile"].Colour == "" {
				w.t.Errorf("a code was not answered: %v %v", both, err)
			}
		}
	})
	return func() {
		over.Store(true)
		wg.Wait()
		w.t.Logf("%d codes were asked for at both carriers", asked)
	}
}
