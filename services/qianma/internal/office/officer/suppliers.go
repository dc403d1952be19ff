package officer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Suppliers is `qianma suppliers`.
type Suppliers struct {
	List       listSuppliers  `cmd:"" default:"withargs" help:"Show how far each supplier's and peer's data reaches, and who is overdue."`
	Name       nameSupplier   `cmd:"" help:"Name a supplier, or change its name, period or office. It takes two operators."`
	Retire     retireSupplier `cmd:"" help:"Expect nothing more of a supplier. It takes two operators."`
	NothingNew nothingNew     `cmd:"" help:"Record that a supplier has reported, and had nobody to list."`
}

type listSuppliers struct{ options }

func (c *listSuppliers) Run(ctx context.Context, out *term.Output, client *Client) error {
	got, err := displayapi.ShowSuppliers().Try(ctx, client.api)
	if err != nil {
		return err
	}
	if len(got.Suppliers) == 0 {
		out.Println("no supplier is named, and no peer is trusted")
		return nil
	}
	var rows [][]string
	for _, s := range got.Suppliers {
		state := "on time"
		if s.Silent {
			state = "SILENT"
		}
		if s.Waiting != "" {
			state += "; list " + s.Waiting + " is not approved"
		}
		rows = append(rows, []string{s.Kind, s.ID, s.Name.Zh, cmp.Or(s.Source, "-"), timeOrDash(s.AsOf), term.Timestamp(s.DueAt), state})
	}
	out.Table([]string{"KIND", "ID", "NAME", "OFFICE", "DATA AS OF", "NEXT DUE", "STATE"}, rows)
	return nil
}

// aboutSupplier are the arguments that all writes about a supplier share.
type aboutSupplier struct {
	options
	ID       string `arg:"" help:"The supplier's id, such as national-contacts."`
	Operator string `help:"Who does it; taken from the access token where access is enforced." placeholder:"NAME"`
}

type supplierDecision struct {
	aboutSupplier
	Approver string `help:"A second person; where access is enforced, they approve it themselves." placeholder:"NAME"`
}

type nameSupplier struct {
	supplierDecision
	Name     string `arg:"" help:"Its name, as phones show it."`
	English  string `help:"Its name in English." placeholder:"NAME"`
	DueHours uint32 `help:"It is overdue when its data is older than this." required:"" placeholder:"N"`
	Source   string `help:"The office that takes its lists; default: as before, or the province." placeholder:"CODE"`
}

func (c *nameSupplier) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.NameSupplierRequest{
		Supplier: c.ID, Name: displayapi.SupplierName{Zh: c.Name, En: c.English}, DueHours: int(c.DueHours),
		Operator: c.Operator, Approver: c.Approver, Source: c.Source,
	}
	return c.write(ctx, out, displayapi.NameSupplier(body), fmt.Sprintf("%s is due every %d hours", c.ID, c.DueHours))
}

type retireSupplier struct{ supplierDecision }

func (c *retireSupplier) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.RetireSupplierRequest{Supplier: c.ID, Operator: c.Operator, Approver: c.Approver}
	return c.write(ctx, out, displayapi.RetireSupplier(body), c.ID+" is retired; its lists stay in force")
}

type nothingNew struct {
	aboutSupplier
	AsOf string `help:"Up to when it had nothing; default: now." placeholder:"TIME"`
}

func (c *nothingNew) Run(ctx context.Context, out *term.Output) error {
	d, err := NewDelivery(c.ID, c.AsOf, c.Operator)
	if err != nil {
		return err
	}
	client, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	return client.Deliver(ctx, out, d)
}

// Delivery says that a supplier has handed in a list, or had nothing new.
type Delivery = displayapi.Delivery

// NewDelivery builds a delivery from its flags. asOf may be empty.
func NewDelivery(supplier, asOf, operator string) (d Delivery, err error) {
	d = Delivery{Supplier: supplier, Operator: operator}
	if asOf != "" {
		d.AsOf, err = timeFlag("--as-of", asOf)
	}
	return d, err
}

// timeFlag returns a flag's time in RFC 3339.
func timeFlag(flag, text string) (string, error) {
	at, err := moment.Parse(text, moment.Zone)
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	return at.Format(time.RFC3339Nano), nil
}

// CheckDelivery is a dry run of Deliver.
func (c *Client) CheckDelivery(ctx context.Context, d Delivery) error {
	_, err := displayapi.CheckDelivery(d).Try(ctx, c.api)
	return err
}

// Deliver records a delivery, and prints a confirmation.
func (c *Client) Deliver(ctx context.Context, out *term.Output, d Delivery) error {
	_, response, err := c.replicate(ctx, displayapi.Deliver(d))
	if err != nil {
		return fmt.Errorf("recording the delivery of %s: %w", d.Supplier, err)
	}
	defer province.WarnUnshared(out.Err, response)
	if d.List == "" {
		out.Printf("recorded: %s had nothing new\n", d.Supplier)
	} else {
		out.Printf("  recorded as a delivery of %s; if the list needs an approval, it counts from then\n", d.Supplier)
	}
	return nil
}
