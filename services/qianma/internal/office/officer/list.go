package officer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// List is `qianma list`.
type List struct {
	Show     showList     `cmd:"" help:"Show the lists there are, or one with its counts."`
	Rows     rowsOfList   `cmd:"" help:"Print the rows of a list, one JSON object a line."`
	Leads    leadsOfList  `cmd:"" help:"Add rows that have a telephone and no document: officers find out who they are."`
	Approve  approveList  `cmd:"" help:"Put a whole list in force at both carriers."`
	Free     freeMatching `cmd:"" help:"Release everybody who matches a list, a reason or a division."`
	Withdraw withdrawList `cmd:"" help:"End a list, or take one person off a list that waits."`
}

// options are the flags that all officers' commands share.
type options struct {
	province.Flags
	Carrier string `help:"Ask this carrier first." placeholder:"NAME"`
}

// ProvideClient finds the province. Kong calls it for every Run that takes a *Client.
func (o *options) ProvideClient(ctx context.Context) (*Client, error) {
	p, err := o.Find(ctx)
	if err != nil {
		return nil, err
	}
	return NewClient(p, o.Carrier), nil
}

// summary returns the fields of a list that displayState and stateWithRefusal read.
func summary(l displayapi.List) displayapi.RelatedList {
	return displayapi.RelatedList{State: l.State, Lapsed: l.Lapsed, AllHandedOver: l.AllHandedOver, RefusedBy: l.RefusedBy, WithdrawnFor: l.WithdrawnFor}
}

// displayState returns a list's state as one word. Unlike State, it distinguishes refused, handed-over and lapsed
// lists.
func displayState(l displayapi.RelatedList) string {
	switch {
	case l.Refused || l.RefusedBy != "":
		return "refused"
	case l.AllHandedOver:
		return "handed_over"
	case l.Lapsed:
		return "lapsed"
	}
	return l.State
}

// stateWithRefusal is like displayState, but adds who refused the list and why, if the response says so.
func stateWithRefusal(l displayapi.RelatedList) string {
	if l.RefusedBy == "" {
		return displayState(l)
	}
	return "refused by " + l.RefusedBy + ": " + l.WithdrawnFor
}

// printNotFreed warns that the people on a handed-over list stay restricted.
func printNotFreed(out *term.Output, l displayapi.RelatedList) {
	out.Printf("  this does not free the people who were handed over to %s: tell that county, whose list is %s\n", l.Source, l.List)
}

type showList struct {
	options
	List   string `arg:"" optional:"" help:"Id of a list (f_…)."`
	State  string `help:"Only those that are waiting, arriving, in_force or withdrawn, which includes refused." enum:",waiting,arriving,in_force,withdrawn" default:""`
	Output string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

func (c *showList) Run(ctx context.Context, out *term.Output, client *Client) error {
	if c.List != "" && c.Output == "text" {
		return client.Tell(ctx, out, c.List)
	}
	if c.List != "" {
		a, err := client.api.Try(ctx, displayapi.ShowList(c.List).Request())
		if err == nil {
			out.Printf("%s", a.Body)
		}
		return err
	}
	all, err := client.lists(ctx, c.State)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		body, err := json.Marshal(map[string]any{"lists": all})
		out.Printf("%s\n", body)
		return err
	}
	rows := make([][]string, len(all))
	for i, raw := range all {
		var l displayapi.List
		if err := json.Unmarshal(raw, &l); err != nil {
			return err
		}
		rows[i] = []string{l.List, displayState(summary(l)), l.Source, l.Reference, l.Reason, l.Operator, l.At}
	}
	out.Table([]string{"LIST", "STATE", "SOURCE", "REFERENCE", "REASON", "OPERATOR", "AT"}, rows)
	return nil
}

// lists returns all lists that the caller may see. If state is not empty, it filters by state.
func (c *Client) lists(ctx context.Context, state string) ([]json.RawMessage, error) {
	all, params := []json.RawMessage{}, displayapi.ShowListsParams{State: state}
	for {
		var page struct {
			Lists []json.RawMessage
			Next  string
		}
		err := displayapi.ShowLists(params).TryInto(ctx, c.api, &page)
		all = append(all, page.Lists...)
		if err != nil || page.Next == "" {
			return all, err
		}
		params.After = page.Next
	}
}

func printCounts(out *term.Output, l displayapi.List) {
	out.Printf("  %d to restrict, %d already are, %d are missing from it\n", l.Rows, l.Known-l.Ended, l.Missing)
	if l.Ended > 0 {
		out.Printf("  it does not restrict %d more: time, tests or a release have ended their rows\n", l.Ended)
	}
	if l.Missing > 0 {
		out.Printf("  who is missing stays restricted: qianma list rows %s --missing\n", l.List)
	}
	if l.Milder > 0 {
		out.Printf("  %s: qianma list rows %s --milder\n", out.Paint(term.Warn, fmt.Sprintf("its approval gives %d of them a lower level or an earlier end", l.Milder)), l.List)
	}
	if l.Marked > 0 {
		out.Printf("  %s: see marks in qianma list rows %s\n", out.Paint(term.Warn, fmt.Sprintf("%d of them get a higher level or a longer term than the rules give", l.Marked)), l.List)
	}
	if l.Staying > 0 {
		out.Printf("  %s: qianma list rows %s shows it; release it if it is to end\n", out.Paint(term.Warn, fmt.Sprintf("%d keep an earlier restriction that no row was sent for", l.Staying)), l.List)
	}
	if l.EndsByTests > 0 {
		out.Printf("  %s: see negatives in qianma list rows %s\n", out.Paint(term.Warn, fmt.Sprintf("negative tests can free %d of them early, after as few as %d", l.EndsByTests, l.FewestNegatives)), l.List)
	}
	if l.TestsUnknown > 0 {
		out.Printf("  %s\n", out.Paint(term.Warn, fmt.Sprintf("tests may have freed %d of them: no middle store answers", l.TestsUnknown)))
	}
	if l.Late > 0 {
		out.Printf("  %s: send them again; write in the number of whoever was found by a lead\n", out.Paint(term.Warn, fmt.Sprintf("rows of %d people missed the approval, and are not in force", l.Late)))
	}
}

// Tell prints a list's state, its related lists, and the next step.
func (c *Client) Tell(ctx context.Context, out *term.Output, list string) error {
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	if err != nil {
		return err
	}
	out.Printf("list %s (%s of %s, %s): %s\n", l.List, l.Reference, l.Source, l.Reason, stateWithRefusal(summary(l)))
	if l.State == "withdrawn" {
		out.Println("  none of its rows counts")
	} else {
		printCounts(out, l)
	}
	for _, other := range l.HandedOver {
		out.Printf("  people who live in %s were handed over to it, on list %s: %s\n", other.Source, other.List, stateWithRefusal(other))
	}
	for _, other := range l.AlsoWaiting {
		what := "another version waits too"
		if other.AllHandedOver {
			what = "what another version handed over still waits in its county"
		}
		out.Printf("  %s; if it is wrong: qianma list withdraw %s --reason TEXT\n", what, other.List)
	}
	if l.Lapsed || slices.ContainsFunc(l.HandedOver, func(other displayapi.RelatedList) bool { return other.Lapsed }) {
		out.Printf("  %s: send the file again\n", out.Paint(term.Warn, "a list that nobody approved within seven days restricts nobody"))
	}
	printNextStep(out, l)
	return nil
}

// printNextStep prints how to approve a waiting list, or why there is nothing to approve.
func printNextStep(out *term.Output, l displayapi.List) {
	switch {
	case l.AllHandedOver:
		out.Println("  everybody on it lives in another county: nothing waits for an approver of this office")
	case displayState(summary(l)) != "waiting":
	case l.Rows == 0 && l.Known == 0:
		out.Println("  nothing is new: there is nothing to approve")
	case l.Rows == 0 && !l.Renews:
		out.Println("  there is nothing to approve: its rows have ended, or another version is in force in their place")
	case l.Rows == 0:
		out.Println("  nothing is new. Until it is approved it keeps nobody restricted: its people are freed if the version in force is withdrawn")
		out.Printf("  where access is enforced, a second person makes it the version in force: qianma list approve %s --rows 0 --pass FILE\n", l.List)
	default:
		out.Printf("  who gets which colour, why and until when: qianma list rows %s\n", l.List)
		who := "--approver NAME"
		if strings.HasPrefix(l.Operator, access.Proven) { // the sender was authenticated, so the approver must be too
			who = "--pass FILE"
		}
		out.Printf("  it waits until a second person puts it in force: qianma list approve %s --rows %d %s\n", l.List, l.Rows, who)
	}
}

type rowsOfList struct {
	options
	List    string `arg:"" help:"Id of a list (f_…)."`
	Missing bool   `help:"People who are restricted by an earlier version of the list, and are missing from this version." xor:"only"`
	Milder  bool   `help:"People who get a lower risk level or an earlier end if the list is approved." xor:"only"`
}

func (c *rowsOfList) Run(ctx context.Context, out *term.Output, client *Client) error {
	for after := ""; ; {
		var page struct {
			Rows []json.RawMessage
			Next string
		}
		params := displayapi.ShowListRowsParams{After: after, Missing: c.Missing, Milder: c.Milder}
		if err := displayapi.ShowListRows(c.List, params).TryInto(ctx, client.api, &page); err != nil {
			return err
		}
		for _, r := range page.Rows {
			out.Printf("%s\n", r)
		}
		after = page.Next
		if after == "" {
			return nil
		}
	}
}

type approveList struct {
	options
	List     string `arg:"" help:"Id of a list (f_…)."`
	Approver string `help:"Who approves; nobody who sent a row. Taken from the access token where access is enforced." placeholder:"NAME"`
	Rows     int    `help:"How many people it restricts, as 'qianma list show' says. Another number is refused." required:"" placeholder:"N"`
}

func (c *approveList) Run(ctx context.Context, out *term.Output, client *Client) error {
	written, response, err := client.replicate(ctx, displayapi.ApproveList(c.List, displayapi.ListApproval{Approver: c.Approver, Rows: c.Rows}))
	if err != nil {
		return err
	}
	defer province.WarnUnshared(out.Err, response)
	if written.Duplicate > 0 { // the server has not checked --rows
		out.Printf("in force: it was approved before; qianma list show %s says whom it restricts\n", c.List)
		return nil
	}
	if c.Rows == 0 {
		out.Println("in force: nobody's restriction changes")
		return nil
	}
	out.Printf("in force: %d people are restricted anew or otherwise\n", c.Rows)
	return nil
}

type withdrawList struct {
	options
	List   string `arg:"" help:"Id of a list (f_…)."`
	Reason string `help:"Why the whole list is withdrawn." placeholder:"TEXT"`
	Person string `help:"Only this person's rows, while the list waits: a pseudonym, or the number of their document." placeholder:"WHO"`
	documentFlags
	Operator string `help:"Who withdraws it; taken from the access token where access is enforced." placeholder:"NAME"`
	Approver string `help:"A second person, where the list is in force." placeholder:"NAME"`
}

func isGiven(parsed *kong.Context, flag string) bool {
	return slices.ContainsFunc(parsed.Path, func(p *kong.Path) bool { return p.Flag != nil && p.Flag.Name == flag })
}

// Validate requires --reason or a non-empty --person.
func (c *withdrawList) Validate(parsed *kong.Context) error {
	if c.Person == "" && isGiven(parsed, "person") {
		return errors.New("--person is empty: name whom to take off the list, or leave it out to withdraw the whole list")
	}
	if c.Reason == "" && c.Person == "" {
		return errors.New("say with --reason why the list is withdrawn, or with --person whom to take off it")
	}
	return nil
}

// Run withdraws the whole list, or with --person only that person's rows.
func (c *withdrawList) Run(ctx context.Context, out *term.Output, client *Client) error {
	if c.Person != "" {
		return c.takeOff(ctx, out, client)
	}
	body := displayapi.ListWithdrawal{Reason: c.Reason, Operator: c.Operator, Approver: c.Approver}
	if err := client.decide(ctx, out, displayapi.WithdrawList(c.List, body), fmt.Sprintf("list %s is withdrawn: none of its rows counts", c.List)); err != nil {
		return err
	}
	l := client.printRelatedLists(ctx, out, c.List)
	for _, other := range l.HandedOver {
		if other.State == "in_force" || other.State == "arriving" {
			printNotFreed(out, other)
		}
	}
	if l.State == "in_force" && len(l.AlsoWaiting) > 0 {
		out.Printf("  %s: have that approved first, or release those who are to be freed\n", out.Paint(term.Warn, "this withdrawal also frees the people who stand on a version that is not approved"))
	}
	return nil
}

func (c *withdrawList) takeOff(ctx context.Context, out *term.Output, client *Client) error {
	body := displayapi.WithdrawListRowsRequest{Operator: c.Operator}
	body.Person, body.Document = c.identify(c.Person)
	if err := client.decide(ctx, out, displayapi.WithdrawListRows(c.List, body), "the person is taken off the list"); err != nil {
		return client.withHandedOver(ctx, c.List, err)
	}
	if err := client.Tell(ctx, out, c.List); !problem.Is(err, problem.ScopeForbidden) { // the office that handed a list over may not read it
		return err
	}
	return nil
}

// withHandedOver extends the error of takeOff with the handed-over lists that may hold the person's row.
func (c *Client) withHandedOver(ctx context.Context, list string, refusal error) error {
	p := *problem.From(refusal)
	if p.Code != problem.NotFound && p.Code != "list_closed" {
		return refusal
	}
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	if err != nil {
		return refusal
	}
	for _, other := range l.HandedOver {
		switch displayState(other) {
		case "waiting":
			p.Fix += fmt.Sprintf("\n  if they live in %s, their row was handed over: qianma list withdraw %s --person WHO", other.Source, other.List)
		case "arriving", "in_force":
			p.Fix += fmt.Sprintf("\n  if they live in %s, their row was handed over on list %s, which is approved: ask that county to release them", other.Source, other.List)
		}
	}
	return &p
}

// printRelatedLists prints the other versions that may keep a list's people restricted, and returns the list.
// It returns a zero list instead of an error, because the office that handed a list over may withdraw it but
// not read it.
func (c *Client) printRelatedLists(ctx context.Context, out *term.Output, list string) displayapi.List {
	l, err := displayapi.ShowList(list).Try(ctx, c.api)
	if err != nil {
		if !problem.Is(err, problem.ScopeForbidden) {
			fmt.Fprintf(out.Err, "it is not known whether other versions keep people restricted (%s): qianma list show %s\n", problem.From(err).Code, list)
		}
		return displayapi.List{}
	}
	for _, other := range l.AlsoWaiting {
		out.Printf("  another version is not approved, so its rows keep nobody restricted; other counties may restrict whom it handed over, or whom its leads found: qianma list show %s\n", other.List)
	}
	for _, other := range l.Later {
		if other.AllHandedOver {
			out.Printf("  a later version has handed its people over, and other counties may keep them restricted: qianma list show %s\n", other.List)
			continue
		}
		out.Printf("  a later version, or a file of fixed rows, has a list of its own, and may keep people restricted: qianma list rows %s\n", other.List)
	}
	return l
}
