package upload

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

// reportPrinter prints a report for each file: the totals, the reported rows, and the files that list them.
type reportPrinter struct {
	out     *term.Output
	several bool // there are several files, so each report names its file
	check   bool // the reports are from --check

	strictNotes bool // unread text also fails the command

	refused  bool // some row was rejected or is in conflict
	unjudged bool // some row of a check was not validated
	unread   bool // some file has unread text
	files    int
	errs     []error
}

// add prints one file's report. With several files it also prints the error. A single file's error is left to
// end.
func (printer *reportPrinter) add(r *Report, err error) {
	printer.files++
	if errors.Is(err, ErrSpooled) {
		err = fmt.Errorf("%w; nothing is lost: go on with `qianma upload resume`", err)
	}
	if err != nil {
		printer.errs = append(printer.errs, err)
		if printer.several {
			fmt.Fprintln(printer.out.Err, Explain(err))
		}
	}
	if r == nil {
		return
	}
	printer.refused = printer.refused || r.Rejected+r.Conflict > 0
	printer.unread = printer.unread || r.Unread
	if printer.several {
		printer.out.Printf("%s: ", r.File)
	}
	if r.Unjudged != "" {
		printer.unjudged = true
		printer.out.Println(printer.out.Paint(term.Bad, locale.Sprintf("not checked: %s", r.Unjudged)))
	}
	printer.printTotals(r)
	printer.printChanges(r)
	for _, note := range r.Notes {
		printer.out.Println("  " + note)
	}
	for i := range r.Groups {
		printer.printGroup(&r.Groups[i])
	}
	if r.More > 0 {
		printer.out.Printf(locale.Text("  and %s with other reasons\n"), plural(r.More, "row"))
	}
	printer.printRowFiles(r)
}

// printRowFiles prints the paths of the files that list the reported rows.
func (printer *reportPrinter) printRowFiles(r *Report) {
	if r.RejectedFile != "" {
		which := "rejected rows"
		if r.Rejected == 0 {
			which = "rows in conflict"
		}
		printer.out.Printf(locale.Text("the %s, each with its reason and fix: %s\n"), locale.Text(which), r.RejectedFile)
	}
	if r.DoubtfulFile != "" {
		printer.out.Printf(locale.Text("the rows that were taken and should be looked at: %s\n"), r.DoubtfulFile)
	}
	if r.OmittedFile != "" {
		printer.out.Printf(locale.Text("the omitted rows, each with its cause: %s\n"), r.OmittedFile)
	}
}

func (printer *reportPrinter) printTotals(r *Report) {
	printer.out.Printf(locale.Text("accepted %d + duplicate %d + conflict %d + rejected %d"), r.Accepted, r.Duplicate, r.Conflict, r.Rejected)
	if r.Omitted > 0 {
		printer.out.Printf(locale.Text(" + omitted %d"), r.Omitted)
	}
	printer.out.Printf(locale.Text(" = %d of %d rows read; "), r.Decided(), r.Rows)
	if r.Unjudged != "" {
		printer.out.Println(locale.Text("nothing was changed"))
	} else if printer.check {
		printer.out.Println(locale.Text("nothing was changed: this is what an upload would do"))
	} else {
		printer.out.Printf(locale.Text("%d at both carriers\n"), r.Replicated)
	}
	if others := r.Findings + r.Counted; others > 0 {
		kept := locale.Sprintf("kept %d", max(r.Accepted+r.Conflict-others, 0))
		if r.results {
			kept = locale.Sprintf("results of COVID-19 %d + findings of other diseases %d", max(r.Accepted+r.Conflict-others, 0), r.Findings)
		}
		printer.out.Printf(locale.Text("  of the new rows: %s + only counted %d\n"), kept, r.Counted)
	}
	if r.Counted > 0 {
		printer.out.Println(locale.Text("  outside an outbreak of its disease a row is counted and not kept; once one is declared, upload the file again"))
	}
	if r.Rows > 0 && r.Rejected+r.Omitted == r.Rows {
		printer.out.Println("  " + printer.out.Paint(term.Warn, locale.Pick(printer.nothingStoredText(r), "这个文件没有一行能收下")))
	}
}

// nothingStoredText returns the warning for a file of which no row is stored.
func (printer *reportPrinter) nothingStoredText(r *Report) string {
	was := "was"
	if printer.check {
		was = "would be"
	}
	if r.Rejected == 0 {
		return "nothing " + was + " sent: every row of this file is omitted"
	}
	return "no row of this file " + was + " taken"
}

// statusLabels label the groups of rows. A label must not be mistaken for the line of totals.
var statusLabels = map[string]string{statusRejected: "rejected", statusConflict: "conflict", statusAccepted: "look at", statusOmitted: "omitted"}

func (printer *reportPrinter) printGroup(g *Group) {
	tone := term.Warn
	if g.Status == statusRejected {
		tone = term.Bad
	}
	word := statusLabels[g.Status]
	if g.Code == positiveWithoutSwab {
		tone, word = term.Bad, "POSITIVE WITHOUT A SWAB"
	}
	if g.Code == "awaits_approval" {
		word = "waits"
	}
	printer.out.Printf("  %s %s: %s (%s)\n", printer.out.Paint(tone, locale.Text(word)), g.where(), g.Message, g.Code)
	if g.Fix != "" && !locale.IncludesFix(g.Code) {
		printer.out.Printf(locale.Text("    what to do: %s\n"), g.Fix)
	}
}

// where lists the places of a small group's rows, or the ranges of a large group's row numbers.
func (g *Group) where() string {
	var places []string
	if g.Count == len(g.First) {
		for _, p := range g.First {
			places = append(places, p.String())
		}
		return strings.Join(places, ", ")
	}
	for i, s := range g.Spans {
		switch {
		case i == maxSpans:
			places = append(places, "…")
		case s.First == s.Last:
			places = append(places, strconv.Itoa(s.First))
		default:
			places = append(places, fmt.Sprintf("%d-%d", s.First, s.Last))
		}
	}
	return locale.Sprintf("%d rows (%s)", g.Count, strings.Join(places, ", "))
}

// String returns the row's number, with its worksheet, line and tube where they help.
func (p Place) String() string {
	var details []string
	if p.Sheet != "" {
		details = append(details, locale.Sprintf("worksheet %s", p.Sheet))
	}
	if p.Line != p.Row {
		details = append(details, locale.Sprintf("line %d", p.Line))
	}
	if p.Tube != "" {
		details = append(details, locale.Sprintf("tube %s", p.Tube))
	}
	if len(details) == 0 {
		return locale.Sprintf("row %d", p.Row)
	}
	return locale.Sprintf("row %d (%s)", p.Row, strings.Join(details, ", "))
}

// fileError is an error that names its file.
type fileError struct {
	name string
	err  error
}

func ofFile(name string, err error) error { return fileError{name, err} }

func (e fileError) Error() string { return e.name + ": " + e.err.Error() }
func (e fileError) Unwrap() error { return e.err }

// Explain returns an error's message for the sender, with advice.
func Explain(err error) string {
	if e, ok := errors.AsType[fileError](err); ok {
		return term.Line(e.name) + ": " + Explain(e.err)
	}
	text := locale.Explain(err)
	switch untranslated := text == err.Error(); {
	case errors.Is(err, ErrSpooled):
		return locale.Pick(text, "还有记录没有确认送达两地机房。记录已存在本机，不会丢失：自动上报会继续重试，手动上报请稍后把文件再传一次，或运行 qianma-upload resume。")
	case errors.Is(err, ErrKindUnknown):
		return locale.Pick(text, "看不出文件里是什么。请打开 qianma-upload，把文件拖进窗口，按提示选择并确认各列。")
	case untranslated && errors.As(err, new(unreadable)):
		return locale.Pick(text, locale.Fault("unreadable_file", "")+text)
	}
	return text
}

// end returns the error of the whole command.
func (printer *reportPrinter) end() error {
	switch {
	case len(printer.errs) == 1 && printer.files == 1:
		return printer.errs[0]
	case len(printer.errs) > 0:
		return errors.New(locale.Sprintf("%d of %s did not end well; the reasons are named above", len(printer.errs), plural(printer.files, "file")))
	case printer.unjudged:
		return refusedRows{unjudged: true}
	case printer.refused:
		return refusedRows{}
	case printer.strictNotes && printer.unread:
		return refusedRows{unread: true}
	}
	return nil
}

// refusedRows is the error of an upload that has finished, and has left rows to fix or to look at.
type refusedRows struct{ unread, unjudged bool }

func (e refusedRows) Error() string {
	if e.unjudged {
		return "the check is incomplete: no carrier validated the rows; run it again when the province answers"
	}
	if e.unread {
		return "rows were taken beside text that is not read; look at the places that are named above, and add --ignore with the header or the text if it says nothing"
	}
	return "rows were rejected or are in conflict; they are named above"
}

// ExitCode lets scripts distinguish rows that need fixing from a failed upload.
func (refusedRows) ExitCode() int { return 3 }

func plural(n int, one string) string {
	if n == 1 || locale.IsChinese() {
		return fmt.Sprintf("%d %s", n, locale.Text(one))
	}
	return fmt.Sprintf("%d %ss", n, one)
}
