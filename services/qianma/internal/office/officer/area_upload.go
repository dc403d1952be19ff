package officer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/sheet"
	"qianma/internal/sheet/areafile"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// UploadAreas is `qianma upload areas`.
type UploadAreas struct {
	twoPersonFlags
	File string `arg:"" type:"existingfile" help:"A national version, a table or GeoJSON. Flags give what its rows leave empty."`
	areaTerms
	Reading reading.Flags `embed:""`
	Preview bool          `help:"Say what the file would do, and change nothing; the same as --check." aliases:"check"`
	Confirm bool          `help:"Take a version that has less than half the areas of the last."`
}

// areaRequest is the request for one file.
type areaRequest struct {
	operation func(preview bool) writeOperation
	rows      []string // a label for each row, for messages
	unread    int      // the number of rows that could not be parsed
}

var errAreasRefused = problem.New(problem.Invalid, "the file is refused, and nothing was changed", "fix what is named above, and send the whole file again")

// Run previews the file at the server, and submits it only if no row would be refused.
func (c *UploadAreas) Run(ctx context.Context, out *term.Output) error {
	f, err := c.read()
	if err != nil {
		return err
	}
	for _, note := range f.Notes {
		fmt.Fprintln(out.Err, "  "+note)
	}
	if f.Omitted > 0 {
		out.Printf("%d entries of low risk, lifted or skipped are left out\n", f.Omitted)
	}
	req := c.rowsOf(out, f.Rows)
	if f.Edition != nil {
		req = c.editionOf(out, f.Edition)
	} else if len(req.rows) == 0 {
		return problem.New(problem.Invalid, "the file has no area that can be declared; nothing was changed", "fix any rows that are named above; areas are ended with qianma area lift")
	}
	display, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	preview, err := sendAreas(ctx, out, display, req.operation(true))
	if err != nil {
		return err
	}
	for _, r := range preview.Rows {
		out.Printf("%s: %s\n  %s\n", req.rows[r.Row], r.Message, r.Fix)
	}
	out.Printf("%d new, %d held already, %d refused\n", preview.Accepted, preview.Duplicate, preview.Rejected+req.unread)
	switch {
	case preview.Rejected+req.unread > 0:
		return errAreasRefused
	case c.Preview || preview.Accepted == 0:
		out.Println("nothing was changed")
		return nil
	}
	return req.submit(ctx, out, display)
}

func (c *UploadAreas) read() (*areafile.File, error) {
	opt, err := c.Reading.Options(nil, sheet.RiskAreas)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(c.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	raw, err := io.ReadAll(io.LimitReader(file, areafile.MaxBytes+1))
	if err != nil {
		return nil, err
	}
	set := c.cells()
	set["datum"] = c.Datum
	return areafile.Read(raw, set, opt)
}

// editionOf builds the request for a national version, and prints its summary.
func (c *UploadAreas) editionOf(out *term.Output, e *areafile.Edition) areaRequest {
	grades, cities := map[string]int{}, map[string]bool{}
	body := displayapi.AreaEdition{Published: e.Published.Format(time.RFC3339Nano), Places: []displayapi.EditionPlace{}, Confirm: c.Confirm, Signers: c.signers()}
	for _, p := range e.Places {
		body.Places = append(body.Places, displayapi.EditionPlace{
			Province: p.Province, City: p.City, County: p.County, Division: p.Division, Grade: p.Grade, Count: p.Count, Words: p.Words,
		})
		grades[p.Grade] += p.Count
		cities[p.Province+p.City] = true
	}
	out.Printf("the national edition of %s: %d areas of high and %d of medium risk, in %d cities\n", term.Minute(e.Published), grades["high"], grades["medium"], len(cities))
	return areaRequest{rows: []string{"the edition"}, operation: func(preview bool) writeOperation {
		return displayapi.TakeAreaEdition(displayapi.TakeAreaEditionParams{Preview: preview}, body)
	}}
}

// rowsOf builds the request for a table of areas, and prints the rows that could not be parsed.
func (c *UploadAreas) rowsOf(out *term.Output, all []areafile.Row) (req areaRequest) {
	var body displayapi.AreaDeclarations
	for _, r := range all {
		a, name := r.Area, strings.TrimSpace(fmt.Sprint(r.Sheet, " row ", r.Line))
		if a == nil {
			req.unread++
			out.Printf("%s: %s\n  %s\n", name, r.Message, r.Fix)
			continue
		}
		row := displayapi.AreaDeclaration{Division: a.Division, Words: a.Words, Grade: a.Grade, From: a.From, Until: a.Until, Shape: a.Shape, Signers: c.signers()}
		body.Rows, req.rows = append(body.Rows, row), append(req.rows, name)
		if c.Preview {
			out.Printf("%s  %s  %s to %s  %s\n", cmp.Or(a.Division, "-"), a.Grade, a.From, a.Until, a.Words)
		}
	}
	req.operation = func(preview bool) writeOperation {
		return displayapi.DeclareAreas(displayapi.DeclareAreasParams{Preview: preview}, body)
	}
	return req
}

func sendAreas(ctx context.Context, out *term.Output, display *Client, op writeOperation) (displayapi.Written, error) {
	written, raw, err := display.send(ctx, op)
	if err == nil {
		province.WarnUnshared(out.Err, raw)
	}
	return written, err
}

func (r *areaRequest) submit(ctx context.Context, out *term.Output, display *Client) error {
	got, err := sendAreas(ctx, out, display, r.operation(false).Replicated(replicationWait))
	if err != nil {
		return err
	}
	outcome, next := "published", ""
	for _, row := range got.Rows {
		if row.Code == "awaits_approval" {
			outcome, next = "proposed: "+row.Message, row.Fix
		} else if row.Status == "rejected" {
			out.Printf("%s: %s\n  %s\n", r.rows[row.Row], row.Message, row.Fix)
		}
	}
	out.Printf("%d %s\n", got.Accepted, outcome)
	if next != "" {
		out.Printf("  %s\n", next)
	}
	if got.Rejected > 0 {
		return problem.New(problem.Invalid, fmt.Sprintf("%d rows were refused", got.Rejected), "fix what is named above, and send the file again")
	}
	return nil
}
