package node

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"qianma/cluster/topology"
	"qianma/cluster/web"
)

// Door is the public HTTP endpoint of one process of the province.
type Door struct {
	Name      string `json:"name"`
	Carrier   string `json:"carrier"`
	Subsystem string `json:"subsystem"`
	URL       string `json:"url"`
}

// DoorsAnswer is the response of GET /v1/doors: the endpoints at both carriers. A page keeps the
// list, so that it can fail over when the process that served it is gone.
type DoorsAnswer struct {
	Province string `json:"province"`
	Process  string `json:"process"`
	Carrier  string `json:"carrier"`
	Doors    []Door `json:"doors"`

	CarrierNames map[string]string `json:"carrier_names,omitempty"` // to show in place of the carriers' labels
}

// Doors lists the processes that pages can reach.
func (b *Base) Doors() []Door {
	t := b.Current()
	out, urls := []Door{}, t.PageURLs()
	for _, p := range t.Processes {
		if url := urls[p.Name]; url != "" {
			out = append(out, Door{p.Name, p.Carrier, p.Subsystem, url})
		}
	}
	return out
}

// DoorsVersion is a digest of Doors. It is the same at all processes that have the same topology.
func (b *Base) DoorsVersion() string { return *b.doorsVersion.Load() }

// serveDoors serves GET /v1/doors, and trusts the origins of all these endpoints.
func (b *Base) serveDoors() {
	var plain, secure atomic.Pointer[DoorsAnswer]
	b.OnTopology(func(t *topology.Topology) {
		b.Web.TrustOnly(append(t.URLs(), t.PageOrigins()...))
		answer := DoorsAnswer{Province: t.Province, Process: b.Config.Name, Carrier: b.Config.Carrier, Doors: b.Doors(), CarrierNames: t.CarrierNames}
		plain.Store(new(answer))
		digested := fmt.Append(nil, answer.Doors)
		if len(t.CarrierNames) > 0 { // otherwise the version equals that of release 0.4
			digested = fmt.Append(digested, t.CarrierNames)
		}
		b.doorsVersion.Store(new(fmt.Sprintf("%.4x", sha256.Sum256(digested))))
		answer.Doors = slices.Clone(answer.Doors)
		for i, d := range answer.Doors { // a page that came over HTTPS may only use HTTPS
			_, address, _ := strings.Cut(d.URL, "://")
			answer.Doors[i].URL = "https://" + address
		}
		secure.Store(&answer)
	})
	b.Web.HandleClass(web.Operations, "GET /v1/doors", func(w http.ResponseWriter, r *http.Request) error {
		if web.Secure(r) && !b.Config.Insecure {
			return web.WriteJSON(w, http.StatusOK, secure.Load())
		}
		return web.WriteJSON(w, http.StatusOK, plain.Load())
	})
}
