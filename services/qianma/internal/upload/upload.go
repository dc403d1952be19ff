package upload

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/upload/enrolment"
)

// Config says what to upload where.
type Config struct {
	Kind     sheet.Kind
	Reading  sheet.Options
	List     map[string]string // describes the rows' list, for the file of rejected rows; see sheet.Carried
	Spool    string            // directory
	Rejected string            // the file for rejected rows; "" puts it beside the source
	Carriers []Carrier
	Passes   *access.Passes   // the access tokens; nil sends none
	Tokens   enrolment.Tokens // the sender's own tokens, which replace those of Passes
	Workers  int              // batches under way at once; at most MaxWorkers
	Settle   time.Duration    // how long to wait for `replicated` once all is committed
	GiveUp   time.Duration    // how long to go on while no carrier answers; 0: for ever
	Progress func(Progress)

	// settleLayout completes Reading and swabReading once the source has been copied to path; it may be nil.
	settleLayout func(cfg *Config, path string) error

	siteTokens    enrolment.Tokens // if there are any, they replace Tokens for swabs and doses
	earlierSpools []string         // their entries are resumed too
	province      provinceID       // where the rows go
	partitioned   bool             // the last upload was not replicated, so commits do not wait for replication
	moved         bool             // send rows even if they were spooled for another province

	// swabReading has the options for reading a file of results as swabs. Unless Reading.Combined is set, only the
	// Numbers of its profile is used.
	swabReading *sheet.Options
	joint       *jointRejects // nil unless Reading is Combined

	surveyed  listSurvey // only for a list of restrictions
	published *published // if nil, Reading supplies the published tests
}

// MaxWorkers bounds the batches under way at once.
const MaxWorkers = 64

// Totals counts the outcomes of one file's rows.
type Totals struct {
	Rows, Accepted, Duplicate, Conflict, Rejected int
	Omitted                                       int // rows that are not meant for the province, and were not sent
	Findings, Counted                             int // new rows: findings of other diseases that were stored, and rows that were only counted
	Replicated                                    int // rows that both carriers hold
}

// Decided is how many rows have a final answer.
func (t Totals) Decided() int { return t.Accepted + t.Duplicate + t.Conflict + t.Rejected + t.Omitted }

func (t *Totals) add(o Totals) {
	t.Rows += o.Rows
	t.Accepted += o.Accepted
	t.Duplicate += o.Duplicate
	t.Conflict += o.Conflict
	t.Rejected += o.Rejected
	t.Omitted += o.Omitted
	t.Findings += o.Findings
	t.Counted += o.Counted
	t.Replicated += o.Replicated
}

// Progress is a snapshot of a running upload.
type Progress struct {
	Totals
	Reading bool   // the file is being read: Rows grows
	Writing bool   // all rows are decided, and the files of reported rows are being written
	Trouble string // why the upload is stalled, or ""
}

// ErrSpooled means that rows remain in the spool. Running the command again, or Resume, continues the upload.
var ErrSpooled = errors.New("rows are left in the spool")

// Run spools the file and uploads it. If it must stop before both carriers hold every row, it returns the
// report so far and ErrSpooled.
func Run(ctx context.Context, cfg Config, source Source) (*Report, error) {
	work, err := copyToSpool(cfg.Spool, source)
	if err != nil {
		return nil, err
	}
	if err := cfg.settle(work); err != nil {
		work.remove()
		return nil, err
	}
	return work.upload(ctx, cfg, source)
}

// upload spools the copy, removes it, and sends its rows.
func (w *work) upload(ctx context.Context, cfg Config, source Source) (*Report, error) {
	e, err := spoolFile(&cfg, w, source)
	w.remove()
	if err != nil {
		return nil, err
	}
	return drain(ctx, cfg, e)
}

// reportRowsRead reports the progress of parsing, once for each batch.
func (c *Config) reportRowsRead(rows int) {
	if c.Progress != nil && rows%batchRows == 1 {
		c.Progress(Progress{Totals: Totals{Rows: rows}, Reading: true})
	}
}

// Resume uploads the spool's unfinished files, and calls report with each result. carriers returns the
// endpoints of a subsystem. A file that another process is uploading is left to that process.
func Resume(ctx context.Context, cfg Config, carriers func(subsystem string) []Carrier, report func(*Report, error)) (files int, err error) {
	entries, err := cfg.unfinished()
	if err != nil {
		return 0, err
	}
	for _, entryDir := range entries {
		if ctx.Err() != nil {
			break
		}
		report(resume(ctx, cfg, carriers, entryDir))
	}
	return len(entries), ctx.Err()
}

// unfinished cleans up the spool and the earlier spools, and lists the directories of their unfinished entries.
func (c *Config) unfinished() (entries []string, _ error) {
	for _, spool := range append(slices.Clone(c.earlierSpools), c.Spool) {
		sweep(spool)
		dirs, err := pending(spool)
		if err != nil {
			return nil, err
		}
		entries = append(entries, dirs...)
	}
	return entries, nil
}

// resume uploads one entry. It returns nil, nil if another process has finished the entry.
func resume(ctx context.Context, cfg Config, carriers func(subsystem string) []Carrier, entryDir string) (*Report, error) {
	m, err := metaOf(entryDir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("spool entry %s: %w", entryDir, err)
	}
	if err := cfg.checkProvince(entryDir, m.Province); err != nil {
		return nil, err
	}
	kind, ok := sheet.KindNamed(m.Kind)
	if !ok {
		return nil, problem.New(problem.Unsupported, "the spool entry "+entryDir+" is of a kind that this build does not know", "go on with the build that wrote it")
	}
	cfg.Kind, cfg.Carriers = kind, carriers(kind.Subsystem)
	cfg.Spool = filepath.Dir(entryDir)
	e, err := upgrade(&cfg, entryDir)
	if err != nil {
		return nil, err
	}
	if e.blocks == nil {
		return nil, e.close()
	}
	r, err := drain(ctx, cfg, e)
	if r != nil && kind.Path == sheet.Restrictions.Path {
		r.Notes = append(r.Notes, "these rows restrict nobody until a second person approves their list: qianma list show --state waiting",
			"if it was approved meanwhile, rows that are in force can be rejected here (list_closed): upload the same file again, which compares it with its list")
	}
	return r, err
}

// drain sends every batch of the entry, and closes it.
func drain(ctx context.Context, cfg Config, e *entry) (r *Report, err error) {
	defer func() { err = errors.Join(err, e.close()) }()
	if len(e.blocks.at)*batchRows < e.meta.Rows {
		return nil, fmt.Errorf("%s: %w", e.meta.Source, errDamaged)
	}
	if err := e.meta.openTexts(e.blocks.ring); err != nil {
		return nil, fmt.Errorf("%s: %w", e.meta.Source, err)
	}
	r = &Report{File: e.meta.Source, Notes: e.meta.Notes, Unread: e.meta.Unread, results: e.meta.Kind == "results", home: e.dir}
	runErr := newRun(cfg, e).run(ctx)
	r.Totals = e.totals()
	if r.Decided() == r.Rows { // report rejected rows even if replication is incomplete
		if cfg.Progress != nil {
			cfg.Progress(Progress{Totals: r.Totals, Writing: true})
		}
		if err := r.collectNotices(e, cfg.joint); err != nil {
			return r, err
		}
	}
	switch {
	case e.reached(levelReplicated):
		return r, e.retire()
	case runErr != nil && !errors.Is(runErr, context.Canceled) && !errors.Is(runErr, errGaveUp):
		return r, runErr
	}
	return r, fmt.Errorf("%w: %d of %d rows are not yet known to be at both carriers", ErrSpooled, r.Rows-r.Rejected-r.Omitted-r.Replicated, r.Rows)
}

// totals sums the journal's current outcomes.
func (e *entry) totals() Totals {
	sum, both := e.journal.totals()
	return Totals{Rows: e.meta.Rows, Accepted: sum.Accepted, Duplicate: sum.Duplicate, Conflict: sum.Conflict, Rejected: sum.Rejected, Omitted: sum.Omitted, Findings: sum.Findings, Counted: sum.Counted, Replicated: both}
}

// reached reports whether every batch is settled at the level.
func (e *entry) reached(level string) bool {
	for batch := range e.blocks.at {
		if !e.settled(batch, level) {
			return false
		}
	}
	return true
}

// settled reports whether a batch has a current outcome that reaches the level.
func (e *entry) settled(batch int, level string) bool {
	t, _ := e.journal.tallyOf(batch)
	return t.current && (level == levelCommitted || t.final())
}
