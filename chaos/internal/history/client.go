package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/access"
	"qianma/cluster/catalog"
)

// object is a JSON object.
type object = map[string]any

// Two callers that appear in no history: a phone that may read every code, and a provincial officer who looks up ids.
var (
	phone = oracle.Caller{Name: "phone", Roles: []string{"citizen"}}
	clerk = oracle.Caller{Name: "clerk", Roles: []string{"officer"}, Office: oracle.Province}
)

// client sends the steps of one history, and remembers the province's ids for the objects that they create.
// Its maps with int keys are by the number of the step that created the object.
type client struct {
	province Province
	model    *oracle.Model
	cast     uint64
	step     Step
	answered oracle.Answer                 // the province's answer to step
	before   map[oracle.Person]personState // the people's state before step
	requests int
	key      string // idempotency key of the last write; reused if repeat is set
	repeat   bool
	err      error // the first unexpected failure; no request is sent after it

	passes       map[string]pass
	pseudonyms   map[oracle.Person]string
	proposals    map[int]proposal
	lists        map[int]string
	sent         map[int]request      // the request of each step that restricts
	leads        map[int]string       // the task of each lead
	matches      map[int]oracle.Order // by matching step: the order of the lead's list
	swabs        map[int]sampling
	reports      map[int]object
	rules        rules
	shown        [2]map[oracle.Person]oracle.Code // each carrier's codes at the last step
	worklistsDue [2]bool                          // a code has changed since the carrier's worklists last matched
}

// request is a write that can be sent again.
type request struct {
	key  string
	body object
}

type pass struct {
	token  string
	issued time.Time
}

type proposal struct{ subsystem, id string }

// newClient returns a client after every person has applied for a code and the built-in rules are in force.
func newClient(p Province, cast uint64, m *oracle.Model) (*client, error) {
	c := &client{
		province: p, model: m, cast: cast, passes: map[string]pass{}, pseudonyms: map[oracle.Person]string{},
		shown: [2]map[oracle.Person]oracle.Code{{}, {}}, proposals: map[int]proposal{}, lists: map[int]string{}, sent: map[int]request{}, leads: map[int]string{}, matches: map[int]oracle.Order{},
		swabs: map[int]sampling{}, reports: map[int]object{},
	}
	for _, person := range people {
		var resolved struct{ Person string }
		c.must(c.send(clerk, catalog.Display, "/v1/persons/resolve", object{"document": c.document(person)})).into(c, &resolved)
		c.pseudonyms[person] = resolved.Person
		c.must(c.send(callers[string(person)], catalog.Display, "/v1/citizens", c.application(person, homes[person])))
	}
	c.resetRules()
	return c, cmp.Or(c.err, p.Settle())
}

func (c *client) document(p oracle.Person) object {
	return object{"kind": "passport", "country": "FRA", "number": fmt.Sprintf("M%07d%d", c.cast%1e7, slices.Index(people, p))}
}

func (c *client) application(p oracle.Person, home oracle.Office) object {
	return object{"document": c.document(p), "name": string(p), "division": home}
}

// name returns an identifier that is unique to this history.
func (c *client) name(what any) string { return fmt.Sprintf("M%d-%v", c.cast, what) }

// pseudonymOf returns the pseudonym of the person that an argument names.
func (c *client) pseudonymOf(person string) string { return c.pseudonyms[oracle.Person(person)] }

// evidence returns a text that names the step, so that the step's restriction can be found later.
func (c *client) evidence() string { return c.name(c.step.N) }

func (c *client) now() string { return c.province.Now().Format(time.RFC3339Nano) }

func (c *client) pass(h oracle.Caller) (string, error) {
	if p, ok := c.passes[h.Name]; ok && c.province.Now().Sub(p.issued) < 50*time.Minute {
		return p.token, nil
	}
	caller := access.Caller{Principal: h.Name, Division: string(h.Office), Unit: h.Unit}
	caller.Roles, _ = access.ParseRoles(h.Roles)
	for _, p := range people {
		if h.Name == phone.Name || h.Name == string(p) {
			caller.Persons, caller.Division = append(caller.Persons, c.pseudonyms[p]), ""
		}
	}
	token, err := c.province.Pass(caller)
	c.passes[h.Name] = pass{token, c.province.Now()}
	return token, err
}

// reply is an answer of the API.
type reply struct {
	subsystem string
	status    int
	location  string
	text      []byte
}

// done returns the reply of a step that sends no HTTP request.
func (c *client) done(err error) reply {
	c.err = cmp.Or(c.err, err)
	return reply{status: http.StatusOK}
}

func (r reply) answer() oracle.Answer {
	var written struct {
		Rejected, Conflict int
		Code               string
		Rows               []struct{ Code string }
	}
	_ = json.Unmarshal(r.text, &written) // a response of another shape has none of these fields
	switch {
	case written.Conflict > 0, written.Code == "result_conflict": // a conflicting result is stored beside the earlier result
		return oracle.Done
	case r.status != http.StatusOK, written.Rejected > 0:
		return oracle.Refused
	case slices.ContainsFunc(written.Rows, func(row struct{ Code string }) bool { return row.Code == "awaits_approval" }):
		return oracle.Waits
	}
	return oracle.Done
}

func (r reply) proposal() string {
	_, id, _ := strings.Cut(r.location, "proposal=")
	return id
}

func (r reply) into(c *client, v any) {
	if c.err == nil {
		c.err = json.Unmarshal(r.text, v)
	}
}

// must records an error if a request that no rule should refuse was refused.
func (c *client) must(r reply) reply {
	if c.err == nil && r.answer() == oracle.Refused {
		c.err = fmt.Errorf("a request that prepares the step is refused: %s", r.text)
	}
	return r
}

// display and nucleic post as the step's caller, at the step's carrier.
func (c *client) display(path string, body object) reply {
	return c.send(callers[c.step.By], catalog.Display, path, body)
}

func (c *client) nucleic(path string, body object) reply {
	return c.send(callers[c.step.By], catalog.Nucleic, path, body)
}

// lookUp reads data that the step needs from display, as the clerk.
func (c *client) lookUp(path string, v any) {
	c.must(c.send(clerk, catalog.Display, path, nil)).into(c, v)
}

func (c *client) send(by oracle.Caller, subsystem, path string, body object) (r reply) {
	if c.err == nil {
		r, c.err = c.request(c.step.Carrier, by, subsystem, path, body)
	}
	return r
}

// request sends a POST if body is not nil, and otherwise a GET.
func (c *client) request(carrier int, by oracle.Caller, subsystem, path string, body object) (reply, error) {
	method, raw := http.MethodGet, []byte(nil)
	token, err := c.pass(by)
	if err == nil && body != nil {
		method = http.MethodPost
		raw, err = json.Marshal(body)
	}
	if err != nil {
		return reply{}, err
	}
	req, err := http.NewRequest(method, path, bytes.NewReader(raw))
	if err != nil {
		return reply{}, err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	if body != nil {
		if c.requests++; !c.repeat {
			c.key = c.name(c.requests)
		}
		c.repeat = false
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Idempotency-Key", c.key)
	}
	res, err := c.province.Serve(carrier, subsystem, req)
	if err != nil {
		return reply{}, fmt.Errorf("%s %s: %w", method, path, err)
	}
	defer res.Body.Close()
	r := reply{subsystem: subsystem, status: res.StatusCode, location: res.Header.Get("Location")}
	r.text, err = io.ReadAll(res.Body)
	r.text = bytes.TrimSpace(r.text)
	if r.status == http.StatusBadRequest || r.status == http.StatusUnauthorized || r.status >= http.StatusTooManyRequests { // not a rule's verdict
		err = fmt.Errorf("%s %s %s: %d %s", method, path, raw, r.status, r.text)
	}
	return r, err
}
