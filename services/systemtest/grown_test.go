//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// renew gives each carrier a host with a display, a middle store and a backbone, and one with
// nucleic and vaccine for each of the numbers. Mobile takes three at most.
func (f *farm) renew(numbers ...int) {
	text := "province: guizhou\ndivision: \"520000\"\nssh: me\nshards: {nucleic: 2, vaccine: 1}\nhosts:\n"
	for i, carrier := range []string{"unicom", "mobile"} {
		for _, n := range append([]int{0}, numbers[:min(len(numbers), 4-i)]...) {
			runs, folder := "nucleic, vaccine", fmt.Sprint(f.data, "-", carrier, n)
			if f.hosts[folder] = true; n == 0 {
				runs = "display, middlestore, backbone"
			}
			text += fmt.Sprintf("  %s%d: {carrier: %[1]s, address: 127.48.%[3]d.%d, folder: %s, runs: [%s]}\n", carrier, n, os.Getpid()%250, 10*i+n+1, folder, runs)
		}
	}
	t := f.t.(*testing.T)
	login := writeFile(t, f.data+"-login", "#!/bin/sh\nshift\nexec sh -c \"$1\"\n")
	t.Log(f.must("apply", writeFile(t, f.data+".yaml", text), "--yes", "--ssh", login, "--wait", patience.String()))
}

// sendAs repeats a request until a process takes or refuses it.
func (f *farm) sendAs(pass, process, path, body string) (r reply) {
	eventually(f.t, process+" answers "+path, func() bool {
		req, _ := http.NewRequest(map[bool]string{true: "GET", false: "POST"}[body == ""], f.url(process)+path, strings.NewReader(body))
		req.Header = http.Header{"Authorization": {"Bearer " + pass}, "Content-Type": {"application/json"}}
		res, err := client.Do(req)
		if err != nil {
			return false
		}
		defer res.Body.Close()
		r = reply{status: res.StatusCode, header: res.Header}
		return json.NewDecoder(res.Body).Decode((*json.RawMessage)(&r.body)) == nil && r.status < http.StatusTooManyRequests
	})
	return r
}

// TestMovesToHostsThatNobodyKnew replaces every host of nucleic and vaccine under enforce, while
// a correction waits. Then all tests are lost, and only the displays' folders are left.
func TestMovesToHostsThatNobodyKnew(t *testing.T) {
	if testing.Short() {
		t.Skip("make moves runs it")
	}
	f := newFarm(t)
	f.renew(1)
	m := &table{t: t, bases: map[string]string{"display": f.url("unicom-display-1")}, passes: map[string]string{}}
	raw, _ := os.ReadFile(filepath.Join(f.data, "secrets", "passes", "operator.pass"))
	m.operator = strings.TrimSpace(string(raw))
	second := writeFile(t, f.data+"-second", m.pass("operator", place{division: "520000"}))
	m.pass("booth", home)
	m.pass("lab", home)
	for _, at := range []place{home, away} {
		for _, role := range []string{"officer", "approver"} {
			granted := m.say("/v1/access/grants", m.operator, map[string]any{"principal": principal(role, at), "roles": []string{role}, "division": at.division})
			eventually(t, "the grant is confirmed", func() bool { _, err := f.try("access", "confirm", granted.Grant, "--pass", second); return err == nil })
			dir := filepath.Join(t.TempDir(), "device")
			eventually(t, "its device is enrolled", func() bool { _, err := f.try("access", "enrol", granted.Code, "--out", dir); return err == nil })
			raw, _ := os.ReadFile(filepath.Join(dir, "pass"))
			m.passes[principal(role, at)] = strings.TrimSpace(string(raw))
		}
	}
	wants := func(want, role string, at place, process, path, body string) reply {
		t.Helper()
		r := f.sendAs(m.pass(role, at), process, path, body)
		if !strings.Contains(string(r.body), want) {
			t.Errorf("%s of %s lacks %s: %d %.700s", path, process, want, r.status, r.body)
		}
		return r
	}
	who := func(n int) string { raw, _ := json.Marshal(residentOf(n).whole()); return `"document":` + string(raw) }
	const far, replicated = "?ack=replicated&wait=30s", `"level":"replicated"`
	positive := func(process string, n int) {
		wants(replicated, "booth", home, process, "/v1/registrations"+far, fmt.Sprintf(`{"tube":%q,"pool":1,"site":%q,%s,"sampled_at":%q}`, tubeOf(0, n), home.unit, who(n), lately()))
		wants(replicated, "lab", home, process, "/v1/results"+far, fmt.Sprintf(`{"tube":%q,"lab":%q,"outcome":"positive","tested_at":%[3]q,"reported_at":%[3]q}`, tubeOf(0, n), home.unit, lately()))
	}
	shows := func(n int, colour string) {
		eventually(t, fmt.Sprint(n, " is ", colour), func() bool { both, _ := f.code(residentOf(n)); return both["unicom"].Colour == colour })
	}
	positive("unicom-nucleic-1", 0)
	positive("mobile-nucleic-1", 1)
	waits := wants("awaits_approval", "officer", home, "unicom-nucleic-1", "/v1/corrections", fmt.Sprintf(`{"tube":%q,%s,"reason":"wrong person"}`, tubeOf(0, 0), who(0)))
	_, proposal, _ := strings.Cut(waits.header.Get("Location"), "proposal=")

	f.renew(2, 3, 4, 5)
	f.says("proposed "+proposal, "audit", "search", "--by", principal("officer", home))
	f.says("result of tube "+tubeOf(0, 1), "audit", "search", "--by", principal("lab", home))
	if out, err := (&world{t: t, data: f.data + "-unicom2"}).try("audit", "verify"); err != nil {
		t.Errorf("the heir's logs: %v\n%s", err, out)
	}
	approval := fmt.Sprintf(`{"proposal":%q}`, proposal)
	for n := 1; n <= 4; n++ { // url counts the processes that there are
		process := fmt.Sprint("unicom-nucleic-", n)
		wants("scope_forbidden", "approver", away, process, "/v1/approvals", approval)
		wants("scope_forbidden", "officer", away, process, "/v1/corrections", fmt.Sprintf(`{"tube":%q,%s,"reason":"wrong person"}`, tubeOf(0, 1), who(1)))
		wants(proposal, "approver", home, process, "/v1/approvals", "")
		positive(process, n+1)
		wants(replicated, "booth", home, fmt.Sprint("unicom-vaccine-", n), "/v1/doses"+far,
			fmt.Sprintf(`{%s,"product":"BBIBP-CorV","batch":"202108B2715","dose":%d,"site":%q,"day":"2021-0%[2]d-01"}`, who(9), n, home.unit))
	}
	shows(0, "red")
	wants(replicated, "approver", home, "mobile-nucleic-2", "/v1/approvals"+far, approval)
	shows(0, "green")
	shows(3, "red")
	eventually(t, "the county is told to call a new positive", func() bool {
		return strings.Contains(string(f.sendAs(m.pass("officer", home), "unicom-display-1", "/v1/tasks", "").body), tubeOf(0, 3))
	})
	var dosed struct{ Person string }
	f.post("unicom-display-1", "/v1/persons/resolve", map[string]any{"document": residentOf(9).whole()}, &dosed)
	doses := func(want int) {
		for _, process := range []string{"unicom-vaccine-1", "unicom-vaccine-2", "unicom-vaccine-3", "unicom-vaccine-4", "mobile-vaccine-2"} {
			eventually(t, fmt.Sprint(process, " shows ", want, " doses"), func() bool {
				var shown struct{ Count *int }
				f.get(process, "/v1/persons/"+dosed.Person+"/doses", &shown)
				return shown.Count != nil && *shown.Count == want
			})
		}
	}
	doses(4)
	wants("accepted", "officer", home, "unicom-display-1", "/v1/citizens", fmt.Sprintf(`{%s,"name":"Li","division":%q}`, who(9), home.division))
	waits = wants("awaits_approval", "officer", home, "unicom-display-1", "/v1/erasures", fmt.Sprintf(`{%s,"source":%q}`, who(9), home.division))
	_, proposal, _ = strings.Cut(waits.header.Get("Location"), "proposal=")
	wants("accepted", "approver", home, "unicom-display-1", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, proposal))
	doses(0)
	f.says("equal in depth", "verify", "--deep", "--wait", patience.String())
	f.must("backup", f.data+"-backups")

	eventually(t, "the display's host notes that there are tests", func() bool {
		noted, _ := filepath.Glob(f.data + "-unicom0/held/*nucleic*")
		return len(noted) > 0
	})
	lost := []string{"unicom-middlestore-1", "mobile-middlestore-1", "unicom-nucleic-2", "unicom-nucleic-3", "unicom-nucleic-4", "unicom-nucleic-5",
		"mobile-nucleic-2", "mobile-nucleic-3", "mobile-nucleic-4"}
	f.must(append([]string{"stop"}, lost...)...)
	for _, name := range lost {
		for _, part := range []string{"replica", "store"} {
			dirs, _ := filepath.Glob(filepath.Join(f.data+"-*", "*", name, part))
			for _, dir := range dirs {
				if err := os.RemoveAll(dir); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	f.must(append([]string{"start"}, lost...)...)
	eventually(t, "the empty store answers", func() bool {
		var store struct{ Answers bool }
		return f.tryGet(lost[0], "/v1/status", &store) == nil && store.Answers
	})
	if both, err := f.code(residentOf(2)); err != nil || both["unicom"].Colour == "green" {
		t.Errorf("whose positive is lost is %s: %v", both["unicom"].gist(), err)
	}
}
