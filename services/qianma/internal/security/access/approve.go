package access

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// approvalFlags are the flags of every command about proposals.
type approvalFlags struct {
	province.Flags
	Rules bool `help:"It is about rule sets or the retention policy: use an operator's access token."`
}

// approvals sends requests to the subsystems that store proposals. Nucleic accepts the same requests as display.
type approvals struct {
	*connection
	subsystems []string
}

func (f approvalFlags) open(ctx context.Context, as access.Role) (*approvals, error) {
	candidates := []string{"display", "nucleic"}
	if f.Rules {
		as, candidates = access.Operator, candidates[:1]
	}
	conn, err := open(ctx, f.Flags, as)
	if err != nil {
		return nil, err
	}
	a := &approvals{connection: conn}
	for _, subsystem := range candidates {
		for _, endpoints := range conn.province.Carriers {
			if len(endpoints[subsystem]) > 0 {
				a.subsystems = append(a.subsystems, subsystem)
				break
			}
		}
	}
	if a.subsystems == nil {
		a.subsystems = candidates[:1] // the request then fails with an error that names the missing endpoint
	}
	return a, nil
}

func hasStatus(err error, status int) bool {
	e, ok := errors.AsType[*client.Error](err)
	return ok && e.Status == status
}

func proposalEnded(err error) bool {
	e, ok := errors.AsType[*client.Error](err)
	return ok && e.ProposalEnded()
}

// find sends a request about one proposal to each subsystem in turn, and returns the subsystem that
// knows it, with its response. A subsystem that is down does not keep another's proposals from being decided.
func (a *approvals) find(ctx context.Context, request client.Request) (string, *client.Response, error) {
	var failed, ended, unknown error
	for _, subsystem := range a.subsystems {
		request.Subsystem = subsystem
		switch response, err := a.client("").Try(ctx, request); {
		case err == nil:
			return subsystem, response, nil
		case !hasStatus(err, http.StatusNotFound):
			// role_forbidden is not final: booths and labs have proposals only in nucleic.
			if p := problem.From(err); p.Side() == problem.Client && p.Code != problem.RoleForbidden {
				return "", nil, cmp.Or(ended, err)
			}
			failed = cmp.Or(failed, err)
		case proposalEnded(err):
			ended = err
		default:
			unknown = cmp.Or(unknown, err)
		}
	}
	return "", nil, cmp.Or(ended, failed, unknown)
}

type waitingCommand struct {
	approvalFlags
	Mine bool `help:"List your own proposals of the last 30 days, and what became of them."`
}

func (c *waitingCommand) Run(ctx context.Context, out *term.Output) error {
	as, emptyMessage := access.Approver, "nothing waits"
	if c.Mine {
		as, emptyMessage = access.Officer, "you have proposed nothing in the last 30 days"
	}
	a, err := c.open(ctx, as)
	if err != nil {
		return err
	}
	shown, absent := 0, []error{}
	for _, subsystem := range a.subsystems {
		n, listErr := a.list(ctx, out, subsystem, c.Mine)
		shown += n
		// A subsystem may have no proposals for the caller's role.
		if hasStatus(listErr, http.StatusForbidden) {
			absent = append(absent, listErr)
		} else {
			err = cmp.Or(err, listErr)
		}
	}
	if len(absent) == len(a.subsystems) {
		return absent[0]
	}
	if shown == 0 && err == nil {
		out.Println(emptyMessage)
	}
	return err
}

// list prints a subsystem's proposals. Unless mine is set, a waiting proposal is shown with its first page of
// rows.
func (a *approvals) list(ctx context.Context, out *term.Output, subsystem string, mine bool) (shown int, err error) {
	params := displayapi.ShowProposalsParams{Mine: mine}
	for {
		var page struct {
			Proposals []proposal
			Next      string
		}
		if err := displayapi.ShowProposals(params).At(subsystem).TryInto(ctx, a.client(""), &page); err != nil {
			return shown, err
		}
		for _, p := range page.Proposals {
			if err := a.printProposal(ctx, out, subsystem, p, mine); err != nil {
				return shown, err
			}
			shown++
		}
		params.After = page.Next
		if page.Next == "" {
			return shown, nil
		}
	}
}

func (a *approvals) printProposal(ctx context.Context, out *term.Output, subsystem string, p proposal, mine bool) error {
	var full proposal
	if p.State == "waiting" && !mine {
		if err := proposalPage(p.Proposal, "").At(subsystem).TryInto(ctx, a.client(""), &full); err != nil {
			return err
		}
		p = full
	}
	a.addNames(ctx, subsystem, &p)
	a.addColours(ctx, &p)
	p.printHead(out)
	p.printRows(out)
	isPartialSummary := full.Proposal == "" && p.Count > len(p.Facts)
	if p.Next != "" || isPartialSummary {
		out.Printf("  all rows: qianma access proposal %s\n", p.Proposal)
	}
	return nil
}

// addNames fetches from display the names and numbers of the people in a proposal of nucleic. Nucleic stores
// no names, and has a masked number only from a correction. If a person cannot be named, their first row gets
// an explanation.
func (a *approvals) addNames(ctx context.Context, subsystem string, p *proposal) {
	var persons []string
	for _, row := range p.Facts {
		persons = append(persons, strings.Fields(row.Person+" "+row.Other)...)
	}
	if subsystem != "nucleic" || len(persons) == 0 {
		return
	}
	var response struct{ People []proposedRow }
	why := "no name or number is held, since a swab keeps none: ask the site who it was, by tube and time"
	if displayapi.ShowNames(displayapi.ShowNamesRequest{Persons: persons}).TryInto(ctx, a.client(""), &response) != nil {
		why = "display did not tell this pass the name and number: look again, or ask the site who it was"
	}
	known := map[string]proposedRow{}
	for _, who := range response.People {
		known[who.Person] = who
	}
	seen := map[string]bool{"": true}
	for i := range p.Facts {
		r := &p.Facts[i]
		r.Name, r.Number = known[r.Person].Name, cmp.Or(known[r.Person].Number, r.Number)
		r.OtherName, r.OtherNumber = known[r.Other].Name, cmp.Or(known[r.Other].Number, r.OtherNumber)
		personUnnamed := !seen[r.Person] && r.Name == "" && r.Number == ""
		otherUnnamed := !seen[r.Other] && r.OtherName == "" && r.OtherNumber == ""
		if personUnnamed || otherUnnamed {
			r.nameless = why
		}
		seen[r.Person], seen[r.Other] = true, true
	}
}

func proposalPage(id, after string) displayapi.Operation[json.RawMessage] {
	return displayapi.ShowProposal(id, displayapi.ShowProposalParams{After: after})
}

type proposalCommand struct {
	approvalFlags
	Proposal string `arg:"" help:"Its id: q_…"`
}

func (c *proposalCommand) Run(ctx context.Context, out *term.Output) error {
	a, err := c.open(ctx, access.Approver)
	if err != nil {
		return err
	}
	var p proposal
	subsystem, response, err := a.find(ctx, proposalPage(c.Proposal, "").Request())
	if err == nil {
		err = response.Decode(&p)
	}
	if err != nil {
		return err
	}
	a.addNames(ctx, subsystem, &p)
	a.addColours(ctx, &p)
	p.printHead(out)
	p.printRows(out)
	for p.Next != "" {
		next := proposalPage(c.Proposal, p.Next).At(subsystem)
		p = proposal{}
		if err := next.TryInto(ctx, a.client(""), &p); err != nil {
			return err
		}
		a.addNames(ctx, subsystem, &p)
		a.addColours(ctx, &p)
		p.printRows(out)
	}
	return nil
}

// decide sends a decision, and waits briefly for it to be replicated.
func (f approvalFlags) decide(ctx context.Context, decision displayapi.DecideProposalRequest) (receipt client.Receipt, response *client.Response, err error) {
	a, err := f.open(ctx, access.Approver)
	if err != nil {
		return receipt, nil, err
	}
	_, response, err = a.find(ctx, displayapi.DecideProposal(decision).Replicated(2*time.Second).Request())
	if err == nil {
		err = response.Decode(&receipt)
	}
	return receipt, response, err
}

// end withdraws or refuses a proposal. It prints the server's remark, if any, and otherwise done.
func (f approvalFlags) end(ctx context.Context, out *term.Output, done string, decision displayapi.DecideProposalRequest) error {
	receipt, _, err := f.decide(ctx, decision)
	if err != nil {
		return err
	}
	if len(receipt.Rows) > 0 {
		done = receipt.Rows[0].Message + "\n  " + receipt.Rows[0].Fix
	}
	out.Println(done)
	return nil
}

type approveCommand struct {
	approvalFlags
	Proposal string `arg:"" help:"As 'qianma access waiting' shows it: q_…"`
	Withdraw bool   `help:"Withdraw the proposal."`
}

func (c *approveCommand) Run(ctx context.Context, out *term.Output) error {
	decision := displayapi.DecideProposalRequest{Proposal: c.Proposal, Withdraw: c.Withdraw}
	if c.Withdraw {
		return c.end(ctx, out, "withdrawn", decision)
	}
	receipt, response, err := c.decide(ctx, decision)
	if err != nil {
		return err
	}
	defer province.WarnUnshared(out.Err, response)
	return printApproved(out, receipt)
}

// printApproved prints the outcome of an approval's rows. It returns an error if any row was rejected.
func printApproved(out *term.Output, receipt client.Receipt) error {
	out.Printf("approved: %d accepted, %d held before, %d rejected\n", receipt.Accepted, receipt.Duplicate, receipt.Rejected)
	for _, row := range receipt.Rows {
		out.Printf("  row %d, %s: %s (%s)\n", row.Row+1, row.Status, row.Message, row.Code)
	}
	if receipt.Rejected > 0 {
		return problem.New(problem.Invalid, fmt.Sprintf("%d of the approved rows were refused, and are not in force", receipt.Rejected), "have them corrected and proposed again")
	}
	return nil
}

type refuseCommand struct {
	approvalFlags
	Proposal string `arg:"" help:"As 'qianma access waiting' shows it: q_…"`
	Reason   string `required:"" help:"Why; the maker is shown it." placeholder:"TEXT"`
}

func (c *refuseCommand) Run(ctx context.Context, out *term.Output) error {
	return c.end(ctx, out, "refused", displayapi.DecideProposalRequest{Proposal: c.Proposal, Refuse: true, Reason: c.Reason})
}
