package nucleic_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/topology"
)

// Goal: until a backup's facts are loaded, no process says that a worklist is empty; then every process does.
// Method: the province has no display. Each shard has one holder, and the third process holds no shard.
func TestNoEmptyWorklistBeforeTheFactsOfABackup(t *testing.T) {
	p := emptyProvince(t)
	p.top.Carriers, p.top.Shards = []string{"unicom"}, map[string]int{"nucleic": 2}
	names := p.add("unicom", 3)
	p.top.Place("unicom", "nucleic", [][]string{names[:1], names[1:2]})
	p.start()
	for tube := range 32 {
		p.ok(names[0], "POST", "/v1/registrations", fmt.Sprintf(
			`{"tube":"5201%010d","pool":"5","site":"GY-1","sampled_at":%q,"document":{"kind":"passport","number":"P%07[1]d","country":"GBR"}}`,
			tube, time.Now().Add(-time.Hour).Format(time.RFC3339)))
	}
	counts := map[string]uint64{"unicom/nucleic/2/1": 0, "unicom/vaccine/0/1": 9} // a retired shard, and another subsystem
	var backup [2][]fact.Block
	for shard := range backup {
		replica := p.services[names[shard]].Replica
		for origin, mark := range replica.Marks(shard) {
			blocks, err := replica.Blocks(shard, origin, 0, 1<<20)
			must(t, err)
			counts[origin.String()], backup[shard] = mark.Seq, append(backup[shard], blocks...)
		}
	}
	floor, err := json.Marshal(counts)
	must(t, err)
	p.stop()
	for _, name := range names {
		dir := filepath.Join(p.dir, name)
		must(t, os.RemoveAll(dir))
		must(t, os.Mkdir(dir, 0o700))
		must(t, os.WriteFile(filepath.Join(dir, topology.RestoredFile), floor, 0o600))
	}

	const emptyList = "/v1/worklists/results-without-registration"
	wantRefusals := func(when string) {
		t.Helper()
		for _, name := range names {
			p.until(func() bool {
				status, raw := p.askOnce(name, "GET", emptyList, "")
				if status == http.StatusOK {
					t.Fatalf("%s, %s answers %s", when, name, raw)
				}
				return strings.Contains(raw, "cannot say that no tube waits")
			})
		}
	}
	load := func(shard int, blocks []fact.Block) {
		p.until(func() bool {
			return member.Restore(t.Context(), p.services[names[2]].Calls, names[shard], shard, blocks) == nil
		})
	}
	p.start()
	wantRefusals("before any fact")
	load(0, backup[0])
	load(1, backup[1][:len(backup[1])-1])
	wantRefusals("without the last block")
	p.stop()
	p.start()
	wantRefusals("after a restart")
	load(1, backup[1])
	for range 2 {
		for _, name := range names {
			if raw := p.fresh(name, emptyList); !strings.Contains(raw, `"stale":false`) {
				t.Errorf("after the restore, %s answers %s", name, raw)
			}
		}
		p.stop()
		p.start()
	}
}
