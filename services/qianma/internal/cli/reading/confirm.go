package reading

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/services/internal/sheet"
	"qianma/services/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/term"
)

// Confirmation has the flags with which a sender confirms a layout. It is embedded in a command.
type Confirmation struct {
	Store
	Confirm     bool     `help:"Accept the proposed roles and every --answer without asking, and keep them as this layout's profile."`
	Answer      []string `help:"Answer a question that --check shows: 医生=descriptive, 备注:加急=take, set:site=gy-017. May be repeated." sep:"none" placeholder:"QUESTION=ANSWER"`
	SaveProfile string   `help:"As --confirm, but write the profile to this file, for --columns." type:"path" placeholder:"FILE"`
	NoQuestions bool     `help:"Ask nothing, even in a terminal."`
}

// IsGiven reports whether a flag answers or confirms anything.
func (c *Confirmation) IsGiven() bool { return c.Confirm || c.SaveProfile != "" || len(c.Answer) > 0 }

// File is a file whose layout may have to be confirmed.
type File struct {
	Path    string
	Kind    sheet.Kind
	Options sheet.Options
	Columns string // the file of --columns; a profile that came from it is updated there
	Check   bool   // open questions are shown, and not asked
}

// Settle returns the options to read a file with. In a terminal it asks what the layout's profile leaves open.
func (c *Confirmation) Settle(ctx context.Context, out *term.Output, f File) (sheet.Options, error) {
	var keyboard io.Reader
	if out.TTY && term.IsTerminal(os.Stdin) && !c.NoQuestions && !f.Check && !c.IsGiven() {
		keyboard = os.Stdin
	}
	return c.settle(ctx, out, keyboard, f)
}

func (c *Confirmation) settle(ctx context.Context, out *term.Output, keyboard io.Reader, f File) (_ sheet.Options, err error) {
	target := c.SaveProfile
	if f.Options.Profile != nil {
		target = cmp.Or(target, f.Columns)
	}
	if f.Options, err = c.Apply(f.Path, f.Kind, f.Options); err != nil {
		return f.Options, err
	}
	if keyboard == nil && !f.Check && !c.IsGiven() {
		return f.Options, nil
	}
	d := &dialogue{out: out, file: f}
	if err := d.answer(c.Answer); err != nil {
		return f.Options, err
	}
	if d.survey == nil && c.IsGiven() {
		return f.Options, problem.New(problem.Invalid, "the file has no header to confirm", "upload it without --confirm, --answer and --save-profile")
	}
	if d.survey == nil || !d.survey.Open && !c.IsGiven() {
		return f.Options, nil
	}
	confirmed := c.Confirm || c.SaveProfile != ""
	d.show()
	if keyboard != nil {
		if confirmed, err = d.ask(ctx, bufio.NewScanner(keyboard)); err != nil {
			return f.Options, err
		}
	} else if !confirmed {
		d.printLine("to keep these answers, add --confirm; to change one, add --answer QUESTION=ANSWER")
	}
	if confirmed || c.IsGiven() {
		f.Options.Profile = d.survey.Profile
	}
	if !confirmed || d.survey.Refusal != "" { // whoever opens the file reports the refusal
		return f.Options, nil
	}
	target = cmp.Or(target, c.pathOf(d.survey.Profile.Name))
	if err = saveProfile(target, d.survey.Profile); err == nil {
		d.printLine("the profile is saved: " + target)
	}
	return f.Options, err
}

// dialogue holds the answers so far, and the survey of the file under those answers. It writes to standard
// error, because standard output is for the report.
type dialogue struct {
	out     *term.Output
	file    File
	answers profile.Answers
	survey  *profile.Survey
}

func (d *dialogue) printLine(line string) { fmt.Fprintln(d.out.Err, line) }

// answer adds QUESTION=ANSWER pairs, and surveys the file again. Once a survey exists, QUESTION may be a question's
// number, so numbers work at the prompt but not in --answer. After an error the dialogue is unchanged.
func (d *dialogue) answer(pairs []string) error {
	answers := profile.Answers{}
	maps.Copy(answers, d.answers)
	for _, pair := range pairs {
		at := strings.LastIndexAny(pair, "=＝") // the question may quote a cell that contains =
		if at < 1 {
			return problem.New(problem.Invalid, "an answer needs its question", "write QUESTION=ANSWER")
		}
		id := strings.TrimSpace(pair[:at])
		if n, _ := strconv.Atoi(id); d.survey != nil && n >= 1 && n <= len(d.survey.Questions) {
			id = d.survey.Questions[n-1].ID
		}
		if d.survey != nil { // a column with a new role has other questions
			maps.DeleteFunc(answers, func(other, _ string) bool { return strings.HasPrefix(other, id+":") })
		}
		answers[id] = strings.TrimSpace(strings.TrimLeft(pair[at:], "=＝"))
	}
	survey, err := sheet.Survey(d.file.Path, d.file.Kind, d.file.Options, answers)
	if err == nil {
		d.answers, d.survey = answers, survey
	}
	return err
}

// ask takes answers until the sender confirms them, or goes on without them.
func (d *dialogue) ask(ctx context.Context, keyboard *bufio.Scanner) (confirmed bool, err error) {
	for {
		fmt.Fprint(d.out.Err, "y: confirm; NUMBER=ANSWER: change; n: go on without confirming; q: quit > ")
		line, err := readLine(ctx, keyboard)
		if err != nil {
			return false, err
		}
		switch strings.ToLower(line) {
		case "":
		case "q":
			return false, problem.New("not_confirmed", "the layout was not confirmed, and nothing was sent", "run the command again")
		case "n":
			return false, nil
		case "y":
			if d.survey.Refusal == "" {
				return true, nil
			}
			d.printLine("the file cannot be read yet: " + d.survey.Refusal)
		default:
			if err := d.answer([]string{line}); err != nil {
				d.printLine(err.Error())
			} else if d.survey == nil {
				return false, nil
			} else {
				d.show()
			}
		}
	}
}

// readLine returns the next line of input, or "q" at the end of the input.
func readLine(ctx context.Context, keyboard *bufio.Scanner) (string, error) {
	typed := make(chan bool, 1)
	go func() { typed <- keyboard.Scan() }() // a read of the terminal cannot be cancelled; it ends with the process
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case ok := <-typed:
		if !ok {
			return "q", nil
		}
		return strings.TrimSpace(keyboard.Text()), nil
	}
}

// show prints the unconfirmed questions, and the confirmed questions whose answer is hold.
func (d *dialogue) show() {
	var rows [][]string
	var legends []string
	for i, q := range d.survey.Questions {
		if q.Confirmed && q.Answer != profile.Hold {
			continue
		}
		seen := term.Clip(term.Line(strings.Join(q.Samples, " | ")), 48)
		switch {
		case q.Topic == profile.AboutField:
			seen = "no column holds " + q.Subject
		case q.Topic == profile.AboutValue, q.Topic == profile.AboutWord:
			seen = fmt.Sprintf("rows: %d", q.Rows)
		}
		rows = append(rows, []string{strconv.Itoa(i + 1), term.Line(q.ID), cmp.Or(q.Answer, "?"), seen})
		if legend := d.legend(&q); !slices.Contains(legends, legend) {
			legends = append(legends, legend)
		}
	}
	if len(rows) > 0 {
		d.printLine(strings.Join(append(d.out.Lines([]string{"#", "QUESTION", "ANSWER", "IN THE FILE"}, rows), legends...), "\n"))
	}
}

// legend says how a question may be answered.
func (d *dialogue) legend(q *profile.Question) string {
	list := func(choices []profile.Choice) string {
		var values []string
		for _, c := range choices {
			values = append(values, c.Value)
		}
		return cmp.Or(strings.Join(values, ", "), "write the value")
	}
	switch {
	case q.Topic == profile.AboutColumn:
		return "a column: " + list(d.survey.Roles) + "\n  (descriptive: never read; watched: each value is confirmed once; auto: as without a profile)"
	case q.NeedsColumn:
		return q.ID + ": give a column the role " + strings.TrimPrefix(q.ID, "set:")
	case q.Topic == profile.AboutField:
		return q.ID + ": " + list(q.Choices)
	case q.Topic == profile.AboutWord:
		return "a word under " + q.Subject + ": " + list(q.Choices)
	}
	return "a " + q.Topic + ": " + list(q.Choices)
}
