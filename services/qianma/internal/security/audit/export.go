package audit

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/problem"
	"qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

type exportCommand struct {
	province.Flags
	Out     string        `required:"" help:"File to write; it must not exist yet." type:"path" placeholder:"FILE"`
	Since   time.Duration `help:"How far back. Half a year unless said." default:"4400h"`
	Partial bool          `help:"Write the file even if a process and the copy of its log are both unreachable."`
}

// Run exports the audit log to a file that only its owner can read, and prints the gaps. Without --partial,
// it fails and removes the file if a process's whole log is missing.
func (c *exportCommand) Run(ctx context.Context, out *term.Output) error {
	h, err := open(ctx, c.Flags)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(c.Out, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	w, n := bufio.NewWriter(f), 0
	now := time.Now().UTC()
	missing := map[string]bool{}
	fetch := func(from, to time.Time) ([]audit.Entry, error) {
		result, err := h.page(ctx, from, to)
		for _, gap := range result.gaps() {
			wholeLogMissing := gap.After.IsZero() && gap.Before.IsZero()
			if wholeLogMissing && !c.Partial {
				return nil, problem.New(problem.Unavailable, describe(gap), "start it and export again, or add --partial")
			}
			missing[describe(gap)] = true
		}
		return result.Entries, err
	}
	write := func(e *audit.Entry) error {
		n++
		return json.NewEncoder(w).Encode(e)
	}
	err = pages(now.Add(-c.Since), now, fetch, write)
	if err = errors.Join(err, w.Flush(), f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(c.Out))
	}
	out.Println(fmt.Sprintf("%s: %d entries", c.Out, n))
	for _, note := range slices.Sorted(maps.Keys(missing)) {
		out.Println(note)
	}
	return nil
}

// page returns the entries of a period, truncated to audit.MaxFound.
func (h *searcher) page(ctx context.Context, from, to time.Time) (result answer, err error) {
	raw, err := h.search(ctx, nodeapi.SearchAuditParams{Limit: new(audit.MaxFound), From: from.Format(time.RFC3339Nano), To: to.Format(time.RFC3339Nano)})
	if err == nil {
		err = json.Unmarshal(raw, &result)
	}
	return result, err
}

// pages calls write for each entry of a period, in order of time. A full page may be truncated, so it is
// fetched again with half the step. The step doubles after a page that is less than half full.
func pages(from, to time.Time, page func(from, to time.Time) ([]audit.Entry, error), write func(*audit.Entry) error) error {
	for step := to.Sub(from); from.Before(to); {
		end := from.Add(step)
		if end.After(to) {
			end = to
		}
		found, err := page(from, end)
		full := len(found) >= audit.MaxFound
		switch {
		case err != nil:
			return err
		case full && end.Sub(from) > time.Nanosecond:
			step = end.Sub(from) / 2
			continue
		case full:
			return problem.New(problem.TooLarge, "more was written down at one moment than an answer holds", "search it by person or by actor")
		case len(found) < audit.MaxFound/2:
			step *= 2
		}
		slices.SortStableFunc(found, func(a, b audit.Entry) int { return a.At.Compare(b.At) })
		for i := range found {
			if err := write(&found[i]); err != nil {
				return err
			}
		}
		from = end
	}
	return nil
}
