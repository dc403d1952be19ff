package upload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/client"
)

// The acknowledgement levels of a receipt, as the API spells them.
const (
	levelCommitted  = "committed"
	levelReplicated = "replicated"
)

// Carrier is one data centre, with the addresses of its nodes that accept the file's rows.
type Carrier struct {
	Name string
	URLs []string
	// First marks the preferred carrier. If no carrier is preferred, batches are spread evenly.
	First bool
}

// batch is a group of rows that are sent together.
type batch struct {
	number int
	key    string
	rows   []sheet.Row // only rows that have JSON

	unshared []int // the numbers of rows that must not be sent to the other carrier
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

// halves splits a batch in two. Each half gets its own idempotency key.
func (b *batch) halves() [2]*batch {
	n := len(b.rows) / 2
	return [2]*batch{b.part("a", b.rows[:n]), b.part("b", b.rows[n:])}
}

// part returns some of the batch's rows as a batch whose idempotency key has a suffix.
func (b *batch) part(suffix string, rows []sheet.Row) *batch {
	return &batch{number: b.number, key: b.key + suffix, rows: rows, unshared: b.unshared}
}

// answer is the server's result for a batch.
type answer struct {
	counts
	level    string
	carrier  string
	notices  []Notice
	replayed bool     // the server replayed its response to an earlier request with the same key
	origins  []string // the origins of the receipts

	missingElsewhere []int // the numbers of stored rows that the other carrier is not known to hold without a conflict
	counted          []int // the numbers of rows that were only counted

	changes map[int]string // what the rows of a register would do, by their numbers
}

// join merges the answer for another part of the batch into a.
func (a *answer) join(o *answer) {
	a.add(o.counts, 1)
	a.notices = append(a.notices, o.notices...)
	a.replayed, a.origins = a.replayed || o.replayed, append(a.origins, o.origins...)
	a.missingElsewhere = append(a.missingElsewhere, o.missingElsewhere...)
	a.counted = append(a.counted, o.counted...)
	if a.changes == nil {
		a.changes = map[int]string{}
	}
	maps.Copy(a.changes, o.changes)
	if o.level != levelReplicated {
		a.level = o.level
	}
}

// addNotice records a notice for one row. Rows with identical notices share an entry.
func (a *answer) addNotice(t Notice, row int) {
	i := slices.IndexFunc(a.notices, func(o Notice) bool {
		return o.Status == t.Status && o.Code == t.Code && o.Message == t.Message && o.Fix == t.Fix && o.HasTask == t.HasTask
	})
	if i < 0 {
		i = len(a.notices)
		a.notices = append(a.notices, t)
	}
	a.notices[i].Rows = append(a.notices[i].Rows, row)
}

// dropNotices removes the notices of the rows that drop selects.
func (a *answer) dropNotices(drop func(t *Notice, row int) bool) {
	for i := range a.notices {
		t := &a.notices[i]
		t.Rows = slices.DeleteFunc(t.Rows, func(row int) bool { return drop(t, row) })
	}
	a.notices = slices.DeleteFunc(a.notices, func(t Notice) bool { return len(t.Rows) == 0 })
}

// forbidsStoredRow reports whether the answer rejects a row because of the access token, although an earlier run stored
// that row. In that case the token is wrong, and the row is not.
func (a *answer) forbidsStoredRow(old *outcome, rows []sheet.Row) bool {
	if old == nil || old.storedCount() == 0 {
		return false
	}
	wasStored := func(row int) bool {
		return !slices.ContainsFunc(old.Told, func(t Notice) bool { return t.Status == statusRejected && slices.Contains(t.Rows, row) })
	}
	forbidsStored := func(t Notice) bool {
		code := problem.Code(t.Code)
		return (code == problem.ScopeForbidden || code == problem.NameContradicts) && slices.ContainsFunc(t.Rows, wasStored)
	}
	return slices.ContainsFunc(a.notices, forbidsStored) && old.Sum == sumOf(rows)
}

// sender sends batches to one node at a time, the preferred carrier first.
type sender struct {
	api       *client.Client
	timeout   *timeoutTransport
	giveUp    time.Duration // 0: never
	path      string        // the default endpoint
	checkOnly bool          // only validate the rows
	carriers  []string      // the carriers that take turns in being tried first
	begun     time.Time     // requests state their age since this time, unless it is zero

	numbering  numbering
	swabs      *sender // registers the swabs of results; see deliverResults
	sharesRows bool    // whether unreplicated rows may be sent to the other carrier; see share.go

	mu               sync.Mutex
	lastUnreplicated time.Time // when a response was last committed but not replicated
	lastShareFailed  time.Time
	// awaitReplication is set once all batches are committed.
	awaitReplication bool
}

func newSender(cfg *Config, path string) *sender {
	s := &sender{path: path, giveUp: cfg.GiveUp}
	s.timeout = &timeoutTransport{next: cfg.Passes.Transport(&http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: cfg.Workers}, access.UsualRole(path))}
	if cfg.Kind.Name == sheet.Sites.Name {
		s.begun = time.Now()
	}
	s.api = &client.Client{
		Endpoints: client.Endpoints{}, Timeout: requestLimitSlow,
		HTTP: &http.Client{Transport: ageTransport{s.timeout, &s.begun}},
	}
	if tokens, role := cfg.tokensFor(path); len(tokens) > 0 {
		s.api.Pass = tokens.For(role).Current
	}
	for i, c := range cfg.Carriers {
		s.api.Endpoints[c.Name] = map[string][]string{cfg.Kind.Subsystem: c.URLs}
		if i == 0 || !cfg.Carriers[0].First {
			s.carriers = append(s.carriers, c.Name)
		}
	}
	_, isSendersKind := sheet.Kinds[cfg.Kind.Name]
	s.sharesRows = isSendersKind && len(cfg.Carriers) > 1
	if cfg.partitioned {
		s.lastUnreplicated = time.Now()
	}
	return s
}

// setNumbering must be called before the first batch, and after checks is set.
func (s *sender) setNumbering(cfg *Config, n numbering) {
	s.numbering = n
	if n.Numbers != "" && s.path != registrationsPath {
		s.swabs = newSender(cfg, registrationsPath)
		s.swabs.checkOnly = s.checkOnly
	}
}

func (s *sender) close() {
	s.api.HTTP.CloseIdleConnections()
	if s.swabs != nil {
		s.swabs.close()
	}
}

// replicationWait is how long a request asks the carrier to wait for replication. After an unreplicated response,
// requests ask only for a commit during committedOnlyFor, so that a partition between the carriers does not
// slow the upload.
const (
	replicationWait  = 2 * time.Second
	committedOnlyFor = 10 * time.Second
)

// deliverRows sends a batch without registering its swabs.
func (s *sender) deliverRows(ctx context.Context, b *batch) (*answer, *sendError) {
	sited := *b
	sited.rows = s.numbering.withOwnSite(b.rows)
	return s.deliverAsIs(ctx, &sited)
}

// deliverAsIs sends a batch's rows unchanged. Findings have their own endpoint and idempotency key, and are sent last.
func (s *sender) deliverAsIs(ctx context.Context, b *batch) (*answer, *sendError) {
	results, findings := b.part("", nil), b.part("f", nil)
	for _, row := range b.rows {
		if row.Path == sheet.FindingsPath {
			findings.rows = append(findings.rows, row)
		} else {
			results.rows = append(results.rows, row)
		}
	}
	return s.deliverParts(ctx, results, findings)
}

func (s *sender) deliverParts(ctx context.Context, parts ...*batch) (*answer, *sendError) {
	whole := &answer{level: levelReplicated}
	for _, part := range parts {
		if len(part.rows) == 0 {
			continue
		}
		a, sendErr := s.deliverOne(ctx, part)
		if sendErr != nil {
			return nil, sendErr
		}
		whole.carrier = a.carrier
		whole.join(a)
	}
	return whole, nil
}

// deliverOne sends a batch to one endpoint. If the server refuses the whole batch because of its rows,
// deliverOne bisects the batch, so that only the invalid rows are rejected.
func (s *sender) deliverOne(ctx context.Context, b *batch) (*answer, *sendError) {
	a, sendErr := s.send(ctx, b)
	switch {
	case sendErr == nil:
		return a, nil
	case sendErr.kind == failureKeyReused && len(b.key) < longestKey:
		// An older build sent a different body with this key. Under a new key, the server reports the rows that it
		// holds as duplicates.
		fresh := *b
		fresh.key += "n"
		return s.deliverOne(ctx, &fresh)
	case sendErr.kind != failureBadRows:
		return nil, sendErr
	case len(b.rows) == 1:
		a = &answer{level: levelReplicated, counts: counts{Rejected: 1}}
		a.addNotice(Notice{Status: statusRejected, Code: sendErr.Code, Message: sendErr.Message, Fix: sendErr.Fix}, b.rows[0].Number)
		return a, nil
	}
	halves := b.halves()
	return s.deliverParts(ctx, halves[:]...)
}

// send tries each node at most once.
func (s *sender) send(ctx context.Context, b *batch) (*answer, *sendError) {
	path := cmp.Or(b.rows[0].Path, s.path)
	if s.checkOnly {
		path = strings.TrimSuffix(path, "/batch") + "/check"
	}
	shares := s.mayShare()
	res, err := s.try(ctx, client.Request{Path: path + "?" + s.query(shares), Body: b.body(), Key: b.key, Prefer: s.firstCarrier(b)})
	if err != nil {
		return nil, sendErrorOf(err)
	}
	a, err := s.parseAnswer(res, b)
	if err != nil {
		return nil, sendErrorOf(err)
	}
	if a.level != levelReplicated {
		s.mu.Lock()
		s.lastUnreplicated = time.Now()
		s.mu.Unlock()
		a.missingElsewhere = storedRows(b, a)
		if shares {
			s.share(ctx, path, b, a)
		}
	}
	return a, nil
}

// firstCarrier selects a carrier by the batch's number, so that a retry reaches the carrier that stored the first response.
func (s *sender) firstCarrier(b *batch) string {
	if len(s.carriers) == 0 {
		return ""
	}
	return s.carriers[b.number%len(s.carriers)]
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

// retryAfterMax bounds the pause that one node can impose on an upload. The client still leaves that node alone for
// as long as it asked, but another node may return sooner.
const retryAfterMax = 5 * time.Second

// pause waits before the next try. The workers of an upload share one retry budget.
func (s *sender) pause(ctx context.Context, try int, retryAfter time.Duration) error {
	return s.api.AwaitRetry(ctx, try, min(retryAfter, retryAfterMax))
}

// setLevel sets the acknowledgement level that the caller needs.
func (s *sender) setLevel(level string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaitReplication = level == levelReplicated
	if s.swabs != nil {
		s.swabs.setLevel(level)
	}
}

// query returns the query parameters with the acknowledgement level and its timeout. A request does not wait for
// replication if the sender would share its rows anyway.
func (s *sender) query(shares bool) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := url.Values{"ack": {levelReplicated}, "wait": {replicationWait.String()}}
	if shares || !s.awaitReplication && time.Since(s.lastUnreplicated) < committedOnlyFor {
		q = url.Values{"ack": {levelCommitted}}
	}
	if s.numbering.Numbers == profile.Shared { // not even the token's site is a default
		q.Set("own_site", "")
	} else if s.numbering.Site != "" {
		q.Set("own_site", s.numbering.Site)
	}
	return q.Encode()
}

// longestKey bounds the growth of an idempotency key, and so ends the retries after failureKeyReused.
const longestKey = 64

// idempotencyKey returns a batch's idempotency key. It depends on the file's digest, the batch's number and the upload's
// nonce, so that retries share a key and a new upload of the same file does not. Earlier builds used a round
// instead of a nonce.
func idempotencyKey(id string, number, round int, nonce string) string {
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
