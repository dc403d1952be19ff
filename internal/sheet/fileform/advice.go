package fileform

import (
	"strings"

	"qianma/internal/sheet"
)

// withoutFlags removes each clause that names a flag of the command. Of "do this, or add --flag" the first part stays.
func withoutFlags(advice string) (clauses []string) {
	for clause := range strings.SplitSeq(advice, "; ") {
		if before, _, hasFlag := strings.Cut(" "+clause, " --"); hasFlag {
			clause = before[:max(strings.LastIndex(before, ", or"), strings.LastIndex(before, ", and"), 0)]
		}
		if clause = strings.TrimSpace(clause); clause != "" {
			clauses = append(clauses, clause)
		}
	}
	return clauses
}

// Advice rewords the reader's advice for the caller of a route, who has a survey and no flags.
func Advice(text string) string {
	text = strings.ReplaceAll(text, "--hidden ", "hidden=")
	advice, holds, hasHolds := strings.Cut(text, " (held:")
	if !strings.Contains(advice, " --") {
		return text
	}
	advice = strings.Join(append(withoutFlags(advice), "to change how the file is read, send it in a form and answer its survey"), "; ")
	if hasHolds {
		advice += " (held:" + holds
	}
	return advice
}

// Notes applies Advice to each note.
func Notes(notes []string) []string {
	out := make([]string, len(notes))
	for i, note := range notes {
		out[i] = Advice(note)
	}
	return out
}

// Refusal applies Advice to the reason why a file was refused. err may be nil.
func Refusal(err error) error {
	if err == nil {
		return nil
	}
	return refusal{err}
}

type refusal struct{ cause error }

func (r refusal) Error() string { return Advice(r.cause.Error()) }
func (r refusal) Unwrap() error { return r.cause }

// Warning says why the sender should look at a row that can be sent.
type Warning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
	Subject string `json:"subject,omitempty"`
}

// WarningOf returns a row's warning, or nil.
func WarningOf(row *sheet.Row) *Warning {
	if w := row.Warning; w != nil {
		return &Warning{w.Code, w.Message, w.Fix, w.Subject}
	}
	return nil
}
