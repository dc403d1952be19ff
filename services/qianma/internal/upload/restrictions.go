package upload

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"time"

	"qianma/services/internal/sheet"
	"qianma/services/qianma/internal/officer"
	"qianma/services/qianma/internal/term"
)

// listCommand is `qianma upload restrictions`: the rows wait until a second person
// approves the list.
type listCommand struct {
	fileCommand
	Source    string `help:"Code of the division that restricts (GB/T 2260)." required:"" placeholder:"CODE"`
	Reference string `help:"The source's own name of the list. Its next edition has the same." required:"" placeholder:"NAME"`
	Reason    string `help:"Why these people are restricted, such as close_contact or 密接." required:"" placeholder:"REASON"`
	Operator  string `help:"Who sends the list; a pass says it where access is enforced." placeholder:"NAME"`
	Title     string `help:"What the list rests on, such as a flight or a place." placeholder:"TEXT"`
	Sender    string `help:"Who handed the list down." placeholder:"TEXT"`
	Territory string `help:"Division in which the people of the list live; others are handed over to their own counties." placeholder:"CODE"`
	Level     string `help:"yellow, orange, red or purple; default: what the rules say for the reason." placeholder:"LEVEL"`
	Until     string `help:"Until when, or until which tests: 'two negatives'; default: as long as the rules say for the reason." placeholder:"TIME"`

	LastContact string `help:"Day of the last contact, from which the rules' time is counted." placeholder:"DAY"`
	Negatives   string `help:"So many negative tests end the restriction before its time." placeholder:"N"`
	HoursApart  string `help:"Hours that lie at least between two such tests." placeholder:"N"`

	Preview bool `help:"Say how each row stands to what is in force, and change nothing; the same as --check."`
}

// Run opens the list and uploads its rows.
func (c *listCommand) Run(ctx context.Context, out *term.Output) error {
	reason, err := sheet.Cause(c.Reason, time.Local)
	if err != nil {
		return fmt.Errorf("--reason: %w", err)
	}
	c.kind = sheet.Restrictions
	c.Check = c.Check || c.Preview
	c.shared = map[string]string{"source": c.Source, "reference": c.Reference, "reason": reason, "operator": c.Operator, "evidence": c.Title, "territory": c.Territory}
	for field, value := range map[string]string{"level": c.Level, "until": c.Until, "last_contact": c.LastContact, "negatives": c.Negatives, "hours_apart": c.HoursApart} {
		if value != "" {
			c.Reading.Set = append(c.Reading.Set, field+"="+value)
		}
	}
	opt, err := c.Reading.Options(c.shared, c.kind)
	if err != nil { // before a list is opened for nothing
		return err
	}
	if c.Check {
		if c.Title == "" {
			c.shared["evidence"] = c.Reference
		}
		return c.fileCommand.Run(ctx, out)
	}
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	client := officer.NewClient(p, c.Carrier)
	opening := officer.Opening{Source: c.Source, Reference: c.Reference, Reason: reason, Title: c.Title, Sender: c.Sender, Territory: c.Territory, Operator: c.Operator}
	if opening.Upload, opening.Adds, err = c.name(opt); err != nil {
		return err
	}
	list, err := c.send(ctx, out, client, opening)
	if err != nil && !errors.Is(err, ErrSpooled) { // one carrier is enough to approve the list
		return err
	}
	return errors.Join(err, client.Tell(ctx, out, list))
}

// send uploads the rows, and returns the list that has them. Files that were approved before are
// only compared with their list, unless it lacks some of their rows.
func (c *listCommand) send(ctx context.Context, out *term.Output, client *officer.Client, opening officer.Opening) (list string, err error) {
	if list, c.Carrier, err = client.Open(ctx, opening); err != nil { // the other carrier may not know the list yet
		return "", err
	}
	c.shared["list"] = list
	waits, err := client.Waits(ctx, list)
	if err != nil {
		return "", err
	}
	if !waits {
		check := c.fileCommand
		check.Check, check.Strict = true, false
		if err := check.Run(ctx, out); err != nil || check.news == 0 {
			return list, err
		}
		out.Println("this upload was approved before, and its list lacks some of these rows: they go on a new edition")
		opening.Upload += " after " + list
		return c.send(ctx, out, client, opening)
	}
	return list, c.fileCommand.Run(ctx, out)
}

// name tells an upload from others: by its files, and by how they are read. It also reports whether its
// rows add to a list, as mended ones do.
func (c *listCommand) name(opt sheet.Options) (string, bool, error) {
	sources, err := sourcesOf(c.Files, io.Discard)
	if err != nil {
		return "", false, err
	}
	opt.Columns = maps.Clone(opt.Columns)
	delete(opt.Columns, "operator")
	sum, adds := sha256.New(), true
	fmt.Fprintf(sum, "%q %q %v\n", opt.Columns, opt.Set, opt.Hidden)
	for _, source := range sources {
		if info, err := os.Stat(source.Path); err != nil || !info.Mode().IsRegular() { // it can be read only once
			return rand.Text(), false, nil
		}
		f, err := os.Open(source.Path)
		if err != nil {
			return "", false, err
		}
		_, err = io.Copy(sum, f)
		if err = errors.Join(err, f.Close()); err != nil {
			return "", false, err
		}
		adds = adds && addsRows(source.Path, opt)
	}
	return hex.EncodeToString(sum.Sum(nil)), adds, nil
}

// addsRows reports whether the first usable row of a file adds to its list.
func addsRows(path string, opt sheet.Options) bool {
	var first struct{ Adds bool }
	if f, err := sheet.Open(path, sheet.Restrictions, opt); err == nil {
		_ = f.Each(func(r sheet.Row) error { // the upload tells what is wrong with the file
			if r.Reject == nil && json.Unmarshal(r.JSON, &first) == nil {
				return io.EOF
			}
			return nil
		})
	}
	return first.Adds
}
