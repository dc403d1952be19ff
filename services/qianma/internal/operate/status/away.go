package status

import (
	"encoding/json"
	"slices"
	"strings"
)

// Away describes a carrier's external NATS or etcd server that some processes cannot use.
type Away struct {
	Server    string   `json:"server"` // NATS or etcd
	Carrier   string   `json:"carrier"`
	Processes []string `json:"processes"`
	Refusal   string   `json:"refusal,omitempty"` // the error of a NATS server that is reachable but creates no streams
}

func (a Away) String() string {
	trouble, effect := "is not reached by ", "facts are pulled, about a second later"
	if a.Refusal != "" {
		trouble = "makes no streams (" + a.Refusal + ") for "
	}
	if a.Server == "etcd" {
		effect = "addresses come from files"
	}
	return a.Server + " of " + a.Carrier + " " + trouble + strings.Join(a.Processes, ", ") + ": " + effect
}

// unusableServers returns the external servers that processes report as unusable. It returns nil if the province has
// backbones, because they report their own state.
func unusableServers(processes []Process) (out []Away) {
	if slices.ContainsFunc(processes, func(p Process) bool { return p.Subsystem == "backbone" }) {
		return nil
	}
	note := func(server string, p Process, reached *bool, refusal string) {
		if reached == nil || (*reached && refusal == "") {
			return
		}
		i := slices.IndexFunc(out, func(a Away) bool { return a.Server == server && a.Carrier == p.Carrier && a.Refusal == refusal })
		if i < 0 {
			i, out = len(out), append(out, Away{Server: server, Carrier: p.Carrier, Refusal: refusal})
		}
		out[i].Processes = append(out[i].Processes, p.Name)
	}
	for _, p := range processes {
		var reported struct {
			Broker, Registry *bool
			Refusal          string `json:"broker_refusal"`
		}
		if json.Unmarshal(p.Status, &reported) == nil {
			note("NATS", p, reported.Broker, reported.Refusal)
			note("etcd", p, reported.Registry, "")
		}
	}
	return out
}
