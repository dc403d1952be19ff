package nucleic_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/nucleic/internal/findings"
)

// shows waits until an answer has a text.
func (p *province) shows(process, path, text string) {
	p.t.Helper()
	p.until(func() bool { return strings.Contains(p.ok(process, "GET", path, ""), text) })
}

// Goal: what one carrier's display says reaches both carriers, and uploads go on without it.
// Method: the display is a process that answers nothing but the list of diseases.
func TestNucleicLearnsOutbreaksFromDisplayAndGoesOnWithoutIt(t *testing.T) {
	p := emptyProvince(t)
	unicom, mobile := p.add("unicom", 1)[0], p.add("mobile", 1)[0]
	proc := topology.Process{Name: "unicom-display-1", Carrier: "unicom", Subsystem: "display", Ordinal: 1, Node: free(t), HTTP: free(t)}
	p.top.Processes = append(p.top.Processes, proc)
	p.start()
	display, err := node.OpenBase(p.config(proc.Name))
	must(t, err)
	defer display.Close()
	var outbreaks atomic.Pointer[string]
	outbreaks.Store(new(""))
	display.RPC.Permit(map[string]rpc.Callers{findings.MethodDiseases: {Subsystems: []string{"nucleic"}}})
	display.RPC.Handle(findings.MethodDiseases, func(context.Context, []byte) ([]byte, error) {
		return fmt.Appendf(nil, `{"diseases":[{"id":"flu","name":{"en":"Influenza"},"published_at":1,"tests":[{"id":"a"}],"outbreaks":[%s]}]}`, *outbreaks.Load()), nil
	})
	display.Serve()

	now := time.Now()
	row := fmt.Sprintf(`{"tube":"52010012345678","lab":"L1","disease":"flu","test":"a","outcome":"positive","tested_at":%[1]q,"reported_at":%[1]q}`, now.Format(time.RFC3339))
	p.shows(mobile, "/v1/tests", `"outbreak":false`)
	if raw := p.replicate(mobile, "/v1/findings", row); !strings.Contains(raw, `"counted"`) {
		t.Fatalf("before the outbreak: %s", raw)
	}
	if status, raw := p.ask(unicom, "GET", "/v1/findings/tubes/52010012345678", ""); status != http.StatusNotFound {
		t.Fatalf("a tube that was only counted: %d %s", status, raw)
	}
	outbreaks.Store(new(fmt.Sprintf(`{"id":"o1","from":%[1]d,"until":%d,"decided_at":%[1]d}`, now.UnixMilli(), now.Add(time.Hour).UnixMilli())))
	p.shows(unicom, "/v1/tests", `"outbreak":true`)
	must(t, display.Close())
	p.shows(unicom, "/metrics", "qianma_diseases_stalled 1")
	if raw := p.replicate(unicom, "/v1/findings", row); !strings.Contains(raw, `"positive_without_swab"`) {
		t.Fatalf("during it: %s", raw)
	}
	p.shows(mobile, "/v1/findings/tubes/52010012345678", `"outcome":"positive"`)
	p.shows(mobile, "/v1/findings/counts", `"outcome":"positive","count":1}]`)
}
