package access

import (
	"context"
	"fmt"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/document"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// documentArgs name a citizen.
type documentArgs struct {
	Number string `arg:"" help:"The number of the person's document."`
	document.KindFlag
	Country string `help:"Three letters of the country that issued a passport." placeholder:"ABC"`
}

func (d *documentArgs) document() client.Document {
	return d.Document(d.Number, d.Country)
}

type slipCommand struct {
	province.Flags
	Document documentArgs `embed:""`
	Link     linkFlags    `embed:""`
}

func (c *slipCommand) Run(ctx context.Context, out *term.Output) error {
	conn, err := open(ctx, c.Flags, access.Officer)
	if err != nil {
		return err
	}
	origin, err := c.Link.origin(ctx, conn)
	if err != nil {
		return err
	}
	response, err := displayapi.IssueSlip(displayapi.IssueSlipRequest{Document: c.Document.document()}).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	out.Println("slip   " + response.Slip)
	out.Println("until  " + response.Until)
	return c.Link.printLink(out, origin+"/#slip="+response.Slip+"&person="+response.Person)
}

type sessionsCommand struct {
	province.Flags
	Document documentArgs `embed:""`
	End      string       `help:"First end this session, or all." placeholder:"ID|all"`
}

func (c *sessionsCommand) Run(ctx context.Context, out *term.Output) error {
	conn, err := open(ctx, c.Flags, access.Officer)
	if err != nil {
		return err
	}
	who, err := displayapi.ResolvePerson(displayapi.ResolvePersonRequest{Document: c.Document.document()}).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	if c.End != "" {
		ending := displayapi.EndSessionsRequest{Person: who.Person, Session: c.End}
		if c.End == "all" {
			ending.Session = "others" // none of the sessions is the officer's own, so this ends all
		}
		response, err := displayapi.EndSessions(ending).Try(ctx, conn.client(""))
		if err != nil {
			return err
		}
		out.Println(fmt.Sprintf("ended: %d", response.Ended))
		if response.Unconfirmed {
			out.Println("  the other carrier has not confirmed it, and a lost phone may still show codes there: repeat this when both are in touch")
		}
	}
	response, err := displayapi.ShowSessions(displayapi.ShowSessionsParams{Person: who.Person}).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	out.Println(fmt.Sprintf("sessions: %d", len(response.Sessions)+response.More))
	for _, s := range response.Sessions {
		out.Println(fmt.Sprintf("%s  %s  %-9s  %s %s", s.Session, s.At, s.Platform, s.Proof, s.Issuer))
	}
	if response.More > 0 {
		out.Println(fmt.Sprintf("  and %d older ones, which --end all ends too", response.More))
	}
	if response.Unconfirmed {
		out.Println("  the other carrier is not in touch, and may have more")
	}
	return nil
}
