package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/access/desk"
	"qianma/cluster/problem"
	"qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
)

type listCommand struct {
	connectionFlags
	Principal string `arg:"" optional:"" help:"Only what this principal was granted, or the grant with this id."`
	State     string `help:"Only those that are waiting, refused, granted, enrolled, ended, revoked, distrusted or excluded." placeholder:"STATE"`
	Role      string `help:"Only those with this role." placeholder:"ROLE"`
}

func (c *listCommand) Run(ctx context.Context, out *term.Output, conn *connection) error {
	return conn.list(ctx, out, nodeapi.ShowGrantsParams{Principal: c.Principal, State: c.State, Role: c.Role})
}

// list prints the grants that match a query.
func (conn *connection) list(ctx context.Context, out *term.Output, params nodeapi.ShowGrantsParams) error {
	params.Limit = desk.MaxPage
	var rows [][]string
	for {
		var page desk.Page
		if err := nodeapi.ShowGrants(params).TryInto(ctx, conn.client(""), &page); err != nil {
			return err
		}
		for _, g := range page.Grants {
			until := g.Until.Format(time.DateOnly)
			if g.Days > 0 {
				until = fmt.Sprintf("for %d days", g.Days)
			}
			place := cmp.Or(strings.TrimSpace(g.Division+" "+g.Unit+" "+strings.Join(g.Persons, " ")), "all")
			rows = append(rows, []string{g.ID, g.Principal, strings.Join(g.Roles, ", "), place, until, state(g), strings.TrimSpace(g.By + " " + g.ConfirmedBy)})
		}
		if page.Next == "" {
			out.Table([]string{"GRANT", "PRINCIPAL", "ROLES", "GOOD FOR", "UNTIL", "STATE", "BY"}, rows)
			return nil
		}
		params.After = page.Next
	}
}

// state describes a grant's state.
func state(g access.Grant) string {
	switch g.State {
	case access.Refused:
		return fmt.Sprintf("refused by %s: %q", g.RevokedBy, g.Reason)
	case access.Granted:
		return "not enrolled"
	}
	return g.State
}

type grantCommand struct {
	connectionFlags
	Principal string    `arg:"" help:"Name that stays the same for this person or device."`
	Role      []string  `required:"" help:"booth, lab, officer, approver, gate, citizen, auditor, operator, sre, rules, group, community, feeder, realname or metrics. Repeatable." placeholder:"ROLE"`
	Division  string    `help:"Territory: the code of GB/T 2260, such as 520103. Else all of the province." placeholder:"CODE"`
	Unit      string    `help:"Site, lab, or a feeder's company. Else any." placeholder:"ID"`
	Person    []string  `help:"Of a citizen: the own pseudonym and those of the wards. Repeatable." placeholder:"P"`
	Days      int       `help:"How long the grant lasts." default:"365"`
	Link      linkFlags `embed:""`

	NewDivision bool `help:"The division is not known yet, such as a new county or a development zone. This grant makes it known."`
}

func (c *grantCommand) Run(ctx context.Context, out *term.Output, conn *connection) error {
	origin, err := c.Link.origin(ctx, conn)
	if err != nil {
		return err
	}
	request := nodeapi.GrantRequest{Principal: c.Principal, Roles: c.Role, Division: c.Division, NewDivision: c.NewDivision, Unit: c.Unit, Persons: c.Person, Days: c.Days, Code: access.NewCode()}
	response, err := nodeapi.Grant(request).Try(ctx, conn.client(""))
	if err != nil {
		return err
	}
	out.Println("grant  " + response.Grant)
	out.Println("code   " + response.Code)
	if response.Waits {
		out.Println("it waits for another operator, for seven days: qianma access confirm " + response.Grant + " --pass FILE")
		out.Println("where there is none yet, the data directory's pass grants the first two: qianma access grant NAME --role operator")
	}
	out.Println("on the device, within a day: qianma access enrol " + response.Code + " --endpoints FILE --out DIR")
	for _, role := range c.Role {
		if page, ok := pageOf[role]; ok {
			out.Println("or type on the page " + page + ": " + access.ShortCode(response.Code))
			return c.Link.printLink(out, origin+page+"#code="+access.ShortCode(response.Code))
		}
	}
	return nil
}

type confirmCommand struct {
	connectionFlags
	Grant string `arg:"" help:"Its id, from 'qianma access list --state waiting'."`
}

func (c *confirmCommand) Run(ctx context.Context, out *term.Output, conn *connection) error {
	if _, err := nodeapi.ConfirmGrant(nodeapi.ConfirmGrantRequest{Grant: c.Grant}).Try(ctx, conn.client("")); err != nil {
		return err
	}
	out.Println("confirmed; its code counts for a day from now")
	return conn.list(ctx, out, nodeapi.ShowGrantsParams{Principal: c.Grant})
}

type revokeCommand struct {
	connectionFlags
	What    string `arg:"" help:"A grant, or a principal."`
	Reason  string `help:"Why." placeholder:"TEXT"`
	NoGrant bool   `help:"The principal has access tokens without a grant, such as a citizen who signed in at the provider."`
}

// Run sends the revocation to each carrier, so that a partition delays neither. It returns an error if a
// carrier is unreachable and some of its processes lack the revocation.
func (c *revokeCommand) Run(ctx context.Context, out *term.Output, conn *connection) (err error) {
	var answers []nodeapi.RevokeResponse
	var failures []error
	carriers := conn.province.Names()
	for _, carrier := range carriers {
		got, err := nodeapi.Revoke(nodeapi.RevokeRequest{What: c.What, Reason: c.Reason, NoGrant: c.NoGrant}).Try(ctx, conn.client(carrier))
		failures = append(failures, err)
		if err == nil {
			answers = append(answers, got)
		}
	}
	switch {
	case len(answers) == 0:
		// Prefer a refusal of the request to the error of an unreachable carrier.
		if i := slices.IndexFunc(failures, func(err error) bool { return problem.From(err).Side() == problem.Client }); i >= 0 {
			return failures[i]
		}
		return failures[0]
	case !slices.ContainsFunc(answers, func(a nodeapi.RevokeResponse) bool { return !a.Unknown }):
		return desk.ErrNoGrant
	}
	missing := printRevoked(out, answers)
	for i, carrier := range carriers {
		if failures[i] != nil && slices.ContainsFunc(missing, func(name string) bool { return strings.HasPrefix(name, carrier+"-") }) {
			err = errors.Join(err, problem.New(problem.Unavailable, "the revocation stands, but "+carrier+" was not told: "+problem.From(failures[i]).Message,
				"repeat this from a machine that reaches "+carrier+", or wait until the carriers meet"))
		}
	}
	return err
}

// printRevoked prints how many processes have the revocation. It returns the processes that no carrier reached.
func printRevoked(out *term.Output, answers []nodeapi.RevokeResponse) []string {
	all, missing := answers[0].With+1+len(answers[0].Missing), answers[0].Missing
	for _, a := range answers[1:] {
		missing = slices.DeleteFunc(missing, func(name string) bool { return !slices.Contains(a.Missing, name) })
	}
	out.Println(fmt.Sprintf("revoked at %d of %d processes", all-len(missing), all))
	if len(missing) > 0 {
		out.Println("not heard yet: " + strings.Join(missing, ", "))
		out.Println("those that are cut off accept its passes until they reach one that has heard")
	}
	return missing
}
