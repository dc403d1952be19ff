package upload

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
)

// daily appends the listener's rejected and doubtful rows to CSV files, one for each day and kind. The files
// have the same format as an upload's. If the user removes a file, the next row creates it again.
type daily struct {
	dir     string
	header  []string // the header of a file of results
	options string   // the reading options that rejected results carry
	log     *listenLog

	mu   sync.Mutex
	day  string
	seen map[[sha256.Size]byte]string // the file to which each of today's rows was written; senders may repeat rows

	omitted map[sheet.Omission]bool // the omissions that today's file already lists
}

const maxSeen = 1 << 16

// remark is a row with the notice to report for it.
type remark struct {
	row    *sheet.Row
	notice *Notice
}

// rotate forgets the rows seen so far when the day changes, or when there are too many. d.mu must be held.
func (d *daily) rotate() {
	if day := time.Now().In(moment.Zone).Format(time.DateOnly); day != d.day || len(d.seen) > maxSeen {
		d.day, d.seen = day, map[[sha256.Size]byte]string{}
	}
}

// omit lists the tests whose results are not sent, each once a day. Only the lab can tell whether one of them is a
// published test under another name.
func (d *daily) omit(all []sheet.Omission) error {
	if len(all) == 0 {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rotate()
	path := filepath.Join(d.dir, d.day+"-tests.omitted.csv")
	if d.omitted == nil || !exists(path) || len(d.omitted) > maxSeen {
		d.omitted = map[sheet.Omission]bool{}
	}
	table, what := [][]string{{"test", "positive", "code"}}, "results"
	for _, o := range all {
		if !d.omitted[o] {
			d.omitted[o], table = true, append(table, []string{o.Test, strconv.FormatBool(o.Positive), o.Code})
			if o.Positive {
				what = "POSITIVE results"
			}
		}
	}
	if len(table) == 1 {
		return nil
	}
	if err := appendCSV(path, table); err != nil {
		clear(d.omitted)
		return fmt.Errorf("the omitted tests cannot be written: %w", err)
	}
	d.log.say(locale.Sprintf("%s are omitted; their tests are added to %s; if one is a published test, say so with --columns and send its results again", locale.Text(what), path))
	return nil
}

// write appends each row to today's file for its kind and status, unless the row is already there.
func (d *daily) write(remarks []remark) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rotate()
	files, written := map[string][][]string{}, map[[sha256.Size]byte]string{}
	for _, r := range remarks {
		kind, header, options, status := "results", d.header, d.options, "rejected"
		if r.row.Path == registrationsPath {
			kind, header, options = "registrations", sheet.SwabColumns, ""
		}
		if r.notice.Status == statusAccepted {
			status = "doubtful"
		}
		path := filepath.Join(d.dir, fmt.Sprintf("%s-%s.%s.csv", d.day, kind, status))
		rowHash := sha256.Sum256(fmt.Appendf(nil, "%q %q", r.row.Cells, r.notice.Code))
		if written[rowHash] != "" || (d.seen[rowHash] == path && exists(path)) {
			continue
		}
		written[rowHash] = path
		if files[path] == nil {
			files[path] = [][]string{slices.Concat(header, reportColumns)}
		}
		fix := sheet.Carry(r.row, r.notice.Code, r.notice.Fix, options)
		report := []string{strconv.Itoa(r.row.Line), r.notice.Code, locale.Fault(r.notice.Code, r.notice.Message), fix}
		files[path] = append(files[path], slices.Concat(r.row.Cells, report))
	}
	for path, table := range files {
		if !exists(path) {
			maps.DeleteFunc(d.seen, func(_ [sha256.Size]byte, in string) bool { return in == path })
		}
		if err := appendCSV(path, table); err != nil {
			return fmt.Errorf("the rows to see to cannot be written: %w", err)
		}
		d.log.say(locale.Sprintf("rows to see to are added to %s", path))
	}
	maps.Copy(d.seen, written)
	return nil
}

// appendCSV durably appends all rows of a table to a file, or none of them. table[0] is the header, which is
// written only to an empty file.
func appendCSV(path string, table [][]string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if isHeldOpen(err) { // results must not wait until somebody closes Excel
		return appendCSV(numbered(path, 2), table)
	}
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return errors.Join(err, f.Close())
	}
	out, err := newCSV(f)
	if info.Size() > 0 {
		out.out.Reset(f) // discard the buffered byte-order mark, which the file already has
		table = table[1:]
	}
	for _, cells := range table {
		err = errors.Join(err, out.Write(cells))
	}
	if err = errors.Join(err, out.Close(), syncPath(path), syncPath(filepath.Dir(path))); err != nil {
		_ = os.Truncate(path, info.Size()) // the caller retries all rows
	}
	return err
}
