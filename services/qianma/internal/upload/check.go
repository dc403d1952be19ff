package upload

import (
	"context"
	"fmt"
	"os"
	"slices"

	"qianma/cluster/problem"
	"qianma/services/internal/sheet"
)

// Check reads a file and has the province judge every row, as an upload would, and
// changes nothing: neither in the province nor in the spool, and no file is written.
// Batches are judged one by one, so that what one row would leave for another is seen
// within 500 rows. Where no carrier can judge, the report says that the file alone
// was read.
func Check(ctx context.Context, cfg Config, source Source) (*Report, error) {
	dir, err := os.MkdirTemp("", "qianma-check-*") // mode 0700
	if err != nil {
		return nil, err
	}
	w := &work{dir: dir}
	defer w.remove()
	if err := w.copyIn(source); err != nil {
		return nil, err
	}
	if err := cfg.settle(w); err != nil {
		return nil, err
	}
	f, err := cfg.open(w.source)
	if err != nil {
		return nil, err
	}
	c := &checker{cfg: &cfg, report: &Report{File: source.Name, results: cfg.Kind.Name == "results"}, sender: newSender(&cfg, cfg.Kind.Path)}
	c.sender.checks = true
	defer c.sender.api.HTTP.CloseIdleConnections()
	err = f.Each(func(row sheet.Row) error { return c.add(ctx, f, &row) })
	if err == nil {
		err = c.judge(ctx)
	}
	s := f.Summary()
	c.report.Notes, c.report.Unread = cfg.noted(&s), s.Unread
	if c.alone > 0 {
		c.report.Unjudged = fmt.Sprintf("no carrier validated %s of this file: %s", plural(c.alone, "row"), c.why)
	}
	c.report.sort()
	return c.report, err
}

// checker gathers rows until there is a batch to ask about.
type checker struct {
	cfg    *Config
	sender *sender
	report *Report
	rows   []sheet.Row
	alone  int    // rows that no carrier judged
	why    string // of them
}

func (c *checker) add(ctx context.Context, f *sheet.File, row *sheet.Row) error {
	c.report.Rows++
	c.cfg.reading(c.report.Rows)
	if bad := row.Reject; bad != nil {
		if bad.Omitted {
			c.report.Omitted++
		} else {
			c.report.Rejected++
		}
		c.report.add(row, unsent(bad))
		return ctx.Err()
	}
	c.cfg.markListed(f, row)
	kept := *row
	kept.Cells = nil
	if c.rows = append(c.rows, kept); len(c.rows) < batchRows {
		return ctx.Err()
	}
	return c.judge(ctx)
}

// judge asks once: a province that does not answer is no reason to wait.
func (c *checker) judge(ctx context.Context) error {
	rows := c.rows
	c.rows = nil
	if len(rows) == 0 {
		return ctx.Err()
	}
	if c.alone > 0 {
		c.alone += len(rows)
		return ctx.Err()
	}
	a, t := c.sender.deliver(ctx, &batch{key: "check", rows: rows})
	if t != nil {
		c.alone, c.why = len(rows), t.Error()
		if t.Code == string(problem.NotFound) {
			c.why = "the province is of an earlier build, which judges only what it takes"
		}
		return ctx.Err()
	}
	c.report.Totals.add(Totals{Accepted: a.Accepted, Duplicate: a.Duplicate, Conflict: a.Conflict, Rejected: a.Rejected, Findings: a.Findings, Counted: a.Counted})
	for i := range a.told {
		for _, number := range a.told[i].Rows {
			at, _ := slices.BinarySearchFunc(rows, number, func(r sheet.Row, n int) int { return r.Number - n })
			c.report.add(&rows[at], &a.told[i])
		}
	}
	return ctx.Err()
}
