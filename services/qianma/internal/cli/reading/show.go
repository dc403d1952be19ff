package reading

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

// show prints the unconfirmed questions, and the confirmed questions whose answer is hold.
func (d *dialogue) show() {
	if m := d.survey.Mismatch; m != nil {
		d.printLine(term.Line(locale.Sprintf("the layout has changed; new columns: %v; missing columns: %v", m.Added, m.Missing)))
	}
	var rows [][]string
	var legends []string
	for i, q := range d.survey.Questions {
		if q.Confirmed && q.Answer != profile.Hold {
			continue
		}
		seen := term.Clip(term.Line(strings.Join(q.Samples, " | ")), 48)
		switch {
		case q.Topic == profile.AboutField:
			seen = locale.Sprintf("no column holds %s", q.Subject)
		case q.Topic == profile.AboutValue, q.Topic == profile.AboutWord, q.Topic == profile.AboutUnit:
			seen = locale.Sprintf("rows: %d", q.Rows)
		}
		rows = append(rows, []string{strconv.Itoa(i + 1), term.Line(locale.Pick(q.ID, inChinese(&q))), cmp.Or(locale.Pick(q.Answer, d.labelOfAnswer(&q)), "?"), seen})
		if legend := d.legend(&q); !locale.IsChinese() && !slices.Contains(legends, legend) {
			legends = append(legends, legend)
		}
	}
	if len(rows) > 0 {
		head := []string{"#", locale.Text("QUESTION"), locale.Text("ANSWER"), locale.Text("IN THE FILE")}
		d.printLine(strings.Join(append(d.out.Lines(head, rows), legends...), "\n"))
	}
}

// legend returns a line that lists the valid answers to a question.
func (d *dialogue) legend(q *profile.Question) string {
	list := func(choices []profile.Choice) string {
		var values []string
		for _, c := range choices {
			values = append(values, c.Value)
		}
		return cmp.Or(strings.Join(values, ", "), "write the value")
	}
	switch {
	case q.Rival != "":
		return "several columns mean " + q.Rival + ": give that role to the column that counts"
	case q.Topic == profile.AboutOther:
		return "all other values under " + q.Subject + ": " + list(q.Choices)
	case q.Topic == profile.AboutUnit:
		return "is this name your own lab or site? If so, answer " + q.Choices[0].Value + "; if not, repeat the name"
	case q.Topic == profile.AboutDay:
		return "a date without a time: earliest (the earliest moment that is possible on that day), hold"
	case q.Topic == profile.AboutNames:
		return q.Subject + ": send (so that the office can call a positive), keep (they stay on this computer)"
	case q.Topic == profile.AboutMissing:
		return q.ID + ": no column is recognised as " + strings.TrimPrefix(q.ID, "column:") + "; name it: " + list(q.Choices)
	case q.Topic == profile.AboutNumbers:
		return q.ID + ": own (you number specimens yourself, so another site may use the same numbers), shared (barcodes that are unique in the province)"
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

func (d *dialogue) labelOfAnswer(q *profile.Question) string {
	for _, c := range d.choicesOf(q) {
		if c.Value == q.Answer {
			return c.Label
		}
	}
	return q.Answer
}

// inChinese returns a question's Chinese text. In English, the question's ID is shown instead, which --answer accepts.
func inChinese(q *profile.Question) string {
	cell := cmp.Or(q.Samples...)
	switch q.Topic {
	case profile.AboutValue:
		return fmt.Sprintf("“%s”写着“%s”的行", q.Subject, cell)
	case profile.AboutWord:
		return fmt.Sprintf("“%s”中的“%s”指什么", q.Subject, cell)
	case profile.AboutOther:
		return fmt.Sprintf("“%s”写着其他内容的行", q.Subject)
	case profile.AboutUnit:
		return fmt.Sprintf("“%s”是本单位吗", cell)
	case profile.AboutField:
		if q.ID == "set:pool" {
			return "每管最多几人（填 1、5、10 或 20）"
		}
		return fmt.Sprintf("各行的“%s”是什么", q.Subject)
	case profile.AboutText:
		return fmt.Sprintf("表格以外的文字“%s”", q.Subject)
	case profile.AboutDay:
		return "只有日期、没有时间的行"
	case profile.AboutMissing:
		return fmt.Sprintf("哪一列是“%s”", q.Subject)
	case profile.AboutNumbers:
		return "样本编号是本单位自己编的吗"
	case profile.AboutNames:
		return fmt.Sprintf("是否上报“%s”", q.Subject)
	}
	if q.Rival != "" {
		return fmt.Sprintf("“%s”一列（与另一列意思相同，请选定一列）", q.Subject)
	}
	return fmt.Sprintf("“%s”一列", q.Subject)
}
