package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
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

// Methods of the audit between processes.
const (
	methodWitness = "audit.Witness"
	methodCopy    = member.MethodAuditCopy
	methodSearch  = "audit.Search"

	methodAuditHorizon = "audit.Horizon"
)

// auditing is a process's log of what callers did, and what it remembers of others' logs.
type auditing struct {
	log     *audit.Log
	records *audit.Recorder
	witness *audit.Witness
	copies  *audit.Copies
	copying sync.WaitGroup                  // of followAuditHorizon, and of copyLog, which alone uses held while it runs
	held    map[string]audit.Position       // where each holder's copy of this log was last known to end
	heir    atomic.Pointer[member.HandOver] // nil unless this process is leaving
	own     OwnSearch
	joined  func(identity.Person) ([]identity.Person, error)
}

// openAudit begins to write down what callers do.
func (b *Base) openAudit() error {
	dir := filepath.Join(b.Config.Dir, "audit")
	l, err := audit.Open(dir)
	if errors.Is(err, audit.ErrDamaged) {
		// It is kept for whoever looks into it; what follows goes into a new log.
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
	b.audit.held = map[string]audit.Position{}
	b.RPC.Handle(methodCopy, b.takeCopy)
	b.RPC.Handle(member.MethodHandOver, b.serveHandOver)
	b.RPC.Handle(member.MethodLostLog, b.serveLostLog)
	b.access.Guard.Listen(b.writeDown)
	b.access.Guard.OnFlush(b.audit.records.Flush)
	b.RPC.Handle(methodWitness, b.seeLog)
	b.RPC.Handle(methodAuditHorizon, b.tellAuditHorizon)
	b.RPC.Handle(methodSearch, b.searchOwn)
	b.Web.HandleClass(web.Operations, "GET /v1/audit", b.showAudit)
	return nil
}

// closeAudit writes the last entries, and sends them to the holder of the copy.
func (b *Base) closeAudit() error {
	if b.audit.records == nil {
		return nil
	}
	b.audit.records.Stop()
	b.audit.copying.Wait()
	if peers := b.auditPeers(); len(peers) > 0 && len(b.audit.held) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), copyLastMax)
		defer cancel()
		_ = b.copyTo(ctx, peers[0]) // what is left is sent after the next start
	}
	if h := b.audit.heir.Load(); h != nil {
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

// OnOwnSearch adds entries to GET /v1/audit where a citizen asks about a person in the
// pass. Auditors never get them. It is called before Serve.
func (b *Base) OnOwnSearch(search OwnSearch) { b.audit.own = search }

// OnJoined has a search by person follow the pseudonyms that joined returns, the person's own among
// them. It is called before Serve.
func (b *Base) OnJoined(joined func(identity.Person) ([]identity.Person, error)) {
	b.audit.joined = joined
}

// writeDown is what the guard tells.
func (b *Base) writeDown(n access.Note) {
	e := audit.Entry{Process: b.Config.Name, Did: n.Route, Code: string(n.Code), Let: n.Let && n.Code != "", Person: n.Person, Why: n.Why, Address: n.Address}
	if n.Caller != nil {
		e.By, e.Roles = n.Caller.Principal, n.Caller.Roles.Names()
	}
	if n.Code != "" || n.Caller == nil || !n.Caller.Roles.Decides() { // they never wait for the disk
		b.audit.records.Note(e)
		return
	}
	b.audit.records.Keep(e)
}

// seeLog answers a process of the other carrier that has this one as its witness.
func (b *Base) seeLog(_ context.Context, req []byte) ([]byte, error) {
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

// witnessPace is how long entries are without a witness.
const witnessPace = 5 * time.Second

// findWitness has another carrier's process remember this log, as it grows.
func (b *Base) findWitness(ctx context.Context) {
	others := b.auditPeers()
	if len(others) == 0 {
		return
	}
	// The same witness as long as it answers: proofs begin with what it has seen.
	at, told := 0, int64(0)
	for {
		select {
		case <-b.Clock.After(witnessPace):
		case <-ctx.Done():
			return
		}
		m, err := b.audit.log.Mark(b.Config.Name)
		if err != nil || m.Size == told {
			continue
		}
		if now := b.auditPeers(); len(now) > 0 {
			others = now
		}
		if b.tellWitness(ctx, others[at%len(others)], m) {
			told = m.Size
		} else {
			at++
		}
	}
}

func (b *Base) tellWitness(ctx context.Context, who string, m audit.Mark) bool {
	ctx, cancel := context.WithTimeout(ctx, witnessPace)
	defer cancel()
	s := audit.Statement{Mark: m}
	for range 2 { // the first answer says from where the witness wants a proof
		raw, err := json.Marshal(&s)
		if err != nil {
			return false
		}
		answer, err := b.Calls.Call(ctx, who, methodWitness, raw)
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

// auditSearch is the request of methodSearch. A process of release 0.2 ignores Copies, and
// answers with a list of entries instead of an audit.Found.
type auditSearch struct {
	audit.Query
	Copies bool `json:"copies,omitempty"`
}

// searchOwn answers another process with what this one wrote down, and has copies of.
func (b *Base) searchOwn(_ context.Context, req []byte) ([]byte, error) {
	var q auditSearch
	if err := json.Unmarshal(req, &q); err != nil {
		return nil, problem.New(problem.Malformed, "not a question about the audit", "check that both processes run versions that belong together")
	}
	own, err := b.audit.log.Search(q.Query)
	if err != nil {
		return nil, err
	}
	if !q.Copies {
		return json.Marshal(own)
	}
	found, err := b.audit.copies.Search(q.Query)
	if err != nil {
		b.Log.Error("the copies of other audit logs cannot be searched", "error", err)
	}
	found.Entries = append(found.Entries, own...)
	return json.Marshal(&found)
}

// AuditAnswer is GET /v1/audit: what callers did, at all processes, the newest first.
type AuditAnswer struct {
	Entries []audit.Entry `json:"entries"`
	Silent  []string      `json:"silent"` // processes that did not answer: their entries come from copies
	Missing []audit.Gap   `json:"missing"`
	// Persons are those that a search by person has covered; none where this process knows no joins.
	Persons []string `json:"persons,omitempty"`
	// Next is the value of the parameter "to" that finds older entries; zero: there are none.
	Next time.Time `json:"next,omitzero"`
}

// showAudit is GET /v1/audit. To look is written down as well. A citizen sees who looked
// at the own code.
func (b *Base) showAudit(w http.ResponseWriter, r *http.Request) error {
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
		if b.audit.own != nil && v.Caller != nil && slices.Contains(v.Caller.Persons, q.Person) {
			entries, silent := b.audit.own(r.Context(), v.Caller, q)
			found.add(AuditAnswer{Entries: entries, Silent: silent}, q.Most())
		}
		return found
	})
	if v.Caller == nil || !v.Caller.Roles.Has(access.Auditor) {
		out.hideAddresses()
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (a *AuditAnswer) hideAddresses() {
	for i := range a.Entries {
		a.Entries[i].Address = ""
	}
}

// SearchAudit returns a page of what all processes wrote down, AuditAnswer.Next, and whether all
// that is still held was searched. The caller decides who may see it. Addresses are left out.
func (b *Base) SearchAudit(ctx context.Context, q audit.Query) (entries []audit.Entry, next time.Time, whole bool) {
	page := auditPage(q, func(q audit.Query) AuditAnswer { return b.searchAll(ctx, q) })
	page.hideAddresses()
	return page.Entries, page.Next, page.isAllHeld()
}

// isAllHeld is true beside the gaps of logs that are lost: no later search would find more.
func (a *AuditAnswer) isAllHeld() bool {
	return len(a.Silent) == 0 && !slices.ContainsFunc(a.Missing, func(g audit.Gap) bool { return g.Before.IsZero() })
}

// auditPage is what a search finds, and where it goes on. The next page begins before a time, so
// this one has all entries of its last moment, also beyond the limit.
func auditPage(q audit.Query, search func(audit.Query) AuditAnswer) AuditAnswer {
	most := q.Most()
	q.Limit = most + 1 // one more than is shown says whether there are more
	out := search(q)
	if len(out.Entries) < q.Most() {
		return out
	}
	last := out.Entries[most-1].At
	if len(out.Entries) > most && out.Entries[most].At.Before(last) {
		out.Entries = out.Entries[:most]
	} else {
		q.From, q.To, q.Limit = last, last.Add(1), audit.MaxFound
		out.add(search(q), most+audit.MaxFound)
	}
	out.Next = last
	return out
}

// add takes in what another search has found, and keeps so many entries.
func (a *AuditAnswer) add(more AuditAnswer, most int) {
	a.Entries, a.Silent = audit.Newest(append(a.Entries, more.Entries...), most), append(a.Silent, more.Silent...)
	slices.Sort(a.Silent)
	a.Silent = slices.Compact(a.Silent)
	for _, gap := range more.Missing { // those of one process differ by how far its copy had come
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

// searchJoined is searchAll for each of some persons in place of the query's, if there are any.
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

// searchAll asks every process for what it wrote down.
func (b *Base) searchAll(ctx context.Context, q audit.Query) AuditAnswer {
	ctx, cancel := context.WithTimeout(ctx, searchWait)
	defer cancel()
	raw, _ := json.Marshal(&auditSearch{q, true}) // strings, times and a number
	out := AuditAnswer{Entries: []audit.Entry{}, Silent: []string{}}
	var mu sync.Mutex
	var wg sync.WaitGroup
	var copies []audit.Coverage
	take := func(name string, answer []byte, err error) {
		var found audit.Found
		if err == nil && bytes.HasPrefix(answer, []byte("[")) {
			err = json.Unmarshal(answer, &found.Entries)
		} else if err == nil {
			err = json.Unmarshal(answer, &found)
		}
		mu.Lock()
		defer mu.Unlock()
		out.Entries, copies = append(out.Entries, found.Entries...), append(copies, found.Copies...)
		if err != nil {
			out.Silent = append(out.Silent, name)
		}
	}
	for _, name := range b.access.Lines.Peers() {
		wg.Go(func() {
			answer, err := b.Calls.Call(ctx, name, methodSearch, raw)
			take(name, answer, err)
		})
	}
	answer, err := b.searchOwn(ctx, raw)
	take(b.Config.Name, answer, err)
	wg.Wait()
	out.Entries, out.Missing = audit.Newest(out.Entries, q.Most()), audit.Gaps(q, out.Silent, copies)
	slices.Sort(out.Silent)
	return out
}
