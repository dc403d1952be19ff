// Package officer has the commands of public-health officers, such as those for lists of restrictions, risk
// areas, testing rounds and rules.
package officer

import (
	"cmp"
	"context"
	"path"
	"time"

	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Client sends requests to a province's displays.
type Client struct{ api *client.Client }

// NewClient returns a client that prefers the given carrier, if it is not empty.
func NewClient(p *province.Province, carrier string) *Client {
	api := p.API("", requestTimeout)
	api.Prefer = cmp.Or(carrier, api.Prefer)
	return &Client{api}
}

// requestTimeout bounds one request. Counting a list of half a million people takes some seconds.
const requestTimeout = 60 * time.Second

// replicationWait is how long a write waits for the other carrier.
const replicationWait = 5 * time.Second

// writeOperation is a write to display, whose response has a result for each row.
type writeOperation = displayapi.Operation[displayapi.Written]

// send sends a write. It also returns the raw response, which has the headers and names the carrier.
func (c *Client) send(ctx context.Context, op writeOperation) (written displayapi.Written, raw *client.Response, err error) {
	raw, err = c.api.Try(ctx, op.Request())
	if err == nil {
		err = raw.Decode(&written)
	}
	return written, raw, err
}

// replicate is like send, but waits for the other carrier.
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
	display, err := o.ProvideClient(ctx)
	if err != nil {
		return err
	}
	return display.decide(ctx, out, op, done)
}

// Opening has the fields that apply to a whole list.
type Opening = displayapi.ListOpening

// Opened describes a list that was opened.
type Opened struct {
	List    string
	Carrier string // the carrier that has the list
	Earlier string // the newest earlier list of the same file, for example a lapsed list
	Before  bool   // an earlier run of the upload opened the list
}

// Open creates a list, or returns the existing list of the same upload.
func (c *Client) Open(ctx context.Context, o Opening) (Opened, error) {
	return c.open(ctx, displayapi.OpenList(o).Replicated(replicationWait))
}

// WouldOpen is a dry run of Open. List is empty if Open would create a list.
func (c *Client) WouldOpen(ctx context.Context, o Opening) (Opened, error) {
	return c.open(ctx, displayapi.CheckList(o))
}

func (c *Client) open(ctx context.Context, op writeOperation) (Opened, error) {
	written, response, err := c.send(ctx, op)
	if err != nil {
		return Opened{}, err
	}
	c.api.Prefer = response.Carrier // the other carrier may not have the list yet
	_, list := path.Split(response.Header.Get("Location"))
	return Opened{List: list, Earlier: response.Header.Get("Earlier-List"), Carrier: response.Carrier, Before: written.Duplicate > 0}, nil
}

// Withdraw withdraws a list that the caller opened, and that still awaits approval.
func (c *Client) Withdraw(ctx context.Context, list, operator, reason string) error {
	_, _, err := c.replicate(ctx, displayapi.WithdrawList(list, displayapi.ListWithdrawal{Reason: reason, Operator: operator}))
	return err
}

// IsEmpty reports whether a list is known to have no rows, and to have handed no rows over to other counties.
func (c *Client) IsEmpty(ctx context.Context, list string) bool {
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	return err == nil && l.Rows+l.Known+len(l.HandedOver) == 0
}

// Waits reports whether a list awaits approval, and so still accepts rows.
func (c *Client) Waits(ctx context.Context, list string) (bool, error) {
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	return l.State == "waiting", err
}
