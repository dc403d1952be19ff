package officer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Measure is `qianma measure`.
type Measure struct {
	Impose imposeMeasure `cmd:"" help:"Put a person, or those of a table, under a measure of a disease. It takes two people."`
	Lift   liftMeasure   `cmd:"" help:"End measures of a disease, also those of results. It takes two people."`
	List   listMeasures  `cmd:"" help:"Show who is under a measure."`
}

// measureFlags select the disease and the people for a decision.
type measureFlags struct {
	twoPersonFlags
	Disease string `arg:"" help:"Its id, such as measles."`
	Who     string `arg:"" optional:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
	File     string        `type:"existingfile" help:"A table of people, in the place of one." placeholder:"FILE"`
	Reading  reading.Flags `embed:""`
	Evidence string        `required:"" help:"What it rests on, such as the number of a case. No name." placeholder:"TEXT"`
}

// checkSubject requires either one person or a table.
func (c *measureFlags) checkSubject() error {
	if (c.Who == "") == (c.File == "") {
		return problem.New(problem.Invalid, "say whom it is about", "name one person, or a table with --file")
	}
	return nil
}

// sendTable sends the table's people in batches. from is the start time for rows that have none.
func (c *measureFlags) sendTable(ctx context.Context, out *term.Output, kind sheet.Kind, from, done string, batchOf func([]measureRow) writeOperation) error {
	display, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	rows, refused, err := c.read(out, kind, from)
	if err != nil {
		return err
	}
	total := refused + len(rows)
	for chunk := range slices.Chunk(rows, batchRows) {
		n, err := sendMeasures(ctx, out, display, batchOf(chunk), done, chunk)
		refused += n
		if err != nil {
			return err
		}
	}
	if refused > 0 || len(rows) == 0 {
		return problem.New(problem.Invalid, fmt.Sprintf("%d of the table's %d rows were refused", refused, total), "fix what is named above, and send those rows again")
	}
	return nil
}

// measureRow is a person in a table.
type measureRow struct {
	displayapi.Named
	From  string
	place string // the worksheet and line, for messages
}

func (c *measureFlags) read(out *term.Output, kind sheet.Kind, from string) (rows []measureRow, refused int, err error) {
	opt, err := c.Reading.Options(map[string]string{"from": from}, kind)
	if err != nil {
		return nil, 0, err
	}
	file, err := sheet.Open(c.File, kind, opt)
	if err != nil {
		return nil, 0, err
	}
	defer printNotes(out.Err, file)
	err = file.EachOfRoster(func(r sheet.Row) error {
		row := measureRow{place: strings.TrimSpace(fmt.Sprint(r.Sheet, " row ", r.Line))}
		if r.Reject != nil {
			refused++
			out.Printf("%s: %s\n  %s\n", row.place, r.Reject.Message, r.Reject.Fix)
			return nil
		}
		err := json.Unmarshal(r.JSON, &row)
		rows = append(rows, row)
		return err
	})
	return rows, refused, err
}

func sendMeasures(ctx context.Context, out *term.Output, display *Client, op writeOperation, outcome string, rows []measureRow) (refused int, err error) {
	written, response, err := display.replicate(ctx, op)
	if err != nil {
		return 0, err
	}
	defer province.WarnUnshared(out.Err, response)
	for _, r := range written.Rows {
		if r.Code == "awaits_approval" {
			outcome = "proposed: " + r.Fix
		}
		if r.Code != "awaits_approval" || strings.HasSuffix(r.Message, ")") { // a remark in parentheses follows the message
			out.Printf("%s: %s\n  %s\n", rows[r.Row].place, r.Message, r.Fix)
		}
	}
	out.Printf("%d held already, %d refused, %d %s\n", written.Duplicate, written.Rejected, written.Accepted, outcome)
	return written.Rejected, nil
}

type imposeMeasure struct {
	measureFlags
	Cause string `required:"" help:"One of the disease's file, such as case or contact." placeholder:"CAUSE"`
	From  string `help:"The day of onset, or of the last contact: the term counts from it. A table may have it in a column." placeholder:"TIME"`
}

func (c *imposeMeasure) Run(ctx context.Context, out *term.Output) (err error) {
	body := displayapi.Measure{Disease: c.Disease, Cause: c.Cause, Evidence: c.Evidence, Signers: c.signers()}
	if c.From != "" {
		if body.From, err = sheet.Measures.Cell("from", c.From, moment.Zone); err != nil {
			return problem.New(problem.Invalid, "--from: "+problem.From(err).Message, problem.From(err).Fix)
		}
	}
	if err := c.checkSubject(); err != nil {
		return err
	}
	if c.File == "" {
		body.Person, body.Document = c.identify(c.Who)
		return c.write(ctx, out, displayapi.ImposeMeasure(body), "it is imposed")
	}
	return c.sendTable(ctx, out, sheet.Measures, c.From, "imposed", func(people []measureRow) writeOperation {
		var rows []displayapi.Measure
		for _, p := range people {
			row := body
			row.Person, row.Document, row.From = p.Person, p.Document, cmp.Or(p.From, body.From)
			rows = append(rows, row)
		}
		return displayapi.ImposeMeasures(displayapi.ImposeMeasuresRequest{Rows: rows})
	})
}

type liftMeasure struct {
	measureFlags
	Cause string `help:"Only the measure of this cause. Default: all of the disease." placeholder:"CAUSE"`
	Tube  string `help:"Only that of a result of this tube." placeholder:"TUBE"`
}

func (c *liftMeasure) Run(ctx context.Context, out *term.Output) error {
	if err := c.checkSubject(); err != nil {
		return err
	}
	body := displayapi.MeasureLift{Disease: c.Disease, Cause: c.Cause, Tube: c.Tube, Evidence: c.Evidence, Signers: c.signers()}
	if c.File == "" {
		body.Person, body.Document = c.identify(c.Who)
		return c.write(ctx, out, displayapi.LiftMeasures(body), "it is lifted")
	}
	return c.sendTable(ctx, out, sheet.Liftings, "", "lifted", func(people []measureRow) writeOperation {
		var rows []displayapi.MeasureLift
		for _, p := range people {
			row := body
			row.Person, row.Document = p.Person, p.Document
			rows = append(rows, row)
		}
		return displayapi.LiftManyMeasures(displayapi.LiftManyMeasuresRequest{Rows: rows})
	})
}

type listMeasures struct {
	options
	Disease  string `arg:"" optional:"" help:"Its id. Default: all."`
	Division string `help:"Default: from the access token." placeholder:"CODE"`
}

func (c *listMeasures) Run(ctx context.Context, out *term.Output, display *Client) error {
	var rows [][]string
	for after, more := "", true; more; more = after != "" {
		page, err := displayapi.ShowMeasures(displayapi.ShowMeasuresParams{Disease: c.Disease, Division: c.Division, After: after}).Try(ctx, display.api)
		if err != nil {
			return err
		}
		for _, m := range page.Measures {
			rows = append(rows, []string{m.Person, m.Disease, m.Cause, cmp.Or(m.Level, "exempt"), term.Timestamp(m.Until), m.Division, cmp.Or(m.Number, "-"), m.Name})
		}
		after = page.Next
	}
	out.Table([]string{"PERSON", "DISEASE", "CAUSE", "LEVEL", "UNTIL", "DIVISION", "NUMBER", "NAME"}, rows)
	return nil
}
