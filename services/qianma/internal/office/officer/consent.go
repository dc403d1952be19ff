package officer

import (
	"cmp"
	"context"
	"strings"

	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Consent is `qianma consent`.
type Consent struct {
	Give consentGive `cmd:"" help:"Enter or renew a person's consent to a guardian, a community worker or a group."`
	End  consentEnd  `cmd:"" help:"End a consent."`
	List consentList `cmd:"" help:"Show the consents that a person has given; without WHO, those that the access token holds."`
}

// documentFlags give the kind and country of a person's document.
type documentFlags struct {
	Kind    string `help:"Kind of the person's document, such as passport or birth_certificate." default:"resident"`
	Country string `help:"Three letters of the country that issued a passport." placeholder:"ABC"`
}

// identify returns either the pseudonym or the document that a user typed. The other result is zero.
func (d documentFlags) identify(who string) (person string, document client.Document) {
	if strings.HasPrefix(who, "p_") {
		return who, client.Document{}
	}
	return "", client.Document{Kind: d.Kind, Number: who, Country: d.Country}
}

// parties are a person and the holder of their consent.
type parties struct {
	options
	Who string `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
	Guardian  string `help:"The guardian's pseudonym or resident's number." xor:"holder" required:"" placeholder:"WHO"`
	Community string `help:"The principal of a community worker." xor:"holder" required:"" placeholder:"NAME"`
	Group     string `help:"The unit of a school's or an employer's access token." xor:"holder" required:"" placeholder:"UNIT"`
	Vaccines  string `help:"The unit of a school's access token, for its check of vaccinations alone." xor:"holder" required:"" placeholder:"UNIT"`
}

// guardian returns the guardian that --guardian names, or the zero value.
func (p *parties) guardian() (guardian displayapi.Named) {
	if p.Guardian != "" {
		guardian.Person, guardian.Document = documentFlags{Kind: "resident"}.identify(p.Guardian)
	}
	return guardian
}

// send changes a consent. It prints the server's remark, if any, and otherwise done.
func (p *parties) send(ctx context.Context, out *term.Output, op writeOperation, done string) error {
	client, err := p.ProvideClient(ctx)
	if err != nil {
		return err
	}
	written, response, err := client.replicate(ctx, op)
	if err != nil {
		return err
	}
	defer province.WarnUnshared(out.Err, response)
	if len(written.Rows) > 0 && written.Rows[0].Message != "" {
		if written.Rows[0].Code == "doubtful" { // this remark does not say that the change was accepted
			out.Println(done)
		}
		done = written.Rows[0].Message + "\n  " + written.Rows[0].Fix
	}
	out.Println(done)
	return nil
}

type consentGive struct {
	parties
	Days     int    `help:"For so many days. Default: 90 for a worker, 30 for a group; a guardian's until it is ended." placeholder:"N"`
	Evidence string `help:"The number of the form that the person signed. An officer has to name one." placeholder:"TEXT"`
}

func (c *consentGive) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.GiveConsentRequest{Guardian: c.guardian(), Community: c.Community, Group: c.Group, Vaccines: c.Vaccines, Days: c.Days, Evidence: c.Evidence}
	body.Person, body.Document = c.identify(c.Who)
	return c.send(ctx, out, displayapi.GiveConsent(body), "the consent counts")
}

type consentEnd struct{ parties }

func (c *consentEnd) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.EndConsentRequest{Guardian: c.guardian(), Community: c.Community, Group: c.Group, Vaccines: c.Vaccines}
	body.Person, body.Document = c.identify(c.Who)
	return c.send(ctx, out, displayapi.EndConsent(body), "the consent has ended")
}

type consentList struct {
	options
	Who string `arg:"" optional:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
}

func (c *consentList) Run(ctx context.Context, out *term.Output, client *Client) (err error) {
	var params displayapi.ShowConsentsParams
	if c.Who != "" {
		if params.Person, err = c.pseudonym(ctx, client, c.Who); err != nil {
			return err
		}
	}
	var rows [][]string
	for more := true; more; {
		page, err := displayapi.ShowConsents(params).Try(ctx, client.api)
		if err != nil {
			return err
		}
		for _, x := range page.Consents {
			if x.HolderUnknown {
				x.Until = "not in force: the holder is unknown"
			}
			rows = append(rows, []string{x.Person, cmp.Or(x.Name, "-"), x.Role, x.Holder, cmp.Or(x.Until, "-")})
		}
		params.After = page.Next
		more = page.Next != ""
	}
	out.Table([]string{"PERSON", "NAME", "ROLE", "HOLDER", "UNTIL"}, rows)
	return nil
}

// pseudonym returns who if it is a pseudonym, and otherwise looks the document up.
func (d documentFlags) pseudonym(ctx context.Context, display *Client, who string) (string, error) {
	person, document := d.identify(who)
	if person != "" {
		return person, nil
	}
	resolved, err := displayapi.ResolvePerson(displayapi.ResolvePersonRequest{Document: document}).Try(ctx, display.api)
	return resolved.Person, err
}
