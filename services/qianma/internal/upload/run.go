package upload

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
)

var errGaveUp = errors.New("no carrier answered for too long")

// run is one attempt to upload a spooled file.
type run struct {
	cfg        Config
	entry      *entry
	sender     *sender
	nonce      string       // part of the idempotency keys with which a resumed upload rechecks batches
	lastAnswer atomic.Int64 // Unix nanoseconds
	mu         sync.Mutex   // serializes calls of cfg.Progress, and guards the fields below

	sawOutage bool            // there was a time when no carrier answered
	origins   map[string]bool // the origins of the receipts so far
}

func newRun(cfg Config, e *entry) *run {
	cfg.Workers = min(max(cfg.Workers, 1), MaxWorkers)
	r := &run{cfg: cfg, entry: e, nonce: rand.Text(), origins: map[string]bool{}}
	r.sender = newSender(&r.cfg, cfg.Kind.Path)
	r.sender.begun = e.meta.Begun
	r.sender.setNumbering(&r.cfg, e.meta.numbering)
	r.lastAnswer.Store(time.Now().UnixNano())
	return r
}

// run sends batches until all are committed at a carrier, and then repeats the batches that are not yet
// replicated. The phases are separate so that a partition between the carriers never delays a commit.
func (r *run) run(ctx context.Context) error {
	defer r.sender.close()
	for !r.entry.reached(levelCommitted) {
		if err := r.sendPending(ctx, levelCommitted); err != nil || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
	}
	r.sender.setLevel(levelReplicated)
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Settle)
	defer cancel()
	for try := 0; !r.entry.reached(levelReplicated); try++ {
		if err := r.sendPending(ctx, levelReplicated); err != nil {
			return err
		}
		if !r.entry.reached(levelReplicated) && r.sender.pause(ctx, try, 0) != nil {
			return nil
		}
	}
	return nil
}

// sendPending sends every batch that has not reached the level, Workers at a time.
func (r *run) sendPending(ctx context.Context, level string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	queue := make(chan int)
	var wg sync.WaitGroup
	for range r.cfg.Workers {
		wg.Go(func() {
			for batch := range queue {
				if err := r.sendBatch(ctx, batch, level); err != nil {
					cancel(err)
				}
			}
		})
	}
	r.enqueue(ctx, queue, level)
	close(queue)
	wg.Wait()
	if err := context.Cause(ctx); !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled) {
		return err // the error of the worker that ended the pass
	}
	return nil
}

// enqueue queues the batches that have not reached the level, until ctx is done.
func (r *run) enqueue(ctx context.Context, queue chan<- int, level string) {
	for batch := range r.entry.blocks.at {
		if r.entry.settled(batch, level) {
			continue
		}
		select {
		case queue <- batch:
		case <-ctx.Done():
			return
		}
	}
}

// sendBatch sends a batch until it gets an answer, and records the answer. At levelReplicated it tries only
// once, because the next pass retries.
//
// A batch is first sent with the upload's idempotency key, which recovers a receipt that an earlier run
// lost. A replayed receipt may be out of date, so a resumed upload then rechecks the batch with a new key.
func (r *run) sendBatch(ctx context.Context, number int, level string) error {
	e := r.entry
	rows, err := e.blocks.rows(number)
	if err != nil {
		return err
	}
	old, err := e.journal.outcome(number)
	if err != nil {
		return fmt.Errorf("reading the journal: %w", err)
	}
	b := &batch{number: number, key: idempotencyKey(e.id, number, e.meta.Round, e.meta.Nonce)}
	recheck := e.resumed && old != nil
	if recheck {
		b.key = idempotencyKey(e.id, number, 0, r.nonce)
	}
	for i := range rows {
		if rows[i].JSON != nil {
			b.rows = append(b.rows, rows[i])
		}
	}
	hasHeld := slices.ContainsFunc(rows, func(row sheet.Row) bool { return row.Held != nil })
	for try := 0; len(b.rows) > 0 || hasHeld; try++ {
		a, failure := r.sender.deliver(ctx, b)
		var tasks []Notice
		if failure == nil {
			tasks, failure = r.sender.reportHeld(ctx, b, rows)
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case failure == nil && a.forbidsStoredRow(old, rows):
			return problem.New(problem.ScopeForbidden, "this pass is not good for rows of "+e.meta.Source+" that the province has taken before; the rows are safe in the spool",
				"use a pass for the lab or site of that file; then go on with: qianma upload resume")
		case failure == nil:
			r.lastAnswer.Store(time.Now().UnixNano())
			r.detectRestore(a.origins)
			a.notices = append(a.notices, tasks...)
			mayBeOutdated := !recheck && e.resumed && a.replayed
			return r.finish(number, rows, old, a, !mayBeOutdated)
		case failure.kind == failureBadCaller:
			return failure.problem()
		}
		if err := r.reportFailure(failure); err != nil {
			return err
		}
		if err := r.sender.pause(ctx, try, failure.retryAfter); err != nil || level == levelReplicated {
			return nil
		}
	}
	return r.finish(number, rows, old, &answer{level: levelReplicated}, true)
}

// detectRestore marks every batch for resending if a receipt names a new origin after an outage. The
// province may then have been restored from a backup that lacks those batches.
func (r *run) detectRestore(origins []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, origin := range origins {
		if r.sawOutage && !r.origins[origin] {
			r.entry.journal.markStale()
		}
		r.origins[origin] = true
	}
}

// reportFailure reports a failed attempt. It returns errGaveUp if there has been no answer for cfg.GiveUp.
func (r *run) reportFailure(failure *sendError) error {
	r.mu.Lock()
	r.sawOutage = r.sawOutage || failure.Code != string(problem.Overloaded)
	r.mu.Unlock()
	idle := time.Since(time.Unix(0, r.lastAnswer.Load()))
	r.reportProgress(locale.Sprintf("%s; the rows are safe in the spool and are being tried again (%s without an answer)", locale.Fault(failure.Code, failure.Error()), idle.Round(time.Second)))
	if r.cfg.GiveUp > 0 && idle > r.cfg.GiveUp {
		return errGaveUp
	}
	return nil
}

// finish turns the answer into the batch's outcome and makes it durable.
func (r *run) finish(number int, rows []sheet.Row, old *outcome, a *answer, current bool) error {
	o := &outcome{Batch: number, Sum: sumOf(rows), Level: a.level, Carrier: a.carrier, counts: a.counts, Told: a.notices}
	o.Rows = len(rows)
	for i := range rows {
		o.Warned = o.Warned || rows[i].Warning != nil
		if bad := rows[i].Reject; bad != nil && bad.Omitted {
			o.Omitted++
		} else if bad != nil {
			o.Rejected++
		}
	}
	if old != nil && old.Sum == o.Sum {
		o.mergeEarlier(old)
	}
	if err := r.entry.journal.record(o, current); err != nil {
		return fmt.Errorf("writing the journal: %w", err)
	}
	r.reportProgress("")
	return nil
}

func (r *run) reportProgress(problemText string) {
	if r.cfg.Progress == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cfg.Progress(Progress{Totals: r.entry.totals(), Trouble: problemText})
}
