package officer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/internal/domain/textfile"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/status"
)

// Retention is `qianma retention`.
type Retention struct {
	Show     showRetention `cmd:"" help:"Show the policy, each carrier's vote, why deletion is paused, and the preservation orders."`
	Plan     planRetention `cmd:"" help:"Count what a policy would delete, and say when. Changes nothing."`
	Publish  publishPolicy `cmd:"" help:"Publish a policy. A first or shorter period holds 72 hours after its approval."`
	Preserve preserve      `cmd:"" help:"Keep a person's or a time's records from expiry and erasure, or renew such an order."`
	Lift     liftOrder     `cmd:"" help:"End a preservation order early."`
}

// Keeping is a province's retention status.
type Keeping displayapi.Retention

// Keeping fetches the retention status.
func (c *Client) Keeping(ctx context.Context) (Keeping, error) {
	retention, err := displayapi.ShowRetention().Try(ctx, c.api)
	return Keeping(retention), err
}

type showRetention struct{ options }

func (c *showRetention) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	client := NewClient(p, c.Carrier)
	k, err := client.Keeping(ctx)
	if err != nil {
		return err
	}
	k.print(out)
	if len(k.Policies)+k.Erasures > 0 {
		printSweeps(out, status.Gather(ctx, p).Groups)
	}
	if k.Orders == 0 {
		return nil
	}
	return client.printOrders(ctx, out)
}

func (k *Keeping) print(out *term.Output) {
	out.Printf("the province's clock shows %s\n", term.Timestamp(k.Now))
	if len(k.Policies) == 0 {
		out.Println("no policy is published: everything is kept")
	}
	for _, p := range k.Policies {
		out.Printf("policy published by %s and %s at %s\n", p.Operator, p.Approver, term.Timestamp(p.ApprovedAt))
	}
	if len(k.Policies) > 1 {
		out.Println("neither knew the other, so the longer period of each class holds")
	}
	head := []string{"CLASS", "KEPT", "EXPIRED BEFORE"}
	for _, v := range k.Votes {
		head = append(head, "VOTE OF "+v.Carrier)
	}
	var rows [][]string
	for _, c := range k.Classes {
		row := []string{c.Class, keptFor(c.Days), timeOrDash(c.Horizon)}
		if c.NextFrom != "" {
			row[1] += fmt.Sprintf("; %s from %s", keptFor(c.NextDays), term.Timestamp(c.NextFrom))
		}
		for _, v := range k.Votes {
			row = append(row, timeOrDash(v.Horizons[c.Class]))
		}
		rows = append(rows, row)
	}
	out.Table(head, rows)
	for _, v := range k.Votes {
		out.Printf("%s voted at %s; documents and spans that it preserves: %d\n", v.Carrier, term.Timestamp(v.At), v.Preserved)
	}
	k.printPauses(out)
	out.Printf("erased documents: %d; preservation orders in force: %d\n", k.Erasures, k.Orders)
}

func (k *Keeping) printPauses(out *term.Output) {
	for _, p := range k.Paused {
		out.Printf("%s\n  what to do: %s\n", out.Paint(term.Warn, "deletion is paused: "+p.Message), p.Fix)
	}
}

func keptFor(days int) string {
	if days == 0 {
		return "for ever"
	}
	return strconv.Itoa(days) + " days"
}

func timeOrDash(at string) string {
	if at == "" {
		return "-"
	}
	return term.Timestamp(at)
}

func (c *Client) printOrders(ctx context.Context, out *term.Output) error {
	got, err := displayapi.ShowPreservations().Try(ctx, c.api)
	if problem.Is(err, problem.RoleForbidden) {
		out.Println("officers and approvers are shown the orders")
		return nil
	} else if err != nil {
		return err
	}
	var rows [][]string
	for _, o := range got.Orders {
		rows = append(rows, []string{o.Order, cmp.Or(o.Person, "everybody"), timeOrDash(o.From), timeOrDash(o.Until), o.Case, o.Source, term.Timestamp(o.Ends)})
	}
	out.Table([]string{"ORDER", "PERSON", "FROM", "UNTIL", "CASE", "OFFICE", "ENDS"}, rows)
	return nil
}

// readPolicy reads the retention period of each class from a file. The server validates the periods.
func readPolicy(file string) (map[string]int, error) {
	raw, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	var policy struct{ Days map[string]int }
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if !json.Valid(raw) || dec.Decode(&policy) != nil || policy.Days == nil {
		return nil, problem.New(problem.Malformed, file+" is no retention policy; nothing was done", `write whole days, as in {"days":{"tests":30,"declarations":30,"measures":400,"audit":366}}`)
	}
	return policy.Days, nil
}

// twoPersonFlags are the flags of a decision that needs two people.
type twoPersonFlags struct {
	options
	signerFlags
}

type publishPolicy struct {
	twoPersonFlags
	File string `arg:"" type:"existingfile" help:"The policy: JSON with the days of each class."`
}

func (c *publishPolicy) Run(ctx context.Context, out *term.Output) error {
	days, err := readPolicy(c.File)
	if err != nil {
		return err
	}
	body := displayapi.PublishPolicyRequest{Days: days, Signers: c.signers()}
	return c.write(ctx, out, displayapi.PublishPolicy(body), "the policy is published")
}

type preserve struct {
	twoPersonFlags
	Who string `arg:"" optional:"" help:"The person's pseudonym (p_…), or the number of their document. Default: everybody, from --from until --until."`
	documentFlags
	Case  string `required:"" help:"The file number of the case. Name no person in it." placeholder:"TEXT"`
	From  string `help:"Keep records from this time on (\"2022-11-01 00:00\")." placeholder:"TIME"`
	Until string `help:"Keep records before this time." placeholder:"TIME"`
	Ends  string `help:"When the order ends. Default, and at most: in 365 days." placeholder:"TIME"`
}

func (c *preserve) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.PreserveRequest{Case: c.Case, From: c.From, Until: c.Until, Ends: c.Ends, Signers: c.signers()}
	if c.Who != "" {
		body.Person, body.Document = c.identify(c.Who)
	}
	for _, text := range []*string{&body.From, &body.Until, &body.Ends} {
		if *text == "" {
			continue
		}
		at, err := moment.Parse(*text, moment.Zone)
		if err != nil {
			return err
		}
		*text = at.Format(time.RFC3339)
	}
	return c.write(ctx, out, displayapi.Preserve(body), "the order is in force")
}

type liftOrder struct {
	twoPersonFlags
	Order string `arg:"" help:"The order, as 'qianma retention show' lists it."`
}

func (c *liftOrder) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.LiftPreservationRequest{Order: c.Order, Signers: c.signers()}
	return c.write(ctx, out, displayapi.LiftPreservation(body), "the order is lifted: what it alone kept goes with the next sweep")
}

// Erase is `qianma person erase`.
type Erase struct {
	twoPersonFlags
	Who string `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
}

func (c *Erase) Run(ctx context.Context, out *term.Output) error {
	var body displayapi.EraseRequest
	body.Person, body.Document = c.identify(c.Who)
	body.Signers = c.signers()
	return c.write(ctx, out, displayapi.Erase(body), "the person is erased")
}
