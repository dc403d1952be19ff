package reading

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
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
	Unit    string // see sheet.Options
	Check   bool   // print the open questions instead of asking them
}

// MayAsk reports whether the command runs in a terminal, without --no-questions.
func (c *Confirmation) MayAsk(out *term.Output) bool {
	return out.TTY && term.IsTerminal(os.Stdin) && !c.NoQuestions
}

// Settle returns the options with which to read a file. In a terminal it asks the questions that the layout's profile
// leaves open.
func (c *Confirmation) Settle(ctx context.Context, out *term.Output, f File) (sheet.Options, error) {
	var keyboard io.Reader
	if c.MayAsk(out) && !c.IsGiven() && !f.Check {
		keyboard = os.Stdin
	}
	return c.settle(ctx, out, keyboard, f)
}

func (c *Confirmation) settle(ctx context.Context, out *term.Output, keyboard io.Reader, f File) (_ sheet.Options, err error) {
	target := c.SaveProfile
	if f.Options.Profile != nil {
		target = cmp.Or(target, f.Columns)
	}
	f.Options, err = c.Apply(f.Path, f.Kind, f.Options)
	if problem.Is(err, codeNoFolder) && (f.Check || c.Confirm) { // safe: nothing is sent unconfirmed, and saving creates the folder
		err = nil
	}
	if err != nil {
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
	if d.survey == nil || (!d.survey.Open && !c.IsGiven()) {
		return f.Options, nil
	}
	confirmed := c.Confirm || c.SaveProfile != ""
	d.show()
	if keyboard != nil {
		if confirmed, err = d.ask(ctx, bufio.NewScanner(keyboard)); err != nil {
			return f.Options, err
		}
	} else if !confirmed {
		d.printLine(locale.Text("to keep these answers, add --confirm; to change one, add --answer QUESTION=ANSWER"))
	}
	if confirmed {
		f.Options.Profile = d.survey.Profile
	} else if c.IsGiven() {
		f.Options.Profile = d.survey.Unconfirmed()
	}
	if !confirmed || d.survey.Refusal != "" { // the refusal is reported when the file is opened
		return f.Options, nil
	}
	target = cmp.Or(target, c.pathOf(d.survey.Profile.Name))
	if err = saveProfile(target, d.survey.Profile); err == nil {
		d.printLine(locale.Sprintf("the profile is saved: %s", target))
	}
	return f.Options, err
}

// AnswersByKind divides --answer among the kinds of a file that holds several. Each kind gets the answers that
// are valid for it, and an answer that is valid for no kind is an error. For a single kind the result is nil.
func (c *Confirmation) AnswersByKind(path string, kinds []sheet.Kind, opt sheet.Options) (map[string][]string, error) {
	if len(kinds) < 2 {
		return nil, nil
	}
	profiles, _ := c.All() // Settle reports the error
	byKind := map[string][]string{}
	for _, answer := range c.Answer {
		var refusals []error
		for _, kind := range kinds {
			d := dialogue{file: File{Path: path, Kind: kind, Options: WithProfile(path, kind, opt, profiles)}}
			answers := append(byKind[kind.Name], answer)
			if err := d.answer(answers); err != nil {
				refusals = append(refusals, err)
			} else {
				byKind[kind.Name] = answers
			}
		}
		if len(refusals) == len(kinds) {
			return nil, refusals[0]
		}
	}
	return byKind, nil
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
		if d.survey != nil { // a column with a new role gets new questions, so drop its old answers
			delete(answers, "other:"+id)
			maps.DeleteFunc(answers, func(other, _ string) bool { return strings.HasPrefix(other, id+":") })
		}
		answers[id] = d.valueOf(id, strings.TrimSpace(strings.TrimLeft(pair[at:], "=＝")))
	}
	opt := d.file.Options
	opt.Unit = d.file.Unit
	survey, err := sheet.Survey(d.file.Path, d.file.Kind, opt, answers)
	if err == nil {
		d.answers, d.survey = answers, survey
	}
	return err
}

// ask reads answers until the sender confirms them, continues without confirming, or quits.
func (d *dialogue) ask(ctx context.Context, keyboard *bufio.Scanner) (confirmed bool, err error) {
	for {
		fmt.Fprint(d.out.Err, locale.Text("y: confirm; NUMBER: choose another answer; NUMBER=ANSWER: change; n: go on without confirming; q: quit > "))
		line, err := ReadLine(ctx, keyboard)
		if err != nil {
			return false, err
		}
		switch strings.ToLower(line) {
		case "":
		case "q", "退出":
			return false, problem.New("not_confirmed", "the layout was not confirmed, and nothing was sent", "run the command again")
		case "n", "否":
			return false, nil
		case "y", "是", "确认":
			if d.survey.Refusal == "" {
				return true, nil
			}
			d.printLine(locale.Pick("the file cannot be read yet: "+d.survey.Refusal, "还不能读取这个文件：请输入标有 ? 的问题的序号，先回答它。"))
		default:
			if line, err = d.choose(ctx, keyboard, line); err != nil {
				return false, err
			}
			if line == "" {
				continue
			}
			if err := d.answer([]string{line}); err != nil {
				d.printLine(locale.Pick(err.Error(), "这个回答无效。请输入问题的序号，再从列出的答案中选择。"))
			} else if d.survey == nil {
				return false, nil
			} else {
				d.show()
			}
		}
	}
}

// choose offers the answers to a question whose number was typed alone, and returns QUESTION=ANSWER, or "" if the
// sender chose nothing. Any other line is returned as it is.
func (d *dialogue) choose(ctx context.Context, keyboard *bufio.Scanner, line string) (string, error) {
	n, _ := strconv.Atoi(line)
	if n < 1 || n > len(d.survey.Questions) {
		return line, nil
	}
	q := &d.survey.Questions[n-1]
	choices := d.choicesOf(q)
	if q.NeedsColumn {
		choices = d.columns()
	}
	for i, c := range choices {
		d.printLine(fmt.Sprintf("  %2d  %s", i+1, term.Line(locale.Pick(c.Value, c.Label))))
	}
	fmt.Fprint(d.out.Err, term.Line(locale.Pick(q.ID, inChinese(q)))+" > ")
	answer, err := ReadLine(ctx, keyboard)
	if answer == "" || answer == "q" {
		return "", err
	}
	if i, _ := strconv.Atoi(answer); i >= 1 && i <= len(choices) {
		answer = choices[i-1].Value
	}
	if q.NeedsColumn {
		return answer + "=" + strings.TrimPrefix(q.ID, "set:"), nil
	}
	return line + "=" + answer, nil
}

func (d *dialogue) columns() (headers []profile.Choice) {
	for _, q := range d.survey.Questions {
		if q.Topic == profile.AboutColumn {
			headers = append(headers, profile.Choice{Value: q.ID, Label: q.ID})
		}
	}
	return headers
}

func (d *dialogue) choicesOf(q *profile.Question) []profile.Choice {
	if q.Topic == profile.AboutColumn {
		return d.survey.Roles
	}
	return q.Choices
}

// valueOf returns the answer that a Chinese label stands for. It returns any other text unchanged.
func (d *dialogue) valueOf(id, typed string) string {
	if d.survey == nil {
		return typed
	}
	for _, q := range d.survey.Questions {
		for _, c := range d.choicesOf(&q) {
			if q.ID == id && c.Label == typed {
				return c.Value
			}
		}
	}
	return typed
}

// ReadLine returns the next line of input, or "q" at the end of the input.
func ReadLine(ctx context.Context, keyboard *bufio.Scanner) (string, error) {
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
