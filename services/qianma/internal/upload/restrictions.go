//go:build !standalone && !windows

package upload

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/office/officer"
	"qianma/services/qianma/internal/province"
)

// listCommand is `qianma upload restrictions`: the rows wait until a second person
// approves the list.
type listCommand struct {
	fileCommand
	Source    string `help:"Code of the division that restricts (GB/T 2260); default: the city or county of your access token." placeholder:"CODE"`
	Reference string `help:"The office's own number for the list. Use the same reference for a new version." required:"" placeholder:"NAME"`
	Reason    string `help:"Why these people are restricted, such as close_contact or 密接; default: the one that all rows have." placeholder:"REASON"`
	Operator  string `help:"Who sends the list; taken from the access token where access is enforced." placeholder:"NAME"`
	Title     string `help:"What the list rests on, such as a flight or a place." placeholder:"TEXT"`
	Sender    string `help:"Who handed the list down." placeholder:"TEXT"`
	Territory string `help:"Division in which the people of the list live; others are handed over to their own counties." placeholder:"CODE"`
	Level     string `help:"yellow, orange, red or purple; default: what the rules say for the reason." placeholder:"LEVEL"`
	Until     string `help:"Until when, or until which tests: 'two negatives'; default: as long as the rules say for the reason." placeholder:"TIME"`

	LastContact string `help:"Day of the last contact, from which the rules' time is counted." placeholder:"DAY"`
	Negatives   string `help:"So many negative tests end the restriction before its time." placeholder:"N"`
	HoursApart  string `help:"Hours that lie at least between two such tests." placeholder:"N"`

	Supplier string `help:"Id of the named supplier whose delivery this is; see 'qianma suppliers list'." placeholder:"ID"`
	AsOf     string `help:"How far the supplier's data reaches; default: when the list was opened." placeholder:"TIME"`

	Preview bool `help:"Say how each row stands to what is in force, and change nothing; the same as --check."`
}

// Run opens the list and uploads its rows. Local validation comes first, so that invalid input opens no list.
func (c *listCommand) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	sources, err := sourcesOf(c.Files, io.Discard)
	if err != nil {
		return err
	}
	carried := commonCarriedOptions(sources)
	reason, err := c.resolveFlags(p, carried)
	if err != nil {
		return err
	}
	if c.Layout.IsGiven() {
		return problem.New(problem.Invalid, "no profile is kept for a list", "say what its columns mean with --column, --ignore or --columns")
	}
	opt, err := c.Reading.Options(c.shared, c.kind)
	if err != nil {
		return err
	}
	found, err := survey(ctx, sources, opt, cmp.Or(reason, carried.List["reason"]))
	if err != nil {
		return err
	}
	c.surveyed = found
	c.list = map[string]string{"reason": found.reason, "title": c.Title, "sender": c.Sender}
	maps.DeleteFunc(c.list, func(_, value string) bool { return value == "" })
	client := officer.NewClient(p, c.Carrier)
	opening := officer.Opening{Source: c.Source, Reference: c.Reference, Reason: found.reason, Title: c.Title, Sender: c.Sender, Territory: c.Territory, Operator: c.Operator, Adds: found.adds}
	if opening.Upload, err = uploadName(sources, opt); err != nil {
		return err
	}
	delivery, err := c.delivery(ctx, client)
	if err != nil {
		return err
	}
	if c.Check {
		return c.preview(ctx, out, client, opening)
	}
	return c.uploadList(ctx, out, client, opening, delivery)
}

// resolveFlags validates the flags, fills in their defaults, and sets the fields that all rows share. first
// is the result of commonCarriedOptions. It returns the parsed --reason.
func (c *listCommand) resolveFlags(p *province.Province, carried sheet.Carried) (reason string, err error) {
	c.Title, c.Sender, c.Territory = cmp.Or(c.Title, carried.List["title"]), cmp.Or(c.Sender, carried.List["sender"]), cmp.Or(c.Territory, carried.Set["territory"])
	c.Source = cmp.Or(c.Source, carried.Set["source"], access.PassOffice(p.Passes.For(access.Officer)))
	if err := c.checkDivisions(); err != nil {
		return "", err
	}
	if c.Reason != "" {
		if reason, err = sheet.Cause(c.Reason, time.Local); err != nil {
			return "", fmt.Errorf("--reason: %w", err)
		}
	}
	c.kind = sheet.Restrictions
	c.Check = c.Check || c.Preview
	c.shared = map[string]string{"source": c.Source, "reference": c.Reference, "reason": reason, "operator": c.Operator, "evidence": c.Title, "territory": c.Territory}
	for field, value := range map[string]string{"level": c.Level, "until": c.Until, "last_contact": c.LastContact, "negatives": c.Negatives, "hours_apart": c.HoursApart} {
		if value != "" {
			c.Reading.Set = append(c.Reading.Set, field+"="+value)
		}
	}
	return reason, nil
}

// uploadList sends the surveyed files, and records the supplier's delivery. A list that would have neither
// rows nor leads is not opened, or is withdrawn again.
func (c *listCommand) uploadList(ctx context.Context, out *term.Output, client *officer.Client, opening officer.Opening, delivery officer.Delivery) error {
	found := c.surveyed
	leads := sync.OnceValues(func() (bool, error) { return c.anyLeads(found.read) })
	if !found.rows && !found.piped {
		if hasLeads, leadsErr := leads(); !hasLeads {
			c.shared["list"] = unopened // if a file has gained a row since the survey, the province refuses the row
			if c.Supplier != "" {
				defer out.Printf("  no delivery is recorded; if the supplier had nobody to list: qianma suppliers nothing-new %s\n", c.Supplier)
			}
			defer out.Println("no list is opened: no row can be sent")
			return errors.Join(leadsErr, c.fileCommand.Run(ctx, out))
		}
	}
	opened, err := c.send(ctx, out, client, opening)
	list := opened.List
	if list == "" {
		return err
	}
	ended := err == nil || errors.Is(err, refusedRows{})
	var hasLeads bool
	var leadsErr error
	if c.rejected > 0 {
		hasLeads, leadsErr = leads()
	}
	if leadsErr != nil && c.kept > 0 { // the list has rows, so it stays whether or not there are leads
		fmt.Fprintln(out.Err, leadsErr)
		leadsErr = nil
	}
	allRejected := c.kept == 0 && c.rejected > 0
	addsOnlyDuplicates := opening.Adds && c.kept > 0 && c.newRows == 0 // fixed rows may be in force already
	empty := allRejected || (addsOnlyDuplicates && isKnownLeadless(leads) && client.IsEmpty(ctx, list))
	mayHaveLeads := found.piped || hasLeads || leadsErr != nil
	if ended && !opened.Before && empty && !mayHaveLeads {
		failed := client.Withdraw(ctx, list, c.Operator, "none of its rows was taken")
		if failed == nil {
			out.Printf("list %s got nobody, and is withdrawn\n", list)
			return err
		}
		err = errors.Join(err, fmt.Errorf("the list got nobody, and could not be withdrawn: %w", failed))
	}
	err = errors.Join(leadsErr, err, client.Tell(ctx, out, list)) // the list keeps its accepted rows, even if other rows failed
	delivery.List = list
	if c.Supplier != "" && ended {
		err = errors.Join(err, client.Deliver(ctx, out, delivery))
	}
	if hasLeads {
		out.Printf("  rows with a telephone and no usable document become tasks: qianma list leads %s FILE\n", list)
	}
	return err
}

// delivery parses --supplier and --as-of, and has the province validate them.
func (c *listCommand) delivery(ctx context.Context, client *officer.Client) (officer.Delivery, error) {
	d, err := officer.NewDelivery(c.Supplier, c.AsOf, c.Operator)
	switch {
	case err != nil:
	case c.Supplier != "":
		err = client.CheckDelivery(ctx, d)
	case c.AsOf != "":
		err = problem.New(problem.Invalid, "--as-of dates a supplier's delivery, and no supplier is named", "add --supplier ID")
	}
	return d, err
}

func isKnownLeadless(leads func() (bool, error)) bool {
	found, err := leads()
	return !found && err == nil
}

// commonCarriedOptions returns the options that files of rejected rows carry from their original upload. The result is
// zero unless all files carry the same options.
func commonCarriedOptions(sources []Source) (first sheet.Carried) {
	for i, s := range sources {
		own := sheet.CarriedBy(s.Path, sheet.Restrictions)
		if own.List == nil || i > 0 && own.String() != first.String() {
			return sheet.Carried{}
		}
		first = own
	}
	return first
}

// unopened is a placeholder for the id of a list that has not been opened.
const unopened = "unopened"

// checkDivisions refuses a list without an office, and a territory that would hand the office's own people over.
func (c *listCommand) checkDivisions() error {
	switch {
	case c.Source == "":
		return problem.New(problem.Invalid, "the list needs an office, and there is no pass of a city or county to name it", "add --source CODE")
	case c.Territory == "":
	case !access.IsDivision(c.Territory):
		return problem.New(problem.Invalid, "--territory is not the code of a division", "write its 6, 9 or 12 digits, such as 520103")
	case !access.Above(c.Source, c.Territory) && !access.Above(c.Territory, c.Source):
		return problem.New(problem.Invalid, fmt.Sprintf("--territory %s lies outside the list's office, %s", c.Territory, c.Source),
			"name the division whose people stay on the list: the office's own, one inside it or one around it")
	}
	return nil
}

// survey reads each file once, and fails if none can be read.
func survey(ctx context.Context, sources []Source, opt sheet.Options, givenReason string) (listSurvey, error) {
	found := listSurvey{contacts: new(listrows.Contacts)}
	var readErrs []error
	reasons, adding := map[string]bool{}, map[string]bool{}
	for _, source := range sources {
		if !isRegular(source.Path) {
			found.piped = true
			continue
		}
		adds, err := found.readFile(ctx, source.Path, opt, givenReason == "", reasons)
		if adds {
			adding[source.Path] = true
		}
		if err != nil {
			readErrs = append(readErrs, withFileName(err, source, len(sources)))
		} else {
			found.read = append(found.read, source)
		}
	}
	found.reason, found.rows = givenReason, len(reasons) > 0
	found.adds = !slices.ContainsFunc(sources, func(s Source) bool { return !adding[s.Path] })
	switch rowReasons := slices.Collect(maps.Keys(reasons)); {
	case len(readErrs) == len(sources):
		return found, errors.Join(readErrs...)
	case givenReason != "":
	case len(adding) > 0: // the reason is part of what identifies the list
		return found, problem.New(problem.Invalid, "fixed rows add to their list, and do not say what its reason is",
			"add --reason with that of the list, which qianma list show names; rows that have their own keep it")
	case len(rowReasons) == 1 && rowReasons[0] != "" && !found.piped:
		found.reason = rowReasons[0]
	default:
		return found, problem.New(problem.Invalid, "the list needs a reason, and its rows have several, or none that can be read beforehand", "add --reason; rows that have their own keep it")
	}
	return found, nil
}

// readFile collects a file's contacts, and adds the reason of its first valid row, or of allRows, to reasons.
// It reports whether any of those rows adds to an existing list.
func (s *listSurvey) readFile(ctx context.Context, path string, opt sheet.Options, allRows bool, reasons map[string]bool) (adds bool, err error) {
	f, err := sheet.Open(path, sheet.Restrictions, opt)
	if err != nil {
		return false, err
	}
	needsRow := true
	err = f.Each(func(r sheet.Row) error {
		s.contacts.Add(listrows.EntryOf(f, &r))
		var row struct {
			Reason string
			Adds   bool
		}
		if needsRow && r.Reject == nil && json.Unmarshal(r.JSON, &row) == nil {
			reasons[row.Reason] = true
			adds = adds || row.Adds
			needsRow = allRows
		}
		return ctx.Err()
	})
	return adds, err
}

// errStopReading ends the iteration over a file early.
var errStopReading = errors.New("enough is read")

// anyLeads reports whether a file has a row for `qianma list leads`, which needs a list. It returns an error
// if it finds no such row and a file cannot be read.
func (c *listCommand) anyLeads(sources []Source) (_ bool, unknown error) {
	for _, s := range sources {
		found, err := c.hasLeads(s.Path)
		if found {
			return true, nil
		}
		if err != nil && unknown == nil {
			unknown = problem.New(problem.Invalid, fmt.Sprintf("it is not known whether %s has rows with only a telephone, since it cannot be read as leads: %v", s.Name, err),
				"fix the file and upload it again: such rows need a list, and become tasks with qianma list leads")
		}
	}
	return false, unknown
}

func (c *listCommand) hasLeads(path string) (bool, error) {
	shared := map[string]string{"list": unopened}
	opt, err := c.Reading.Options(shared, sheet.Leads)
	if err != nil { // some flags apply only to restrictions, so retry without flags
		if opt, err = new(reading.Flags).Options(shared, sheet.Leads); err != nil {
			return false, err
		}
	}
	f, err := sheet.Open(path, sheet.Leads, opt)
	if err == nil {
		err = f.Each(func(r sheet.Row) error {
			if r.Reject == nil && f.NoLead(&r) == nil {
				return errStopReading
			}
			return nil
		})
	}
	var noTelephones interface{ Columns() []string }
	if found := errors.Is(err, errStopReading); found || errors.As(err, &noTelephones) {
		return found, nil
	}
	return false, err
}

// send uploads the rows, and returns the list that has them. Files that were approved before are
// only compared with their list, unless it lacks some of their rows.
func (c *listCommand) send(ctx context.Context, out *term.Output, client *officer.Client, opening officer.Opening) (officer.Opened, error) {
	opened, err := client.Open(ctx, opening)
	if err != nil {
		return officer.Opened{}, err
	}
	list := opened.List
	c.shared["list"], c.Carrier = list, opened.Carrier // the other carrier may not know the list yet
	awaitsApproval := !opened.Before                   // a new list always waits
	if opened.Before {                                 // this request makes a display read everybody on the earlier versions
		if awaitsApproval, err = client.Waits(ctx, list); err != nil {
			return officer.Opened{}, err
		}
	}
	if awaitsApproval {
		err := c.fileCommand.Run(ctx, out)
		if opened.Before && !opening.Adds && c.newRows > 0 {
			warnRemovalsUndone(out, "this upload was sent before, and its list may have lacked some of its rows")
		}
		return opened, err
	}
	check := c.fileCommand
	check.Check = true
	err = check.Run(ctx, out)
	if isFinished := err == nil || errors.Is(err, refusedRows{}); !isFinished || check.newRows == 0 {
		return opened, err
	}
	warnRemovalsUndone(out, "this upload was approved before, and its list lacks some of these rows: they go on a new version")
	opening.Upload += " after " + list
	return c.send(ctx, out, client, opening)
}

// preview validates the rows against the list that send would use. It fails if the province would refuse to
// open the list, but not if the province is unreachable.
func (c *listCommand) preview(ctx context.Context, out *term.Output, client *officer.Client, opening officer.Opening) error {
	opened, waits, err := ownList(ctx, client, opening)
	if err != nil || opened.List == "" {
		c.surveyed.title = c.Title
	}
	if err != nil {
		if p := problem.From(err); p.Status() >= http.StatusInternalServerError {
			fmt.Fprintf(out.Err, "it is not known whether this upload goes on with a list (%s): its rows are validated as for a new one\n", p.Code)
			err = nil
		}
	} else if opened.List != "" {
		c.shared["list"], c.Carrier = opened.List, opened.Carrier
		if waits {
			out.Printf("this upload goes on with list %s, which waits\n", opened.List)
		} else {
			out.Printf("this upload was approved before, and is compared with list %s\n", opened.List)
		}
	} else if opened.Earlier != "" {
		c.shared["list"], c.Carrier = "after "+opened.Earlier, opened.Carrier
	}
	if c.Title == "" {
		c.shared["evidence"] = c.Reference
	}
	return errors.Join(err, c.fileCommand.Run(ctx, out))
}

// ownList returns the newest list that this upload has opened before, if any, and whether it awaits approval.
func ownList(ctx context.Context, client *officer.Client, opening officer.Opening) (last officer.Opened, waits bool, _ error) {
	for {
		opened, err := client.WouldOpen(ctx, opening)
		if err != nil || opened.List == "" {
			return cmp.Or(last, opened), false, err
		}
		if waits, err := client.Waits(ctx, opened.List); err != nil || waits {
			return opened, waits, err
		}
		last = opened
		opening.Upload += " after " + opened.List
	}
}

// warnRemovalsUndone warns that, in the access mode observe, resending a file can put removed people back on the list.
func warnRemovalsUndone(out *term.Output, what string) {
	out.Printf("%s\n  %s: take them out of the file, and off the list with qianma list withdraw LIST --person\n", what, out.Paint(term.Warn, "anybody whom you took off the list is on it again, unless their row is rejected (taken_off)"))
}

// uploadName identifies an upload by the content of its files and its reading options. A pipe gets a random
// name.
func uploadName(sources []Source, opt sheet.Options) (string, error) {
	sum := listrows.UploadDigest(opt)
	for _, source := range sources {
		if !isRegular(source.Path) {
			return rand.Text(), nil
		}
		f, err := os.Open(source.Path)
		if err != nil {
			return "", err
		}
		_, err = io.Copy(sum, f)
		if err = errors.Join(err, f.Close()); err != nil {
			return "", err
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
