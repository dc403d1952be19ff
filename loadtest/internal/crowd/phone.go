package crowd

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"time"
)

// hedgeAfter is when an urgent phone also asks the carrier's own name: HEDGE_AFTER in the page's opening.ts.
const hedgeAfter = 700 * time.Millisecond

// open does what a page does before its first retry, which comes after Patience.
func (c *Crowd) open(ctx context.Context, person int, urgent bool) Outcome {
	phone, proxies := c.phones[person], *c.proxies.Load()
	proxy := proxies[person%len(proxies)]
	transport := c.kept[person%keptConnections]
	if c.NewConnections {
		transport = c.ownTransport(ctx)
	}
	path := "/v1/opening?lang=zh&person=" + phone.Person
	signedIn := http.Header{"Authorization": {"Device " + phone.Credential}}
	if !urgent {
		path += "&seen=.0"
	}
	if !urgent || c.measuring {
		return request(ctx, transport, http.MethodGet, proxy.Shared+path, signedIn)
	}

	first, hedged := make(chan Outcome, 1), make(chan Outcome, 1)
	go func() { first <- request(ctx, transport, http.MethodGet, proxy.Shared+path, signedIn) }()
	select {
	case outcome := <-first:
		return outcome
	case <-time.After(hedgeAfter):
	}
	go func() {
		preflight := http.Header{"Origin": {proxy.Shared}, "Access-Control-Request-Method": {http.MethodGet}}
		request(ctx, transport, http.MethodOptions, proxy.Reserved+path, preflight) // only its cost matters
		hedged <- request(ctx, transport, http.MethodGet, proxy.Reserved+path, signedIn)
	}()
	select {
	case outcome := <-first:
		if outcome == Unanswered {
			return <-hedged
		}
		return outcome
	case outcome := <-hedged:
		if hasCode := outcome == Served || outcome == Useless; hasCode {
			return outcome
		}
		return <-first
	}
}

// ownTransport returns a transport whose connections end with the visit, also in the middle of a handshake.
func (c *Crowd) ownTransport(visit context.Context) *http.Transport {
	dialer := tls.Dialer{Config: c.trust.Clone()}
	dialer.Config.NextProtos = []string{"h2"}
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		conn, err := dialer.DialContext(visit, network, address)
		if err == nil {
			context.AfterFunc(visit, func() { _ = conn.Close() })
		}
		return conn, err
	}
	return &http.Transport{DialTLSContext: dial, ForceAttemptHTTP2: true}
}

func request(ctx context.Context, transport *http.Transport, method, url string, header http.Header) Outcome {
	req, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return Failed
	}
	req.Header = header
	res, err := transport.RoundTrip(req)
	if err != nil {
		return Unanswered
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	switch {
	case err != nil:
		return Unanswered
	case res.StatusCode == http.StatusTooManyRequests && res.Header.Get("X-Served-By") != "":
		return Shed
	case res.StatusCode == http.StatusTooManyRequests:
		return Refused
	case res.StatusCode != http.StatusOK:
		return Failed
	case !isAcceptable(body):
		return Useless
	}
	return Served
}

// isAcceptable reports whether a gate that wants a test would accept an answer. Everybody in a crowd is healthy.
func isAcceptable(answer []byte) bool {
	var code struct {
		Colour, Token string
		Nucleic       struct{ Status string }
		Data          struct {
			Stale  bool
			Source string
		}
	}
	if json.Unmarshal(answer, &code) != nil || code.Token == "" {
		return false
	}
	fresh := !code.Data.Stale && code.Data.Source != "last_known"
	return fresh && code.Colour == "green" && code.Nucleic.Status == "negative"
}
