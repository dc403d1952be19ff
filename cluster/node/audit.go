package node

import (
	"bytes"
	"context"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
)

// RPC methods of the audit.
const (
	methodWitness = "audit.Witness"
	methodCopy    = member.MethodAuditCopy
	methodSearch  = "audit.Search"

	methodAuditHorizon = "audit.Horizon"
)

// auditing holds a process's audit log, and its witness records and copies of other processes'
// logs.
type auditing struct {
	log           *audit.Log
	records       *audit.Recorder
	witness       *audit.Witness
	copies        *audit.Copies
	copying       sync.WaitGroup                  // waits for followAuditHorizon and copyLog; only copyLog uses copyPositions while it runs
	copyPositions map[string]audit.Position       // where each holder's copy of this log was last known to end
	successor     atomic.Pointer[member.HandOver] // nil unless this process is leaving
	ownSearch     OwnSearch
	joined        func(identity.Person) ([]identity.Person, error)
}

// openAudit opens the audit log, and starts recording callers' actions.
func (b *Base) openAudit() error {
	dir := filepath.Join(b.Config.Dir, "audit")
	l, err := audit.Open(dir)
	if errors.Is(err, audit.ErrDamaged) {
		// The damaged log is kept for investigation, and later entries go into a new log.
		b.Log.Error("the audit log was cut short, and a new one begins", "error", err)
		if err = os.Rename(dir, fmt.Sprintf("%s.damaged-%d", dir, b.Clock.Now().Unix())); err == nil {
			l, err = audit.Open(dir)
		}
	}
	if err != nil {
		return fmt.Errorf("the audit log: %w", err)
	}
	b.audit.log, b.audit.records = l, audit.Record(l, b.Clock, b.Log)
	if b.audit.witness, err = audit.OpenWitness(dir); err != nil {
		return err
	}
	if b.audit.copies, err = audit.OpenCopies(filepath.Join(b.Config.Dir, audit.CopiesDir)); err != nil {
		return fmt.Errorf("the copies of other audit logs: %w", err)
	}
	b.audit.copyPositions = map[string]audit.Position{}
	b.RPC.Handle(methodCopy, b.serveCopy)
	b.RPC.Handle(member.MethodHandOver, b.serveHandOver)
	b.RPC.Handle(member.MethodLostLog, b.serveLostLog)
	b.access.Guard.Listen(b.recordAudit)
	b.access.Guard.OnFlush(b.audit.records.Flush)
	b.RPC.Handle(methodWitness, b.serveWitness)
	b.RPC.Handle(methodAuditHorizon, b.serveAuditHorizon)
	b.RPC.Handle(methodSearch, b.serveSearch)
	b.Web.HandleClass(web.Operations, "GET /v1/audit", b.serveAudit)
	return nil
}

// closeAudit writes the last entries, and sends them to the holder of the copy.
func (b *Base) closeAudit() error {
	if b.audit.records == nil {
		return nil
	}
	b.audit.records.Stop()
	b.audit.copying.Wait()
	if peers := b.auditPeers(); len(peers) > 0 && len(b.audit.copyPositions) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), copyLastMax)
		defer cancel()
		_ = b.copyTo(ctx, peers[0]) // the rest is sent after the next start
	}
	if h := b.audit.successor.Load(); h != nil {
		ctx, cancel := context.WithTimeout(context.Background(), copyCallMax)
		defer cancel()
		if err := b.handOver(ctx, h); err != nil {
			b.Log.Warn("the last entries of the audit log were not handed over", "error", err)
		}
	}
	err := b.audit.records.Close()
	if b.audit.copies != nil {
		err = errors.Join(err, b.audit.copies.Close())
	}
	return err
}

// OwnSearch finds entries that are in no audit log, and names the processes that did not answer.
type OwnSearch func(context.Context, *access.Caller, audit.Query) (entries []audit.Entry, silent []string)

// OnOwnSearch adds entries to GET /v1/audit when a citizen asks about a person named in their pass.
// Auditors never get them. It is called before Serve.
func (b *Base) OnOwnSearch(search OwnSearch) { b.audit.ownSearch = search }

// OnJoined makes a search by person cover all pseudonyms that joined returns, which include the
// person's own. It is called before Serve.
func (b *Base) OnJoined(joined func(identity.Person) ([]identity.Person, error)) {
	b.audit.joined = joined
}

// recordAudit writes an audit entry for a note from the guard. The note may name a barcode that is an ID number.
func (b *Base) recordAudit(n access.Note) {
	e := audit.Entry{Process: b.Config.Name, Did: n.Route, Code: string(n.Code), Let: n.Let && n.Code != "", Person: n.Person, Why: identity.MaskNumbers(n.Why), Address: n.Address}
	if n.Caller != nil {
		e.By, e.Roles = n.Caller.Principal, n.Caller.Roles.Names()
	}
	if n.Code != "" || n.Caller == nil || !n.Caller.Roles.Decides() { // these entries never wait for the disk
		b.audit.records.Note(e)
		return
	}
	b.audit.records.Keep(e)
}

// serveWitness answers a process of the other carrier that uses this process as its witness.
func (b *Base) serveWitness(_ context.Context, req []byte) ([]byte, error) {
	var s audit.Statement
	if err := json.Unmarshal(req, &s); err != nil {
		return nil, problem.New(problem.Malformed, "not a statement about an audit log", "check that both processes run versions that belong together")
	}
	s.At = b.Clock.Now().UTC()
	seen, err := b.audit.witness.See(s)
	if problem.Is(err, problem.Conflict) {
		b.Log.Error("an audit log was changed", "error", err)
	}
	return strconv.AppendInt(nil, seen, 10), err
}

// witnessInterval is how long new entries stay without a witness.
const witnessInterval = 5 * time.Second

// runWitness reports this log's growth to a witness at another carrier, until ctx ends.
func (b *Base) runWitness(ctx context.Context) {
	witnesses := b.auditPeers()
	if len(witnesses) == 0 {
		return
	}
	// Keep the same witness while it answers, because proofs start from the size that it has seen.
	current, reportedSize := 0, int64(0)
	for {
		select {
		case <-b.Clock.After(witnessInterval):
		case <-ctx.Done():
			return
		}
		m, err := b.audit.log.Mark(b.Config.Name)
		if err != nil || m.Size == reportedSize {
			continue
		}
		if peers := b.auditPeers(); len(peers) > 0 {
			witnesses = peers
		}
		if b.reportToWitness(ctx, witnesses[current%len(witnesses)], m) {
			reportedSize = m.Size
		} else {
			current++
		}
	}
}

func (b *Base) reportToWitness(ctx context.Context, witness string, m audit.Mark) bool {
	ctx, cancel := context.WithTimeout(ctx, witnessInterval)
	defer cancel()
	s := audit.Statement{Mark: m}
	for range 2 { // the first answer says from where the witness wants a proof
		raw, err := json.Marshal(&s)
		if err != nil {
			return false
		}
		answer, err := b.Calls.Call(ctx, witness, methodWitness, raw)
		if err != nil {
			return false
		}
		seen, err := strconv.ParseInt(string(answer), 10, 64)
		if err != nil || seen > m.Size {
			return false
		}
		if seen == m.Size {
			return true
		}
		s.Before = seen
		if s.Proof, err = b.audit.log.Proof(m.Size, seen); err != nil {
			return false
		}
	}
	return false
}

// auditSearch is the request of methodSearch. Copies is always true; release 0.6 requires it.
type auditSearch struct {
	audit.Query
	Copies bool `json:"copies,omitempty"`
}

// serveSearch answers another process's search, from this process's log and its copies of other
// logs.
func (b *Base) serveSearch(_ context.Context, req []byte) ([]byte, error) {
	var q auditSearch
	if err := json.Unmarshal(req, &q); err != nil {
		return nil, problem.New(problem.Malformed, "not a question about the audit", "check that both processes run versions that belong together")
	}
	own, err := b.audit.log.Search(q.Query)
	if err != nil {
		return nil, err
	}
	found, err := b.audit.copies.Search(q.Query)
	if err != nil {
		b.Log.Error("the copies of other audit logs cannot be searched", "error", err)
	}
	found.Entries = append(found.Entries, own...)
	return jsonv2.Marshal(&found)
}

// AuditAnswer is the response of GET /v1/audit: the audit entries of all processes, newest first.
type AuditAnswer struct {
	Entries []audit.Entry `json:"entries"`
	Silent  []string      `json:"silent"` // processes that did not answer: their entries come from copies
	Missing []audit.Gap   `json:"missing"`
	// Persons are the pseudonyms that a search by person has covered. It is empty if this process
	// knows no joins.
	Persons []string `json:"persons,omitempty"`
	// Next is the value of the parameter "to" that finds older entries; zero: there are none.
	Next time.Time `json:"next,omitzero"`
}

// serveAudit serves GET /v1/audit. The search is itself audited. Citizens can see who looked at
// their own code.
func (b *Base) serveAudit(w http.ResponseWriter, r *http.Request) error {
	q, err := auditQuery(r.URL.Query())
	if err != nil {
		return err
	}
	v := web.Visit(r)
	var persons []string
	if q.Person != "" {
		person, err := identity.ParsePerson(q.Person)
		if err != nil {
			return err
		}
		if bad := v.Person(person); bad != nil {
			return bad
		}
		if persons, err = b.joinedTo(person); err != nil {
			return err
		}
	} else if bad := v.As(access.Auditor); bad != nil {
		return bad
	}
	v.Wrote(q.String())
	q.By = b.access.Grants.Spelling(q.By)
	out := auditPage(q, func(q audit.Query) AuditAnswer {
		found := b.searchJoined(r.Context(), q, persons)
		if b.audit.ownSearch != nil && v.Caller != nil && slices.Contains(v.Caller.Persons, q.Person) {
			entries, silent := b.audit.ownSearch(r.Context(), v.Caller, q)
			found.add(AuditAnswer{Entries: entries, Silent: silent}, q.Most())
		}
		return found
	})
	out.maskNumbers()
	if v.Caller == nil || !v.Caller.Roles.Has(access.Auditor) {
		out.hideAddresses()
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// maskNumbers masks the ID numbers that an earlier release has logged.
func (a *AuditAnswer) maskNumbers() {
	for i := range a.Entries {
		a.Entries[i].Why = identity.MaskNumbers(a.Entries[i].Why)
	}
}

func (a *AuditAnswer) hideAddresses() {
	for i := range a.Entries {
		a.Entries[i].Address = ""
	}
}

// SearchAudit returns a page of all processes' entries, AuditAnswer.Next, and whether every entry
// that still exists was searched. The caller decides who may see it. Addresses are left out.
func (b *Base) SearchAudit(ctx context.Context, q audit.Query) (entries []audit.Entry, next time.Time, complete bool) {
	page := auditPage(q, func(q audit.Query) AuditAnswer { return b.searchAll(ctx, q) })
	page.maskNumbers()
	page.hideAddresses()
	return page.Entries, page.Next, page.isComplete()
}

// isComplete reports whether the search was complete, except for logs that are lost: no later search
// would find more.
func (a *AuditAnswer) isComplete() bool {
	return len(a.Silent) == 0 && !slices.ContainsFunc(a.Missing, func(g audit.Gap) bool { return g.Before.IsZero() })
}

// auditPage returns one page of a search. The next page begins before a time, so this page has all
// entries of its last instant, even beyond the limit.
func auditPage(q audit.Query, search func(audit.Query) AuditAnswer) AuditAnswer {
	pageSize := q.Most()
	q.Limit = pageSize + 1 // an extra entry shows whether there are more
	out := search(q)
	if len(out.Entries) < q.Most() {
		return out
	}
	last := out.Entries[pageSize-1].At
	if len(out.Entries) > pageSize && out.Entries[pageSize].At.Before(last) {
		out.Entries = out.Entries[:pageSize]
	} else {
		q.From, q.To, q.Limit = last, last.Add(1), audit.MaxFound
		out.add(search(q), pageSize+audit.MaxFound)
	}
	out.Next = last
	return out
}

// add merges another search's results, and keeps the newest entries up to the limit.
func (a *AuditAnswer) add(more AuditAnswer, limit int) {
	a.Entries, a.Silent = audit.Newest(append(a.Entries, more.Entries...), limit), append(a.Silent, more.Silent...)
	slices.Sort(a.Silent)
	a.Silent = slices.Compact(a.Silent)
	for _, gap := range more.Missing { // one process's gaps differ by how far each copy had got
		if !slices.ContainsFunc(a.Missing, func(g audit.Gap) bool { return g.Process == gap.Process }) {
			a.Missing = append(a.Missing, gap)
		}
	}
}

func (b *Base) joinedTo(p identity.Person) (persons []string, err error) {
	if b.audit.joined == nil {
		return nil, nil
	}
	all, err := b.audit.joined(p)
	for _, one := range all {
		persons = append(persons, one.String())
	}
	return persons, err
}

// searchJoined runs searchAll once for each of persons, and merges the results. Without persons, it runs q unchanged.
func (b *Base) searchJoined(ctx context.Context, q audit.Query, persons []string) AuditAnswer {
	if len(persons) == 0 {
		return b.searchAll(ctx, q)
	}
	found := make([]AuditAnswer, len(persons))
	var wg sync.WaitGroup
	for i := range persons {
		one := q
		one.Person = persons[i]
		wg.Go(func() { found[i] = b.searchAll(ctx, one) })
	}
	wg.Wait()
	out := found[0]
	for _, more := range found[1:] {
		out.add(more, q.Most())
	}
	out.Persons = persons
	return out
}

func auditQuery(given url.Values) (q audit.Query, err error) {
	q = audit.Query{Person: given.Get("person"), By: given.Get("by")}
	for name, at := range map[string]*time.Time{"from": &q.From, "to": &q.To} {
		if s := given.Get(name); s != "" {
			if *at, err = time.Parse(time.RFC3339, s); err != nil {
				return q, problem.New(problem.Invalid, "the parameter "+name+" is no time", "send it as 2022-09-05T12:00:00Z")
			}
		}
	}
	if s := given.Get("limit"); s != "" {
		if q.Limit, err = strconv.Atoi(s); err != nil || q.Limit < 1 || q.Limit > audit.MaxFound {
			return q, problem.New(problem.Invalid, "the parameter limit is not a number from 1 to 1000", "send fewer, and go on with to= the field next")
		}
	}
	return q, nil
}

// searchWait is how long the other processes may take.
const searchWait = 3 * time.Second

// searchAll searches the audit logs of all processes.
func (b *Base) searchAll(ctx context.Context, q audit.Query) AuditAnswer {
	ctx, cancel := context.WithTimeout(ctx, searchWait)
	defer cancel()
	raw, _ := json.Marshal(&auditSearch{q, true}) // strings, times and a number cannot fail
	var mu sync.Mutex
	var wg sync.WaitGroup
	answers := map[string]*audit.Found{}
	collect := func(name string, answer []byte, err error) {
		found := new(audit.Found)
		if err != nil || jsonv2.Unmarshal(answer, found) != nil {
			found = nil
		}
		mu.Lock()
		defer mu.Unlock()
		answers[name] = found
	}
	for _, name := range b.access.Lines.Peers() {
		wg.Go(func() {
			answer, err := b.Calls.Call(ctx, name, methodSearch, raw)
			collect(name, answer, err)
		})
	}
	answer, err := b.serveSearch(ctx, raw)
	collect(b.Config.Name, answer, err)
	wg.Wait()
	return mergeAnswers(q, answers)
}

// mergeAnswers merges the processes' answers; nil stands for a silent process. A process whose answer has a damaged
// line counts as silent too, so its entries come from another process, or are reported as missing.
func mergeAnswers(q audit.Query, answers map[string]*audit.Found) AuditAnswer {
	out := AuditAnswer{Silent: []string{}}
	var lines []audit.Line
	var copies []audit.Coverage
	for _, name := range slices.Sorted(maps.Keys(answers)) {
		if found := answers[name]; found == nil {
			out.Silent = append(out.Silent, name)
		} else {
			lines, copies = append(lines, found.Entries...), append(copies, found.Copies...)
		}
	}
	entries, damaged := audit.DecodeNewest(lines, q.Most())
	if damaged == nil {
		out.Entries, out.Missing = entries, audit.Gaps(q, out.Silent, copies)
		return out
	}
	for name, found := range answers {
		if found != nil && slices.ContainsFunc(found.Entries, func(l audit.Line) bool { return bytes.Equal(l.Raw, damaged) }) {
			answers[name] = nil
		}
	}
	return mergeAnswers(q, answers)
}
