package province

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/url"
	"time"

	"qianma/cluster/access"
	"qianma/loadtest/client"
	"qianma/loadtest/drive"
)

// device is a booth's tablet, a gate or a real-name service.
type device struct {
	role        access.Role
	pass        string
	issued      time.Time
	unconfirmed []byte // ORIGIN:LAST of the booth's latest receipt, escaped for a query
}

// Prepare signs in the devices of a role and opens their connections, so that a run measures neither. Phones are not
// counted, because the province stores their sessions.
func (t *Target) Prepare(ctx context.Context, role access.Role, devices int) (err error) {
	if t.credentials, err = openCredentials(t.cfg.Endpoints, t.cfg.Carriers[0]); err != nil {
		return err
	}
	t.devices = make([]device, devices)
	for i := range t.devices {
		t.devices[i] = device{role: role, issued: time.Now()}
		if t.devices[i].pass, err = t.credentials.devicePass(role, i+1); err != nil {
			return err
		}
	}
	used := []side{phones}
	switch role {
	case access.Booth:
		used = []side{booths, labs}
	case access.RealName:
		used = []side{displays}
	}
	return t.connectAll(ctx, used...)
}

// PreparePhones completes the TLS handshakes of phones without a Device, if Scheme is "https".
// Hundreds of handshakes would otherwise stall the first second of a run.
func (t *Target) PreparePhones(ctx context.Context) error {
	if t.cfg.Scheme != "https" {
		return nil
	}
	return t.connectAll(ctx, phones)
}

// boothsPerLab is about how many requests booths send for each request of a lab.
const boothsPerLab = 8

func (t *Target) connectAll(ctx context.Context, sides ...side) error {
	if t.cfg.Client.Reconnect {
		return nil
	}
	for _, s := range sides {
		perNode := cmp.Or(t.cfg.Client.PerNode, client.UsualPerNode)
		if s == labs {
			perNode = max(1, perNode/boothsPerLab)
		}
		for carrier, group := range t.groups[s] {
			if err := t.connect(ctx, group, perNode); err != nil {
				return fmt.Errorf("cannot connect to %s of %s: %w", subsystemOf[s], t.cfg.Carriers[carrier], err)
			}
		}
	}
	return nil
}

// passRenewal is half the life of the shortest access token. Signing in a whole province takes hours.
const passRenewal = 30 * time.Minute

// devicePass returns a valid access token of device n, counting from 1.
func (t *Target) devicePass(n uint32) string {
	d := &t.devices[n-1]
	if time.Since(d.issued) > passRenewal {
		d.pass, _ = t.credentials.devicePass(d.role, int(n)) // Prepare issued the first; without a pass the request fails
		d.issued = time.Now()
	}
	return d.pass
}

// handshakesMax is how many connections are opened at a time. Thousands at once would time out, and
// be opened again during the run.
const handshakesMax = 32

// connect opens connections to each node of a group. It fails only if no node answers.
func (t *Target) connect(ctx context.Context, group *client.Group, perNode int) error {
	open := group.Nodes() * perNode
	unsent, limit := open, handshakesMax
	var failure error
	answered := false
	ended := func(c *client.Call) {
		open--
		answered, failure = answered || c.Err == nil, c.Err
		if c.Err != nil {
			limit = open // else each wave would wait for a node that hangs
		}
	}
	for open > 0 {
		for ; unsent > 0 && open-unsent < limit; unsent-- {
			t.loop.Start(group, &client.Call{Path: []byte("/livez"), Dial: true})
		}
		if err := cmp.Or(ctx.Err(), t.loop.Poll(50*time.Millisecond, ended)); err != nil {
			return err
		}
	}
	if answered {
		return nil
	}
	return failure
}

// Requests counts what the pages have sent, by method and path, repeats included.
func (t *Target) Requests() map[string]int64 {
	counts := map[string]int64{}
	for route, n := range t.requests {
		counts[route] = *n
	}
	return counts
}

// startFromPage begins a try of a device's operation.
func (t *Target) startFromPage(op *drive.Op) {
	c := &op.Call
	if op.Kind.Write() && op.Tries > 1 { // a repeat has the same bytes
		t.sendFromPage(booths, op.Carrier, c)
		return
	}
	c.Post, c.Type, c.Pass = true, "application/json", ""
	c.Home = op.Device // a page stays with one process, and does not follow the leader
	c.Path, op.Body = c.Path[:0], op.Body[:0]
	switch {
	case op.SignIn:
		t.writeSignIn(op)
	case op.Kind == drive.Display:
		t.writeOpening(op)
	case op.Kind == drive.Verify:
		t.write(op)
		c.Path, c.Pass = append(c.Path, "?neighbours=true"...), t.devicePass(op.Device)
	default:
		t.writeSwabs(op)
	}
	c.Body = op.Body
	t.sendFromPage(sideOfTry(op), op.Carrier, c)
}

// noteAnswer keeps what a page would keep from a successful answer.
func (t *Target) noteAnswer(op *drive.Op) {
	if op.Kind.Write() {
		t.confirmSwabs(op)
	} else {
		t.noteOpening(op)
	}
}

func (t *Target) sendFromPage(to side, carrier int, c *client.Call) {
	method := "GET "
	if c.Post {
		method = "POST "
	}
	path, _, _ := bytes.Cut(c.Path, []byte("?"))
	t.scratch = append(append(t.scratch[:0], method...), path...)
	if t.requests[string(t.scratch)] == nil {
		t.requests[string(t.scratch)] = new(int64)
	}
	*t.requests[string(t.scratch)]++
	c.Browser = true
	t.loop.Start(t.groups[to][carrier], c)
}

// sendInBackground sends a request that the page's user does not wait for. It is not timed or repeated.
func (t *Target) sendInBackground(op *drive.Op, to side, c client.Call) {
	c.Home, c.Post, c.Type = op.Device, c.Body != nil, "application/json"
	t.sendFromPage(to, op.Carrier, &c)
}

// proxyOrigins cuts the processes' paths off addresses behind a proxy: pages ask the origin that
// they came from, and the proxy chooses a process.
func proxyOrigins(urls []string) (origins []string, proxied bool) {
	for _, raw := range urls {
		if u, err := url.Parse(raw); err == nil && len(u.Path) > 1 {
			raw, proxied = u.Scheme+"://"+u.Host, true
		}
		origins = append(origins, raw)
	}
	return origins, proxied
}
