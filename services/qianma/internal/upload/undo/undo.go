package undo

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/admin"
	"qianma/internal/domain/moment"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/office/vaccines"
	"qianma/services/qianma/internal/province"
	"qianma/vaccine/schedule"
)

// Command is `qianma upload undo`.
type Command struct {
	province.Flags
	source
	Kind string        `arg:"" help:"What was uploaded: ${enum}." enum:"registrations,results,doses,residents"`
	From string        `help:"When the province began to take the rows in, such as '2026-03-12 14:00'." required:"" placeholder:"TIME"`
	To   string        `help:"When it had taken them in; now if left out." placeholder:"TIME"`
	Why  string        `help:"Why the rows are retracted, in a sentence without names: it stays with each swab, result or dose." required:"" placeholder:"TEXT"`
	By   string        `help:"Your name, if no access token gives it." placeholder:"NAME"`
	Yes  bool          `short:"y" help:"Do it without asking."`
	Wait time.Duration `help:"Longest wait for an answer to one row." default:"1m"`

	Keep    []string      `help:"The fixed file: rows that it repeats stay. --set, --column and the like say how it is read. May be repeated." type:"existingfile" sep:"none" placeholder:"FILE"`
	Reading reading.Flags `embed:""`
	Store   reading.Store `embed:""`

	products        func() *schedule.Catalogue // for the files of --keep
	keptFindings    []*nucleicpb.Found         // the findings in the files of --keep
	keptUnconfirmed bool                       // a file of --keep has no profile, or flags override its profile
}

// Validate requires a source, because a period alone would select every sender's rows.
func (c *Command) Validate() error {
	known := filterNames[c.Kind]
	filters := c.filters()
	for name := range filters {
		if !slices.Contains(known, name) {
			return fmt.Errorf("%s have no %s: name the rows by %s", c.Kind, name, strings.Join(known, ", "))
		}
	}
	if len(filters) == 0 {
		return fmt.Errorf("say whose rows are retracted: --%s", strings.Join(known, ", --"))
	}
	return nil
}

// Run finds and shows the rows, asks for confirmation, and retracts them.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	if c.Endpoints != "" || len(c.Endpoint) > 0 {
		return problem.New(problem.Invalid, "endpoints do not hand out what was uploaded", "run the command where the province's data directory is, with --data DIR")
	}
	from, to, err := parsePeriod(c.From, c.To, time.Now())
	if err != nil {
		return err
	}
	if c.Kind == residentsKind {
		return c.undoResidents(ctx, out, from, to)
	}
	rows, corrected, err := c.findRows(ctx, out, from, to)
	if err != nil {
		return err
	}
	printPreview(out, c.Kind, rows, corrected)
	if len(rows) == 0 {
		return nil
	}
	out.Println(c.adviceOnDuplicates())
	showFindings(out, rows)
	if err := c.confirm(out); err != nil {
		return err
	}
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	return c.retract(ctx, out, p, rows)
}

// parsePeriod parses --from and --to. An empty --to means now.
func parsePeriod(from, to string, now time.Time) (begin, end time.Time, err error) {
	if begin, err = moment.Parse(from, moment.Zone); err != nil {
		return begin, end, err
	}
	end = now
	if to != "" {
		if end, err = moment.Parse(to, moment.Zone); err != nil {
			return begin, end, err
		}
	}
	if !begin.Before(end) {
		return begin, end, problem.New(problem.Invalid, "the span of time ends before it begins", "look at --from and --to; a time without a zone is China Standard Time")
	}
	return begin, end, nil
}

// findRows returns the rows to retract, and the number of rows that were already corrected.
func (c *Command) findRows(ctx context.Context, out *term.Output, from, to time.Time) (rows []row, corrected int, err error) {
	if c.Kind == "doses" && len(c.Keep) > 0 {
		if err := c.loadProducts(ctx); err != nil {
			return nil, 0, err
		}
	}
	w, err := admin.Open(c.Data)
	if err != nil {
		return nil, 0, err
	}
	defer w.Close()
	calls := w.Calls()
	defer calls.Close()
	collected := newLedger(c.Kind, picker{source: c.filters(), from: from, to: to})
	var unread int
	if collected.keepKeys, unread, err = c.readKept(c.published(ctx)); err != nil {
		return nil, 0, err
	}
	for _, m := range c.keptFindings {
		collected.protect(m)
	}
	factReader := &reader{world: w, calls: calls, since: from, reachable: map[string]bool{}}
	if err := factReader.read(ctx, subsystems[c.Kind], collected.fold); err != nil {
		return nil, 0, err
	}
	c.printOmissions(out, factReader, collected, unread)
	rows, corrected = collected.remaining()
	return rows, corrected, nil
}

// loadProducts fetches the vaccine catalogue, which is needed to read the doses of --keep.
func (c *Command) loadProducts(ctx context.Context) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	inForce, err := vaccines.Catalogue(ctx, p.API("", 5*time.Second))
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "without the published products the doses of --keep cannot be recognized; nothing was retracted", "run the command again when a display answers")
	}
	c.products = func() *schedule.Catalogue { return inForce }
	return nil
}

// printOmissions reports unreachable carriers, the rows that --keep spares, and its unreadable rows.
func (c *Command) printOmissions(out *term.Output, r *reader, l *ledger, unread int) {
	r.printUnreachable(out)
	if len(c.Keep) > 0 {
		out.Printf("%d %s stay, because --keep repeats them\n", len(l.kept), c.Kind)
	}
	if unread > 0 {
		out.Printf("%d rows of --keep cannot be read, and keep nothing but a rejected positive's task: qianma upload %s FILE --check says why\n", unread, c.Kind)
	}
}

func (r *reader) printUnreachable(out *term.Output) {
	for carrier, reachable := range r.reachable {
		if !reachable {
			out.Printf("%s does not answer: rows that only it holds are not seen; run the same command again when it is back\n", carrier)
		}
	}
}

// sampleRows is the number of rows that the preview shows.
const sampleRows = 5

func printPreview(out *term.Output, kind string, rows []row, corrected int) {
	if corrected > 0 {
		out.Printf("%d %s were corrected before, and are left as they are\n", corrected, kind)
	}
	if len(rows) == 0 {
		out.Printf("no other %s came from there in that time\n", kind)
		return
	}
	people := map[[16]byte]bool{}
	for _, r := range rows {
		people[r.person] = true
	}
	ofPeople := ""
	if !people[[16]byte{}] { // results have no person
		ofPeople = fmt.Sprintf(" of %d people", len(people))
	}
	out.Printf("%d %s%s came in from %s to %s:\n", len(rows), kind, ofPeople, term.Time(rows[0].at), term.Time(rows[len(rows)-1].at))
	var lines [][]string
	n := min(sampleRows, len(rows))
	for i := range n {
		at := i * (len(rows) - 1) / max(1, n-1) // evenly spaced from the first row to the last
		lines = append(lines, rows[at].cells())
	}
	out.Table(tableHeaders[kind], lines)
}

// adviceOnDuplicates returns advice about rows that a later upload repeated.
func (c *Command) adviceOnDuplicates() string {
	if len(c.Keep) == 0 {
		return "rows that a later upload repeated as duplicates are among them: name the fixed file with --keep FILE, and they stay"
	}
	if c.Kind == "doses" {
		return "--keep sends nothing: upload the fixed file, unless that is done"
	}
	return "a row that was fixed only in its time or pool may have been a duplicate: once all are retracted, upload the fixed file again, then its rejected rows with --set revision=2"
}

// confirm returns an error unless the user agrees to the retraction.
func (c *Command) confirm(out *term.Output) error {
	if c.Yes {
		return nil
	}
	if !out.TTY || !term.IsTerminal(os.Stdin) {
		return problem.New(problem.Invalid, "nothing was retracted", "look at the rows, then add --yes")
	}
	out.Printf("take them all back? [y/N] ")
	answer, _ := bufio.NewReader(os.Stdin).ReadString('\n')
	if !strings.HasPrefix(strings.ToLower(strings.TrimSpace(answer)), "y") {
		return problem.New(problem.Invalid, "nothing was retracted", "")
	}
	return nil
}
