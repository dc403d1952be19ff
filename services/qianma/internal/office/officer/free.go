package officer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/alecthomas/kong"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/nodeapi"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

type freeMatching struct {
	options
	List      string `help:"What came with this list (f_…)." placeholder:"ID"`
	Source    string `help:"What this division imposed." placeholder:"CODE"`
	Reference string `help:"What has this reference." placeholder:"NAME"`
	Reason    string `help:"What was imposed for this reason, such as close_contact or 密接." placeholder:"REASON"`
	Level     string `help:"What imposes this level, such as red or 红码." placeholder:"LEVEL"`
	Division  string `help:"People who live there." placeholder:"CODE"`

	People   int    `help:"How many are to be freed, as the command says without it. Another number is refused." default:"-1" placeholder:"N"`
	Why      string `help:"Why they are freed." placeholder:"TEXT"`
	Evidence string `help:"What that rests on." placeholder:"TEXT"`
	Operator string `help:"Who frees them; taken from the access token where access is enforced." placeholder:"NAME"`
	Approver string `help:"A second person; where access is enforced, they approve it themselves." placeholder:"NAME"`
	Office   string `help:"Code of the division that frees them; by default from the access token." placeholder:"CODE"`

	empty []string // the filters that were given without a value
}

func (c *freeMatching) filters() map[string]string {
	reason, _ := sheet.Cause(c.Reason, nil) // an unknown reason is passed on for the server to validate
	level, _ := sheet.Level(c.Level)
	return map[string]string{"list": c.List, "source": c.Source, "reference": c.Reference, "reason": cmp.Or(reason, c.Reason), "level": cmp.Or(level, c.Level), "division": c.Division}
}

// Validate records the filters that were given without a value.
func (c *freeMatching) Validate(parsed *kong.Context) error {
	filters := c.filters()
	c.empty = slices.DeleteFunc(slices.Sorted(maps.Keys(filters)), func(name string) bool { return filters[name] != "" || !isGiven(parsed, name) })
	return nil
}

// checkEmpty rejects an empty filter, which could release more people than intended. In the access mode observe it only
// warns, because scripts for release 0.2 pass an empty value to omit a filter.
func (c *freeMatching) checkEmpty(ctx context.Context, client *Client, out *term.Output) error {
	if len(c.empty) == 0 {
		return nil
	}
	self, err := nodeapi.ShowAccess().At(catalog.Display).Try(ctx, client.api)
	if err != nil {
		return err
	}
	for _, name := range c.empty {
		if access.Mode(self.Mode) != access.Observe {
			return problem.New(problem.Invalid, "--"+name+" is empty", "give it a value, or leave it out to free people of any "+name)
		}
		fmt.Fprintf(out.Err, "warning: --%s is empty, so people of any %[1]s match\n", name)
	}
	return nil
}

// Run counts the matching people. With --people, it releases them.
func (c *freeMatching) Run(ctx context.Context, out *term.Output, client *Client) error {
	if err := c.checkEmpty(ctx, client, out); err != nil {
		return err
	}
	f := c.filters()
	body := displayapi.ReleaseMatchingRequest{Match: displayapi.Match{
		List: f["list"], Source: f["source"], Reference: f["reference"], Reason: f["reason"], Level: f["level"], Division: f["division"],
	}}
	if c.People >= 0 {
		if c.Why == "" || c.Evidence == "" {
			return errors.New("say why: --why and --evidence")
		}
		body.People, body.Reason, body.Evidence = &c.People, c.Why, c.Evidence
		body.Operator, body.Approver, body.Source = c.Operator, c.Approver, c.Office
	}
	result, err := displayapi.ReleaseMatching(body).Try(ctx, client.api)
	if err != nil {
		return err
	}
	if c.List != "" {
		defer client.printStillRestricted(ctx, out, c.List)
	}
	if c.List == "" && c.Reference != "" {
		defer out.Println("  people whom a list has handed over stand under their county's reference, and are not among these")
	}
	if c.People < 0 {
		out.Printf("%d people would be freed; free them with --people %d\n", result.People, result.People)
		return nil
	}
	if len(result.Waiting) == 0 {
		out.Printf("%d of %d people are freed\n", result.Released, result.People)
	} else {
		out.Printf("the release of %d people waits: they stay restricted until a second person approves\n", result.People-result.Released-len(result.Failed))
	}
	for _, id := range result.Waiting {
		out.Printf("  qianma access approve %s\n", id)
	}
	for _, f := range result.Failed {
		out.Printf("  %s: %s (%s)\n", f.Person, f.Message, f.Code)
	}
	if len(result.Failed) > 0 {
		return fmt.Errorf("%d people could not be freed; they are named above", len(result.Failed))
	}
	return nil
}

// printStillRestricted prints the related lists that a release by list does not affect.
func (c *Client) printStillRestricted(ctx context.Context, out *term.Output, list string) {
	for _, other := range c.printRelatedLists(ctx, out, list).HandedOver {
		if other.State != "withdrawn" && !other.Lapsed {
			printNotFreed(out, other)
		}
	}
}
