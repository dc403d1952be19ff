package closing

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/backup"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// requestTimeout bounds one request to a display.
const requestTimeout = 20 * time.Second

// Codes of display's refusals.
const (
	codeNotOrdered problem.Code = "closing_not_ordered"
	codePreserved  problem.Code = "closing_preserved"
)

// askDisplay sends a request to a display of the carrier, and decodes the response. An empty carrier means either
// carrier.
func (c *Command) askDisplay(ctx context.Context, carrier string, request client.Request, out any) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	res, err := p.API(carrier, requestTimeout, access.Operator).Try(ctx, request)
	if err != nil {
		return err
	}
	return res.Decode(out)
}

// places returns the values of --backup, with local paths made absolute.
func (c *Command) places() []string {
	all := []string{}
	for _, place := range c.Backup {
		if !strings.Contains(place, ":/") {
			place = kong.ExpandPath(place)
		}
		all = append(all, strings.TrimSuffix(place, "/"))
	}
	return all
}

func (c *Command) order(ctx context.Context, out *term.Output) error {
	if err := c.checkOrder(ctx); err != nil {
		return err
	}
	order := displayapi.OrderClosing(displayapi.OrderClosingRequest{
		Reason: c.Order, WaitSeconds: int(c.After / time.Second), Backups: c.places(),
		DosesTo: c.DosesTo, DosesKey: c.DosesKey, DestroyDoses: c.DestroyDoses,
	})
	var got displayapi.Written
	err := c.askDisplay(ctx, "", order.Request(), &got)
	for _, row := range got.Rows {
		if row.Details["proposal"] == "" {
			return problem.New(problem.Code(row.Code), row.Message, row.Fix)
		}
		out.Println("proposed. The waiting time begins when another operator of the whole province approves it:")
		out.Println("  qianma access approve " + row.Details["proposal"] + " --pass FILE")
	}
	return err
}

// checkOrder validates the flags now, so that mistakes do not surface only after the waiting time.
func (c *Command) checkOrder(ctx context.Context) error {
	if c.After != 0 && c.After < time.Second {
		return problem.New(problem.Invalid, c.After.String()+" is no waiting time", "write it as --after 72h")
	}
	destroys := c.DestroyDoses && c.DosesTo == "" && c.DosesKey == ""
	exports := !c.DestroyDoses && c.DosesTo != "" && c.DosesKey != ""
	if !destroys && !exports {
		return problem.New(problem.Invalid, "the order has to say what becomes of the vaccination records", "give either --doses-to NAME with --doses-key AGE1…, or --destroy-doses")
	}
	if _, err := recipientOf(c.DosesKey); err != nil && !c.DestroyDoses {
		return err
	}
	owner, err := backup.OwnerOf(province.Layout(c.Data))
	if err != nil || c.usesEndpoints() {
		return nil // the places are on another machine
	}
	for _, place := range c.places() {
		if _, err := owner.Survey(ctx, place); err != nil {
			return err
		}
	}
	return nil
}

func (c *Command) usesEndpoints() bool { return c.Endpoints != "" || len(c.Endpoint) > 0 }

// callOff sends the cancellation to both carriers, because they may be partitioned. One success is enough.
func (c *Command) callOff(ctx context.Context, out *term.Output) error {
	var failed, unordered error
	accepted := false
	for _, carrier := range province.Carriers {
		switch err := c.askDisplay(ctx, carrier, displayapi.CallClosingOff(displayapi.CallClosingOffRequest{}).Request(), nil); {
		case err == nil:
			accepted = true
		case problem.Is(err, codeNotOrdered):
			unordered = err
		default:
			failed = wrapProblem(carrier+": ", err, "")
		}
	}
	if !accepted {
		return cmp.Or(failed, unordered)
	}
	out.Println("cancelled: nothing is destroyed without a new order and a new wait")
	return nil
}

// warrant collects both carriers' signatures on the warrant for an order. If order is empty, the carriers only
// validate the request, and sign nothing.
func (c *Command) warrant(ctx context.Context, order string, hosts []displaypb.ClosingHost) (*displaypb.Warrant, error) {
	sign := displayapi.SignClosingWarrant(displayapi.SignClosingWarrantRequest{Order: order, Hosts: hosts})
	var merged *displaypb.Warrant
	for _, carrier := range province.Carriers {
		w := &displaypb.Warrant{Signatures: map[string][]byte{}}
		if err := c.askDisplay(ctx, carrier, sign.Request(), w); err != nil {
			return nil, wrapProblem(carrier+": ", err, "")
		}
		merged = cmp.Or(merged, w)
		if !bytes.Equal(merged.Text(), w.Text()) {
			return nil, problem.New(problem.Conflict, "the carriers differ about the order", "try again when qianma verify says that they are equal")
		}
		maps.Copy(merged.Signatures, w.Signatures)
	}
	return merged, nil
}
