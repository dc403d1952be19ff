package vaccines

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/sheet"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/cli/workbook"
	"qianma/services/qianma/internal/upload/enrolment"
	"qianma/vaccine/schedule"
)

type check struct {
	options
	Reading  reading.Flags        `embed:""`
	Layout   reading.Confirmation `embed:""`
	File     string               `arg:"" type:"existingfile" help:"The class list: the numbers of the children's documents, and birth dates where those have none."`
	Out      string               `help:"The workbook to write; default: FILE.vaccines.xlsx." type:"path" placeholder:"FILE"`
	Schedule string               `help:"The id of a schedule in force." default:"cn" placeholder:"ID"`
	AsOf     string               `help:"The day to evaluate, such as the first day of school; default: today." placeholder:"DAY"`
	Lang     string               `help:"The language of the workbook: ${enum}." enum:"zh,en" default:"zh"`
}

// Run checks every child. The new workbook replaces an earlier workbook only when it is complete.
func (c *check) Run(ctx context.Context, out *term.Output) error {
	opt, err := c.Reading.Options(nil, sheet.Pupils)
	if err != nil {
		return err
	}
	home, err := enrolment.FindHome(c.Pass, c.Data, c.Endpoints)
	if err != nil {
		return err
	}
	c.Layout.Within(home)
	if opt, err = c.Layout.Settle(ctx, out, reading.File{Path: c.File, Kind: sheet.Pupils, Options: opt, Columns: c.Reading.Columns}); err != nil {
		return err
	}
	file, err := sheet.Open(c.File, sheet.Pupils, opt)
	if err != nil {
		return err
	}
	c.Out = cmp.Or(c.Out, c.File+".vaccines.xlsx")
	if list, _ := os.Stat(c.File); sameFile(list, c.Out) || !strings.EqualFold(filepath.Ext(c.Out), ".xlsx") {
		return problem.New(problem.Invalid, "--out is the class list itself, or does not end in .xlsx", "name another file")
	}
	api, err := c.client(ctx)
	if err != nil {
		return err
	}
	w := &checker{check: c, api: api, counts: map[schedule.Status]int{}}
	if err := w.write(ctx, file); err != nil {
		if _, statErr := os.Stat(c.Out); statErr == nil {
			fmt.Fprintf(out.Err, "there are no new answers: those in %s are of an earlier check\n", c.Out)
		}
		return err
	}
	for _, note := range new(file.Summary()).Told() {
		fmt.Fprintln(out.Err, "  "+note)
	}
	for _, s := range []schedule.Status{schedule.UpToDate, schedule.Lacking, schedule.Unknown, refused} {
		out.Printf("%6d %s\n", w.counts[s], statuses[s].EN)
	}
	out.Println("answers: " + c.Out)
	return nil
}

func sameFile(a os.FileInfo, path string) bool {
	b, err := os.Stat(path)
	return err == nil && os.SameFile(a, b)
}

// checker buffers rows, and checks them in batches.
type checker struct {
	*check
	api     *client.Client
	book    *workbook.Writer
	width   int // the number of columns in the class list
	courses []schedule.Course
	rows    []sheet.Row
	listed  map[pupil]int // the number of rows that name each pupil
	counts  map[schedule.Status]int
}

func (c *checker) localize(n schedule.Name) string {
	if c.Lang == "en" {
		return n.EN
	}
	return n.ZH
}

func (c *checker) write(ctx context.Context, file *sheet.File) (err error) {
	inForce, err := Catalogue(ctx, c.api)
	if err != nil {
		return err
	}
	if f := inForce.File(c.Schedule); f != nil {
		c.courses = f.Courses
	}
	if len(c.courses) == 0 {
		return problem.New(problem.NotFound, "no schedule of this id is in force", "qianma vaccines schedules lists them")
	}
	next, err := os.CreateTemp(filepath.Dir(c.Out), ".vaccines-*.tmp")
	if err != nil {
		return err
	}
	defer os.Remove(next.Name())
	if c.book, err = workbook.New(next, ""); err != nil {
		return errors.Join(err, next.Close())
	}
	if err := errors.Join(c.fill(ctx, file), c.book.Close()); err != nil {
		return err
	}
	return os.Rename(next.Name(), c.Out)
}

// fill writes the class list's own columns to the workbook, with the answers beside them.
func (c *checker) fill(ctx context.Context, file *sheet.File) error {
	if err := c.writeHeader(file); err != nil {
		return err
	}
	c.listed = map[pupil]int{}
	err := file.Each(func(r sheet.Row) error {
		if r.Reject == nil {
			c.listed[pupilOf(r)]++
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = file.Each(func(r sheet.Row) error {
		r.Cells = slices.Concat(r.Cells, make([]string, c.width))[:c.width]
		c.rows = append(c.rows, r)
		if len(c.rows) < schedule.MaxChecked {
			return nil
		}
		return c.flush(ctx)
	})
	if err != nil {
		return err
	}
	return c.flush(ctx)
}

// writeHeader writes the first row, and sets c.width.
func (c *checker) writeHeader(file *sheet.File) error {
	head := slices.Clone(file.Summary().Header)
	if head == nil {
		head = []string{"JSON"}
	}
	c.width = len(head)
	for _, n := range headers {
		head = append(head, c.localize(n))
	}
	for _, course := range c.courses {
		head = append(head, c.localize(course.Name))
	}
	return c.book.Write(head)
}

const codeNumberRepeated = "number_repeated"

// pupil identifies the child in a row.
type pupil struct {
	Person   string
	Document struct{ Kind, Number, Country string }
}

func pupilOf(r sheet.Row) (p pupil) {
	_ = json.Unmarshal(r.JSON, &p) // the parser produced this JSON
	return p
}

// refusal returns the answer for a row that is rejected locally, or nil if the row can be sent.
func (c *checker) refusal(r sheet.Row) *schedule.Checked {
	switch {
	case r.Reject != nil:
		return &schedule.Checked{Code: cmp.Or(r.Reject.Field, r.Reject.Code), Message: r.Reject.Message, Fix: r.Reject.Fix}
	case c.listed[pupilOf(r)] > 1: // one child's doses could be reported for another child
		return &schedule.Checked{Code: codeNumberRepeated, Message: "several rows have this number", Fix: "list each child once, with its own number"}
	}
	return nil
}

// flush checks the buffered rows, and writes them to the workbook.
func (c *checker) flush(ctx context.Context) error {
	var asked []json.RawMessage
	for _, r := range c.rows {
		if c.refusal(r) == nil {
			asked = append(asked, r.JSON)
		}
	}
	var got schedule.Check
	if len(asked) > 0 {
		body := displayapi.CheckImmunisationsRequest{Schedule: c.Schedule, AsOf: c.AsOf, Rows: asked}
		if err := displayapi.CheckImmunisations(body).TryInto(ctx, c.api, &got); err != nil {
			return err
		}
	}
	if len(got.Rows) != len(asked) {
		return problem.New(problem.Internal, "the answer is not about the rows that were asked about", "try again")
	}
	for _, r := range c.rows {
		answer := c.refusal(r)
		if answer == nil {
			answer, got.Rows = &got.Rows[0], got.Rows[1:]
		}
		c.counts[answer.Result]++
		if err := c.book.Write(append(r.Cells, c.cells(answer, got.Schedule+" "+got.AsOf.String())...)); err != nil {
			return err
		}
	}
	c.rows = c.rows[:0]
	return nil
}

// cells returns the answer's columns. basis names the schedule and the day of the evaluation.
func (c *checker) cells(a *schedule.Checked, basis string) []string {
	if a.Result == refused {
		why := a.Message + "; " + a.Fix
		return []string{c.localize(statuses[refused]), "", c.localize(schedule.Name{ZH: cmp.Or(refusals[a.Code], otherRefusal), EN: why})}
	}
	var lacking, notes []string
	states := make([]string, len(c.courses))
	for _, s := range a.Courses {
		if s.Status.Lacks() && a.Result == schedule.Lacking {
			lacking = append(lacking, c.localize(s.Name)+fmt.Sprintf(c.localize(schedule.Name{ZH: "（第 %d 剂起）", EN: " (from dose %d)"}), s.Dose))
		} else if s.Status.Lacks() { // do not report a doubtful course as missing
			s.Status = schedule.Unknown
		}
		if i := slices.IndexFunc(c.courses, func(x schedule.Course) bool { return x.ID == s.Course }); i >= 0 {
			states[i] = c.localize(statuses[s.Status])
		}
	}
	for _, code := range a.Remarks {
		notes = append(notes, cmp.Or(c.localize(remarks[code]), code))
	}
	if len(notes) == 0 && slices.Contains(states, c.localize(statuses[schedule.Unknown])) {
		notes = append(notes, c.localize(unsettled))
	}
	return append([]string{c.localize(statuses[a.Result]), strings.Join(lacking, "; "), strings.Join(notes, "; "), basis}, states...)
}
