package upload

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"sync"

	"qianma/internal/sheet"
)

// Notice is a message to the user about one or more rows of a file.
type Notice struct {
	Status  string `json:"status"` // "rejected", "conflict", "accepted" or "omitted"
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
	Rows    []int  `json:"rows"`              // row numbers
	HasTask bool   `json:"has_task,omitzero"` // the rows are rejected positives, and an office has a task for each
}

// The statuses of a row, as the APIs spell them.
const (
	statusAccepted = "accepted"
	statusConflict = "conflict"
	statusRejected = "rejected"
	statusOmitted  = "omitted" // local only: an omitted row is never sent
)

// noticeOfReject returns the notice for a row that was rejected or omitted locally.
func noticeOfReject(r *sheet.Reject) *Notice {
	t := &Notice{Status: statusRejected, Code: r.Code, Message: r.Message, Fix: r.Fix}
	if r.Omitted {
		t.Status = statusOmitted
	}
	return t
}

// noticeOfRow returns what to report about a row, or nil. The server's notice, which may be nil, replaces a warning.
func noticeOfRow(row *sheet.Row, fromServer *Notice) *Notice {
	if row.Reject != nil {
		t := noticeOfReject(row.Reject)
		if row.Held != nil {
			t.Message += aboutPositive(fromServer)
		}
		return t
	}
	if w := row.Warning; w != nil && fromServer == nil {
		return &Notice{Status: statusAccepted, Code: w.Code, Message: w.Message, Fix: w.Fix}
	}
	return fromServer
}

// noticesByRow indexes notices by row number.
func noticesByRow(notices []Notice) map[int]*Notice {
	byRow := map[int]*Notice{}
	for i := range notices {
		for _, number := range notices[i].Rows {
			byRow[number] = &notices[i]
		}
	}
	return byRow
}

// counts has the number of rows with each outcome.
type counts struct {
	Rows      int `json:"rows"`
	Accepted  int `json:"accepted"`
	Duplicate int `json:"duplicate"`
	Conflict  int `json:"conflict"`
	Rejected  int `json:"rejected"`
	Omitted   int `json:"omitted,omitzero"`
	Findings  int `json:"findings,omitzero"` // see Totals
	Counted   int `json:"counted,omitzero"`
}

// storedCount returns the number of rows that the province has stored.
func (c *counts) storedCount() int { return c.Accepted + c.Duplicate + c.Conflict }

// add adds o multiplied by times. Pass -1 to subtract.
func (c *counts) add(o counts, times int) {
	c.Rows += times * o.Rows
	c.Accepted += times * o.Accepted
	c.Duplicate += times * o.Duplicate
	c.Conflict += times * o.Conflict
	c.Rejected += times * o.Rejected
	c.Omitted += times * o.Omitted
	c.Findings += times * o.Findings
	c.Counted += times * o.Counted
}

// outcome is the result of one batch, and one line of the journal. A later line for the same batch replaces
// the earlier line. It holds row numbers, but no content of rows.
type outcome struct {
	Batch int `json:"batch"`
	counts
	Sum     uint32   `json:"sum"`             // see sumOf
	Level   string   `json:"level"`           // "committed" or "replicated"
	Carrier string   `json:"carrier"`         // the carrier that answered
	Told    []Notice `json:"told,omitzero"`   // the server's notices about single rows
	Warned  bool     `json:"warned,omitzero"` // a row has a warning of the reader
}

// mergeEarlier merges an earlier outcome of the same batch into o. When a batch is resent, the server reports every
// stored row as a duplicate, even if this upload created the row. mergeEarlier restores the earlier status and notices
// of such rows. It never changes o's number of stored rows.
func (o *outcome) mergeEarlier(old *outcome) {
	hasNotice := map[int]bool{}
	for i := range o.Told {
		for _, row := range o.Told[i].Rows {
			hasNotice[row] = true
		}
	}
	duplicates, conflicts := o.Duplicate, 0
	for _, t := range old.Told {
		t.Rows = slices.DeleteFunc(slices.Clone(t.Rows), func(row int) bool { return hasNotice[row] })
		if t.Status == statusRejected || len(t.Rows) == 0 || len(t.Rows) > duplicates {
			continue
		}
		o.Told, duplicates = append(o.Told, t), duplicates-len(t.Rows)
		if t.Status == statusConflict {
			conflicts += len(t.Rows)
		}
	}
	duplicates = min(duplicates, old.Duplicate)
	if o.Duplicate > duplicates {
		o.Findings, o.Counted = max(o.Findings, old.Findings), max(o.Counted, old.Counted)
	}
	o.Accepted += o.Duplicate - duplicates - conflicts
	o.Duplicate, o.Conflict = duplicates, o.Conflict+conflicts
}

// tally is the fixed-size summary of an outcome that is kept in memory.
type tally struct {
	counts
	current    bool // the outcome is from this run, and no restore was detected since
	replicated bool
	hasNotices bool  // some row must be reported
	offset     int64 // the position of the outcome's line in the journal
}

// final reports whether both carriers hold all stored rows of the batch.
func (t *tally) final() bool { return t.replicated || t.storedCount() == 0 }

// journal stores the outcomes of a file's batches on disk. Only current outcomes count towards the totals.
// Outcomes loaded from disk are not current, because rows may have been retracted or the province restored
// since. It is safe for concurrent use.
type journal struct {
	file           *os.File
	mu             sync.Mutex
	done           map[int]tally // by batch
	sum            counts        // the total of the current outcomes
	replicatedRows int           // rows that both carriers hold
	end            int64         // the size of the file
}

// openJournal reads a journal. A last line that was cut off by a crash is
// dropped: its batch is sent again under the same key.
func openJournal(path string) (*journal, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	j := &journal{file: f, done: map[int]tally{}}
	r := bufio.NewReaderSize(f, 1<<16)
	for {
		line, err := r.ReadBytes('\n')
		var o outcome
		if err != nil || json.Unmarshal(line, &o) != nil {
			break
		}
		j.count(&o, false)
		j.end += int64(len(line))
	}
	if err := f.Truncate(j.end); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return j, nil
}

func (j *journal) close() error { return j.file.Close() }

// clear empties the journal.
func (j *journal) clear() error {
	clear(j.done)
	j.end = 0
	return errors.Join(j.file.Truncate(0), j.file.Sync())
}

// markStale marks all outcomes as no longer current.
func (j *journal) markStale() {
	j.mu.Lock()
	defer j.mu.Unlock()
	for batch, t := range j.done {
		t.current = false
		j.done[batch] = t
	}
	j.sum, j.replicatedRows = counts{}, 0
}

// record makes an outcome durable, then counts it.
func (j *journal) record(o *outcome, current bool) error {
	line, err := json.Marshal(o)
	if err != nil {
		return err
	}
	line = append(line, '\n')
	j.mu.Lock()
	defer j.mu.Unlock()
	if _, err := j.file.WriteAt(line, j.end); err != nil {
		return err
	}
	if err := j.file.Sync(); err != nil {
		return err
	}
	j.count(o, current)
	j.end += int64(len(line))
	return nil
}

// count replaces the tally of o's batch. o's line must begin at j.end.
func (j *journal) count(o *outcome, current bool) {
	j.addToTotals(o.Batch, -1)
	j.done[o.Batch] = tally{
		counts: o.counts, current: current, replicated: o.Level == levelReplicated, hasNotices: o.Warned || len(o.Told)+o.Rejected+o.Omitted > 0, offset: j.end,
	}
	j.addToTotals(o.Batch, +1)
}

// addToTotals adds (times is 1) or subtracts (-1) a batch's tally, if the tally is current.
func (j *journal) addToTotals(batch, times int) {
	t := j.done[batch]
	if !t.current {
		return
	}
	j.sum.add(t.counts, times)
	if t.replicated {
		j.replicatedRows += times * t.storedCount()
	}
}

// tallyOf returns the tally of a batch, if there is one.
func (j *journal) tallyOf(batch int) (tally, bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	t, ok := j.done[batch]
	return t, ok
}

// outcome reads a batch's full outcome from disk. It returns nil if there is none.
func (j *journal) outcome(batch int) (*outcome, error) {
	t, ok := j.tallyOf(batch)
	if !ok {
		return nil, nil
	}
	o := new(outcome)
	line, err := bufio.NewReader(io.NewSectionReader(j.file, t.offset, 1<<40)).ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, o)
	}
	return o, err
}

// totals returns the sum of the current outcomes, and the number of rows that both carriers hold.
func (j *journal) totals() (sum counts, replicatedRows int) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.sum, j.replicatedRows
}
