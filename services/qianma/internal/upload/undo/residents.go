package undo

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/internal/admin"
	"qianma/internal/domain/identity"
	"qianma/internal/sheet"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// The facts do not show, unencrypted, whether they came from a household register. The command therefore sends every
// application and removal of the period to the province, which reverts only those that came from a register.

const residentsKind = "residents"

// removalReason is the reason that the province stores with a removal from a register.
const removalReason = "removed from the household register"

const (
	actionUndo    = "undo"    // retracts an entry
	actionRestore = "restore" // reverts a removal
)

// reversal is a row of POST /v1/residents/batch.
type reversal struct {
	Action   string `json:"action"`
	Person   string `json:"person"`
	Entry    string `json:"entry"`
	Division string `json:"division"`
}

// edition collects the entries and removals of a period.
type edition struct {
	picker
	division        string
	keepKeys        map[string]bool     // nil without --keep
	keepUnconfirmed bool                // the rows of --keep may list people who died or left; see Command.keptUnconfirmed
	byEntry         map[string]reversal // by fact ID, because both carriers may have accepted a fact
}

func residentKey(person identity.Person, removes bool) string { return fmt.Sprint(person, removes) }

func (e *edition) fold(_ fact.Origin, at time.Time, raw []byte) error {
	if at.Before(e.from) || at.After(e.to) {
		return nil
	}
	body, _ := displaypb.Decode(raw) // ignore facts of other kinds and of later releases
	switch f := body.(type) {
	case *displaypb.CitizenApplied:
		if person := identity.Person(f.Person); strings.HasPrefix(f.Division, e.division) && !e.keepKeys[residentKey(person, false)] {
			entry := displaypb.FactID(raw).String()
			e.byEntry[entry] = reversal{actionUndo, person.String(), entry, e.division}
		}
	case *displaypb.Corrected:
		person, entry := identity.Person(f.Person), f.Target.String()
		if _, isUndone := e.byEntry[entry]; f.Reason == removalReason && !isUndone && e.mayRestore(person) {
			e.byEntry[entry] = reversal{actionRestore, person.String(), entry, e.division}
		}
	}
	return nil
}

// mayRestore reports whether a removed person may come back. With --keep, only the people whom its files enter
// do, and only if somebody has confirmed what the files mean.
func (e *edition) mayRestore(person identity.Person) bool {
	return e.keepKeys == nil || !e.keepUnconfirmed && e.keepKeys[residentKey(person, false)]
}

// reversals returns the rows of one action, in a fixed order.
func (e *edition) reversals(action string) []reversal {
	rows := slices.DeleteFunc(slices.Collect(maps.Values(e.byEntry)), func(r reversal) bool { return r.Action != action })
	slices.SortFunc(rows, func(a, b reversal) int { return cmp.Compare(a.Entry, b.Entry) })
	return rows
}

// undoResidents takes back the entries and removals that registers made in a period.
func (c *Command) undoResidents(ctx context.Context, out *term.Output, from, to time.Time) error {
	e, err := c.findEdition(ctx, out, from, to)
	if err != nil {
		return err
	}
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	api, entries, removals := p.API("", requestTimeout), e.reversals(actionUndo), e.reversals(actionRestore)
	send := func(route string) (undone, restored client.Receipt, err error) {
		if undone, err = c.sendReversals(ctx, api, route, entries); err == nil {
			restored, err = c.sendReversals(ctx, api, route, removals)
		}
		return undone, restored, err
	}
	undone, restored, err := send("check")
	if err != nil {
		return err
	}
	out.Printf("registers of %s made %d entries and %d removals in that time that still count\n", c.Division, undone.Accepted, restored.Accepted)
	if undone.Accepted+restored.Accepted == 0 {
		return printRejected(out, undone, restored)
	}
	out.Println("each person gets back what the previous edition said; people's own applications stay")
	if err := c.confirm(out); err != nil {
		return err
	}
	if undone, restored, err = send("batch"); err != nil {
		return err
	}
	out.Printf("%d entries and %d removals are retracted\n", undone.Accepted, restored.Accepted)
	if !undone.Replicated || !restored.Replicated {
		fmt.Fprintln(out.Err, "only one carrier is known to hold the corrections; qianma verify shows when both do")
	}
	return printRejected(out, undone, restored)
}

// newEdition returns an empty edition that knows the files of --keep.
func (c *Command) newEdition(from, to time.Time) (*edition, error) {
	keepKeys, unread, err := c.readKept(nil)
	if err != nil {
		return nil, err
	}
	if unread > 0 { // the people in those rows would be removed
		return nil, problem.New(problem.Invalid, fmt.Sprintf("%d rows of --keep cannot be read; nothing was retracted", unread), "qianma upload residents FILE --check says why; fix or delete those rows")
	}
	return &edition{picker: picker{from: from, to: to}, division: c.Division, keepKeys: keepKeys, keepUnconfirmed: c.keptUnconfirmed, byEntry: map[string]reversal{}}, nil
}

func (c *Command) findEdition(ctx context.Context, out *term.Output, from, to time.Time) (*edition, error) {
	e, err := c.newEdition(from, to)
	if err != nil {
		return nil, err
	}
	if e.keepUnconfirmed {
		out.Println("--keep is read without a profile, or with --ignore or --column, so nobody who was removed comes back; --profiles names the clerk's profiles")
	}
	w, err := admin.Open(c.Data)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	calls := w.Calls()
	defer calls.Close()
	r := &reader{world: w, calls: calls, since: from, reachable: map[string]bool{}}
	if err := r.read(ctx, sheet.Residents.Subsystem, e.fold); err != nil {
		return nil, err
	}
	r.printUnreachable(out)
	return e, nil
}

const reversalsAtOnce = 500

// sendReversals validates or stores rows, and returns the sum of the receipts.
func (c *Command) sendReversals(ctx context.Context, api *client.Client, route string, rows []reversal) (client.Receipt, error) {
	sum := client.Receipt{Replicated: true}
	query := fmt.Sprintf("?ack=replicated&wait=%dms", (min(c.Wait, requestTimeout) / 2).Milliseconds())
	for part := range slices.Chunk(rows, reversalsAtOnce) {
		body, _ := json.Marshal(map[string]any{"rows": part}) // it holds only strings
		bounded, cancel := context.WithTimeout(ctx, c.Wait)
		res, err := api.Do(bounded, client.Request{Subsystem: sheet.Residents.Subsystem, Path: strings.TrimSuffix(sheet.Residents.Path, "batch") + route + query, Body: body})
		cancel()
		if err != nil {
			return sum, err
		}
		receipt, err := res.Receipt(len(part))
		if err != nil {
			return sum, err
		}
		sum.Accepted, sum.Rows = sum.Accepted+receipt.Accepted, append(sum.Rows, receipt.Rows...)
		if receipt.Accepted > 0 && !receipt.Replicated {
			sum.Replicated, query = false, "" // a partition must not delay every batch
		}
	}
	return sum, nil
}

// printRejected reports the rows that the province has rejected.
func printRejected(out *term.Output, receipts ...client.Receipt) error {
	left, byReason := 0, map[string]int{}
	for _, receipt := range receipts {
		for _, row := range receipt.Rows {
			if row.Status == "rejected" {
				left++
				byReason[row.Message]++
			}
		}
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		out.Printf("  %d are left: %s\n", byReason[why], why)
	}
	if left == 0 {
		return nil
	}
	return problem.New(problem.Conflict, fmt.Sprintf("%d entries or removals are not retracted", left), "see to the reasons above, then run the same command again: it goes on with what is left")
}
