package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"uuid"
)

// Request is one call of the API.
type Request struct {
	// Subsystem serves the route: "nucleic", "vaccine", "display" or CodeServer. Empty: any does, as for
	// /v1/access.
	Subsystem string
	Method    string // empty: POST with a body, else GET
	Path      string // with its query
	Body      any    // sent as JSON; a []byte is sent as it is
	Key       string // Idempotency-Key; a Client makes one for a write that has none
	Prefer    string // the carrier to ask first, in place of Client.Prefer

	pass string
}

// NewKey returns an idempotency key. It begins with its time, which is cheapest to store.
func NewKey() string { return uuid.NewV7().String() }

// encoded returns the request with its method filled in, and its body encoded as bytes.
func (r Request) encoded() (Request, error) {
	if _, raw := r.Body.([]byte); !raw && r.Body != nil {
		body, err := json.Marshal(r.Body)
		if err != nil {
			return r, err
		}
		r.Body = body
	}
	if r.Method == "" {
		if r.Method = http.MethodGet; r.Body != nil {
			r.Method = http.MethodPost
		}
	}
	return r, nil
}

// Response is a node's complete response.
type Response struct {
	Status  int
	Header  http.Header
	Body    []byte
	Carrier string // the node's carrier, if a Client chose the node

	repeat bool // an earlier try got no answer, and may have been done
}

// Decode decodes the JSON body into v. It does nothing if v is nil.
func (r *Response) Decode(v any) error {
	if v == nil {
		return nil
	}
	if err := json.Unmarshal(r.Body, v); err != nil {
		return &Error{Code: CodeUnknown, Message: "the answer cannot be read", Fix: "see what listens there", Carrier: r.Carrier, cause: err}
	}
	return nil
}

// MaxResponse is the largest body that is read.
const MaxResponse = 64 << 20

// Send sends one request to the node at a base URL. For an error status, it returns both the response and an *Error.
func Send(ctx context.Context, hc *http.Client, base string, r Request) (*Response, error) {
	r, err := r.encoded()
	if err != nil {
		return nil, err
	}
	body, _ := r.Body.([]byte)
	req, err := http.NewRequestWithContext(ctx, r.Method, base+r.Path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("the endpoint %q and the path make no URL", base)
	}
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if r.Key != "" {
		req.Header.Set("Idempotency-Key", r.Key)
	}
	if r.pass != "" {
		req.Header.Set("Authorization", "Bearer "+r.pass)
	}
	answer, err := hc.Do(req)
	if err != nil {
		return nil, unanswered(r.Method, err)
	}
	defer answer.Body.Close()
	res := &Response{Status: answer.StatusCode, Header: answer.Header}
	if res.Body, err = io.ReadAll(io.LimitReader(answer.Body, MaxResponse+1)); err != nil {
		return nil, unanswered(r.Method, err)
	}
	if len(res.Body) > MaxResponse {
		return nil, &Error{Code: "too_large", Message: "the answer has over 64 MiB", Fix: "ask for less at a time", Status: http.StatusRequestEntityTooLarge}
	}
	if res.Status >= http.StatusMultipleChoices {
		return res, refusal(r.Method, res)
	}
	return res, nil
}

// Call is like Send, but decodes the response into out, which may be nil.
func Call(ctx context.Context, hc *http.Client, base string, r Request, out any) error {
	res, err := Send(ctx, hc, base, r)
	if err != nil {
		return err
	}
	return res.Decode(out)
}
