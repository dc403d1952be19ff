package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"qianma/cluster/monitor"
	"qianma/cluster/topology"
	"qianma/cluster/web"
)

// Config is a daemon's whole configuration. `qianma up` writes one as JSON for each process; a
// production unit file points at one written by hand.
type Config struct {
	Name      string `json:"name"`      // of this process in the topology: "unicom-nucleic-1"
	Carrier   string `json:"carrier"`   // "unicom"
	Subsystem string `json:"subsystem"` // "nucleic"
	Dir       string `json:"dir"`       // this process's own data directory
	Listen    string `json:"listen"`    // host:port for raft and RPC
	HTTP      string `json:"http"`      // host:port for the public HTTP API
	Topology  string `json:"topology"`  // file: every process of the province
	Secrets   string `json:"secrets"`   // directory with person.key, the QR signing keys and the issuers of access tokens

	CA       string `json:"ca"`       // PEM file: the province's CA
	Cert     string `json:"cert"`     // PEM file: this process's certificate
	Key      string `json:"key"`      // PEM file: its private key
	Insecure bool   `json:"insecure"` // node-to-node traffic in plain text: never outside a test

	NATS []string `json:"nats"` // URLs of this carrier's NATS servers; empty: facts are pulled
	Etcd []string `json:"etcd"` // endpoints of this carrier's etcd; empty: the topology file alone

	// Access says how to treat callers without a valid access token: observe lets them in and
	// counts them, enforce refuses them. Empty: enforce.
	Access string `json:"access,omitempty"`

	// Grants says whether a grant of officer, approver or operator takes one-operator or
	// two-operators. Empty: one.
	Grants string `json:"grants,omitempty"`

	// HourlyLimits bound the people, outsiders and sign_in_codes of each principal in an hour. A missing limit is the default; 0 lifts it.
	HourlyLimits map[string]int `json:"hourly_limits,omitempty"`

	// Operations is the address of the operators' listener, separate from the public port: the path
	// of a Unix socket or host:port. Empty: operations.sock in Dir.
	Operations string `json:"operations,omitempty"`

	// Proxies are the reverse proxies that terminate TLS, as addresses or networks: where access is
	// enforced, other machines must use HTTPS.
	Proxies []string `json:"proxies,omitempty"`

	// Names are the host names under which browsers and programs reach this process, besides
	// addresses and the names in the operator's own certificate. "*.example" matches every direct
	// subdomain. Where access is enforced, a request for another name is refused.
	Names []string `json:"names,omitempty"`

	// Division is the province's own code of GB/T 2260, "520000", which tells its decisions
	// and divisions from those of other provinces. Empty: all count alike.
	Division string `json:"division,omitempty"`

	// LastKnownMiB bounds a display's last-known copy on disk. 0: 16 GiB.
	LastKnownMiB int `json:"last_known_mib,omitempty"`

	// Serves limits the process to some of its subsystem's services, named as the subsystem names
	// them. Empty: everything.
	Serves []string `json:"serves,omitempty"`

	// DialFrom is a local address that outgoing node-to-node connections are
	// bound to, so that a fault proxy can tell callers apart. Empty: any.
	DialFrom string `json:"dial_from,omitempty"`
	// Via replaces the address of a process for this one alone (name ->
	// host:port): how a fault proxy is put on a link. Empty: the topology's.
	Via map[string]string `json:"via,omitempty"`

	// Traces is the collector that spans of single subjects go to (package trace), such as
	// http://10.188.0.1:4318. Empty: there are none.
	Traces      string  `json:"traces,omitempty"`
	TracesRatio float64 `json:"traces_ratio,omitempty"` // share of subjects; 0: trace.Ratio
	// Subject finds whom a fact is about. The subsystem sets it; it is not in the file.
	Subject func(fact []byte) (name []byte, kind string) `json:"-"`

	// Alerts are the rules that the process checks on itself. The program sets them; they are not
	// in the file. Nil: it takes no samples, and GET /v1/monitor stays empty.
	Alerts []monitor.Rule `json:"-"`
	// Diagnose answers POST /v1/diagnosis. The program sets it.
	Diagnose func(time.Time, *topology.Topology, monitor.Look) any `json:"-"`
	// Charted name the subsystem's own metrics of which GET /v1/monitor keeps an hour.
	Charted []string `json:"-"`

	// Stopping, if set, is called by Base.Fatal, also while the process opens its stores.
	Stopping func(why error) `json:"-"`

	// Drills lets drills break this process from inside (package mishap). Without it, drills cannot
	// reach the process, so leave it out where no drills should run.
	Drills bool `json:"drills,omitempty"`

	MemoryMiB int    `json:"memory_mib"` // soft limit of the Go heap, not counting memory for waiting connections; 0: 256
	Procs     int    `json:"procs"`      // processors that run Go code at once; 0: all
	LogLevel  string `json:"log_level"`  // debug, info, warn, error; empty: info
}

// Load reads a configuration file and validates it.
func Load(path string) (Config, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return Config{}, err
	}
	var c Config
	if err := json.Unmarshal(raw, &c); err != nil {
		return Config{}, fmt.Errorf("config %s: %w", path, err)
	}
	return c, c.Validate()
}

// Validate reports every fault at once.
func (c *Config) Validate() error {
	var faults []error
	need := func(name, value string) {
		if value == "" {
			faults = append(faults, fmt.Errorf("%s is empty", name))
		}
	}
	need("name", c.Name)
	need("carrier", c.Carrier)
	need("subsystem", c.Subsystem)
	need("dir", c.Dir)
	need("http", c.HTTP)
	need("topology", c.Topology)
	if !c.Insecure {
		need("ca", c.CA)
		need("cert", c.Cert)
		need("key", c.Key)
	}
	_, err := web.ParseProxies(c.Proxies)
	return errors.Join(append(faults, err)...)
}
