package upload

import (
	"context"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
)

// Check reads a file and has the province validate every row. It changes neither the province nor the spool,
// and writes no file of rejected rows.
//
// Each batch is validated separately, so conflicts between rows are found only within a batch of 500. If no
// carrier can validate the rows, Report.Unjudged says so.
func Check(ctx context.Context, cfg Config, source Source) (*Report, error) {
	w, err := copyToTemp(source)
	if err != nil {
		return nil, err
	}
	defer w.remove()
	if err := cfg.settle(w); err != nil {
		return nil, err
	}
	f, err := cfg.open(w.source)
	if err != nil {
		return nil, unreadable{err}
	}
	numbering, err := cfg.numbering()
	if err != nil {
		return nil, err
	}
	swabs, err := cfg.pairing(w, numbering)
	if err != nil {
		return nil, err
	}
	entrantSet, err := cfg.entrants(f)
	if err != nil {
		return nil, unreadable{err}
	}
	c := &checker{cfg: &cfg, report: &Report{File: source.Name, results: cfg.Kind.Name == "results"}, sender: newSender(&cfg, cfg.Kind.Path)}
	c.sender.checkOnly = true
	c.sender.setNumbering(&cfg, numbering)
	defer c.sender.close()
	err = f.Each(func(row sheet.Row) error {
		if err := swabs.pair(&row); err != nil {
			return err
		}
		entrantSet.omitRemoval(&row)
		return c.add(ctx, f, &row)
	})
	if err == nil {
		err = c.flush(ctx)
	}
	s := f.Summary()
	c.report.Notes, c.report.Unread = cfg.fileNotes(f), s.Unread
	if c.unvalidated > 0 {
		c.report.Unjudged = locale.Sprintf("no carrier validated %s of this file: %s", plural(c.unvalidated, "row"), c.failure)
	}
	c.report.sort()
	return c.report, err
}

// checker buffers rows, and has them validated in batches.
type checker struct {
	cfg         *Config
	sender      *sender
	report      *Report
	rows        []sheet.Row
	unvalidated int    // the number of rows that no carrier validated
	failure     string // why those rows were not validated
}

func (c *checker) add(ctx context.Context, f *sheet.File, row *sheet.Row) error {
	c.report.Rows++
	c.cfg.reportRowsRead(c.report.Rows)
	row.Reject, row.Warning = locale.Reject(row.Reject), locale.Reject(row.Warning)
	if bad := row.Reject; bad != nil {
		if bad.Omitted {
			c.report.Omitted++
		} else {
			c.report.Rejected++
		}
		c.report.add(row, noticeOfRow(row, nil))
		return ctx.Err()
	}
	c.cfg.markListed(f, row)
	kept := *row
	kept.Cells = nil
	c.rows = append(c.rows, kept)
	if len(c.rows) < batchRows {
		return ctx.Err()
	}
	return c.flush(ctx)
}

// flush has the buffered rows validated. It does not retry, and after one failure it only counts rows.
func (c *checker) flush(ctx context.Context) error {
	rows := c.rows
	c.rows = nil
	if len(rows) == 0 {
		return ctx.Err()
	}
	if c.unvalidated > 0 {
		c.unvalidated += len(rows)
		return ctx.Err()
	}
	a, sendErr := c.sender.deliver(ctx, &batch{key: "check", rows: rows})
	if sendErr != nil {
		c.unvalidated, c.failure = len(rows), locale.Fault(sendErr.Code, sendErr.Error())
		if sendErr.Code == string(problem.NotFound) {
			c.failure = "the province is of an earlier build, which judges only what it takes"
		}
		return ctx.Err()
	}
	c.report.Totals.add(Totals{Accepted: a.Accepted, Duplicate: a.Duplicate, Conflict: a.Conflict, Rejected: a.Rejected, Findings: a.Findings, Counted: a.Counted})
	c.report.addChanges(rows, a.changes)
	byRow := noticesByRow(a.notices)
	for i := range rows {
		if t := noticeOfRow(&rows[i], byRow[rows[i].Number]); t != nil {
			c.report.add(&rows[i], t)
		}
	}
	return ctx.Err()
}
