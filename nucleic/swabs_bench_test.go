package nucleic_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
)

// BenchmarkSwabs gives one replica pools of ten and their results, and reports the CPU for each person. A booth sends
// its swabs one at a time, or as a backlog in batches.
func BenchmarkSwabs(b *testing.B) {
	const pool, batch, inBatches, singly = 10, 200, 20_000, 400
	s := openAlone(b)
	s.until(func(machine.Reader) bool { return s.Replica.Rules(0) > 0 })
	sampled, tested := time.Now().Add(-5*time.Hour).Format(time.RFC3339), time.Now().Format(time.RFC3339)
	swab := func(n int) string {
		return fmt.Sprintf(`{"tube":"GY%08d","pool":10,"site":"520103-01","sampled_at":%q,"document":{"kind":"passport","country":"FRA","number":"P%08d"}}`, n/pool, sampled, n)
	}
	result := func(n int) string {
		return fmt.Sprintf(`{"tube":"GY%08d","lab":"lab-1","outcome":"negative","tested_at":%q,"reported_at":%q}`, n/pool, tested, tested)
	}
	send := func(path string, first, count, step int, row func(int) string) {
		var rows []string
		for n := first; n < first+count; n += step {
			rows = append(rows, row(n))
		}
		s.ask("POST", path+"?ack=committed", `{"rows":[`+strings.Join(rows, ",")+`]}`)
	}
	s.measure("batched", inBatches, batch, func(n int) { send("/v1/registrations/batch", n, batch, 1, swab) })
	s.measure("result", inBatches, batch*pool, func(n int) { send("/v1/results/batch", n, batch*pool, pool, result) })
	s.measure("single", singly, 1, func(n int) { s.ask("POST", "/v1/registrations?ack=committed", swab(inBatches+n)) })
}
