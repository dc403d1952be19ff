package officer

import (
	"context"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// Outbreak is `qianma outbreak`.
type Outbreak struct {
	Declare declareOutbreak `cmd:"" help:"Let a disease colour codes in a territory, for up to 90 days. It takes two people."`
	Renew   renewOutbreak   `cmd:"" help:"Give an outbreak a later end, within 90 days. It takes two people."`
	End     endOutbreak     `cmd:"" help:"End an outbreak now; also that of covid-19. It takes two people."`
	List    listOutbreaks   `cmd:"" help:"Show all outbreaks, with their renewals."`
}

type outbreakDecision struct {
	twoPersonFlags
	Disease  string `arg:"" help:"Its id, such as measles or covid-19."`
	Division string `help:"The province or a city by code, or a county by name or code. Default: the office that decides." placeholder:"CODE"`
	Reason   string `required:"" help:"Why. It is public: name no person." placeholder:"TEXT"`
}

// decide sends the decision. until is empty for an ending.
func (c *outbreakDecision) decide(ctx context.Context, out *term.Output, operation func(displayapi.OutbreakDecision) writeOperation, until, done string) (err error) {
	body := displayapi.OutbreakDecision{Disease: c.Disease, Reason: c.Reason, Division: c.Division, Signers: c.signers()}
	if county, err := sheet.RiskAreas.Cell("division", c.Division, moment.Zone); err == nil && county != "" {
		body.Division = county
	}
	if until != "" {
		if body.Until, err = sheet.RiskAreas.Cell("until", until, moment.Zone); err != nil {
			return problem.New(problem.Invalid, "--until: "+problem.From(err).Message, problem.From(err).Fix)
		}
	}
	return c.write(ctx, out, operation(body), done)
}

type declareOutbreak struct {
	outbreakDecision
	Until string `required:"" help:"When it ends; a day counts whole." placeholder:"TIME"`
}

func (c *declareOutbreak) Run(ctx context.Context, out *term.Output) error {
	return c.decide(ctx, out, displayapi.DeclareOutbreak, c.Until, "the outbreak is declared")
}

type renewOutbreak declareOutbreak

func (c *renewOutbreak) Run(ctx context.Context, out *term.Output) error {
	return c.decide(ctx, out, displayapi.RenewOutbreak, c.Until, "the outbreak is renewed")
}

type endOutbreak struct{ outbreakDecision }

func (c *endOutbreak) Run(ctx context.Context, out *term.Output) error {
	return c.decide(ctx, out, displayapi.EndOutbreak, "", "the outbreak has ended")
}

type listOutbreaks struct{ options }

func (c *listOutbreaks) Run(ctx context.Context, out *term.Output, client *Client) error {
	got, err := displayapi.ShowOutbreaks().Try(ctx, client.api)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, o := range got.Outbreaks {
		rows = append(rows, []string{o.Disease, o.Division, o.State, timeOrDash(o.From), timeOrDash(o.Until), ""})
		for _, d := range o.Decisions {
			rows = append(rows, []string{"", "by " + d.Source, d.Act, timeOrDash(d.At), timeOrDash(d.Until), d.Reason})
		}
	}
	out.Table([]string{"DISEASE", "DIVISION", "STATE", "FROM", "UNTIL", "REASON"}, rows)
	if got.Stale {
		out.Println(staleWarning)
	}
	return nil
}
