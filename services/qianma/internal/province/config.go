package province

// config is a daemon's configuration file. The daemons declare the same fields in cluster/node and cluster/backbone,
// and a test compares this type with both. It is repeated here so that the command-line tool need not link those
// packages.
type config struct {
	Name         string            `json:"name"`
	Carrier      string            `json:"carrier"`
	Subsystem    string            `json:"subsystem"`
	Dir          string            `json:"dir"`
	Listen       string            `json:"listen"`
	HTTP         string            `json:"http"`
	Topology     string            `json:"topology"`
	Secrets      string            `json:"secrets"`
	CA           string            `json:"ca"`
	Cert         string            `json:"cert"`
	Key          string            `json:"key"`
	Insecure     bool              `json:"insecure"`
	NATS         []string          `json:"nats"`
	Etcd         []string          `json:"etcd"`
	Access       string            `json:"access,omitempty"`
	Grants       string            `json:"grants,omitempty"`
	HourlyLimits map[string]int    `json:"hourly_limits,omitempty"`
	Proxies      []string          `json:"proxies,omitempty"`
	Names        []string          `json:"names,omitempty"`
	Division     string            `json:"division,omitempty"`
	Serves       []string          `json:"serves,omitempty"`
	Traces       string            `json:"traces,omitempty"`
	Ratio        float64           `json:"traces_ratio,omitempty"`
	DialFrom     string            `json:"dial_from,omitempty"`
	Via          map[string]string `json:"via,omitempty"`
	Drills       bool              `json:"drills,omitempty"`
	LogLevel     string            `json:"log_level,omitempty"`
	LastKnownMiB int               `json:"last_known_mib,omitempty"`
	MemoryMiB    int               `json:"memory_mib"`
	Procs        int               `json:"procs"`
}
