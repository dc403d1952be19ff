package exchanger

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
)

const (
	// requestTimeout bounds one request to a peer.
	requestTimeout = 4 * time.Second
	// addressBackoff is how long an address that failed is tried only where no other answers.
	addressBackoff = time.Minute
)

// line is the HTTP client for one peer's addresses. It is not safe for concurrent use.
type line struct {
	lifetime    context.Context
	clock       clock.Clock
	addresses   []address
	transport   *http.Transport // follows no redirects, so only approved URLs are called
	authorities string          // the extra root certificates of transport, in PEM
}

type address struct {
	url          string
	backoffUntil time.Duration
}

func newLine(ctx context.Context, c clock.Clock, urls []string) *line {
	l := &line{lifetime: ctx, clock: c}
	for _, u := range urls {
		l.addresses = append(l.addresses, address{url: strings.TrimSuffix(u, "/") + protocol.Path})
	}
	return l
}

// trust rebuilds the transport if the peer's root certificates have changed.
func (l *line) trust(authorities string) {
	if l.transport != nil && l.authorities == authorities {
		return
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	roots.AppendCertsFromPEM([]byte(authorities))
	l.authorities = authorities
	l.transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, TLSHandshakeTimeout: requestTimeout, IdleConnTimeout: 30 * time.Second}
	context.AfterFunc(l.lifetime, l.transport.CloseIdleConnections)
}

// send delivers a message and returns its receipt. It tries further addresses until a receipt is durable,
// because the peer's carriers may be partitioned.
func (l *line) send(self protocol.Self, p *peers.Peer, m protocol.Message) (receipt *protocol.Message, failure error) {
	l.trust(p.Authorities)
	m.ID, m.SentAt = rand.Text(), l.clock.Now().UnixMilli()
	envelope, err := self.Seal(m, &p.Card)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(l.addresses, func(a, b address) int { return cmp.Compare(a.backoffUntil, b.backoffUntil) })
	for i := range l.addresses {
		a := &l.addresses[i]
		if receipt != nil && (receipt.Durable || a.backoffUntil > l.clock.Elapsed()) {
			break
		}
		got, err := l.call(a.url, envelope, self, p, &m)
		if err == nil {
			receipt, a.backoffUntil = got, 0
			continue
		}
		failure = errors.Join(failure, err) // an unreachable address must not hide another address's refusal
		a.backoffUntil = l.clock.Elapsed() + addressBackoff
		if receipt != nil {
			break // wait for an unreachable carrier once, not once for each of its addresses
		}
	}
	if receipt == nil {
		return nil, failure
	}
	return receipt, nil
}

// call posts the envelope of m to one address, and returns the verified receipt.
func (l *line) call(url string, envelope []byte, self protocol.Self, p *peers.Peer, m *protocol.Message) (*protocol.Message, error) {
	ctx, cancel := context.WithTimeout(l.lifetime, requestTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(envelope))
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"Content-Type": {protocol.MediaType}, "Idempotency-Key": nil} // the nil key lets net/http retry on a new connection
	resp, err := l.transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, protocol.MaxEnvelope+1))
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return parseRefusal(resp.StatusCode, body, m)
	}
	receipt, err := self.Open(body, &p.Card)
	if err != nil {
		return nil, fmt.Errorf("its receipt: %w", err)
	}
	if receipt.Type != protocol.Receipt || receipt.ID != m.ID || len(receipt.Results) != len(m.Rows) {
		return nil, errors.New("its receipt is not for the message")
	}
	return receipt, nil
}

// parseRefusal interprets an HTTP error. The response is unsigned, so it never gives a row a final result.
func parseRefusal(status int, body []byte, m *protocol.Message) (*protocol.Message, error) {
	var response struct{ Code problem.Code }
	if json.Unmarshal(body, &response) != nil || strings.Trim(string(response.Code), "abcdefghijklmnopqrstuvwxyz_") != "" {
		response.Code = "" // the code is logged, so it must not be arbitrary text
	}
	if response.Code == errQuota.Code && m.Type == protocol.Questions {
		return &protocol.Message{Results: slices.Repeat([]protocol.Result{protocol.OverQuota}, len(m.Rows)), Durable: true}, nil
	}
	return nil, fmt.Errorf("it answers %d %.64s", status, response.Code)
}
