package upload

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// forwarder sends the parcels of an inbox. It commits them in order, so that a correction follows its result.
// A second goroutine resends the parcels that only one carrier holds, until they are replicated.
type forwarder struct {
	inbox *inbox
	cfg   Config
	daily *daily
	log   *listenLog
	nonce string // part of this run's idempotency keys

	numbering func() numbering

	mu      sync.Mutex
	waiting []*progress   // parcels that are committed but not replicated
	wake    chan struct{} // signalled when waiting grows
}

// progress tracks the rows of a parcel by their numbers.
type progress struct {
	*parcel
	done     map[int]bool // rows that need not be sent again: both carriers hold them, or they were rejected
	answered map[int]bool // rows that have been reported and counted
	failed   map[int]bool // rows that were rejected or in conflict

	numbering numbering // as it was when the parcel was committed, so that a resend goes to the same tubes

	missingElsewhere map[int]bool // rows that the other carrier had not accepted when they were last sent
	unshared         []int        // results whose swabs the other carrier lacks
}

// parcelEvery is the minimum interval between parcels that are not full. Without it, a partition would leave a
// file for each message.
const parcelEvery = 200 * time.Millisecond

// senders has a sender for each kind of request: lab sends results, site registers swabs, and check validates
// swabs without registering them.
type senders struct{ lab, site, check *sender }

func (f *forwarder) senders(level string) senders {
	s := senders{newSender(&f.cfg, f.cfg.Kind.Path), newSender(&f.cfg, registrationsPath), newSender(&f.cfg, registrationsPath)}
	s.check.checkOnly = true
	s.lab.setLevel(level)
	s.site.setLevel(level)
	return s
}

func (s senders) close() {
	s.lab.close()
	s.site.close()
	s.check.close()
}

// run commits parcels until ctx is done.
func (f *forwarder) run(ctx context.Context) {
	f.nonce, f.wake = rand.Text(), make(chan struct{}, 1)
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { f.replicate(ctx) })
	s := f.senders(levelCommitted)
	defer s.close()
	for ctx.Err() == nil {
		p := f.inbox.take()
		if p == nil {
			await(ctx, f.inbox.wake)
			continue
		}
		begun := time.Now()
		state := &progress{
			parcel: p, done: map[int]bool{}, answered: map[int]bool{}, failed: map[int]bool{}, missingElsewhere: map[int]bool{},
		}
		if !f.commit(ctx, s, state) {
			f.mu.Lock()
			f.waiting = append(f.waiting, state)
			f.mu.Unlock()
			signal(f.wake)
		}
		if !f.inbox.isBehind() {
			await(ctx, time.After(parcelEvery-time.Since(begun)))
		}
	}
}

// replicate resends committed parcels until both carriers hold them. In a partition, a new parcel goes to the other
// carrier at once, and does not wait for earlier parcels that only replication can finish.
func (f *forwarder) replicate(ctx context.Context) {
	s := f.senders(levelReplicated)
	defer s.close()
	var backlog []*progress
	for try := 0; ctx.Err() == nil; try++ {
		f.mu.Lock()
		waiting := f.waiting
		f.waiting = nil
		f.mu.Unlock()
		for _, state := range waiting {
			if !s.lab.mayShare() || !s.site.mayShare() {
				backlog = append(backlog, state)
			} else if removed, _ := f.attempt(ctx, s, state, levelReplicated); !removed {
				backlog = append(backlog, state)
			}
		}
		if len(backlog) == 0 {
			await(ctx, f.wake)
			continue
		}
		removed, err := f.attempt(ctx, s, backlog[0], levelReplicated)
		if removed {
			backlog, try = backlog[1:], 0
			continue
		}
		if err == nil {
			backlog = append(backlog[1:], backlog[0])
		}
		_ = s.lab.pause(ctx, try, retryAfter(err)) // the loop sees the end of ctx
	}
}

// commit sends a parcel until a carrier has committed it, and reports whether it was removed from the inbox.
func (f *forwarder) commit(ctx context.Context, s senders, state *progress) (removed bool) {
	for try := 0; ; try++ {
		state.numbering = f.numbering()
		removed, err := f.attempt(ctx, s, state, levelCommitted)
		if err == nil || s.lab.pause(ctx, try, retryAfter(err)) != nil {
			return removed
		}
	}
}

// attempt calls send, and logs the outcome.
func (f *forwarder) attempt(ctx context.Context, s senders, state *progress, level string) (removed bool, err error) {
	if removed, err = f.send(ctx, s, state); ctx.Err() != nil {
		return false, ctx.Err()
	}
	f.log.reportAttempt(level, err)
	return removed, err
}

func retryAfter(err error) time.Duration {
	if t, ok := errors.AsType[*sendError](err); ok {
		return t.retryAfter
	}
	return 0
}

// send makes one attempt to send a parcel, and removes the parcel if all its rows are done. No result is sent
// before every swab of the parcel has an answer.
func (f *forwarder) send(ctx context.Context, s senders, state *progress) (removed bool, _ error) {
	messages, err := f.inbox.messages(state.parcel)
	rows := slices.Concat(messages...)
	damaged := errors.Is(err, errDamaged)
	if err != nil && !damaged && !errors.Is(err, os.ErrNotExist) {
		return false, err
	}
	if err := f.sendMessages(ctx, s, state, messages); err != nil {
		return false, err
	}
	if len(state.done) < len(rows) {
		return false, nil
	}
	if damaged {
		if err := f.saveDamaged(state.parcel); err != nil {
			return false, err
		}
	}
	err = f.inbox.remove(state.parcel)
	return err == nil, err
}

// sendMessages sends the pending swabs, and then the results whose swabs have not failed.
func (f *forwarder) sendMessages(ctx context.Context, s senders, state *progress, messages [][]sheet.Row) error {
	swabs, checked, results, refused := state.pendingRows(messages)
	if err := f.recordHeld(ctx, s.lab, state, refused, counts{}); err != nil {
		return err
	}
	if err := f.deliver(ctx, s.site, state, swabs); err != nil {
		return err
	}
	state.unshared = nil
	eachPair(messages, func(swab, result *sheet.Row) {
		if state.missingElsewhere[swab.Number] {
			state.unshared = append(state.unshared, result.Number)
		}
	})
	if err := f.deliver(ctx, s.check, state, checked); err != nil {
		return err
	}
	held := state.heldBack(messages)
	if err := f.recordHeld(ctx, s.lab, state, held, counts{Rejected: len(held)}); err != nil {
		return err
	}
	results = slices.DeleteFunc(results, func(r sheet.Row) bool { return state.done[r.Number] })
	s.lab.numbering = state.numbering
	return f.deliver(ctx, s.lab, state, results)
}

// recordHeld reports the positives among locally rejected rows to the province, and then records all those rows.
func (f *forwarder) recordHeld(ctx context.Context, s *sender, state *progress, rows []sheet.Row, sum counts) error {
	if len(rows) == 0 {
		return nil
	}
	b := &batch{number: state.batchNumber(), key: idempotencyKey(state.name, rows[0].Number, 0, fmt.Sprint(f.nonce, sumOf(rows)))}
	tasks, sendErr := s.reportHeld(ctx, b, rows)
	if sendErr != nil {
		return sendErr
	}
	return f.record(state, rows, &answer{level: levelReplicated, counts: sum, notices: tasks})
}

// batchNumber derives a batch number from the parcel's time. The number selects the carrier that is tried first.
func (state *progress) batchNumber() int { return int(state.begun().UnixMicro() & 0xffff) }

// pendingRows sorts the rows that are not done into swabs to register, swabs only to check, results, and rows
// that were refused locally.
func (state *progress) pendingRows(messages [][]sheet.Row) (swabs, checked, results, refused []sheet.Row) {
	for _, message := range messages {
		for _, row := range message {
			switch {
			case state.done[row.Number]:
			case row.Reject != nil:
				refused = append(refused, row)
			case row.Path != registrationsPath:
				results = append(results, row)
			case hasResultFor(message, &row):
				swabs = append(swabs, row)
			default:
				checked = append(checked, row)
			}
		}
	}
	return swabs, checked, results, refused
}

// saveDamaged copies a corrupt parcel to the folder of rejected rows, and logs what the lab must resend.
func (f *forwarder) saveDamaged(p *parcel) error {
	kept := filepath.Join(f.daily.dir, p.name+".damaged")
	if err := copyFile(filepath.Join(f.inbox.dir, p.name), kept); err != nil {
		return err
	}
	f.log.say(fmt.Sprintf("a part of %s cannot be read: a message that a crash cut off before its answer, or a fault of the disk; have the lab's system send again what it sent from %s on", kept, term.Time(p.begun())))
	return nil
}

// hasResultFor reports whether a message has a result for the swab that is not a withdrawal. Withdrawals alone
// register nobody, because their cause may be that the patient was wrong.
func hasResultFor(message []sheet.Row, swab *sheet.Row) bool {
	return slices.ContainsFunc(message, func(row sheet.Row) bool {
		var result struct{ Tube, Disease, Status string }
		return row.Path != registrationsPath && json.Unmarshal(row.JSON, &result) == nil &&
			result.Status != "withdrawn" && result.Tube == swabCell(swab, "tube") && result.Disease == swabCell(swab, "disease")
	})
}

// heldBack rejects the results whose swab has failed, so that the swab and its results are fixed together.
func (state *progress) heldBack(messages [][]sheet.Row) (held []sheet.Row) {
	eachPair(messages, func(swab, result *sheet.Row) {
		isHeld := len(held) > 0 && held[len(held)-1].Number == result.Number
		if state.failed[swab.Number] && !state.done[result.Number] && !isHeld {
			held = append(held, *result)
			holdBack(&held[len(held)-1], swabRejected(result.Number))
		}
	})
	return held
}

// eachPair calls fn for each result with each of its swabs. A message's swabs stand before its results.
func eachPair(messages [][]sheet.Row, fn func(swab, result *sheet.Row)) {
	for _, message := range messages {
		swabs := 0
		for i := range message {
			var result struct{ Tube, Disease string }
			if message[i].Path == registrationsPath {
				swabs++
				continue
			}
			if swabs == 0 || json.Unmarshal(message[i].JSON, &result) != nil {
				continue
			}
			for j := range swabs {
				if swab := &message[j]; swabCell(swab, "tube") == result.Tube && swabCell(swab, "disease") == result.Disease {
					fn(swab, &message[i])
				}
			}
		}
	}
}

// swabCell returns a column of a swab. It reads the cells, because a locally rejected swab has no JSON.
func swabCell(swab *sheet.Row, column string) string {
	if i := slices.Index(sheet.SwabColumns, column); i < len(swab.Cells) {
		return swab.Cells[i]
	}
	return ""
}

// deliver sends rows in order. The idempotency key depends on the rows, because a retry leaves out the
// rejected rows: if they were resent, they could take effect after the rows that followed them.
func (f *forwarder) deliver(ctx context.Context, s *sender, state *progress, rows []sheet.Row) error {
	for part := range slices.Chunk(rows, batchRows) {
		b := &batch{number: state.batchNumber(), key: idempotencyKey(state.name, part[0].Number, 0, fmt.Sprint(f.nonce, sumOf(part))), rows: part, unshared: state.unshared}
		a, sendErr := s.deliverRows(ctx, b)
		if sendErr != nil {
			return sendErr
		}
		for _, row := range part {
			state.missingElsewhere[row.Number] = slices.Contains(a.missingElsewhere, row.Number)
		}
		if s.checkOnly { // nothing is stored, so there is nothing to count or to wait for
			a = &answer{level: levelReplicated, notices: a.notices}
		}
		if err := f.record(state, part, a); err != nil {
			return err
		}
	}
	return nil
}

// record writes the rows that have a notice to the daily files, and only then marks the rows as answered.
func (f *forwarder) record(state *progress, rows []sheet.Row, a *answer) error {
	byRow := noticesByRow(a.notices)
	var remarks []remark
	for i := range rows {
		row := &rows[i]
		if row.Reject != nil {
			byRow[row.Number] = noticeOfRow(row, byRow[row.Number])
		}
		if notice := byRow[row.Number]; notice != nil && (!state.answered[row.Number] || notice.Status == statusRejected) {
			remarks = append(remarks, remark{row, notice})
		}
	}
	if err := f.daily.write(remarks); err != nil {
		return err
	}
	if len(rows) > 0 && !state.answered[rows[0].Number] {
		f.log.count(func(c *listenStats) { c.counts.add(a.counts, 1) })
	}
	for i := range rows {
		number := rows[i].Number
		state.answered[number] = true
		notice := byRow[number]
		rejected := notice != nil && notice.Status == statusRejected
		inConflict := notice != nil && notice.Status == statusConflict
		if rejected || inConflict {
			state.failed[number] = true
		}
		if rejected || a.level == levelReplicated {
			state.done[number] = true
		}
	}
	return nil
}

func copyFile(from, to string) error {
	raw, err := os.ReadFile(from)
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700)); err != nil {
		return err
	}
	return writeSynced(to, raw)
}

func await[T any](ctx context.Context, c <-chan T) {
	select {
	case <-c:
	case <-ctx.Done():
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
