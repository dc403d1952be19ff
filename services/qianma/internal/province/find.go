package province

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
)

// Subsystems lists all subsystems in display order.
var Subsystems = catalog.Names()

// Nodes returns the subsystems that store facts and serve the access and audit routes, front ends first.
func Nodes() []string {
	names := catalog.OfKind(catalog.Raft, catalog.ReadModel)
	slices.SortStableFunc(names, func(a, b string) int { return Stage(b) - Stage(a) })
	return names
}

// And joins names as in a sentence: "a, b and c".
func And(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// Province has the addresses of a province's public HTTP APIs, by carrier and subsystem.
type Province struct {
	Name     string                         `json:"province"`
	Data     string                         `json:"data"` // its data directory; "" when it is not on this machine
	Carriers map[string]map[string][]string `json:"carriers"`

	// ID identifies the province uniquely. It stays the same after a restore or a move.
	ID string `json:"id,omitempty"`

	// Authority is the province's CA certificate in PEM, for HTTPS clients.
	Authority string `json:"authority,omitempty"`

	Passes *access.Passes `json:"-"` // access tokens for requests; may be nil
}

// Client returns an HTTP client that sends the province's access tokens. If a role is given, it always sends that
// role's token.
func (p *Province) Client(next http.RoundTripper, as ...access.Role) *http.Client {
	return &http.Client{Transport: p.Passes.Transport(next, as...)}
}

// API returns a client that fails over between nodes, with a timeout for each attempt. A non-empty carrier limits it
// to that carrier.
func (p *Province) API(carrier string, timeout time.Duration, as ...access.Role) *client.Client {
	endpoints := p.Carriers
	if carrier != "" {
		endpoints = client.Endpoints{carrier: p.Carriers[carrier]}
	}
	return &client.Client{Endpoints: endpoints, Prefer: Carriers[0], HTTP: p.Client(nil, as...), Timeout: timeout}
}

// Flags select the province on which a command acts.
type Flags struct {
	Data      string   `help:"Data directory of the province." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Endpoints string   `help:"File of endpoints (endpoints.json of 'qianma up'), instead of a data directory." placeholder:"FILE" type:"path" env:"QIANMA_ENDPOINTS"`
	Pass      string   `help:"File of an access token to send, instead of those of the data directory." placeholder:"FILE" type:"path" env:"QIANMA_PASS"`
	Endpoint  []string `help:"One endpoint, instead of a data directory: URL, or CARRIER/SUBSYSTEM=URL. Repeatable." placeholder:"URL" sep:"none"`
}

// Find returns the selected province. It makes requests only to identify bare --endpoint URLs.
func (f Flags) Find(ctx context.Context) (*Province, error) {
	p, err := f.find(ctx)
	if err == nil {
		p.Passes = f.Passes()
		p.Passes.Authority = cmp.Or(p.Authority, p.Passes.Authority)
	}
	return p, err
}

// FindWith is Find for a command that needs an optional subsystem.
func (f Flags) FindWith(ctx context.Context, subsystem string) (*Province, error) {
	p, err := f.Find(ctx)
	if err == nil && !slices.ContainsFunc(Carriers, func(c string) bool { return len(p.Carriers[c][subsystem]) > 0 }) {
		err = problem.New(problem.NotFound, "the province does not run "+subsystem+", or its endpoints here are from before; nothing was done",
			"its operators add it with qianma up --with "+subsystem+", or with: ["+subsystem+"] in province.yaml")
	}
	return p, err
}

func (f Flags) find(ctx context.Context) (*Province, error) {
	switch {
	case len(f.Endpoint) > 0:
		return fromURLs(ctx, f.Passes(), f.Endpoint)
	case f.Endpoints != "":
		return load(f.Endpoints)
	}
	return Find(f.Data)
}

// Find returns the province of a data directory, with its access tokens. The province need not be running.
func Find(data string) (*Province, error) {
	if err := Layout(data).RefuseClosed(); err != nil {
		return nil, err
	}
	p, err := load(Layout(data).Endpoints())
	if errors.Is(err, os.ErrNotExist) && Layout(data).HasKeysOnly() {
		return nil, problem.Wrap(err, problem.NotFound, data+" has a province's keys, but not its hosts", "fetch the rest from any running host with: qianma adopt province.yaml")
	}
	if errors.Is(err, os.ErrNotExist) {
		return nil, problem.Wrap(err, problem.NotFound, "there is no province in "+data,
			"make one with: qianma up --data "+data+", or name another with --data DIR, --endpoints FILE or --endpoint URL")
	}
	if err == nil {
		p.Passes = PassesIn(data)
	}
	return p, err
}

func load(path string) (*Province, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p := new(Province)
	if err := json.Unmarshal(raw, p); err != nil {
		return nil, problem.Wrap(err, problem.Malformed, "the endpoints in "+path+" cannot be read", "write them again with: qianma up")
	}
	return p, nil
}

// URLs returns the base URLs of a subsystem at a carrier, in order; an empty
// carrier means all.
func (p *Province) URLs(carrier, subsystem string) []string {
	var out []string
	for _, c := range p.Names() {
		if carrier == "" || carrier == c {
			out = append(out, p.Carriers[c][subsystem]...)
		}
	}
	return out
}

// Names returns the carriers' names: unicom, then mobile, then any others in alphabetical order.
func (p *Province) Names() []string {
	var out []string
	for c := range p.Carriers {
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b string) int {
		if d := rank(a) - rank(b); d != 0 {
			return d
		}
		return strings.Compare(a, b)
	})
	return out
}

func rank(carrier string) int {
	if i := slices.Index(Carriers, carrier); i >= 0 {
		return i
	}
	return len(Carriers)
}

// Topology returns all processes of the province, or nil if only its endpoints are known.
func (p *Province) Topology() (*topology.Topology, error) {
	if p.Data == "" {
		return nil, nil
	}
	return topology.Load(Layout(p.Data).Topology())
}

func (p *Province) add(carrier, subsystem, url string) {
	if p.Carriers == nil {
		p.Carriers = map[string]map[string][]string{}
	}
	if p.Carriers[carrier] == nil {
		p.Carriers[carrier] = map[string][]string{}
	}
	p.Carriers[carrier][subsystem] = append(p.Carriers[carrier][subsystem], strings.TrimRight(url, "/"))
}

func fromURLs(ctx context.Context, passes *access.Passes, endpoints []string) (*Province, error) {
	p := &Province{Name: "explicit endpoints"}
	for _, e := range endpoints {
		owner, url, named := strings.Cut(e, "=")
		if !named || strings.Contains(owner, ":") {
			url = e
			var err error
			if owner, err = identifyEndpoint(ctx, passes, url); err != nil {
				return nil, err
			}
		}
		carrier, subsystem, ok := strings.Cut(owner, "/")
		if !ok || !slices.Contains(Subsystems, subsystem) {
			return nil, problem.New(problem.Invalid, "the endpoint "+e+" cannot be read", "write it as URL or as unicom/nucleic=URL")
		}
		p.add(carrier, subsystem, url)
	}
	return p, nil
}

// identifyEndpoint asks a daemon for its name ("unicom-nucleic-1") and returns
// "unicom/nucleic".
func identifyEndpoint(ctx context.Context, passes *access.Passes, url string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	var who struct {
		Process string `json:"process"`
	}
	if err := client.Call(ctx, &http.Client{Transport: passes.Transport(nil)}, strings.TrimRight(url, "/"), nodeapi.ShowMarks().Request(), &who); err != nil {
		return "", problem.Wrap(err, problem.Unavailable, "it is not known which subsystem serves "+url, "name it: --endpoint unicom/nucleic="+url)
	}
	part := strings.Split(who.Process, "-")
	if len(part) != 3 {
		return "", problem.New(problem.Invalid, "what listens at "+url+" is not a part of a province", "check the address")
	}
	return part[0] + "/" + part[1], nil
}

// saveEndpoints writes endpoints.json, the Prometheus targets and the public directory.
func saveEndpoints(l Layout, t *topology.Topology, plan Plan) error {
	hosts, err := l.Hosts()
	if err != nil {
		return err
	}
	inside := endpoints(l, t, l.authority())
	inside.ID = l.provinceID()
	return errors.Join(replaceJSON(l.Endpoints(), inside), replaceJSON(l.Targets(), targets(t, hosts)), savePublic(l, t, plan))
}

// target is an entry of Prometheus's file-based service discovery.
type target struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

// targets returns all processes, with the labels that the alerts and the dashboard use.
func targets(t *topology.Topology, hosts []Host) (out []target) {
	for _, p := range t.Processes {
		labels := map[string]string{"carrier": p.Carrier, "subsystem": p.Subsystem, "process": p.Name}
		for _, h := range hosts {
			if slices.Contains(h.Processes, p.Name) {
				labels["host"] = h.Name
			}
		}
		if p.HTTPS {
			labels["__scheme__"] = "https"
		}
		out = append(out, target{[]string{p.HTTP}, labels})
	}
	return out
}

// authority returns the CA certificate in PEM, or "" if there is none.
func (l Layout) authority() string {
	raw, _ := os.ReadFile(filepath.Join(l.CA(), "ca.pem")) // an --insecure province has none
	return string(raw)
}

func endpoints(l Layout, t *topology.Topology, authority string) *Province {
	p := &Province{Name: t.Province, Data: string(l), Authority: authority}
	for _, proc := range t.Processes {
		if proc.HTTP != "" {
			p.add(proc.Carrier, proc.Subsystem, proc.Base())
		}
	}
	return p
}
