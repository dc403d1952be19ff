package up

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"slices"

	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/supervise"
)

const orderBytesMax = 64 << 10

// serveMishaps lets a drill add, list and withdraw the injected faults (orders) of this host's processes. The
// supervisor serves these routes because a fault, such as a full disk, can keep its process down.
func (d *hostAPI) serveMishaps(mux *http.ServeMux) {
	handle := func(pattern string, do func(r *http.Request, p topology.Process, dir string) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			p, known := d.t.Topology.Find(r.PathValue("name"))
			if !known || !slices.Contains(d.t.Host.Processes, p.Name) {
				supervise.Answer(w, nil, problem.New(problem.NotFound, "no process here is called "+r.PathValue("name"), "qianma processes lists the names"))
				return
			}
			answer, err := do(r, p, mishap.Dir(d.t.Process(p)))
			supervise.Answer(w, answer, err)
		})
	}
	handle("GET /mishaps/{name}", func(_ *http.Request, _ topology.Process, dir string) (any, error) { return mishap.Read(dir) })
	handle("POST /mishaps/{name}", d.giveOrder)
	handle("DELETE /mishaps/{name}/{id}", func(r *http.Request, _ topology.Process, dir string) (any, error) {
		orders, err := mishap.Read(dir)
		for _, o := range orders {
			if o.ID == r.PathValue("id") {
				err = mishap.Remove(dir, o.ID)
			}
		}
		return struct{}{}, err
	})
}

func (d *hostAPI) giveOrder(r *http.Request, p topology.Process, dir string) (any, error) {
	var config struct{ Drills bool }
	raw, err := os.ReadFile(d.t.Config(p))
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(raw, &config) != nil || !config.Drills {
		return nil, problem.New(problem.Unsupported, p.Name+" was not started for drills", "apply a province.yaml with drills: true")
	}
	var o mishap.Order
	if err := json.NewDecoder(io.LimitReader(r.Body, orderBytesMax)).Decode(&o); err != nil {
		return nil, problem.Wrap(err, problem.Malformed, "the order cannot be read", "run the drill with the same release as the hosts")
	}
	if o.Kind.Corrupts() {
		return nil, problem.New(problem.Unsupported, "a deployed province refuses "+string(o.Kind)+", which damages data", "run this drill on a province of one machine: qianma up")
	}
	return struct{}{}, mishap.Write(dir, o)
}
