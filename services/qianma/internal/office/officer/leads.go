package officer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"qianma/internal/api/displayapi"
	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

type leadsOfList struct {
	options
	Reading  reading.Flags `embed:""`
	List     string        `arg:"" help:"Id of a list (f_…)."`
	File     string        `arg:"" type:"existingfile" help:"Table with telephones, such as the rows that 'qianma upload restrictions' rejected."`
	Division string        `help:"Who is to find them, for rows that do not say it. Default: the list's territory, or its office." placeholder:"CODE"`
	Urgency  string        `help:"normal: within 48 hours; urgent: 24; immediate: 12." enum:"normal,urgent,immediate" default:"normal"`
	Operator string        `help:"Who sends them." placeholder:"NAME"`
}

// Run sends the file's leads in batches. It is safe to repeat, because a list holds each pair of telephone and
// name only once.
func (c *leadsOfList) Run(ctx context.Context, out *term.Output, client *Client) error {
	l, err := displayapi.ShowList(c.List).Try(ctx, client.api)
	if err != nil {
		return err
	}
	reason, _ := sheet.Cause(l.Reason, nil) // a list may have no reason
	opt, err := c.Reading.Options(map[string]string{"list": c.List, "reason": reason, "division": c.Division, "operator": c.Operator}, sheet.Leads)
	if err != nil {
		return err
	}
	file, err := sheet.Open(c.File, sheet.Leads, opt)
	if err != nil {
		return err
	}
	s := &leadSender{client: client, out: out, reason: reason, urgency: c.Urgency, firstLine: map[[2]string]int{}}
	err = file.Each(func(r sheet.Row) error { return s.add(ctx, file, r) })
	if err == nil {
		err = s.send(ctx)
	}
	if err != nil {
		return err
	}
	defer fmt.Fprint(out.Err, s.unshared.String())
	printNotes(out.Out, file)
	out.Println("  whoever is found gets the level and the term of the rules, also where the list was sent with --level, --until or the like")
	out.Printf("%d people are to be found, %d were known already, %d rows cannot be used\n", s.accepted, s.known, s.rejected)
	if s.rejected > 0 {
		return fmt.Errorf("%d rows cannot be used; their lines are named above", s.rejected)
	}
	return nil
}

// phoneCell returns a row's telephone as it was typed. The parsed value has lost its spaces.
func phoneCell(file *sheet.File, r *sheet.Row) string {
	if i := slices.Index(file.Summary().Fields, "phone"); i >= 0 && i < len(r.Cells) {
		return r.Cells[i]
	}
	return ""
}

// printNotes prints the parser's notes about a file, such as text that was not read.
func printNotes(to io.Writer, file *sheet.File) {
	s := file.Summary()
	for _, note := range s.Told() {
		fmt.Fprintln(to, "  "+note)
	}
}

// leadSender buffers rows, and sends them in batches.
type leadSender struct {
	client                    *Client
	out                       *term.Output
	reason                    string            // the list's reason
	urgency                   string            // for rows that have none
	firstLine                 map[[2]string]int // by telephone and name
	rows                      []displayapi.Lead
	lines                     []int
	accepted, known, rejected int
	unshared                  strings.Builder // the warning that only one carrier has the leads
}

// add validates and buffers a row, and sends the batch when it is full.
func (s *leadSender) add(ctx context.Context, file *sheet.File, r sheet.Row) error {
	if notLead := file.NoLead(&r); notLead != nil && (r.Reject == nil || notLead.Omitted) {
		r.Reject = notLead
	}
	if r.Reject != nil && r.Reject.Omitted {
		s.out.Printf("  line %d is omitted: %s\n", r.Line, r.Reject.Message)
		return ctx.Err()
	}
	if r.Reject != nil {
		s.reject(r.Line, r.Reject.Message+"; "+r.Reject.Fix)
		return ctx.Err()
	}
	var row struct {
		displayapi.Lead
		Reason string // compared with the list's reason, and not sent
	}
	row.Urgency = s.urgency
	if err := json.Unmarshal(r.JSON, &row); err != nil { // the row's own fields override the flag
		return err
	}
	if own := row.Reason; own != "" && s.reason != "" && own != s.reason {
		s.reject(r.Line, fmt.Sprintf("the row says %s, and whoever is found gets the list's reason, %s; send it to a list of its own reason", own, s.reason))
		return ctx.Err()
	}
	if sheet.OrdersMore(s.reason, file.Listed(&r)) || file.NamesGraverColour(&r, s.reason) {
		s.out.Printf("  look at line %d: once found, the person gets the level and the term of the rules, and not the row's; put their number into the next version\n", r.Line)
	}
	if phone, all := listrows.Telephone(phoneCell(file, &r)); all != "" {
		row.Phone, row.Note = phone, strings.TrimSpace(all+" "+row.Note)
	}
	if key := [2]string{row.Phone, row.Name}; s.firstLine[key] == 0 {
		s.firstLine[key] = r.Line
	} else {
		s.out.Printf("  look at line %d: it has the telephone of line %d and no other name, so they are one task; if they are two people, name both\n", r.Line, s.firstLine[key])
	}
	s.rows, s.lines = append(s.rows, row.Lead), append(s.lines, r.Line)
	if len(s.rows) < batchRows {
		return ctx.Err()
	}
	return s.send(ctx)
}

func (s *leadSender) reject(line int, why string) {
	s.rejected++
	s.out.Printf("  line %d: %s\n", line, why)
}

func (s *leadSender) send(ctx context.Context) error {
	if len(s.rows) == 0 {
		return nil
	}
	written, response, err := s.client.replicate(ctx, displayapi.AddLeads(displayapi.AddLeadsRequest{Rows: s.rows}))
	if err != nil {
		return err
	}
	if s.unshared.Len() == 0 {
		province.WarnUnshared(&s.unshared, response)
	}
	s.accepted, s.known = s.accepted+written.Accepted, s.known+written.Duplicate
	for _, r := range written.Rows {
		if r.Status == "rejected" && r.Row < len(s.lines) {
			s.reject(s.lines[r.Row], r.Message)
		}
	}
	s.rows, s.lines = nil, nil
	return nil
}
