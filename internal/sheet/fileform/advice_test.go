package fileform

import "testing"

func TestAdviceNamesNoFlags(t *testing.T) {
	const survey = "to change how the file is read, send it in a form and answer its survey"
	for advice, want := range map[string]string{
		"add --hidden read": "add hidden=read",
		"write 1 or 家庭, or say with --set pool=10 what 混采 means": "write 1 or 家庭; " + survey,
		"ask the lab; if not, add --ignore X (held: contrary)":   "ask the lab; " + survey + " (held: contrary)",
	} {
		if got := Advice(advice); got != want {
			t.Error(got)
		}
	}
}
