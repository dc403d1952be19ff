package officer

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

// Check is `qianma code check`. It reads a group's members from a table, and writes their colours to a file.
type Check struct {
	options
	Reading reading.Flags `embed:""`
	File    string        `arg:"" type:"existingfile" help:"Table of the group's members, with the numbers of their documents. They have agreed to it."`
	Out     string        `help:"File for the answers, in the place of earlier ones; - is standard output. Default: FILE.codes.csv." type:"path" placeholder:"FILE"`

	Changed bool `help:"Ask who has another colour, level or reason than in the last answers, and write them to FILE.codes.changes.csv."`
	Group   bool `help:"Use the access token of a school or an employer. People who consented get 'pass' or 'ask' instead of a colour."`
}

// batchRows is the number of rows in one request.
const batchRows = 1000

var answerHead = []string{"row", "number", "colour", "level", "because", "tests", "hours_since_sampling", "doses", "remark"}

// Run requests the code of every member. It replaces the previous answers only when the new answers are complete.
func (c *Check) Run(ctx context.Context, out *term.Output, client *Client) error {
	opt, err := c.Reading.Options(nil, sheet.People)
	if err != nil {
		return err
	}
	file, err := sheet.Open(c.File, sheet.People, opt)
	if err != nil {
		return err
	}
	defer printNotes(out.Err, file)
	w := &checker{client: client, group: c.Group, colours: map[string]int{}}
	switch {
	case c.Out == "-" && c.Changed:
		return problem.New(problem.Invalid, "--changed compares with the last answers, and --out - keeps none", "name a file with --out")
	case c.Out == "-":
		return w.print(ctx, file, out.Out)
	case c.Out == "":
		c.Out = c.File + ".codes.csv"
	}
	return c.replaceAnswers(ctx, out, w, file)
}

// replaceAnswers writes the answers to a temporary file, renames it to c.Out, and prints a summary.
func (c *Check) replaceAnswers(ctx context.Context, out *term.Output, w *checker, file *sheet.File) (err error) {
	if err := checkIsAnswerFile(c.Out); err != nil {
		return err
	}
	var before map[string][]string
	if c.Changed {
		if before, err = answersOf(c.Out); err != nil {
			return err
		}
	}
	next := c.Out + pendingSuffix
	if err := w.write(ctx, file, next); err != nil {
		_ = os.Remove(next) // the next run truncates the file anyway
		if _, statErr := os.Stat(c.Out); statErr == nil {
			fmt.Fprintf(out.Err, "there are no new answers: those in %s are of an earlier check\n", c.Out)
		}
		return err
	}
	if w.stale > 0 {
		fmt.Fprintf(out.Err, "the province's data may be out of date for %d of them: ask again\n", w.stale)
	}
	if before != nil {
		return c.reportChanges(next, before, out)
	}
	if err := os.Remove(c.changes()); err != nil && !errors.Is(err, fs.ErrNotExist) { // those changes refer to earlier answers
		return err
	}
	if err := os.Rename(next, c.Out); err != nil {
		return err
	}
	for _, colour := range []string{"red", "orange", "yellow", "green", "ask", "pass", ""} {
		if n := w.colours[colour]; n > 0 {
			out.Printf("%6d %s\n", n, cmp.Or(colour, "without an answer"))
		}
	}
	out.Println("answers: " + c.Out)
	return nil
}

// checkIsAnswerFile fails if path exists and was not written by this command, so that it is not overwritten.
func checkIsAnswerFile(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	head := strings.Join(answerHead, ",")
	begin, err := io.ReadAll(io.LimitReader(f, int64(len(head))))
	if err == nil && !strings.HasPrefix(head, string(begin)) {
		return problem.New(problem.Invalid, path+" holds something else than answers of this command", "name another file with --out")
	}
	return err
}

// checker buffers rows, and looks up their codes in batches.
type checker struct {
	client  *Client
	group   bool
	out     *csv.Writer
	rows    []sheet.Row
	colours map[string]int
	stale   int // the number of stale answers
}

// write looks up all rows of a table, and writes the answers to a file.
func (c *checker) write(ctx context.Context, table *sheet.File, path string) (err error) {
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	return c.print(ctx, table, to)
}

func (c *checker) print(ctx context.Context, table *sheet.File, to io.Writer) error {
	c.out = csv.NewWriter(to)
	if err := c.out.Write(answerHead); err != nil {
		return err
	}
	if err := table.Each(func(r sheet.Row) error { return c.add(ctx, &r) }); err != nil {
		return err
	}
	return c.flush(ctx)
}

func (c *checker) add(ctx context.Context, r *sheet.Row) error {
	kept := *r
	kept.Cells = nil
	c.rows = append(c.rows, kept)
	if len(c.rows) < batchRows {
		return ctx.Err()
	}
	return c.flush(ctx)
}

// memberAnswer is the province's answer for one row.
type memberAnswer struct {
	displayapi.MemberCode
	Result string // "pass" or "ask"; a group gets no colour
}

// flush requests and writes the answers for the buffered rows.
func (c *checker) flush(ctx context.Context) error {
	var asked []displayapi.Member
	var rowIndexes []int // the index in c.rows of each member in asked
	answers := make([]memberAnswer, len(c.rows))
	for i, r := range c.rows {
		if r.Reject != nil {
			answers[i].Message = r.Reject.Message
			continue
		}
		var member displayapi.Member
		if err := json.Unmarshal(r.JSON, &member); err != nil {
			return err
		}
		asked, rowIndexes = append(asked, member), append(rowIndexes, i)
	}
	if len(asked) > 0 {
		received, err := c.lookUp(ctx, asked)
		if err != nil {
			return err
		}
		for _, answer := range received {
			if answer.Row < 0 || answer.Row >= len(rowIndexes) {
				return problem.New(problem.Internal, "the answer is not about the rows that were asked about", "try again")
			}
			answers[rowIndexes[answer.Row]] = answer
		}
	}
	for i := range answers {
		if err := c.out.Write(answers[i].cells(&c.rows[i])); err != nil {
			return err
		}
		c.colours[answers[i].Colour+answers[i].Result]++
		if answers[i].Stale {
			c.stale++
		}
	}
	c.rows = c.rows[:0]
	c.out.Flush()
	return c.out.Error()
}

// lookUp sends one request. Each answer's Row is an index into asked.
func (c *checker) lookUp(ctx context.Context, asked []displayapi.Member) ([]memberAnswer, error) {
	request := displayapi.ShowCodes(displayapi.ShowCodesRequest{Rows: asked}).Request()
	if c.group {
		request = displayapi.CheckGroup(displayapi.CheckGroupRequest{Rows: asked}).Request()
	}
	a, err := c.client.api.Try(ctx, request)
	if err != nil {
		return nil, err
	}
	var got struct{ Codes, Rows []memberAnswer }
	if err := json.Unmarshal(a.Body, &got); err != nil || len(got.Codes)+len(got.Rows) != len(asked) {
		return nil, errors.Join(err, problem.New(problem.Internal, "the answer is not about the rows that were asked about", "try again"))
	}
	return append(got.Codes, got.Rows...), nil
}

func (a *memberAnswer) cells(r *sheet.Row) []string {
	hours, doses, remark := "", "", a.Message
	if a.HoursSinceSampling != nil {
		hours = strconv.Itoa(*a.HoursSinceSampling)
	}
	if a.Colour != "" {
		doses = strconv.Itoa(a.Doses)
	}
	if a.Stale {
		remark = "the province's data may be out of date: ask again"
	}
	if a.Doubtful {
		remark = "compare the number with the document: it cannot be right"
	}
	return []string{strconv.Itoa(r.Number), maskedNumber(r.JSON), a.Colour + a.Result, a.Level, strings.Join(a.Reasons, " "), a.Nucleic, hours, doses, remark}
}

// maskedNumber returns a row's document number with all but its first two and last four characters masked.
func maskedNumber(row []byte) string {
	var who struct{ Document struct{ Number string } }
	if json.Unmarshal(row, &who) != nil || len(who.Document.Number) < 8 {
		return ""
	}
	n := who.Document.Number
	return fmt.Sprintf("%s%s%s", n[:2], strings.Repeat("*", len(n)-6), n[len(n)-4:])
}
