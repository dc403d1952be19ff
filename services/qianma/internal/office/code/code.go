package code

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/identity"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/document"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/office/officer"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma code`.
type Command struct {
	Show   showCommand   `cmd:"" help:"Show a person's code as each carrier sees it."`
	Check  officer.Check `cmd:"" help:"Ask for the codes of a group, from a table into a table."`
	Verify verifyCommand `cmd:"" help:"Check a token with no network, from the published keys."`

	GateList  gateList  `cmd:"" help:"Fetch the offline restriction list, for a gate that will have no network."`
	GateCheck gateCheck `cmd:"" help:"Check whether a document number appears on an offline restriction list."`
}

type showCommand struct {
	province.Flags
	Who    string `arg:"" optional:"" help:"A person's pseudonym (p_…), or the number of a document."`
	Person string `help:"The pseudonym, instead of WHO." xor:"who" placeholder:"P"`
	Number string `help:"The document's number, instead of WHO." xor:"who" placeholder:"N"`
	document.KindFlag
	Country string `help:"Three letters of the country that issued a passport." placeholder:"ABC"`
	Carrier string `help:"Ask only this carrier." placeholder:"NAME"`
	Output  string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Validate requires exactly one of WHO, --person and --number.
func (c *showCommand) Validate() error {
	given := 0
	for _, s := range []string{c.Who, c.Person, c.Number} {
		if s != "" {
			given++
		}
	}
	if given != 1 {
		return errors.New("say whose code: a pseudonym (p_…) or the number of a document")
	}
	return nil
}

// who returns either a pseudonym or a document number. A document number never parses as a pseudonym.
func (c *showCommand) who() (person, number string) {
	if _, err := identity.ParsePerson(c.Who); err == nil {
		return c.Who, ""
	}
	if c.Who != "" {
		return "", c.Who
	}
	return c.Person, c.Number
}

// codeResponse has the fields of GET /v1/code that the command prints.
type codeResponse struct {
	Person  string `json:"person"`
	Colour  string `json:"colour"`
	Level   string `json:"level"`
	Word    string `json:"word"`
	Known   *bool  `json:"known"`
	Reasons []struct {
		Code string `json:"code"`
		Text string `json:"text"`
	} `json:"reasons"`
	Silent  []struct{ Name string } `json:"silent"`
	Nucleic *struct {
		Status    string `json:"status"`
		SampledAt string `json:"sampled_at"`
		Hours     *int   `json:"hours_since_sampling"`
	} `json:"nucleic"`
	Doses *struct {
		Count int `json:"count"`
	} `json:"doses"`
	Data struct {
		Source   string `json:"source"`
		Stale    bool   `json:"stale"`
		Carriers map[string]struct {
			Age *float64 `json:"age_s"`
		} `json:"carriers"`
	} `json:"data"`
	Token string `json:"token"`
}

// Run requests the code from each carrier, and prints the responses.
func (c *showCommand) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	answers := map[string]json.RawMessage{}
	failed := map[string]string{}
	var refused error
	for _, carrier := range p.Names() {
		if c.Carrier != "" && c.Carrier != carrier {
			continue
		}
		raw, err := c.fetchCode(ctx, p.API(carrier, requestTimeout, access.Officer)) // viewing another person's code needs an officer's token
		if err != nil {
			failed[carrier] = err.Error()
			if problem.From(err).Side() == problem.Client {
				refused = err
			}
			continue
		}
		answers[carrier] = raw
	}
	var unanswered error
	if len(answers) == 0 {
		unanswered = cmp.Or[error](refused, problem.New(problem.Unavailable, "no display node answered", "look for what is down with: qianma status"))
	}
	if c.Output == "json" {
		return cmp.Or(printJSON(out, answers, failed), unanswered)
	}
	if refused != nil && len(answers) == 0 {
		return refused // the request itself is invalid
	}
	for _, carrier := range p.Names() {
		if raw, ok := answers[carrier]; ok {
			err = errors.Join(err, printCode(out, carrier, raw))
		} else if why := failed[carrier]; why != "" {
			out.Printf("%s: %s\n", carrier, why)
		}
	}
	return errors.Join(err, unanswered)
}

// fetchCode resolves the person and reads the code.
func (c *showCommand) fetchCode(ctx context.Context, api *client.Client) (code json.RawMessage, err error) {
	person, number := c.who()
	if person == "" {
		resolved, err := displayapi.ResolvePerson(displayapi.ResolvePersonRequest{Document: c.Document(number, c.Country)}).Try(ctx, api)
		if err != nil {
			return nil, err
		}
		person = resolved.Person
	}
	err = displayapi.ShowCode(displayapi.ShowCodeParams{Person: person}).TryInto(ctx, api, &code)
	return code, err
}

// requestTimeout bounds a request to one node.
const requestTimeout = 5 * time.Second

func printJSON(out *term.Output, answers map[string]json.RawMessage, failed map[string]string) error {
	enc := json.NewEncoder(out.Out)
	enc.SetIndent("", "  ")
	return enc.Encode(map[string]any{"carriers": answers, "failed": failed})
}

func printCode(out *term.Output, carrier string, raw json.RawMessage) error {
	var code codeResponse
	if err := json.Unmarshal(raw, &code); err != nil {
		return fmt.Errorf("%s: the answer cannot be read", carrier)
	}
	out.Printf("%s: %s  %s (level %s)  %s\n", carrier, strings.ToUpper(code.Colour), code.Word, code.Level, code.Person)
	if code.Known != nil && !*code.Known {
		out.Println("  note      the province has no record of this person: check the number")
	}
	for _, late := range code.Silent {
		out.Printf("  data of %s is overdue; the colour is without it\n", late.Name)
	}
	for _, r := range code.Reasons {
		out.Printf("  because   %s (%s)\n", r.Text, r.Code)
	}
	if code.Nucleic != nil {
		out.Printf("  nucleic   %s", code.Nucleic.Status)
		if code.Nucleic.Hours != nil {
			out.Printf(", sampled %s, %d h ago", term.Timestamp(code.Nucleic.SampledAt), *code.Nucleic.Hours)
		}
		out.Println()
	}
	if code.Doses != nil {
		out.Printf("  doses     %d\n", code.Doses.Count)
	}
	stale := ""
	if code.Data.Stale {
		stale = ", STALE"
	}
	out.Printf("  data      from %s%s", strings.ReplaceAll(code.Data.Source, "_", " "), stale)
	for _, name := range province.Carriers {
		if d, ok := code.Data.Carriers[name]; ok && d.Age != nil {
			out.Printf(", %s %.1f s old", name, *d.Age)
		}
	}
	out.Printf("\n  token     %s\n", code.Token)
	return nil
}
