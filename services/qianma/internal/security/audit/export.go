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
	"qianma/services/qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

type exportCommand struct {
	province.Flags
	Out     string        `required:"" help:"File to write; it must not exist yet." type:"path" placeholder:"FILE"`
	Since   time.Duration `help:"How far back. Half a year unless said." default:"4400h"`
	Partial bool          `help:"Write the file even if a process and the copy of its log are both unreachable."`
}

// Run writes a file that only its owner reads. It says what the file may lack, and
// leaves none that lacks a whole log.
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
	err = pages(now.Add(-c.Since), now, func(from, to time.Time) ([]audit.Entry, error) {
		told, err := h.page(ctx, from, to)
		for _, gap := range told.gaps() {
			if gap.After.IsZero() && gap.Before.IsZero() && !c.Partial {
				return nil, problem.New(problem.Unavailable, describe(gap), "start it and export again, or add --partial")
			}
			missing[describe(gap)] = true
		}
		return told.Entries, err
	}, func(e *audit.Entry) error {
		n++
		return json.NewEncoder(w).Encode(e)
	})
	if err = errors.Join(err, w.Flush(), f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(c.Out))
	}
	out.Println(fmt.Sprintf("%s: %d entries", c.Out, n))
	for _, note := range slices.Sorted(maps.Keys(missing)) {
		out.Println(note)
	}
	return nil
}

// page is what was written down in a time; more than an answer holds are cut off.
func (h *house) page(ctx context.Context, from, to time.Time) (told answer, err error) {
	raw, err := h.search(ctx, nodeapi.SearchAuditParams{Limit: new(audit.MaxFound), From: from.Format(time.RFC3339Nano), To: to.Format(time.RFC3339Nano)})
	if err == nil {
		err = json.Unmarshal(raw, &told)
	}
	return told, err
}

// pages goes through a time in steps that are short enough for an answer to hold all.
func pages(from, to time.Time, page func(from, to time.Time) ([]audit.Entry, error), write func(*audit.Entry) error) error {
	for step := to.Sub(from); from.Before(to); {
		end := from.Add(step)
		if end.After(to) {
			end = to
		}
		found, err := page(from, end)
		switch {
		case err != nil:
			return err
		case len(found) >= audit.MaxFound && end.Sub(from) > 1:
			step = end.Sub(from) / 2
			continue
		case len(found) >= audit.MaxFound:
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
