package middlestore_test

import (
	"testing"
	"time"

	"qianma/cluster/checksum"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
)

// Goal: an erasure and the votes reach a store through the feeds, and its sums show what is left.
func TestAServiceHidesSweepsAndSums(t *testing.T) {
	const name = "mobile-middlestore-1"
	p := newProvince(t)
	p.openNodes(everyNode...)
	p.openStores(name)
	rows := func(process string) map[string]checksum.Sum {
		calls := p.nodes["mobile-vaccine-1"].Calls
		pinned, _ := checksum.Pin(t.Context(), calls, process)
		if sums, _ := pinned.Sum(t.Context(), calls, process); len(sums) == 1 {
			return sums[0].Rows
		}
		return nil
	}
	p.commit("unicom-nucleic-1", registered(1, "T1"), registered(2, "T1"), negative("T1"))
	p.commit("mobile-vaccine-1", dose(1))
	p.until("all is stored", func() bool { return rows(name)["'p'"].Count == 3 && len(rows("mobile-nucleic-1")) > 0 })
	now := time.Now().UnixMilli()
	p.commit("unicom-vaccine-1", retention.Erasure{Person: person(1), Until: now}.Fact())
	p.until("the person is hidden", func() bool { got := p.ask(name, 1); return got.Status == "none" && got.Doses == 0 })
	p.commit("unicom-nucleic-1", retentiontest.Votes(now, nil)...)
	p.commit("mobile-vaccine-1", retentiontest.Votes(now, nil)...)
	p.until("the other alone is left", func() bool { return rows(name)["'p'"].Count == 1 && p.ask(name, 2).Status == "negative" })
}
