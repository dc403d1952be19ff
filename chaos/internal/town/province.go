package town

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/topology"
	"qianma/internal/domain/synthetic"
	"qianma/services/client"
)

const (
	callMax = 2 * time.Minute // for a request with its retries
	askMax  = 5 * time.Second // for one server's answer to a gate or a phone

	// devices is how many gates and officers share the work. Each may look up 600 people a minute, and the
	// whole town passes the gates within a minute. The number is prime, so that each device asks every server.
	devices = 101

	labID = townCounty + "-LAB"
)

type object = map[string]any

// province is the town's connection to the public routes. It is safe for concurrent use.
type province struct {
	topology  *topology.Topology
	keys      *access.Keys
	endpoints client.Endpoints
	transport *http.Transport
	http      *http.Client
	tokens    sync.Map // by principal
}

func connect(data string, t *topology.Topology) (*province, error) {
	keys, err := access.OpenKeys(filepath.Join(data, "secrets"), t.Carriers[0])
	if err != nil {
		return nil, err
	}
	p := &province{topology: t, keys: keys, endpoints: client.Endpoints{}, transport: &http.Transport{MaxIdleConnsPerHost: faultWorkers}}
	p.http = &http.Client{Transport: p}
	for _, carrier := range t.Carriers {
		nodes := map[string][]string{}
		for _, process := range t.Select(carrier, "") {
			nodes[process.Subsystem] = append(nodes[process.Subsystem], "http://"+process.HTTP)
		}
		p.endpoints[carrier] = nodes
	}
	return p, nil
}

// RoundTrip marks a request as synthetic, which keeps it out of the count of codes shown.
func (p *province) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("User-Agent", synthetic.UserAgent)
	return p.transport.RoundTrip(r)
}

// staff returns one of the devices or officers that have a role in a division.
func staff(role access.Role, division string, n int) access.Caller {
	return access.Caller{Principal: fmt.Sprintf("drill-%s-%s-%d", role, division, n%devices), Roles: access.RolesOf(role), Division: division}
}

func unit(role access.Role, id string) access.Caller {
	return access.Caller{Principal: "drill-" + id, Roles: access.RolesOf(role), Division: townCounty, Unit: id}
}

func phoneOf(p *person) access.Caller {
	return access.Caller{Principal: fmt.Sprint("drill-citizen-", p.index), Roles: access.RolesOf(access.Citizen), Persons: []string{p.pseudonym}}
}

var (
	realNameService = access.Caller{Principal: "drill-realname", Roles: access.RolesOf(access.RealName)}
	supervisor      = staff(access.Officer, synthetic.Prefecture, 0)
	townOfficer     = staff(access.Officer, townCounty, 0)
	lab             = unit(access.Lab, labID)
)

func (p *province) token(by access.Caller) (string, error) {
	if token, ok := p.tokens.Load(by.Principal); ok {
		return token.(string), nil
	}
	token, err := p.keys.Issue(p.topology.Province, by, time.Now(), 0)
	if err == nil {
		p.tokens.Store(by.Principal, token)
	}
	return token, err
}

func (p *province) client(by access.Caller, endpoints client.Endpoints) *client.Client {
	token := func(context.Context, *client.Client) (string, error) { return p.token(by) }
	return &client.Client{Endpoints: endpoints, HTTP: p.http, Pass: token}
}

// carrier returns the carrier for item n, round-robin.
func (p *province) carrier(n int) string { return p.topology.Carriers[n%len(p.topology.Carriers)] }

func displayRequest(path string, body any) client.Request {
	return client.Request{Subsystem: catalog.Display, Path: path, Body: body}
}

// call sends a request with failover and retries, and decodes the response into out.
func (p *province) call(ctx context.Context, by access.Caller, r client.Request, out any) (*client.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	res, err := p.client(by, p.endpoints).Do(ctx, r)
	if err != nil {
		route, _, _ := strings.Cut(r.Path, "?")
		return nil, fmt.Errorf("%s: %w", route, err)
	}
	return res, res.Decode(out)
}

// ask sends a request to one server, once.
func (p *province) ask(ctx context.Context, server topology.Process, by access.Caller, path string, body, out any) error {
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	only := client.Endpoints{server.Carrier: {catalog.Display: {"http://" + server.HTTP}}}
	res, err := p.client(by, only).Try(ctx, displayRequest(path, body))
	if err != nil {
		return fmt.Errorf("%s: %w", server.Name, err)
	}
	return res.Decode(out)
}

// serversFor returns every code server, and one display of each carrier.
func (p *province) serversFor(who *person) []topology.Process {
	servers := p.topology.Select("", catalog.CodeServer)
	for _, carrier := range p.topology.Carriers {
		displays := p.topology.Select(carrier, catalog.Display)
		servers = append(servers, displays[who.index%len(displays)])
	}
	return servers
}

// ack is the durability level that a write must reach before the town continues.
type ack string

const (
	committed  ack = "committed"
	replicated ack = "replicated"
)

var errRejected = errors.New("rows were rejected")

// write sends rows until they have reached a level. If they make a proposal, a second person approves it.
// A rejected row is an error.
func (p *province) write(ctx context.Context, by access.Caller, r client.Request, rows int, level ack) (client.Receipt, error) {
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	route := r.Path
	r.Key = client.NewKey()
	if level == replicated {
		r.Path += "?ack=replicated&wait=5s"
	} else {
		r.Path += "?ack=committed"
	}
	for {
		res, err := p.call(ctx, by, r, nil)
		if err != nil {
			return client.Receipt{}, err
		}
		if _, proposal, waits := strings.Cut(res.Header.Get("Location"), "?proposal="); waits {
			approval := client.Request{Subsystem: r.Subsystem, Path: "/v1/approvals", Body: object{"proposal": proposal}, Prefer: res.Carrier}
			var proposed struct{ Accepted int } // a recovery has a row for each positive
			if err := res.Decode(&proposed); err != nil {
				return client.Receipt{}, err
			}
			return p.write(ctx, staff(access.Approver, by.Division, 0), approval, max(1, proposed.Accepted), level)
		}
		receipt, err := res.Receipt(rows)
		if err == nil && receipt.Err() != nil {
			err = fmt.Errorf("%w: %.300s", errRejected, receipt.Err())
		}
		if err != nil {
			return receipt, fmt.Errorf("%s: %w", route, err)
		}
		if level == committed || receipt.Replicated {
			return receipt, nil
		}
		clock.Wait(ctx, clock.Real, retryAfter)
	}
}

// decide makes one decision of an office, and waits until both carriers have it.
func (p *province) decide(ctx context.Context, by access.Caller, path string, body object) error {
	_, err := p.write(ctx, by, displayRequest(path, body), 1, replicated)
	return err
}
