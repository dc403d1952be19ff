package control

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"qianma/cluster/problem"
)

// NotRunning is the error code for a supervisor that is absent or unreachable.
const NotRunning problem.Code = "supervisor_not_running"

// maxResponseBytes limits the size of a response.
const maxResponseBytes = 4 << 20

// Client talks to the supervisor of one data directory, on this machine or another.
// It is safe for concurrent use and holds no connection between calls.
type Client struct {
	where, start string // the supervisor's province or host, and how to start it
	http         *http.Client
}

// NewClient returns a client for the supervisor of a local data directory. The supervisor need not be running yet.
func NewClient(data string) *Client {
	return newClient(data, "start it with: qianma up --data "+data, func(ctx context.Context) (net.Conn, error) { return dial(ctx, data) })
}

// dialTimeout limits connecting to a host.
const dialTimeout = 10 * time.Second

// NewRemote returns a client for a host's supervisor at addr. t must have the operator's client certificate.
func NewRemote(host, addr string, t *tls.Config) *Client {
	return newClient("host "+host+" ("+addr+")", "start the service qianma there, or replace the host", func(ctx context.Context) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		defer cancel()
		c, err := (&tls.Dialer{Config: t}).DialContext(ctx, "tcp", addr)
		if err != nil {
			return nil, &dialError{err}
		}
		return c, nil
	})
}

// dialError wraps a failure to connect to a host's supervisor.
type dialError struct{ error }

func (u *dialError) Unwrap() error { return u.error }

func newClient(where, start string, dial func(context.Context) (net.Conn, error)) *Client {
	t := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) }}
	return &Client{where: where, start: start, http: &http.Client{Transport: t}}
}

// Processes returns the state of the selected processes.
func (c *Client) Processes(ctx context.Context, s Selector) (Report, error) {
	q := url.Values{}
	for name, value := range map[string]string{"name": s.Name, "carrier": s.Carrier, "subsystem": s.Subsystem} {
		if value != "" {
			q.Set(name, value)
		}
	}
	var r Report
	err := c.call(ctx, http.MethodGet, "/processes?"+q.Encode(), nil, &r)
	return r, err
}

// Do applies the verb to one process, and returns the process's resulting state.
func (c *Client) Do(ctx context.Context, name string, v Verb) (Process, error) {
	var p Process
	err := c.call(ctx, http.MethodPost, "/processes/"+url.PathEscape(name)+"/"+string(v), nil, &p)
	return p, err
}

// DoEach applies the verb to all selected processes concurrently.
func (c *Client) DoEach(ctx context.Context, s Selector, v Verb) ([]Process, error) {
	var r Report
	err := c.call(ctx, http.MethodPost, "/each/"+string(v), s, &r)
	return r.Processes, err
}

// HoldRequest is the body of POST /hold.
type HoldRequest struct {
	Selector
	For string `json:"for,omitempty"` // duration of the hold; empty means unlimited
}

// Hold suspends automatic restarts of the selected processes for d, or until Release if d is 0.
func (c *Client) Hold(ctx context.Context, s Selector, d time.Duration) ([]Hold, error) {
	req := HoldRequest{Selector: s}
	if d > 0 {
		req.For = d.String()
	}
	var r Report
	err := c.call(ctx, http.MethodPost, "/hold", req, &r)
	return r.Holds, err
}

// Release ends the holds that the selector covers.
func (c *Client) Release(ctx context.Context, s Selector) ([]Hold, error) {
	var r Report
	err := c.call(ctx, http.MethodPost, "/release", s, &r)
	return r.Holds, err
}

// Shutdown asks the supervisor to stop all processes and exit. It does not wait for the shutdown.
func (c *Client) Shutdown(ctx context.Context) error {
	return c.call(ctx, http.MethodPost, "/shutdown", nil, nil)
}

func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	var body io.Reader
	if in != nil {
		raw, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body = bytes.NewReader(raw)
	}
	return c.send(ctx, method, path, body, out)
}

func (c *Client) send(ctx context.Context, method, path string, body io.Reader, out any) error {
	req, err := http.NewRequestWithContext(ctx, method, "http://supervisor"+path, body)
	if err != nil {
		return err
	}
	res, err := c.http.Do(req)
	if err != nil {
		return c.wrapDialError(err)
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(res.Body, maxResponseBytes))
	if err != nil {
		return err
	}
	if res.StatusCode != http.StatusOK {
		return readProblem(raw, res.Status)
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(raw, out)
}

func (c *Client) wrapDialError(err error) error {
	var u *dialError
	if isNotListening(err) || errors.As(err, &u) {
		return problem.Wrap(err, NotRunning, "no supervisor runs on "+c.where, c.start)
	}
	return err
}

// Fault is the JSON body of an error response.
type Fault struct {
	Code    problem.Code `json:"code"`
	Message string       `json:"message"`
	Fix     string       `json:"fix"`
}

func readProblem(raw []byte, status string) error {
	var f Fault
	if json.Unmarshal(raw, &f) != nil || f.Code == "" {
		return errors.New("supervisor: " + status)
	}
	return problem.New(f.Code, f.Message, f.Fix)
}
