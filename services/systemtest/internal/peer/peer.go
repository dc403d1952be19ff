// Package peer is another province's side of the exchange, written from docs/reference/exchange-protocol.md.
// It shares no code with Qianma, and none of its libraries for COSE, CBOR and age: change it only as that page changes.
//
// It is for tests. It trusts one province, keeps everything in memory, has no quota, sends only when it is told to,
// and notes what departs from the page. Its methods may be called concurrently.
package peer

import (
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"
)

// Peer is a province with one site and one database.
type Peer struct {
	Card, Trusted Card

	sign       ed25519.PrivateKey
	decrypt    *ecdh.PrivateKey
	recipients []*ecdh.PublicKey
	client     *http.Client

	mu                sync.Mutex
	changes           uint64
	records           map[Document]Records
	asking, answering map[string]*Following // by handle
	decrypted         []byte
	faults            []string
}

// Following is a question of either side, and what has become of it.
type Following struct {
	Question
	Ended    bool
	Standing []Statement // heard, and not replaced
}

// New makes a province with new keys, which trusts the card of another.
func New(province string, trusted []byte) (*Peer, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	p := &Peer{sign: private, decrypt: must(ecdh.X25519().GenerateKey(rand.Reader)),
		records: map[Document]Records{}, asking: map[string]*Following{}, answering: map[string]*Following{}}
	p.Card = Card{Version: 1, Province: province, Name: map[string]string{"zh": "邻省", "en": "Next door"}, Telephone: "0571-12345",
		Keys: []Key{{public, recipient(p.decrypt.PublicKey().Bytes())}}}
	if err := decode(trusted, &p.Trusted); err != nil {
		return nil, fmt.Errorf("reading the card: %w", err)
	}
	for _, k := range p.Trusted.Keys {
		key, err := parseRecipient(k.Encrypt)
		if err != nil {
			return nil, err
		}
		p.recipients = append(p.recipients, key)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(p.Trusted.Authorities))
	p.client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	return p, nil
}

// Record replaces what this province knows of a person.
func (p *Peer) Record(d Document, r Records) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.records[d] = r
	p.changes++
}

// Arrive makes the question about a traveller, whose statements are taken from then on.
func (p *Peer) Arrive(d Document) Question {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := In(0)
	q := Question{rand.Text(), p.Trusted.Province, d, now, now.Add(Term), false}
	p.asking[q.Handle] = &Following{Question: q}
	return q
}

// End makes the end of a question of Arrive.
func (p *Peer) End(q Question) End {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.asking[q.Handle].Ended = true
	return End{q.Handle}
}

// Heard returns the statements that stand under a question of Arrive.
func (p *Peer) Heard(q Question) []Statement {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.asking[q.Handle].Standing)
}

// Asked returns the trusted province's latest question about a person, or the zero value.
func (p *Peer) Asked(d Document) (latest Following) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range p.answering {
		if f.Document == d && !f.Check && f.At > latest.At {
			latest = *f
		}
	}
	return latest
}

// Checked returns the check about a person that lasts longest, or the zero value.
func (p *Peer) Checked(d Document) (last Following) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range p.answering {
		if f.Document == d && f.Check && f.Until > last.Until {
			last = *f
		}
	}
	return last
}

// State answers a question from the records.
func (p *Peer) State(q Question) Statement {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state(q, In(0))
}

func (p *Peer) state(q Question, at Time) Statement {
	return Statement{Handle: q.Handle, Province: p.Card.Province, Marks: map[string]uint64{"main": p.changes}, MadeAt: at, Records: p.records[q.Document]}
}

// Decrypted is the JSON of all messages that were opened.
func (p *Peer) Decrypted() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return string(p.decrypted)
}

// Faults are the requests and rows that had to be refused.
func (p *Peer) Faults() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.faults)
}

var takers = map[string]func(*Peer, json.RawMessage) string{"questions": (*Peer).takeQuestion, "statements": (*Peer).takeStatement, "ends": (*Peer).takeEnd}

func (p *Peer) take(m Message) (results []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, row := range m.Rows {
		result := takers[m.Type](p, row)
		if results = append(results, result); result != "taken" && result != "ended" {
			p.faults = append(p.faults, fmt.Sprintf("%s: %s", result, row))
		}
	}
	return results
}

func (p *Peer) takeQuestion(row json.RawMessage) string {
	var q Question
	if decode(row, &q) != nil || !isName(q.Handle) || q.Document.Number == "" || q.Until > q.At.Add(2*Term) || !q.Check && q.Until > q.At.Add(Term) {
		return "invalid"
	}
	switch held := p.answering[q.Handle]; {
	case q.Province != p.Card.Province:
		return "wrong_province"
	case q.At > In(skew), q.Check && q.Until > In(checkAhead+skew):
		return "time_in_future"
	case q.Until < In(0) || held != nil && held.Ended:
		return "ended"
	case held != nil && held.Question != q:
		return "invalid"
	}
	p.answering[q.Handle] = &Following{Question: q}
	return "taken"
}

func (p *Peer) takeEnd(row json.RawMessage) string {
	var e End
	if decode(row, &e) != nil || !isName(e.Handle) {
		return "invalid"
	}
	if p.answering[e.Handle] == nil {
		p.answering[e.Handle] = &Following{}
	}
	p.answering[e.Handle].Ended = true
	return "taken"
}

func (p *Peer) takeStatement(row json.RawMessage) string {
	var s Statement
	if decode(row, &s) != nil {
		return "invalid"
	}
	switch f := p.asking[s.Handle]; {
	case s.Province != p.Trusted.Province:
		return "wrong_province"
	case f == nil:
		return "unknown_handle"
	case f.Ended:
		return "ended"
	case !s.answers(f.Question):
		return "invalid"
	case s.MadeAt > In(skew):
		return "time_in_future"
	case !slices.ContainsFunc(f.Standing, func(held Statement) bool { return held.replaces(s) }):
		f.Standing = append(slices.DeleteFunc(f.Standing, s.replaces), s)
	}
	return "taken"
}
