package officer

import (
	"cmp"
	"context"
	"strconv"

	"qianma/internal/api/displayapi"
	"qianma/internal/api/placesapi"
	"qianma/services/qianma/internal/cli/term"
)

// Search is `qianma search`.
type Search struct {
	Ask     askSearch     `cmd:"" help:"Ask who was near somebody whom a lab has found positive."`
	Approve approveSearch `cmd:"" help:"Approve and run a search, which tells those found. A repeat adds late visits."`
	Show    showSearch    `cmd:"" help:"Show one search, or all of 14 days."`
	List    listSearch    `cmd:"" help:"Put those found on a list, which then waits for its approval."`
	Report  searchReport  `cmd:"" help:"Show the public counts of searches by office."`
}

const whyPartial = "the other carrier's visits or a day's key were missing, or two venues had one code: approve it again later, and ask the person for their contacts"

// printSearch sends an operation, and prints the search in its response.
func (o *options) printSearch(ctx context.Context, out *term.Output, op placesapi.Operation[placesapi.Search]) error {
	s, err := askPlaces(ctx, o, op)
	if err != nil {
		return err
	}
	out.Printf("%s: %s; asked for by %s for %s, within %d m\n", s.Search, s.State, s.Operator, s.Source, s.Metres)
	if s.Case != nil {
		out.Printf("the case: %s %s\n", s.Case.Person, s.Case.Name)
	}
	if s.Case != nil && s.Approver != "" {
		var rows [][]string
		for _, stay := range s.Stays {
			rows = append(rows, []string{stay.Stay, stay.Kind, strconv.Itoa(stay.People)})
		}
		out.Table([]string{"STAY", "KIND", "PEOPLE"}, rows)
		out.Printf("%d found and told\n", s.Found)
	}
	if s.Case != nil && s.Case.Unsearched > 0 {
		out.Println("visits under the case's other documents are not searched: ask the person about them")
	}
	switch {
	case s.Case != nil && !s.Case.Stands:
		out.Println("its positive no longer counts: if that was wrong, withdraw the search's list")
	case s.State == "waiting":
		out.Println("a second person runs it within a day: qianma search approve " + s.Search)
	case s.State == "partial":
		out.Println(whyPartial)
	}
	return nil
}

type askSearch struct {
	options
	Who string `arg:"" help:"The case's pseudonym (p_…), or the number of the document that was swabbed."`
	documentFlags
	Metres int    `help:"How near a position has to be, from 50." default:"800"`
	Source string `help:"The office; default: from the access token." placeholder:"CODE"`
}

func (c *askSearch) Run(ctx context.Context, out *term.Output) error {
	body := placesapi.RequestSearchRequest{Metres: c.Metres, Source: c.Source}
	body.Person, body.Document = c.identify(c.Who)
	return c.printSearch(ctx, out, placesapi.RequestSearch(body).Replicated(replicationWait))
}

type approveSearch struct {
	options
	Search string `arg:"" help:"Id of a search (s_…)."`
}

func (c *approveSearch) Run(ctx context.Context, out *term.Output) error {
	return c.printSearch(ctx, out, placesapi.ApproveSearch(c.Search, placesapi.ApproveSearchRequest{}).Replicated(replicationWait))
}

type showSearch struct {
	options
	Search string `arg:"" optional:"" help:"Id of a search (s_…)."`
}

func (c *showSearch) Run(ctx context.Context, out *term.Output) error {
	if c.Search != "" {
		return c.printSearch(ctx, out, placesapi.ShowSearch(c.Search))
	}
	var rows [][]string
	for after, more := "", true; more; more = after != "" {
		page, err := askPlaces(ctx, &c.options, placesapi.ListSearches(placesapi.ListSearchesParams{After: after}))
		if err != nil {
			return err
		}
		for _, s := range page.Searches {
			rows = append(rows, []string{s.Search, s.State, s.Source, term.Timestamp(s.At), s.Operator, s.Approver})
		}
		after = page.Next
	}
	out.Table([]string{"SEARCH", "STATE", "OFFICE", "ASKED", "BY", "APPROVER"}, rows)
	return nil
}

type listSearch struct {
	approveSearch
	Without []string `help:"Leave out the people of these stays." placeholder:"STAY"`
	Close   []string `help:"List the people of these stays at venues as close contacts." placeholder:"STAY"`
}

func (c *listSearch) Run(ctx context.Context, out *term.Output) error {
	places, err := c.places(ctx)
	if err != nil {
		return err
	}
	var got struct { // the response holds request bodies for display
		List    Opening
		Rows    []displayapi.ListRow
		Partial bool
	}
	body := placesapi.DraftSearchListRequest{Without: c.Without, Close: c.Close}
	if err := placesapi.DraftSearchList(c.Search, body).TryInto(ctx, places, &got); err != nil {
		return err
	}
	if got.Partial {
		out.Println("the search is partial, so people may be missing from its list\n  " + whyPartial)
	}
	if len(got.Rows) == 0 {
		out.Println("there is nobody to list; an earlier list of this search stays as it is until qianma list withdraw")
		return nil
	}
	display, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	l, err := display.Open(ctx, got.List)
	if err != nil {
		return err
	}
	waits, err := display.Waits(ctx, l.List)
	if waits {
		err = display.sendRows(ctx, out, l.List, len(got.Rows), func(i int) displayapi.ListRow { return got.Rows[i] })
	}
	return cmp.Or(err, display.Tell(ctx, out, l.List))
}

type searchReport struct {
	options
	Month string `help:"Such as 2022-09; default: this one." placeholder:"MONTH"`
}

func (c *searchReport) Run(ctx context.Context, out *term.Output) error {
	got, err := askPlaces(ctx, &c.options, placesapi.CountSearches(placesapi.CountSearchesParams{Month: c.Month}))
	if err != nil {
		return err
	}
	var rows [][]string
	for _, o := range got.Offices {
		rows = append(rows, []string{o.Office, strconv.Itoa(o.Searches), strconv.Itoa(o.Found), strconv.Itoa(o.Refused)})
	}
	out.Table([]string{"OFFICE", "SEARCHES", "FOUND", "REFUSED"}, rows)
	return nil
}
