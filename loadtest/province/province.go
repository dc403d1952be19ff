// Package province makes a running province a load target: operations become HTTP requests
// to its public API, and answers become outcomes.
//
// It sends what a booth, a lab, a phone or a gate would send, over the network, and accepts an acknowledgement
// only at the requested level. 429 and 503 mean that nothing was done. A lost connection, a timeout, 504 and any
// 500 mean that the request may have been applied. Other refusals are final. Retries are left to package drive.
package province

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"strings"
	"time"

	"github.com/google/uuid"

	"qianma/cluster/access"
	"qianma/internal/domain/identity"
	"qianma/loadtest/client"
	"qianma/loadtest/drive"
	"qianma/loadtest/population"
)

// Format is how batches are written on the wire.
type Format string

const (
	NDJSON Format = "ndjson" // a line of JSON for each row
	Binary Format = "binary" // length-prefixed facts of the contract
)

// Config says how to reach a province and what to send it.
type Config struct {
	Endpoints *Endpoints
	Carriers  []string
	People    *population.People
	// Hasher turns documents into pseudonyms here. Nil: the province is asked
	// for each person once, over HTTP, and batches go as NDJSON.
	Hasher *identity.Hasher
	Run    string        // the run's name, which makes its idempotency keys unique
	Ack    string        // "committed" or "replicated"
	Wait   time.Duration // longest wait for the level; 0: 10 s
	Format Format
	Client client.Config
	Passes *access.Passes // the callers' access tokens; nil: none
	// Scheme is "http" or "https"; "" means each endpoint's own. Without Client.TLS it is always
	// "http", which an enforcing province accepts only from its own machines and its proxies.
	Scheme string
	Pages  bool // the run imitates the web pages; a browser test checks that the requests match
	// CodeServers sends codes and checks to a carrier's code servers, if it has any. Every second
	// try goes to a display.
	CodeServers bool
}

// Target is a province under load.
type Target struct {
	cfg        Config
	loop       *client.Loop
	groups     [sides][]*client.Group // by side, then carrier
	start      time.Time              // of the run's clock
	shift      time.Duration          // from the loop's clock to the run's
	run        uint64                 // a digest of the run's name
	pseudonyms map[uint32]identity.Person
	done       func(*drive.Op)
	suffix     string // query of writes
	scratch    []byte

	credentials *credentials      // set by Prepare
	devices     []device          // by Op.Device, less 1
	proxied     bool              // pages reach the displays through a proxy
	requests    map[string]*int64 // that pages sent, by route
	opened      peopleSet         // whose phones have had an opening in this run
	earlierSeen string            // the query parameter "seen" of all phones; "" before the first answer
}

// CodePath is the path at which a phone requests a code. The person's pseudonym is appended.
const CodePath = "/v1/code?person="

const resolvePath = "/v1/persons/resolve"

// savedCode tells a display that the phone has a code to show if it is refused.
const savedCode = "&seen=.0"

// side is a class of client. Each class has its own connections, so that it never queues behind another class.
type side int

const (
	booths side = iota
	labs
	phones
	displays // for what code servers do not serve, or did not answer
	sides
)

// subsystemOf holds the subsystem that each side sends to.
var subsystemOf = [sides]string{booths: "nucleic", labs: "nucleic", phones: "display", displays: "display"}

// roles holds the role of each side's access token.
var roles = [sides]access.Role{booths: access.Booth, labs: access.Lab, phones: access.Citizen}

func sideOf(k drive.Kind) side {
	switch k {
	case drive.Display, drive.Verify:
		return phones
	case drive.Report, drive.ReportBatch:
		return labs
	}
	return booths
}

// sideOfTry is the side that an operation's present try belongs to.
func sideOfTry(op *drive.Op) side {
	s := sideOf(op.Kind)
	if fallback := s == phones && op.Tries%2 == 0; fallback || op.SignIn {
		return displays
	}
	return s
}

// Nodes returns how many nodes the clients of these kinds of operation connect to. A node that two sides use counts twice.
func (e *Endpoints) Nodes(carriers []string, kinds ...drive.Kind) (n int) {
	var counted [sides]bool
	for _, k := range kinds {
		if s := sideOf(k); !counted[s] {
			counted[s] = true
			for _, c := range carriers {
				n += len(e.Carriers[c][subsystemOf[s]])
				if s == phones {
					n += len(e.Carriers[c][CodeServer])
				}
			}
		}
	}
	return n
}

// Open returns a target. It opens connections only when they are needed.
func Open(cfg Config) (*Target, error) {
	loop, err := client.Open(cfg.Client)
	if err != nil {
		return nil, err
	}
	name := fnv.New64a()
	_, _ = name.Write([]byte(cfg.Run))
	t := &Target{cfg: cfg, loop: loop, run: name.Sum64(), pseudonyms: map[uint32]identity.Person{}, requests: map[string]*int64{}, opened: peopleSet{}}
	if cfg.Client.TLS == nil {
		t.cfg.Scheme = "http"
	}
	if cfg.Hasher == nil {
		t.cfg.Format = NDJSON
	}
	t.suffix = "?ack=committed"
	if cfg.Ack == "replicated" {
		wait := cfg.Wait
		if wait == 0 {
			wait = 10 * time.Second
		}
		t.suffix = "?ack=replicated&wait=" + wait.String()
	}
	for s, name := range subsystemOf {
		for i, c := range cfg.Carriers {
			g, err := t.group(side(s), i)
			if err != nil {
				return nil, errors.Join(fmt.Errorf("%s of %s: %w", name, c, err), loop.Close())
			}
			t.groups[s] = append(t.groups[s], g)
		}
	}
	return t, nil
}

// group returns the nodes that a side asks at a carrier. It is called in the order of the sides.
func (t *Target) group(s side, carrier int) (*client.Group, error) {
	processes := t.cfg.Endpoints.Carriers[t.cfg.Carriers[carrier]]
	hasCodeServers := t.cfg.CodeServers && len(processes[CodeServer]) > 0
	urls := processes[subsystemOf[s]]
	switch {
	case s == phones && hasCodeServers:
		urls = processes[CodeServer]
	case s == displays && !hasCodeServers:
		return t.groups[phones][carrier], nil
	}
	if subsystemOf[s] == "display" && t.cfg.Pages {
		urls, t.proxied = proxyOrigins(urls)
	}
	return t.loop.Group(withScheme(t.cfg.Scheme, urls))
}

// withScheme gives addresses another scheme, since each process's port answers both; "": no change.
func withScheme(scheme string, urls []string) (out []string) {
	for _, url := range urls {
		if _, rest, ok := strings.Cut(url, "://"); ok && scheme != "" {
			url = scheme + "://" + rest
		}
		out = append(out, url)
	}
	return out
}

// Begin sets the start of the run's clock.
func (t *Target) Begin(start time.Time) { t.start, t.shift = start, t.loop.Since(start) }

func (t *Target) Carriers() int { return len(t.cfg.Carriers) }

// Nodes is how many nodes a carrier has for the kind.
func (t *Target) Nodes(carrier int, k drive.Kind) int { return t.groups[sideOf(k)][carrier].Nodes() }

// Close ends the open operations, and reports each to the done function of the last Poll.
func (t *Target) Close() error { return t.loop.Close() }

func (t *Target) Start(op *drive.Op) {
	c := &op.Call
	c.Tag = op
	if op.Device > 0 {
		t.startFromPage(op)
		return
	}
	if op.Kind == drive.Display && t.cfg.Hasher == nil {
		if _, ok := t.pseudonyms[op.Person]; !ok {
			t.resolve(op)
			return
		}
	}
	if op.Tries == 1 {
		t.write(op)
	}
	t.loop.Start(t.groups[sideOfTry(op)][op.Carrier], c)
}

// write forms the request; a later try sends the same bytes again.
func (t *Target) write(op *drive.Op) {
	c := &op.Call
	c.Post, c.Type = op.Kind != drive.Display && op.Kind != drive.Tube, "application/json"
	c.Path, op.Body = c.Path[:0], op.Body[:0]
	c.Pass = t.cfg.Passes.For(roles[sideOf(op.Kind)])
	if op.Phone {
		c.Home = 1 + uint32(population.Mix(0, uint64(op.Person))>>33)
	}
	switch op.Kind {
	case drive.Register:
		c.Path = append(append(c.Path, "/v1/registrations"...), t.suffix...)
		op.Body = t.appendSample(op.Body, &op.Samples[0])
	case drive.RegisterBatch:
		c.Path = append(append(c.Path, "/v1/registrations/batch"...), t.suffix...)
		t.writeSamples(op)
	case drive.Report:
		c.Path = append(append(c.Path, "/v1/results"...), t.suffix...)
		op.Body = appendResult(op.Body, &op.Results[0])
	case drive.ReportBatch:
		c.Path = append(append(c.Path, "/v1/results/batch"...), t.suffix...)
		t.writeResults(op)
	case drive.Display:
		c.Path = t.person(op.Person).Append(append(c.Path, CodePath...))
		if op.Phone {
			c.Path = append(c.Path, savedCode...)
		}
	case drive.Verify:
		c.Path = append(c.Path, "/v1/verify"...)
		op.Body = append(append(append(op.Body, `{"token":"`...), op.Token...), `"}`...)
	case drive.Tube:
		c.Path = t.cfg.People.AppendTube(append(c.Path, "/v1/tubes/"...), op.TubeNo)
	}
	if op.Kind.Write() {
		c.Key = t.appendKey(c.Key[:0], op)
	}
	c.Body = op.Body
}

// appendKey appends an idempotency key as careful callers make them: a version 7 UUID with the request's intended start as
// its time. The other bits hold the request's number in the run, scrambled without collisions and keyed by the run's name.
func (t *Target) appendKey(dst []byte, op *drive.Op) []byte {
	n := population.Mix(t.run, op.Key)
	at := uint64(t.start.Add(op.Intended).UnixMilli())
	var u uuid.UUID
	binary.BigEndian.PutUint64(u[:], at<<16|7<<12|n>>62|t.run<<2&0xffc)
	binary.BigEndian.PutUint64(u[8:], 1<<63|n<<2>>2)
	return append(dst, u.String()...)
}

// document returns the identity document of person i.
func (t *Target) document(i uint32) identity.Document {
	t.scratch = t.cfg.People.AppendNumber(t.scratch[:0], i)
	return identity.Document{Kind: identity.Resident, Number: string(t.scratch)}
}

func (t *Target) person(i uint32) identity.Person {
	if t.cfg.Hasher != nil {
		return t.cfg.Hasher.Person(t.document(i))
	}
	return t.pseudonyms[i]
}

// resolve asks the province for a person's pseudonym before the operation itself is sent.
func (t *Target) resolve(op *drive.Op) {
	c := &op.Call
	c.Post, c.Type = true, "application/json"
	c.Pass = t.cfg.Passes.For(access.Citizen)
	c.Path = append(c.Path[:0], resolvePath...)
	op.Body = t.appendWho(op.Body[:0], op.Person)
	c.Body = op.Body
	t.loop.Start(t.groups[displays][op.Carrier], c)
}

// resolved caches the answer of resolve and sends the operation. It returns false if the
// answer has no pseudonym, which ends the try.
func (t *Target) resolved(op *drive.Op) bool {
	c := &op.Call
	if c.Err != nil || c.Status != 200 {
		return false
	}
	p, err := identity.ParsePerson(string(unquote(field(c.Answer, "person"))))
	if err != nil {
		return false
	}
	t.pseudonyms[op.Person] = p
	t.write(op)
	t.loop.Start(t.groups[sideOfTry(op)][op.Carrier], c)
	return true
}

// Poll calls done for each operation that has ended.
func (t *Target) Poll(wait time.Duration, done func(*drive.Op)) error {
	t.done = done
	return t.loop.Poll(wait, t.ended)
}

func (t *Target) ended(c *client.Call) {
	op, awaited := c.Tag.(*drive.Op)
	if !awaited {
		return
	}
	isResolve := string(c.Path) == resolvePath
	if isResolve && t.resolved(op) {
		return
	}
	if c.Sent {
		op.Tried = c.SentAt - t.shift
		if op.First == 0 {
			op.First = op.Tried
		}
	}
	op.Ended, op.Sent = c.EndedAt-t.shift, c.Sent
	t.judge(op)
	if isResolve && op.Outcome == drive.OK {
		op.Outcome, op.Code = drive.Rejected, "no_person"
	}
	if servedPage := op.Device > 0 && op.Outcome == drive.OK; servedPage {
		t.noteAnswer(op)
	}
	t.done(op)
}
