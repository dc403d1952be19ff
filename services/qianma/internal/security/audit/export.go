package audit

import (
	"context"
	json "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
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
	now := time.Now().UTC()
	missing := map[string]bool{}
	fetch := func(from, to time.Time) (answer[audit.Line], error) {
		result, err := h.page(ctx, from, to)
		for _, gap := range result.Missing {
			wholeLogMissing := gap.After.IsZero() && gap.Before.IsZero()
			if wholeLogMissing && !c.Partial {
				return result, problem.New(problem.Unavailable, describeGap(gap), "start it and export again, or add --partial")
			}
			missing[describeGap(gap)] = true
		}
		return result, err
	}
	n, err := writeOldestFirst(f, now.Add(-c.Since), now, fetch)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(c.Out))
	}
	out.Println(fmt.Sprintf("%s: %d entries", c.Out, n))
	for _, note := range slices.Sorted(maps.Keys(missing)) {
		out.Println(note)
	}
	return nil
}

// pageSize is one less than the most that a process returns, so that a single search shows whether there are more.
const pageSize = audit.MaxFound - 1

// page returns the newest entries of a period.
func (h *searcher) page(ctx context.Context, from, to time.Time) (result answer[audit.Line], err error) {
	raw, err := h.search(ctx, nodeapi.SearchAuditParams{Limit: new(pageSize), From: from.Format(time.RFC3339Nano), To: to.Format(time.RFC3339Nano)})
	if err == nil {
		err = json.Unmarshal(raw, &result)
	}
	return result, err
}

type fetchFunc func(from, to time.Time) (answer[audit.Line], error)

// writeOldestFirst writes the entries of a period to out, and returns their number. Searches return the newest entries
// first, so the pages are buffered in an unlinked file beside out, and then copied in reverse order.
func writeOldestFirst(out *os.File, from, to time.Time, fetch fetchFunc) (n int, err error) {
	spool, err := os.CreateTemp(filepath.Dir(out.Name()), ".audit")
	if err != nil {
		return 0, err
	}
	defer os.Remove(spool.Name()) // Windows removes no open file
	defer spool.Close()
	_ = os.Remove(spool.Name())

	var pages []io.Reader
	var page []byte
	var size int64
	err = eachPage(from, to, fetch, func(newestFirst []audit.Line) error {
		page = page[:0]
		for _, line := range slices.Backward(newestFirst) {
			page = append(append(page, line.Raw...), '\n')
		}
		pages = append(pages, io.NewSectionReader(spool, size, int64(len(page))))
		n, size = n+len(newestFirst), size+int64(len(page))
		_, err := spool.Write(page)
		return err
	})
	if err != nil {
		return 0, err
	}
	slices.Reverse(pages)
	_, err = io.Copy(out, io.MultiReader(pages...))
	return n, err
}

// eachPage follows the search's cursor from the end of a period to its beginning, and takes every entry once.
// Each log answers with up to a page of its own, and the surplus is thrown away. A search therefore looks back
// only as far as one page is expected to reach.
func eachPage(from, to time.Time, fetch fetchFunc, take func([]audit.Line) error) error {
	for reach := to.Sub(from); to.After(from); {
		begin := to.Add(-min(reach, to.Sub(from)))
		page, err := fetch(begin, to)
		if err != nil {
			return err
		}
		if isMomentCut(page.Entries) {
			return problem.New(problem.TooLarge, "more was written down at one moment than an answer holds", "search it by person or by actor")
		}
		if page.Next != "" {
			if begin, err = time.Parse(time.RFC3339Nano, page.Next); err != nil {
				return err
			}
		}
		filled := float64(len(page.Entries)) / pageSize
		reach = max(time.Duration(float64(to.Sub(begin))/max(filled, 0.25)), time.Microsecond)
		if err := take(page.Entries); err != nil {
			return err
		}
		to = begin
	}
	return nil
}

// isMomentCut reports whether a page's last moment has so many entries that some may be missing.
func isMomentCut(page []audit.Line) bool {
	first := len(page) - audit.MaxFound
	return first >= 0 && page[first].At.Equal(page[len(page)-1].At)
}
