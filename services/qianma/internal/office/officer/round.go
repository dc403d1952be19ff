package officer

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Round is `qianma round`.
type Round struct {
	Call   callRound   `cmd:"" help:"Ask everybody who lives in some divisions to be tested within a time. It colours nobody."`
	Show   showRound   `cmd:"" help:"Show the rounds of the last 30 days, or how far one has come in each township."`
	Excuse excuseRound `cmd:"" help:"Excuse people from a round."`
	Missed missedRound `cmd:"" help:"Count who missed a round, and put them on a list that waits for its approval."`
	End    endRound    `cmd:"" help:"Call a round off: nobody owes it, or has missed it."`
}

// oneRound is the argument that selects a round.
type oneRound struct {
	Round string `arg:"" help:"The round, as 'qianma round show' lists it."`
}

type callRound struct {
	twoPersonFlags
	Title    string   `arg:"" help:"What phones call it."`
	Division []string `help:"Whose residents are tested. Default: all of the office that decides." placeholder:"CODE"`
	Opens    string   `required:"" help:"Swabs count from this time (\"2022-09-05 06:00\")." placeholder:"TIME"`
	Closes   string   `required:"" help:"People are to be swabbed by this time." placeholder:"TIME"`
}

func (c *callRound) Run(ctx context.Context, out *term.Output) error {
	opens, err := moment.Parse(c.Opens, moment.Zone)
	if err != nil {
		return err
	}
	closes, err := moment.Parse(c.Closes, moment.Zone)
	if err != nil {
		return err
	}
	body := displayapi.CallRoundRequest{Title: c.Title, Divisions: c.Division, Opens: opens.Format(time.RFC3339Nano), Closes: closes.Format(time.RFC3339Nano), Signers: c.signers()}
	return c.write(ctx, out, displayapi.CallRound(body), "the round is called; qianma round show gives its id")
}

type endRound struct {
	twoPersonFlags
	oneRound
	Reason string `required:"" help:"Why. Name no person in it." placeholder:"TEXT"`
}

func (c *endRound) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.EndRoundRequest{Reason: c.Reason, Signers: c.signers()}
	return c.write(ctx, out, displayapi.EndRound(c.Round, body), "the round is called off; a list of it that is in force stays until it is withdrawn")
}

type excuseRound struct {
	twoPersonFlags
	oneRound
	Who []string `arg:"" optional:"" help:"Pseudonyms (p_…), or numbers of documents."`
	documentFlags
	File    string        `type:"existingfile" help:"A table with the numbers of their documents, of 1,000 rows at most." placeholder:"FILE"`
	Reading reading.Flags `embed:""`
	Reason  string        `required:"" help:"Why, such as bedridden or away." placeholder:"TEXT"`
}

var errExcuseCount = problem.New(problem.Invalid, "an excuse is for 1 to 1,000 people; nothing was sent", "name them, or a table of that many with --file")

// people returns the people in --file, followed by the people in the arguments. Any unreadable row is an
// error.
func (c *excuseRound) people(out *term.Output) (rows []displayapi.Excuse, err error) {
	if c.File != "" {
		if rows, err = c.readFile(out); err != nil {
			return nil, err
		}
	}
	for _, who := range c.Who {
		person, document := c.identify(who)
		rows = append(rows, displayapi.Excuse{Person: person, Document: document})
	}
	if len(rows) == 0 || len(rows) > batchRows {
		return nil, errExcuseCount
	}
	return rows, nil
}

func (c *excuseRound) readFile(out *term.Output) (rows []displayapi.Excuse, err error) {
	opt, err := c.Reading.Options(nil, sheet.Excuses)
	if err != nil {
		return nil, err
	}
	file, err := sheet.Open(c.File, sheet.Excuses, opt)
	if err != nil {
		return nil, err
	}
	defer printNotes(out.Err, file)
	err = file.EachOfRoster(func(r sheet.Row) error {
		if r.Reject != nil && r.Reject.Omitted {
			out.Printf("line %d is omitted: %s\n", r.Line, r.Reject.Message)
			return nil
		}
		if r.Reject != nil {
			return problem.New(problem.Invalid, fmt.Sprintf("line %d: %s; nothing was sent", r.Line, r.Reject.Message), r.Reject.Fix)
		}
		rows = append(rows, displayapi.Excuse{})
		if len(rows) > batchRows {
			return errExcuseCount
		}
		return json.Unmarshal(r.JSON, &rows[len(rows)-1])
	})
	return rows, err
}

func (c *excuseRound) Run(ctx context.Context, out *term.Output) error {
	rows, err := c.people(out)
	if err != nil {
		return err
	}
	for i := range rows {
		rows[i].Reason = c.Reason
		rows[i].Signers = c.signers()
	}
	display, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	written, response, err := display.replicate(ctx, displayapi.ExcuseFromRound(c.Round, displayapi.ExcuseFromRoundRequest{Rows: rows}))
	if err != nil {
		return err
	}
	defer province.WarnUnshared(out.Err, response)
	outcome, next := "excused", ""
	for _, r := range written.Rows {
		if r.Code == "awaits_approval" {
			outcome, next = "proposed", r.Message+"\n  "+r.Fix+"\n"
		} else {
			out.Printf("row %d: %s\n  %s\n", r.Row+1, r.Message, r.Fix)
		}
	}
	out.Printf("%d %s, %d excused before, %d refused\n", written.Accepted, outcome, written.Duplicate, written.Rejected)
	fmt.Fprint(out.Out, next)
	if written.Rejected > 0 {
		return problem.New(problem.Invalid, "some rows were refused", "fix those that are named above, and send them alone")
	}
	return nil
}
