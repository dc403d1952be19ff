package officer

import (
	"context"
	"strconv"

	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

type planRetention struct {
	options
	File string `arg:"" optional:"" type:"existingfile" help:"A draft of the policy, as if it were approved now. Default: what is published."`
}

func (c *planRetention) Run(ctx context.Context, out *term.Output, client *Client) (err error) {
	var body displayapi.PlanRetentionRequest
	if c.File != "" {
		if body.Days, err = readPolicy(c.File); err != nil {
			return err
		}
	}
	plan, err := client.plan(ctx, body)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, p := range plan.Classes {
		counts := []string{"not counted", "-", "-"}
		if p.Counted {
			counts = []string{strconv.Itoa(p.Held), strconv.Itoa(p.Expiring), strconv.Itoa(p.Preserved)}
		}
		rows = append(rows, append([]string{p.Class, keptFor(p.Days), timeOrDash(p.From), timeOrDash(p.Before)}, counts...))
	}
	out.Table([]string{"CLASS", "KEPT", "ON", "GOES IF BEFORE", "HELD", "WOULD GO", "PRESERVED"}, rows)
	out.Println("where there is a period, one more day goes every day; nothing was changed")
	k, err := client.Keeping(ctx)
	k.printPauses(out)
	return err
}

// plan fetches all pages of a retention plan, and adds up their counts.
func (c *Client) plan(ctx context.Context, body displayapi.PlanRetentionRequest) (sum displayapi.PlanRetentionResponse, err error) {
	for {
		part, err := displayapi.PlanRetention(body).Try(ctx, c.api)
		if err != nil {
			return sum, err
		}
		for i := range min(len(sum.Classes), len(part.Classes)) {
			part.Classes[i].Held += sum.Classes[i].Held
			part.Classes[i].Expiring += sum.Classes[i].Expiring
			part.Classes[i].Preserved += sum.Classes[i].Preserved
		}
		sum, body.After = part, part.Next
		if part.Next == nil {
			return sum, nil
		}
	}
}
