package display_test

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"qianma/cluster/access"
)

// BenchmarkListSentAgain sends two versions of a list to six displays with real raft and files. It reports
// their CPU for each row, less idle use, until the sender has the list's counts and the jobs have followed.
func BenchmarkListSentAgain(b *testing.B) {
	const people, batch, settle = 10_000, 1000, 3 * time.Second
	nodes["mobile"] = 3
	defer func() { nodes["mobile"] = 1 }()
	p := newProvince(b)
	p.access = "enforce"
	for carrier := range nodes {
		_, err := access.EnsureIssuer(p.dir, carrier, time.Now().Add(-time.Hour))
		must(b, err)
		defer p.middleStore(carrier + "-middlestore-1")()
	}
	keys, err := access.OpenKeys(p.dir, "unicom")
	must(b, err)
	send := func(name string, role access.Role, method, path, body, want string) (location string) {
		pass, err := keys.Issue(p.top.Province, access.Caller{Principal: name, Roles: access.RolesOf(role)}, time.Now(), 0)
		must(b, err)
		status, said, location := p.send("unicom-display-1", pass, method, path, body)
		if status != http.StatusOK || !strings.Contains(said, want) {
			b.Fatalf("%s: %.500s", path, said)
		}
		return location
	}
	measure := func(work func()) (cpu, took float64) {
		var before, after syscall.Rusage
		began := time.Now()
		must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &before))
		work()
		<-time.After(settle)
		must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &after))
		return float64(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()), time.Since(began).Seconds()
	}
	p.open("mobile")
	p.open("unicom")
	for version, added := range []int{people, 0} {
		list := send("zhang", access.Officer, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":"G1","reason":"close_contact","title":"train G1","upload":"%d"}`, version), "")
		<-time.After(settle)
		idle, rested := measure(func() {})
		used, took := measure(func() {
			for first := 0; first < people; first += batch {
				var rows []string
				for n := first; n < first+batch; n++ {
					rows = append(rows, fmt.Sprintf(`{"list":%q,"document":{"kind":"passport","country":"FRA","number":"P%08d"},"name":"张三","phone":"139%08[2]d"}`, strings.TrimPrefix(list, "/v1/lists/"), n))
				}
				ack := "committed"
				if first+batch == people {
					ack = "replicated"
				}
				send("zhang", access.Officer, "POST", "/v1/lists/rows/batch?ack="+ack, `{"rows":[`+strings.Join(rows, ",")+`]}`, `"rejected":0`)
			}
			send("zhang", access.Officer, "GET", list, "", fmt.Sprintf(`"rows":%d,"known":%d`, added, people-added))
		})
		b.ReportMetric((used-idle*took/rested)/1e3/people, fmt.Sprintf("cpu-µs/row-of-version-%d", version+1))
		send("li", access.Approver, "POST", list+"/approval?ack=replicated", fmt.Sprintf(`{"rows":%d}`, added), "")
	}
}
