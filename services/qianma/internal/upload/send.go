package upload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/services/client"
	"qianma/services/internal/sheet"
)

// Levels of a receipt, as the API writes them.
const (
	levelCommitted  = "committed"
	levelReplicated = "replicated"
)

// Carrier is one site and the nodes of the subsystem that takes the file.
type Carrier struct {
	Name string
	URLs []string
	// First says that this carrier is preferred; without one, batches are
	// shared out evenly.
	First bool
}

// batch is what travels together.
type batch struct {
	number int
	key    string
	rows   []sheet.Row // that have JSON
}

func (b *batch) body() []byte {
	body := []byte(`{"rows":[`)
	for i := range b.rows {
		if i > 0 {
			body = append(body, ',')
		}
		body = append(body, b.rows[i].JSON...)
	}
	return append(body, "]}"...)
}

// halves cuts a batch in two, each with a key of its own.
func (b *batch) halves() [2]*batch {
	n := len(b.rows) / 2
	return [2]*batch{{number: b.number, key: b.key + "a", rows: b.rows[:n]}, {number: b.number, key: b.key + "b", rows: b.rows[n:]}}
}

// answer is what became of a batch.
type answer struct {
	counts
	level    string
	carrier  string
	told     []Told
	replayed bool     // it was given to an earlier request under the same key
	origins  []string // of its receipts
}

// join adds what became of another part of the batch.
func (a *answer) join(o *answer) {
	a.add(o.counts, 1)
	a.told = append(a.told, o.told...)
	a.replayed, a.origins = a.replayed || o.replayed, append(a.origins, o.origins...)
	if o.level != levelReplicated {
		a.level = o.level
	}
}

// say tells of one row, with others of the same words.
func (a *answer) say(t Told, row int) {
	i := slices.IndexFunc(a.told, func(o Told) bool {
		return o.Status == t.Status && o.Code == t.Code && o.Message == t.Message && o.Fix == t.Fix
	})
	if i < 0 {
		i = len(a.told)
		a.told = append(a.told, t)
	}
	a.told[i].Rows = append(a.told[i].Rows, row)
}

// forbidsHeld reports whether the answer refuses, for the sake of the pass, a row that an
// earlier one took. Then the pass is wrong, and nothing in the row.
func (a *answer) forbidsHeld(old *outcome, rows []sheet.Row) bool {
	if old == nil || old.taken() == 0 {
		return false
	}
	wasHeld := func(row int) bool {
		return !slices.ContainsFunc(old.Told, func(t Told) bool { return t.Status == statusRejected && slices.Contains(t.Rows, row) })
	}
	return slices.ContainsFunc(a.told, func(t Told) bool {
		code := problem.Code(t.Code)
		return (code == problem.ScopeForbidden || code == problem.NameContradicts) && slices.ContainsFunc(t.Rows, wasHeld)
	}) && old.Sum == sumOf(rows)
}

// sender sends batches to one node at a time, the preferred carrier first.
type sender struct {
	api      *client.Client
	timeout  *timeoutTransport
	giveUp   time.Duration // 0: never
	path     string        // of the endpoint
	checks   bool          // rows are judged, and not taken
	carriers []string      // that take turns in being asked first
	begun    time.Time     // from which requests state their age; zero: they state none

	mu    sync.Mutex
	short time.Time // when an answer last came back short of `replicated`
	// patient: everything is committed, only `replicated` is being waited for.
	patient bool
}

func newSender(cfg *Config, path string) *sender {
	s := &sender{path: path, giveUp: cfg.GiveUp}
	s.timeout = &timeoutTransport{next: cfg.Passes.Transport(&http.Transport{MaxIdleConnsPerHost: cfg.Workers}, access.UsualRole(path))}
	if cfg.Kind.Name == sheet.Sites.Name {
		s.begun = time.Now()
	}
	s.api = &client.Client{
		Endpoints: client.Endpoints{}, Timeout: requestLimitSlow,
		HTTP: &http.Client{Transport: ageTransport{s.timeout, &s.begun}},
	}
	for i, c := range cfg.Carriers {
		s.api.Endpoints[c.Name] = map[string][]string{cfg.Kind.Subsystem: c.URLs}
		if i == 0 || !cfg.Carriers[0].First {
			s.carriers = append(s.carriers, c.Name)
		}
	}
	return s
}

// wait is how long one request asks the carrier to wait for `replicated`;
// after an answer that fell short, requests ask for `committed` alone for a
// while, so that a cut line between the carriers does not slow the rows.
const (
	wait     = 2 * time.Second
	hurryFor = 10 * time.Second
)

// deliver sends a batch to the endpoints of its rows: its findings go after its results, under a key of their own.
func (s *sender) deliver(ctx context.Context, b *batch) (*answer, *trouble) {
	results, findings := batch{number: b.number, key: b.key}, batch{number: b.number, key: b.key + "f"}
	for _, row := range b.rows {
		if row.Path == sheet.FindingsPath {
			findings.rows = append(findings.rows, row)
		} else {
			results.rows = append(results.rows, row)
		}
	}
	return s.deliverParts(ctx, &results, &findings)
}

func (s *sender) deliverParts(ctx context.Context, parts ...*batch) (*answer, *trouble) {
	whole := &answer{level: levelReplicated}
	for _, part := range parts {
		if len(part.rows) == 0 {
			continue
		}
		a, t := s.deliverOne(ctx, part)
		if t != nil {
			return nil, t
		}
		whole.carrier = a.carrier
		whole.join(a)
	}
	return whole, nil
}

// deliverOne sends a batch until there is an answer for each of its rows, or trouble
// that has nothing to do with them. A batch that is refused whole is sent again in
// halves: what is wrong with one row costs that row alone.
func (s *sender) deliverOne(ctx context.Context, b *batch) (*answer, *trouble) {
	a, t := s.send(ctx, b)
	switch {
	case t == nil:
		return a, nil
	case t.verdict == refusesKey && len(b.key) < longestKey:
		// An older build sent other bytes under this key. What it sent is held, and
		// is told to be.
		fresh := *b
		fresh.key += "n"
		return s.deliverOne(ctx, &fresh)
	case t.verdict != refusesRows:
		return nil, t
	case len(b.rows) == 1:
		a = &answer{level: levelReplicated, counts: counts{Rejected: 1}}
		a.say(Told{Status: statusRejected, Code: t.Code, Message: t.Message, Fix: t.Fix}, b.rows[0].Number)
		return a, nil
	}
	halves := b.halves()
	return s.deliverParts(ctx, halves[:]...)
}

// send asks every node once at most. Batches take turns in which carrier they ask first, by
// their number, so that a repeat asks the one that has the first answer.
func (s *sender) send(ctx context.Context, b *batch) (*answer, *trouble) {
	path := cmp.Or(b.rows[0].Path, s.path)
	if s.checks {
		path = strings.TrimSuffix(path, "/batch") + "/check"
	}
	r := client.Request{Path: path + "?" + s.query(), Body: b.body(), Key: b.key}
	if len(s.carriers) > 0 {
		r.Prefer = s.carriers[b.number%len(s.carriers)]
	}
	res, err := s.try(ctx, r)
	if err != nil {
		return nil, troubleOf(err)
	}
	a, err := read(res, b)
	if err != nil {
		return nil, troubleOf(err)
	}
	if a.level != levelReplicated {
		s.mu.Lock()
		s.short = time.Now()
		s.mu.Unlock()
	}
	return a, nil
}

// try sends a request to each node in turn, and adapts the time limit to how long that took.
func (s *sender) try(ctx context.Context, r client.Request) (*client.Response, error) {
	if s.giveUp > 0 && s.timeout.limit() == requestLimitSlow { // waiting that long for every node would overrun --give-up
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.giveUp+requestLimitSlow)
		defer cancel()
	}
	began := time.Now()
	res, err := s.api.Try(ctx, r)
	s.timeout.observe(time.Since(began))
	return res, err
}

// wants sets what the pass is for.
func (s *sender) wants(level string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.patient = level == levelReplicated
}

// query asks a write for its level and the longest wait for it.
func (s *sender) query() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := url.Values{"ack": {levelReplicated}, "wait": {wait.String()}}
	if !s.patient && time.Since(s.short) < hurryFor {
		q = url.Values{"ack": {levelCommitted}}
	}
	return q.Encode()
}

// longestKey bounds what halves and fresh keys may add to one: a province that knows
// so many has other troubles.
const longestKey = 64

// key is the batch's idempotency key: the file's content, the batch's place in it, and
// what tells this upload from others of the file, so that every repetition carries the
// same one and a new upload is judged anew. Earlier builds had a round and no nonce.
func key(id string, number, round int, nonce string) string {
	name := fmt.Sprintf("%s/%d", id, number)
	if round > 1 {
		name = fmt.Sprintf("%s/%d", name, round)
	}
	if nonce != "" {
		name += "/" + nonce
	}
	sum := sha256.Sum256([]byte(name))
	return "up-" + hex.EncodeToString(sum[:16])
}
