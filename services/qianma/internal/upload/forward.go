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

	"qianma/services/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

// forwarder sends the parcels of an inbox. They are committed one after the other, so a correction
// follows its result. Those that only one carrier holds then are sent again, beside the later ones, until both do.
type forwarder struct {
	inbox *inbox
	cfg   Config
	site  Config // for registrations
	daily *daily
	log   *listenLog
	nonce string // of this run's keys

	mu      sync.Mutex
	waiting []*progress
	news    chan struct{}
}

// progress is how far a parcel has come.
type progress struct {
	*parcel
	done     map[int]bool // rows that need not be sent again: both carriers hold them, or they were rejected
	answered map[int]bool
	failed   map[int]bool // rows that were rejected or in conflict
}

// parcelEvery is the least time between two parcels that are not full: a cut line must not cost a file for each message.
const parcelEvery = 200 * time.Millisecond

// senders are those of the lab's pass and of the site's, which also checks swabs without registering them.
type senders struct{ lab, site, check *sender }

func (f *forwarder) senders(level string) senders {
	s := senders{newSender(&f.cfg, f.cfg.Kind.Path), newSender(&f.site, registrationsPath), newSender(&f.site, registrationsPath)}
	s.check.checks = true
	s.lab.wants(level)
	s.site.wants(level)
	return s
}

func (s senders) close() {
	s.lab.api.HTTP.CloseIdleConnections()
	s.site.api.HTTP.CloseIdleConnections()
	s.check.api.HTTP.CloseIdleConnections()
}

func (f *forwarder) run(ctx context.Context) {
	f.nonce, f.news = rand.Text(), make(chan struct{}, 1)
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { f.confirm(ctx) })
	s := f.senders(levelCommitted)
	defer s.close()
	for ctx.Err() == nil {
		p := f.inbox.take()
		if p == nil {
			await(ctx, f.inbox.news)
			continue
		}
		begun, at := time.Now(), &progress{parcel: p, done: map[int]bool{}, answered: map[int]bool{}, failed: map[int]bool{}}
		if !f.settle(ctx, s, at, levelCommitted) {
			f.mu.Lock()
			f.waiting = append(f.waiting, at)
			f.mu.Unlock()
			signal(f.news)
		}
		if !f.inbox.isBehind() {
			await(ctx, time.After(parcelEvery-time.Since(begun)))
		}
	}
}

// confirm sees the parcels that are committed to their end.
func (f *forwarder) confirm(ctx context.Context) {
	s := f.senders(levelReplicated)
	defer s.close()
	for ctx.Err() == nil {
		f.mu.Lock()
		waiting := f.waiting
		f.waiting = nil
		f.mu.Unlock()
		if len(waiting) == 0 {
			await(ctx, f.news)
			continue
		}
		for _, at := range waiting {
			f.settle(ctx, s, at, levelReplicated)
		}
	}
}

// settle sends a parcel until it has reached the level, and reports whether it is gone.
func (f *forwarder) settle(ctx context.Context, s senders, at *progress, level string) (gone bool) {
	for try := 0; ; try++ {
		gone, err := f.send(ctx, s, at, level)
		if ctx.Err() != nil {
			return false
		}
		if f.log.trouble(level, err); gone || err == nil && level == levelCommitted {
			return gone
		}
		var after time.Duration
		if t, ok := errors.AsType[*trouble](err); ok {
			after = t.after
		}
		if pause(ctx, try, after) != nil {
			return false
		}
	}
}

// send tries once. No result goes before every swab of its parcel has an answer.
func (f *forwarder) send(ctx context.Context, s senders, at *progress, level string) (gone bool, _ error) {
	messages, err := f.inbox.messages(at.parcel)
	rows := slices.Concat(messages...)
	damaged := errors.Is(err, errDamaged)
	if err != nil && !damaged && !errors.Is(err, os.ErrNotExist) {
		return false, err
	}
	var swabs, checked, results, refused []sheet.Row
	for _, message := range messages {
		for _, row := range message {
			switch {
			case at.done[row.Number]:
			case row.Reject != nil:
				refused = append(refused, row)
			case row.Path != registrationsPath:
				results = append(results, row)
			case reportsOn(message, &row):
				swabs = append(swabs, row)
			default:
				checked = append(checked, row)
			}
		}
	}
	if err := f.note(at, refused, &answer{level: levelReplicated}); err != nil {
		return false, err
	}
	if err := f.deliver(ctx, s.site, at, swabs); err != nil {
		return false, err
	}
	if err := f.deliver(ctx, s.check, at, checked); err != nil {
		return false, err
	}
	var held []sheet.Row
	for _, message := range messages {
		held = append(held, at.heldBack(message)...)
	}
	if err := f.note(at, held, &answer{level: levelReplicated, counts: counts{Rejected: len(held)}}); err != nil {
		return false, err
	}
	results = slices.DeleteFunc(results, func(r sheet.Row) bool { return at.done[r.Number] })
	if err := f.deliver(ctx, s.lab, at, results); err != nil || len(at.done) < len(rows) {
		return false, err
	}
	if damaged {
		kept := filepath.Join(f.daily.dir, at.name+".damaged")
		if err := copyFile(filepath.Join(f.inbox.dir, at.name), kept); err != nil {
			return false, err
		}
		f.log.say(fmt.Sprintf("a part of %s cannot be read: a message that a crash cut off before its answer, or a fault of the disk; have the lab's system send again what it sent from %s on", kept, term.Time(at.begun())))
	}
	err = f.inbox.remove(at.parcel)
	return err == nil, err
}

// reportsOn reports whether a message has more than withdrawals for a swab. Those alone register nobody, since their
// cause may be that the patient is the wrong one.
func reportsOn(message []sheet.Row, swab *sheet.Row) bool {
	return slices.ContainsFunc(message, func(row sheet.Row) bool {
		var of struct{ Tube, Disease, Status string }
		return row.Path != registrationsPath && json.Unmarshal(row.JSON, &of) == nil &&
			of.Status != "withdrawn" && of.Tube == swabCell(swab, "tube") && of.Disease == swabCell(swab, "disease")
	})
}

// heldBack rejects the results of a message whose swab has failed. A result names no patient, so it would count
// for whoever is in the tube. A message's swabs stand before its results.
func (at *progress) heldBack(message []sheet.Row) (held []sheet.Row) {
	var failed [][2]string
	for _, row := range message {
		var of struct{ Tube, Disease string }
		switch {
		case row.Path == registrationsPath:
			if at.failed[row.Number] {
				failed = append(failed, [2]string{swabCell(&row, "tube"), swabCell(&row, "disease")})
			}
		case len(failed) == 0 || at.done[row.Number] || json.Unmarshal(row.JSON, &of) != nil:
		case slices.Contains(failed, [2]string{of.Tube, of.Disease}):
			row.Reject = &sheet.Reject{
				Row: row.Number, Code: "swab_rejected",
				Message: "the swab of the message's patient was rejected or is in conflict, so the result may count for somebody else; it is held back",
				Fix:     "find the cause in the file of rejected registrations, and have the site check who is in the tube; then upload this row with the right tube",
			}
			held = append(held, row)
		}
	}
	return held
}

// swabCell reads a swab by its cells, since one that was rejected at the lab has no JSON.
func swabCell(swab *sheet.Row, column string) string {
	if i := slices.Index(sheet.SwabColumns, column); i < len(swab.Cells) {
		return swab.Cells[i]
	}
	return ""
}

// deliver sends rows in their order. The key changes with them: a row that was rejected is not sent again,
// because it might then take effect after those that followed it.
func (f *forwarder) deliver(ctx context.Context, s *sender, at *progress, rows []sheet.Row) error {
	for part := range slices.Chunk(rows, batchRows) {
		a, t := s.deliver(ctx, &batch{number: int(at.begun().UnixMicro() & 0xffff), key: key(at.name, part[0].Number, 0, fmt.Sprint(f.nonce, sumOf(part))), rows: part})
		if t != nil {
			return t
		}
		if s.checks { // nothing is stored, so there is nothing to count or to wait for
			a = &answer{level: levelReplicated, told: a.told}
		}
		if err := f.note(at, part, a); err != nil {
			return err
		}
	}
	return nil
}

// note writes down what people have to see to, and only then counts the rows as answered.
func (f *forwarder) note(at *progress, rows []sheet.Row, a *answer) error {
	said := map[int]*Told{}
	for i := range a.told {
		for _, number := range a.told[i].Rows {
			said[number] = &a.told[i]
		}
	}
	var remarks []remark
	for i := range rows {
		row := &rows[i]
		if row.Reject != nil {
			said[row.Number] = unsent(row.Reject)
		}
		if t := said[row.Number]; t != nil && (!at.answered[row.Number] || t.Status == statusRejected) {
			remarks = append(remarks, remark{row, t})
		}
	}
	if err := f.daily.write(remarks); err != nil {
		return err
	}
	if len(rows) > 0 && !at.answered[rows[0].Number] {
		f.log.count(func(c *listened) { c.counts.add(a.counts, 1) })
	}
	for i := range rows {
		number := rows[i].Number
		at.answered[number] = true
		t := said[number]
		if t != nil && (t.Status == statusRejected || t.Status == statusConflict) {
			at.failed[number] = true
		}
		if t != nil && t.Status == statusRejected || a.level == levelReplicated {
			at.done[number] = true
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
