// Package officer is what a public-health officer does from a terminal: lists of people
// who are restricted together, and what becomes of them.
package officer

import (
	"cmp"
	"context"
	"path"
	"time"

	"qianma/services/client"
	"qianma/services/qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Client asks a province's display nodes.
type Client struct{ api *client.Client }

// NewClient returns a client that asks a carrier first; "": any.
func NewClient(p *province.Province, carrier string) *Client {
	api := p.API("", askLimit)
	api.Prefer = cmp.Or(carrier, api.Prefer)
	return &Client{api}
}

// askLimit bounds one request: a list of half a million is counted in seconds.
const askLimit = 60 * time.Second

// replicationWait is how long a write waits for the other carrier.
const replicationWait = 5 * time.Second

// writeOperation is a write to display, whose response has a result for each row.
type writeOperation = displayapi.Operation[displayapi.Written]

// send also returns the raw response, which has the headers and names the carrier.
func (c *Client) send(ctx context.Context, op writeOperation) (written displayapi.Written, raw *client.Response, err error) {
	raw, err = c.api.Try(ctx, op.Request())
	if err == nil {
		err = raw.Decode(&written)
	}
	return written, raw, err
}

// replicate is send that waits for the other carrier.
func (c *Client) replicate(ctx context.Context, op writeOperation) (displayapi.Written, *client.Response, error) {
	return c.send(ctx, op.Replicated(replicationWait))
}

// decide sends a single decision. It prints the server's remark, for example that the decision
// awaits approval, or else done.
func (c *Client) decide(ctx context.Context, out *term.Output, op writeOperation, done string) error {
	written, raw, err := c.replicate(ctx, op)
	if err != nil {
		return err
	}
	if len(written.Rows) > 0 {
		out.Printf("%s\n  %s\n", written.Rows[0].Message, written.Rows[0].Fix)
	} else {
		out.Println(done)
	}
	province.WarnUnshared(out.Err, raw)
	return nil
}

// write finds the province and sends it a single decision.
func (o *options) write(ctx context.Context, out *term.Output, op writeOperation, done string) error {
	display, err := o.client(ctx)
	if err != nil {
		return err
	}
	return display.decide(ctx, out, op, done)
}

// Opening is what a list says for all of its rows.
type Opening = displayapi.ListOpening

// Opened is a list that was begun.
type Opened struct {
	List    string
	Carrier string // that knows it
	Earlier string // the newest list that its file had before, such as one that has lapsed
	Before  bool   // an earlier upload began it
}

// Open begins a list, or goes on with that of the same upload.
func (c *Client) Open(ctx context.Context, o Opening) (Opened, error) {
	return c.open(ctx, displayapi.OpenList(o).Replicated(replicationWait))
}

// WouldOpen is Open that changes nothing. It names no list where Open would begin one.
func (c *Client) WouldOpen(ctx context.Context, o Opening) (Opened, error) {
	return c.open(ctx, displayapi.CheckList(o))
}

func (c *Client) open(ctx context.Context, op writeOperation) (Opened, error) {
	got, a, err := c.send(ctx, op)
	if err != nil {
		return Opened{}, err
	}
	c.api.Prefer = a.Carrier // the other one may not know the list yet
	_, list := path.Split(a.Header.Get("Location"))
	return Opened{List: list, Earlier: a.Header.Get("Earlier-List"), Carrier: a.Carrier, Before: got.Duplicate > 0}, nil
}

// Withdraw ends a list that the caller opened, and that waits.
func (c *Client) Withdraw(ctx context.Context, list, operator, reason string) error {
	_, _, err := c.replicate(ctx, displayapi.WithdrawList(list, displayapi.ListWithdrawal{Reason: reason, Operator: operator}))
	return err
}

// IsEmpty reports whether a list is known to have no row, and to have handed none over.
func (c *Client) IsEmpty(ctx context.Context, list string) bool {
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	return err == nil && l.Rows+l.Known+len(l.HandedOver) == 0
}

// Waits reports whether a list waits for its approval, and so takes rows.
func (c *Client) Waits(ctx context.Context, list string) (bool, error) {
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	return l.State == "waiting", err
}
