package peer

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

const route, mediaType = "/v1/exchange/messages", "application/cose"

// Message addresses rows to the trusted province.
func (p *Peer) Message(kind string, rows ...any) Message {
	m := Message{Version: 1, Type: kind, ID: rand.Text(), From: p.Card.Province, To: p.Trusted.Province, SentAt: In(0)}
	for _, row := range rows {
		m.Rows = append(m.Rows, must(json.Marshal(row)))
	}
	return m
}

// Post sends the envelope of m to a base URL, once. A well-formed refusal is a *Refusal.
func (p *Peer) Post(url string, m Message, envelope []byte) (receipt Message, err error) {
	res, err := p.client.Post(url+route, mediaType, bytes.NewReader(envelope))
	if err != nil {
		return receipt, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, MaxEnvelope+1))
	if err != nil {
		return receipt, err
	}
	if res.StatusCode != http.StatusOK {
		r := &Refusal{Status: res.StatusCode}
		if json.Unmarshal(body, r) != nil || r.Code == "" || r.Message == "" || r.Fix == "" {
			return receipt, fmt.Errorf("status %d without code, message and fix: %s", res.StatusCode, body)
		}
		return receipt, r
	}
	receipt, refused := p.open(body, skew)
	if refused != nil || receipt.Type != "receipt" || receipt.ID != m.ID || len(receipt.Results) != len(m.Rows) {
		return receipt, fmt.Errorf("no receipt for this message (%v): %+v", refused, receipt)
	}
	return receipt, nil
}

// ServeHTTP takes messages.
func (p *Peer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	envelope, err := io.ReadAll(io.LimitReader(r.Body, MaxEnvelope+1))
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	m, refused := p.open(envelope, skew)
	switch hello := m.Type == "hello" && len(m.Rows) == 0; {
	case r.Method != http.MethodPost || r.URL.Path != route || r.Header.Get("Content-Type") != mediaType:
		refused = refuse(400, "malformed")
	case refused == nil && (m.Day != "" || !hello && takers[m.Type] == nil):
		refused = refuse(422, "wrong_type")
	}
	if refused != nil {
		p.mu.Lock()
		p.faults = append(p.faults, fmt.Sprintf("%v: a message of type %q", refused, m.Type))
		p.mu.Unlock()
		w.WriteHeader(refused.Status)
		w.Write(must(json.Marshal(refused)))
		return
	}
	receipt := p.Message("receipt")
	receipt.ID, receipt.Results, receipt.Durable = m.ID, p.take(m), true
	w.Header().Set("Content-Type", mediaType)
	w.Write(p.Seal(receipt))
}
