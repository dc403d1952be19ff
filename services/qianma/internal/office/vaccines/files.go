package vaccines

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/textfile"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
	"qianma/vaccine/schedule"
)

// readFile parses a schedule file, and checks that it can be added to the catalogue.
func readFile(path string, to *schedule.Catalogue) (*schedule.File, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	raw, err := io.ReadAll(io.LimitReader(in, schedule.MaxFile+1))
	if err == nil && len(raw) <= schedule.MaxFile { // Parse refuses a longer file
		raw, err = textfile.Decode(raw)
	}
	if err != nil {
		return nil, err
	}
	f, err := schedule.Parse(raw)
	if err == nil {
		err = to.Check(f)
	}
	if err != nil {
		return nil, problem.New("schedule_invalid", path+": "+strings.ReplaceAll(err.Error(), "\n", "; "), "fix the file; docs/reference/schedules.md describes it")
	}
	return f, nil
}

type publish struct {
	options
	File     string `arg:"" type:"existingfile" help:"JSON, as docs/reference/schedules.md describes it."`
	Check    bool   `help:"Validate the file against the published ones, and change nothing."`
	Operator string `help:"Who does it; taken from the access token where access is enforced." placeholder:"NAME"`
	Approver string `help:"A second person; where access is enforced, they approve it themselves." placeholder:"NAME"`
}

func (c *publish) Run(ctx context.Context, out *term.Output) error {
	api, err := c.client(ctx, access.Operator)
	if err != nil {
		return err
	}
	inForce, err := Catalogue(ctx, api)
	if err != nil {
		return err
	}
	f, err := readFile(c.File, inForce)
	if err != nil {
		return err
	}
	out.Printf("%s@%d: %d products, %d courses, digest %s\n", f.ID, f.Version, len(f.Products), len(f.Courses), f.Digest())
	if c.Check {
		out.Println("it fits the files in force; nothing was changed")
		return nil
	}
	body := displayapi.PublishScheduleRequest{File: f.Bytes(), Operator: c.Operator, Approver: c.Approver}
	response, err := api.Try(ctx, displayapi.PublishSchedule(body).Replicated(5*time.Second).Request())
	var written displayapi.Written
	if err == nil {
		err = response.Decode(&written)
	}
	if err != nil {
		return err
	}
	defer province.WarnUnshared(out.Err, response)
	if len(written.Rows) > 0 {
		out.Printf("%s\n  %s\n", written.Rows[0].Message, written.Rows[0].Fix)
	} else {
		out.Println("it is in force")
	}
	return nil
}

type example struct{}

func (example) Run(out *term.Output) error {
	_, err := out.Out.Write(schedule.Example)
	return err
}

type schedules struct {
	options
	ID string `arg:"" optional:"" help:"Print this file, to make its next version."`
}

func (c *schedules) Run(ctx context.Context, out *term.Output) error {
	inForce, err := c.catalogue(ctx)
	if err != nil {
		return err
	}
	if f := inForce.File(c.ID); f != nil {
		return out.JSON(f)
	} else if c.ID != "" {
		return problem.New(problem.NotFound, "no file of this id is in force", "qianma vaccines schedules lists them")
	}
	var rows [][]string
	for _, f := range inForce.Files() {
		rows = append(rows, []string{f.ID, fmt.Sprint(f.Version), fmt.Sprint(len(f.Products)), fmt.Sprint(len(f.Courses)), f.Digest(), term.Line(f.Name.ZH)})
	}
	out.Table([]string{"ID", ">VERSION", ">PRODUCTS", ">COURSES", "DIGEST", "NAME"}, rows)
	return nil
}

type products struct{ options }

func (c *products) Run(ctx context.Context, out *term.Output) error {
	inForce, err := c.catalogue(ctx)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, p := range inForce.Products() {
		rows = append(rows, []string{p.ID, term.Line(p.Name.ZH), p.Live, strings.Join(p.Diseases, " "), term.Line(strings.Join(p.Codes, " "))})
	}
	out.Table([]string{"ID", "NAME", "LIVE", "AGAINST", "CODES"}, rows)
	return nil
}
