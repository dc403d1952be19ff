package vaccines

import (
	"cmp"
	"context"
	"errors"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/vaccineapi"
	"qianma/services/qianma/internal/cli/term"
)

type misread struct {
	options
	Site     string `help:"Only the doses of this site." placeholder:"NAME"`
	Correct  bool   `help:"Enter each as the vaccine that China's code means, and retract the wrong dose. Needs --site."`
	Operator string `help:"Who corrects them; default: the name in the access token." placeholder:"NAME"`
}

// Validate requires --site with --correct, because another site may have used the same numbers as CVX codes or as its
// own codes.
func (c *misread) Validate() error {
	if c.Correct && c.Site == "" {
		return errors.New("--correct needs --site: ask each site first whether its numbers are China's codes")
	}
	return nil
}

func (c *misread) Run(ctx context.Context, out *term.Output) error {
	api, err := c.client(ctx, access.Officer)
	if err != nil {
		return err
	}
	found, corrected := 0, 0
	for after, more := "", true; more; more = after != "" {
		page, err := vaccineapi.ListMisreadDoses(vaccineapi.ListMisreadDosesParams{Site: c.Site, After: after}).Try(ctx, api)
		if err != nil {
			return err
		}
		for _, d := range page.Doses {
			found++
			out.Printf("%s  %s  %s  %s  %s is stored as %s, and means %s\n", term.Line(d.Site), d.Day, d.Person, d.Fact, d.Product, d.Stored, cmp.Or(d.Means, "no known vaccine"))
			if !c.Correct || d.Means == "" {
				continue
			}
			body := vaccineapi.Correction{Person: d.Person, Fact: d.Fact, Operator: c.Operator, Reason: "疫苗编码识别有误，已按国家编码更正"}
			if _, err := vaccineapi.CorrectMisreadDose(body).Try(ctx, api); err != nil {
				out.Println("  not corrected: " + err.Error())
				continue
			}
			corrected++
		}
		after = page.Next
	}
	out.Printf("%d misread, %d corrected\n", found, corrected)
	if c.Correct && corrected < found {
		return problem.New(problem.Invalid, "some doses were not corrected", "run the command again; take a dose of no known vaccine back with POST /v1/corrections")
	}
	return nil
}
