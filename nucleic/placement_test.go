package nucleic_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/topology"
)

// Goal: every process takes every row and shows the same, while the carriers place their shards
// differently and one of them moves to processes that nobody knew at their start.
func TestAnyProcessAnswersForShardsThatMove(t *testing.T) {
	p := emptyProvince(t)
	p.top.Shards = map[string]int{"nucleic": 3}
	u, m := p.add("unicom", 4), p.add("mobile", 1)
	p.top.Place("unicom", "nucleic", topology.Spread(u, 3))
	p.start()

	sampled, tubes, received := time.Now().UTC().Add(-time.Hour), 0, 0
	check := func() {
		t.Helper()
		names := topology.Names(p.top.Processes)
		for i, name := range names {
			var rows []string
			for range 12 {
				tubes++
				rows = append(rows, fmt.Sprintf(`{"tube":"5201%010d","pool":"5","site":"GY-1","sampled_at":%q,"document":{"kind":"passport","number":"P%07d","country":"GBR"}}`, tubes, sampled.Format(time.RFC3339), tubes))
			}
			body := `{"rows":[` + strings.Join(rows, ",") + `]}`
			p.replicate(name, "/v1/registrations/batch", body)
			neighbour := p.top.Select(p.top.Processes[i].Carrier, "nucleic")[0].Name
			if raw := p.replicate(neighbour, "/v1/registrations/batch", body); !strings.Contains(raw, `"accepted":12`) {
				t.Errorf("%s repeats what %s took: %s", neighbour, name, raw)
			}
		}
		for tube := tubes - 9; tube <= tubes; tube++ {
			p.replicate(u[0], "/v1/receptions", fmt.Sprintf(`{"lab":"lab-1","tubes":["5201%010d"]}`, tube))
			received++
		}
		for _, name := range names {
			p.until(func() bool { return p.services[name].CountIndexed(t.Context(), "lab-1") == received })
			if raw := p.fresh(name, "/v1/worklists/registrations-without-result?lab=lab-1"); strings.Count(raw, `"tube"`) != received {
				t.Errorf("%s shows the lab other than %d tubes: %.300s", name, received, raw)
			}
			for tube := 1; tube <= tubes; tube += 7 {
				if raw := p.fresh(name, fmt.Sprintf("/v1/tubes/5201%010d", tube)); !strings.Contains(raw, `"members":[{`) {
					t.Errorf("%s shows %s", name, raw)
				}
			}
			if raw := p.fresh(name, "/v1/worklists/registrations-without-result?lab=none"); strings.Contains(raw, `"tube"`) {
				t.Errorf("%s does not filter: %.300s", name, raw)
			}
			raw := p.fresh(name, "/v1/worklists/registrations-without-result?limit=1000")
			if got := strings.Count(raw, `"tube"`); got != tubes {
				t.Errorf("%s shows %d tubes of %d: %.300s", name, got, tubes, raw)
			}
			p.ok(name, "GET", "/readyz", "")
		}
	}
	check()
	p.bookEverywhere()

	joined := p.add("mobile", 2)
	p.top.Place("mobile", "nucleic", [][]string{joined[:1], joined[1:], joined[:1]})
	p.start()
	p.until(func() bool {
		return len(member.Pending(t.Context(), p.services[joined[0]].Calls, p.top, "mobile", "nucleic")) == 0
	})
	if left, _ := filepath.Glob(filepath.Join(p.dir, m[0], "replica", "*-[0-9]")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
	must(t, p.services[m[0]].Close())
	p.top.Processes = slices.DeleteFunc(p.top.Processes, func(one topology.Process) bool { return one.Name == m[0] })
	p.start()
	check()
	p.until(func() bool {
		doors := p.ok(u[0], "GET", "/v1/doors", "")
		return strings.Contains(doors, joined[1]) && !strings.Contains(doors, m[0])
	})
}

// bookEverywhere has each process without shard 0 publish a site and sell both carriers' seats of it.
func (p *province) bookEverywhere() {
	start := time.Now().Add(24 * time.Hour).Truncate(time.Hour).Format(time.RFC3339)
	for i, one := range p.top.Processes {
		if slices.Contains(p.top.ShardsAt(one), 0) {
			continue
		}
		p.replicate(one.Name, "/v1/sites/batch", fmt.Sprintf(`{"rows":[{"site":"S%d","name":"n","division":"520102","hours":"24h","seats":2}]}`, i))
		for seat := range 2 {
			p.until(func() bool {
				wish := fmt.Sprintf(`{"site":"S%d","start":%q,"document":{"kind":"passport","number":"B%06d%d","country":"GBR"}}`, i, start, i, seat)
				_, raw := p.ask(one.Name, "POST", "/v1/bookings", wish)
				return strings.Contains(raw, `"confirmed"`)
			})
		}
		if slots := p.ok(one.Name, "GET", fmt.Sprintf("/v1/sites/S%d/slots", i), ""); !strings.Contains(slots, `"free":0,"booked":2`) {
			p.t.Errorf("%s shows %s", one.Name, slots)
		}
	}
}

func (p *province) until(done func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(patience); !done(); <-time.After(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatal("waited in vain")
		}
	}
}
